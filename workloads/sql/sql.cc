// The workload `sql`: see docs/sql.md. One table follows the other: `create`, many times `sql`, and
// `dump` once all of those have ended. No name is used twice, and a create that fails is not
// repeated. So a statement that the server executes late can never touch a table that is in use.
#include <optional>
#include <utility>

#include "harness/base/format.h"
#include "harness/history/convergence.h"
#include "harness/run/generators/generator_parts.h"
#include "workloads/built_in.h"
#include "workloads/sql/awaited_tags.h"
#include "workloads/sql/random_tables.h"
#include "workloads/sql/script_file.h"

namespace cleave {
namespace predicates {
namespace {

constexpr int kUsualCells = 32, kMostCellsOfTable = 200;
constexpr int64_t kTimeForTable = 10 * kSecond, kBetweenDumps = kSecond / 2;
/// Milliseconds. InnoDB gives up a wait for a lock after a second.
constexpr int kPatienceOfScripts = 150;

/// Both generators of a run share it.
struct TableSource {
  /// nullopt: there are no more.
  std::function<std::optional<SqlTable>(int number, Features lacking)> table;
  std::function<std::vector<Transaction>(const SqlTable&)> transactions;
  int64_t timeout = 0;  // of a transaction: see Op
  // What the last ok create has answered.
  Features lacking = 0;
  Json newest = {{"table", 0}, {"cells", 0}};
  AwaitedTags awaited;
};

Op SlowSqlOp(const char* f, Json value, int64_t timeout = kTimeForTable) {
  Op op = MakeOp(f, std::move(value));
  op.timeout = timeout;
  return op;
}

class TableAfterTable : public Generator {
 public:
  explicit TableAfterTable(std::shared_ptr<TableSource> source) : source_(std::move(source)) {
    BeginTable();
  }

  Step Next(const Context& context, const GeneratorPtr& self) const override {
    if (!table_) return {};
    const bool plays = ops_ != nullptr && next_ < ops_->size();
    if (!plays && open_ > 0) return gen::Pending(self);
    if (context.time < due_) return gen::Pending(self, due_);
    Step step = gen::Ask(gen::Once(plays             ? (*ops_)[next_]
                                   : ops_ == nullptr ? Create()
                                                     : SlowSqlOp("dump", ToJson(*table_))),
                         context);
    step.next = self;
    if (step.kind != Step::Kind::kOp) return step;
    const auto after = std::make_shared<TableAfterTable>(*this);
    after->next_ += plays;
    ++after->open_;
    step.next = after;
    return step;
  }

  GeneratorPtr Update(const Context&, const GeneratorEvent& event,
                      const GeneratorPtr& self) const override {
    if (event.type == EventType::kInvoke || event.thread < 0 || open_ == 0) return self;
    const auto after = std::make_shared<TableAfterTable>(*this);
    --after->open_;
    const bool ok = event.type == EventType::kOk;
    if (event.op->f == "create") after->drop_ = 0;
    if (event.op->f == "create" && ok) after->Play();
    if (event.op->f == "dump" && source_->awaited.Lags()) {
      after->due_ = event.time + kBetweenDumps;
    } else if (event.op->f == (ok ? "dump" : "create")) {
      after->BeginTable();
    }
    return after;
  }

 private:
  Op Create() const {
    Json value = ToJson(*table_);
    if (drop_ > 0) value["drop"] = drop_;
    return SlowSqlOp("create", std::move(value));
  }

  /// The newest table stays, because the final reads need one.
  void BeginTable() {
    if (ops_ != nullptr) drop_ = std::exchange(newest_, table_->number);
    ops_ = nullptr;
    next_ = 0;
    table_ = source_->table(table_ ? table_->number + 1 : 1, source_->lacking);
  }

  void Play() {
    table_->features &= ~source_->lacking;
    const auto ops = std::make_shared<std::vector<Op>>();
    for (const Transaction& transaction : source_->transactions(*table_)) {
      const bool slow = transaction.pause > 10 || transaction.statements[0].Alone() ||
                        (table_->features & kCrowds) != 0;
      ops->push_back(SlowSqlOp("sql", ToJson(transaction),
                               std::max(slow ? kTimeForTable : 0, source_->timeout)));
    }
    ops_ = ops;
  }

  std::shared_ptr<TableSource> source_;
  std::optional<SqlTable> table_;
  std::shared_ptr<const std::vector<Op>> ops_;  // nullptr until the table exists
  size_t next_ = 0;
  int open_ = 0, newest_ = 0, drop_ = 0;
  int64_t due_ = 0;  // of the next dump
};

/// Repeats the dump of the newest table while the store lags, and once if it fails. Otherwise a
/// node that throttles could refuse its last thread in every round of the final reads.
class DumpsOfLaggingTable : public Generator {
 public:
  explicit DumpsOfLaggingTable(std::shared_ptr<TableSource> source, int64_t due = 0)
      : source_(std::move(source)), due_(due) {}

  Step Next(const Context& context, const GeneratorPtr& self) const override {
    Step blocked;
    if (gen::Blocked(context, self, &blocked)) return blocked;
    return gen::Emit(context, SlowSqlOp("dump", source_->newest), self, due_);
  }

  GeneratorPtr Update(const Context&, const GeneratorEvent& event,
                      const GeneratorPtr& self) const override {
    if (event.type == EventType::kInvoke) return self;
    if (event.type != EventType::kOk) return gen::Once(SlowSqlOp("dump", source_->newest));
    if (!source_->awaited.Lags()) return nullptr;
    return std::make_shared<DumpsOfLaggingTable>(source_, event.time + kBetweenDumps);
  }

 private:
  std::shared_ptr<TableSource> source_;
  int64_t due_;
};

/// Changes all rows of one cell of a table. The cell changes with `n`, because a session that was
/// cut off may still hold the locks of another one. So does the tag, which shows the update later.
Op UpdateOfCell(const Json& table, int64_t n) {
  constexpr int kNumbers = 5'000;  // the upper half of those that a transaction may have
  const int cells = table.value("cells", 0);
  const int cell = cells > 0 ? static_cast<int>(n % cells) : table.value("cell", 0);
  const Statement update{Verb::kUpdate, {kId, cell * kCellWidth, (cell + 1) * kCellWidth - 1}};
  return MakeOp("sql", ToJson(Transaction{.table = table.value("table", 0),
                                          .cell = cell,
                                          .number = kNumbers + static_cast<int>(n % kNumbers),
                                          .statements = {update, {Verb::kCommit}}}));
}

Workload WorkloadOfTables(const std::shared_ptr<TableSource>& source) {
  Workload workload;
  workload.interface = "sql";
  workload.functions = {"create", "sql", "dump"};
  workload.generator = std::make_shared<TableAfterTable>(source);
  workload.on_result = [source](int32_t, const std::string& f, const Json&, const Json& result) {
    if (f != "create") return;
    source->lacking |= FeaturesNamed(result.value("lacks", ""));
    source->newest = result;
  };
  workload.on_event = [source](const Event& event) { source->awaited.Take(event); };
  workload.final_generator = gen::EachThread(std::make_shared<DumpsOfLaggingTable>(source));
  workload.write_again = [source](int64_t n) {
    return std::vector{UpdateOfCell(source->newest, n)};
  };
  workload.checkers = {"sql", "stats", "availability", "vacuous"};
  return workload;
}

}  // namespace
}  // namespace predicates

Workload MakeSql(const WorkloadOptions& options) {
  const auto script = options.flags.find("script"), features = options.flags.find("features");
  if (script != options.flags.end()) {
    return SqlOfScripts(ReadScriptFile(script->second, options.concurrency));
  }
  return SqlWithFeatures(
      options,
      predicates::ChooseFeatures(features != options.flags.end() ? features->second : "usual"));
}

Workload SqlWithFeatures(const WorkloadOptions& options, predicates::FeatureChoice choice) {
  using predicates::SqlTable;
  const auto source = std::make_shared<predicates::TableSource>();
  source->timeout = 2 * kSecond;  // A transaction also waits for the turns of others.
  source->table = [options, choice](int number, predicates::Features lacking) {
    Random random = Random::For(options.seed, Format("table {}", number));
    const int64_t cells = options.key_count > 0 ? options.key_count : predicates::kUsualCells;
    return SqlTable{
        .number = number,
        .features = DrawFeatures(
            predicates::FeatureChoice{choice.always & ~lacking, choice.sometimes & ~lacking},
            random),
        .cells = static_cast<int>(std::min<int64_t>(cells, predicates::kMostCellsOfTable))};
  };
  source->transactions = [options](const SqlTable& table) {
    Random random = Random::For(options.seed, Format("transactions {}", table.number));
    return DrawTransactions(table, options, random);
  };
  const int64_t lag = options.reads_may_lag ? std::max(kLongestLag, options.recovery_time) : 0;
  source->awaited = predicates::AwaitedTags(lag);
  Workload workload = WorkloadOfTables(source);
  workload.final_time += lag;
  return workload;
}

Workload SqlOfScripts(std::vector<predicates::Script> scripts) {
  using predicates::SqlTable;
  const auto all = std::make_shared<const std::vector<predicates::Script>>(std::move(scripts));
  const auto source = std::make_shared<predicates::TableSource>();
  source->timeout = 2 * predicates::kTimeForTable;
  source->table = [all](int number, predicates::Features) -> std::optional<SqlTable> {
    if (number > std::ssize(*all)) return std::nullopt;
    SqlTable table = (*all)[number - 1].table;
    table.number = number;
    for (const auto& one : (*all)[number - 1].transactions)
      table.features |= FeaturesOf(one.statements);
    return table;
  };
  source->transactions = [all](const SqlTable& table) {
    auto transactions = (*all)[table.number - 1].transactions;
    for (predicates::Transaction& one : transactions) {
      // Without its trigger, a delete of MySQL would succeed, and the row would seem lost.
      if ((FeaturesOf(one.statements) & ~table.features) != 0) return decltype(transactions)();
      one.table = table.number;
      one.features = table.features & (predicates::kIndexes | predicates::kPlans);
      one.isolation = table.isolation;
      one.batch = {0, static_cast<int>(transactions.size()), predicates::kPatienceOfScripts};
    }
    return transactions;
  };
  return WorkloadOfTables(source);
}

}  // namespace cleave
