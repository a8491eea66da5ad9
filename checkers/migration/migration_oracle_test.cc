// Compares the checker migration with its definition, which tries every order of the writes, on
// every tiny migration and on many random ones (CLEAVE_ORACLE_HISTORIES, 100,000 unless set).
#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <numeric>
#include <optional>
#include <utility>

#include "checkers/migration/migration.h"
#include "checkers/testing/asked_histories.h"
#include "checkers/testing/random_history.h"
#include "harness/base/check.h"
#include "harness/history/excerpt.h"
#include "harness/history/reader.h"

namespace cleave {
namespace {

using Pair = std::pair<ValueId, ValueId>;  // the versions of an order and of its payment

/// One row with its writes, and what both stores show of it in the end.
struct OracleRow {
  struct Write {
    Operation op;
    bool moved;  // it went only to the destination
  };
  std::vector<Write> writes;
  std::optional<Pair> source;  // nothing if the source is gone
  Pair destination;
};

/// What the rows of a small migration allow.
class Oracle {
 public:
  explicit Oracle(const OracleRow& row) : row_(row) {
    const auto unwritten = [&](ValueId version) {
      return version == kNull || std::none_of(row.writes.begin(), row.writes.end(),
                                              [&](auto& w) { return w.op.input == version; });
    };
    initial_ = {{kNull, kNull}, {kNoValue, kNoValue}};  // the second one is a state that nobody saw
    for (const Pair& shown : {row.source.value_or(Pair()), row.destination}) {
      if (unwritten(shown.first) && unwritten(shown.second)) initial_.push_back(shown);
    }
  }

  /// Whether some order of the acknowledged writes explains the source and, unless `moment` is
  /// empty, also the destination as a copy of that moment.
  bool Possible(std::optional<Position> moment) const {
    std::vector<OracleRow::Write> order;
    for (const auto& w : row_.writes) {
      if (w.op.outcome == Outcome::kOk) order.push_back(w);
    }
    const auto by_call = [](const auto& a, const auto& b) { return a.op.call < b.op.call; };
    std::sort(order.begin(), order.end(), by_call);
    do {
      for (const Pair& initial : initial_) {
        if (InRealTime(order) && SourceIs(order, initial) &&
            (!moment || DestinationIs(order, initial, *moment))) {
          return true;
        }
      }
    } while (std::next_permutation(order.begin(), order.end(), by_call));
    return false;
  }

 private:
  using Order = std::vector<OracleRow::Write>;

  static bool InRealTime(const Order& order) {
    for (size_t i = 0; i < order.size(); ++i) {
      for (size_t j = i + 1; j < order.size(); ++j) {
        if (order[j].op.ret < order[i].op.call) return false;
      }
    }
    return true;
  }
  /// Whether a write of unknown outcome, called until `moment`, can have left the row like this.
  bool Unknown(const Pair& shown, Position moment) const {
    return std::any_of(row_.writes.begin(), row_.writes.end(), [&](const auto& w) {
      return w.op.outcome == Outcome::kInfo && w.op.call <= moment &&
             shown == Pair(w.op.input, w.op.input);
    });
  }
  bool SourceIs(const Order& order, const Pair& initial) const {
    if (!row_.source || Unknown(*row_.source, kNever)) return true;
    Pair now = initial;
    for (const auto& w : order) {
      const Pair written(w.op.input, w.op.input);
      // The source may follow the destination after the cutover, but need not.
      if (w.moved && written == *row_.source) return true;
      if (!w.moved) now = written;
    }
    return now == *row_.source;
  }
  bool DestinationIs(const Order& order, const Pair& initial, Position moment) const {
    if (Unknown(row_.destination, moment)) return true;
    Pair now = initial;
    for (size_t cut = 0; cut <= order.size(); ++cut) {
      const bool possible = std::all_of(order.begin(), order.begin() + static_cast<ptrdiff_t>(cut),
                                        [&](const auto& w) { return w.op.call <= moment; }) &&
                            std::all_of(order.begin() + static_cast<ptrdiff_t>(cut), order.end(),
                                        [&](const auto& w) { return w.op.ret > moment; });
      if (possible && now == row_.destination) return true;
      if (cut < order.size()) now = {order[cut].op.input, order[cut].op.input};
    }
    return false;
  }

  const OracleRow& row_;
  std::vector<Pair> initial_;  // what the row may have been at first
};

/// The rows of a history, read without the checker's help.
std::vector<OracleRow> RowsOf(const History& history) {
  const ValueTable& values = history.values();
  using Table = std::map<ValueId, ValueId>;  // versions by id
  std::optional<std::map<std::string, Table>> scans[2];
  std::map<std::pair<bool, ValueId>, OracleRow> rows;  // by kind (tickets?) and id
  Position moved = kNever;
  for (const FaultEvent& event : history.faults()) {
    if (history.FunctionName(event.function) == "clients") moved = event.position;
  }
  for (const Operation& op : history.operations()) {
    const std::string& f = history.FunctionName(op.function);
    if (f != "scan") {
      rows[{f == "insert", history.keys()[op.key]}].writes.push_back({op, op.call > moved});
      continue;
    }
    if (op.output == kNull) continue;
    auto& tables = scans[values.AsText(op.input) == "destination"].emplace();
    const auto parts = values.Elements(op.output);
    for (size_t i = 0; i < parts.size(); i += 2) {
      const std::string name(values.AsText(parts[i]));
      const size_t width = name == "tickets" ? 1 : 2;
      const auto cells = values.Elements(parts[i + 1]);
      for (size_t c = 0; c < cells.size(); c += width) {
        tables[name][cells[c]] = cells[c + width - 1];
        rows[{width == 1, cells[c]}];
      }
    }
  }
  const auto shown = [&](size_t store, bool ticket, ValueId id) {
    auto& tables = *scans[store];
    return ticket ? Pair(tables["tickets"][id], tables["tickets"][id])
                  : Pair(tables["orders"][id], tables["payments"][id]);
  };
  std::vector<OracleRow> all;
  for (auto& [which, row] : rows) {
    if (scans[0]) row.source = shown(0, which.first, which.second);
    row.destination = shown(1, which.first, which.second);
    all.push_back(std::move(row));
  }
  return all;
}

struct Expected {
  bool source_wrong = false, destination_wrong = false;
};

Expected Judge(const History& history, bool copy) {
  Expected expected;
  std::vector<OracleRow> rows = RowsOf(history);
  const auto wrong = [](const OracleRow& row) { return !Oracle(row).Possible(std::nullopt); };
  const size_t before = rows.size();
  std::erase_if(rows, wrong);
  expected.source_wrong = rows.size() < before;
  const auto possible = [&](Position moment) {
    return std::all_of(rows.begin(), rows.end(),
                       [&](const OracleRow& row) { return Oracle(row).Possible(moment); });
  };
  if (!copy) {
    expected.destination_wrong = !possible(kNever);
    return expected;
  }
  Position moment = 0;  // of the procedure's beginning
  for (const FaultEvent& event : history.faults()) moment = event.position;
  while (moment < history.event_count() && !possible(moment)) ++moment;
  expected.destination_wrong = moment == history.event_count();
  return expected;
}

/// Makes the choices of a random migration, or of every tiny one in turn.
class Choices {
 public:
  /// `rare` says whether tiny migrations have what OneIn decides.
  explicit Choices(bool rare) : rare_(rare) {}
  explicit Choices(TestRandom* random) : random_(random) {}

  uint32_t Below(uint32_t bound) {
    if (random_ != nullptr) return random_->Below(bound);
    if (next_ == taken_.size()) taken_.emplace_back(0, bound);
    return taken_[next_++].first;
  }
  bool OneIn(uint32_t bound) {
    if (random_ != nullptr) return random_->Below(bound) == 0;
    return rare_ && Below(2) == 0;
  }
  /// Goes on to the next choices. False if all have been made.
  bool Advance() {
    next_ = 0;
    while (!taken_.empty() && taken_.back().first + 1 == taken_.back().second) taken_.pop_back();
    if (taken_.empty()) return false;
    ++taken_.back().first;
    return true;
  }

 private:
  TestRandom* random_ = nullptr;
  bool rare_ = false;
  std::vector<std::pair<uint32_t, uint32_t>> taken_;  // each choice with its bound
  size_t next_ = 0;
};

/// Makes a migration in which clients write `ids` orders and a few tickets.
class SmallMigration {
 public:
  SmallMigration(Choices* choices, bool copy, uint32_t ids)
      : choices_(*choices), copy_(copy), versions_(ids) {}

  History Make(uint32_t writes) {
    // When the clients move, or when the copy begins.
    const uint32_t mark = choices_.Below(2 * writes + 1);
    for (uint32_t events = 0; writes > 0 || !open_.empty(); ++events) {
      if (events == mark) Mark();
      const auto open = static_cast<uint32_t>(open_.size());
      const uint32_t choice = choices_.Below(open + (writes > 0));
      if (choice == open) {
        Invoke(writes--);
      } else {
        Complete(choice);
      }
    }
    const Json source = Tables(nullptr);
    Scan("source", choices_.OneIn(8) ? Json() : source);
    Scan("destination", Tables(&source));
    return builder_.Finish();
  }

 private:
  void Add(const RawEvent& event) { CHECK(!builder_.Add(event).has_value()); }

  void Mark() {
    RawEvent event;
    event.process = kNemesis;
    event.type = EventType::kInfo;
    event.function = builder_.Function(copy_ ? "begin-step" : "clients");
    event.value = builder_.values().FromJson({{"on", "destination"}});
    Add(event);
  }
  void Invoke(uint32_t number) {
    RawEvent event;
    event.process = static_cast<int32_t>(number);
    event.key = event.value = builder_.values().Int(10 + number);
    if (choices_.OneIn(6)) {
      event.function = builder_.Function("insert");
      tickets_.push_back(10 + number);
    } else {
      const uint32_t id = choices_.Below(static_cast<uint32_t>(versions_.size()));
      event.function = kWrite;
      event.key = builder_.values().Int(id);
      const bool deletes = choices_.Below(2) == 0;
      if (deletes) event.value = kNull;
      versions_[id].push_back(deletes ? 0 : 10 + number);
    }
    Add(event);
    open_.push_back(event);
  }
  void Complete(uint32_t which) {
    constexpr EventType kTypes[] = {EventType::kOk, EventType::kInfo, EventType::kFail};
    open_[which].type = kTypes[choices_.Below(3)];
    Add(open_[which]);
    open_.erase(open_.begin() + which);
  }

  /// A version that was written, or none (0), or one that nobody wrote.
  uint32_t Version(const std::vector<uint32_t>& written) {
    if (!written.empty() && choices_.OneIn(2)) return written.back();
    const uint32_t which = choices_.Below(static_cast<uint32_t>(written.size()) + 2);
    return which < written.size() ? written[which] : which == written.size() ? 0 : 99;
  }
  /// All tables of a store. Mostly they are as in the other one.
  Json Tables(const Json* other) {
    if (other != nullptr && choices_.OneIn(3)) return *other;
    Json orders = Json::array(), payments = orders, tickets = orders;
    for (uint32_t id = 0; id < versions_.size(); ++id) {
      const uint32_t order = Version(versions_[id]);
      const uint32_t payment = choices_.OneIn(12) ? Version(versions_[id]) : order;
      if (order != 0) orders.insert(orders.end(), {id, order});
      if (payment != 0) payments.insert(payments.end(), {id, payment});
    }
    for (const uint32_t ticket : tickets_) {
      if (!choices_.OneIn(4)) tickets.push_back(ticket);
    }
    return {{"orders", orders}, {"payments", payments}, {"tickets", tickets}};
  }
  void Scan(const char* store, const Json& tables) {
    RawEvent event;
    event.function = builder_.Function("scan");
    event.value = builder_.values().FromJson(store);
    Add(event);
    event.type = EventType::kOk;
    event.value = builder_.values().FromJson(tables);
    Add(event);
  }

  Choices& choices_;
  const bool copy_;
  HistoryBuilder builder_;
  std::vector<std::vector<uint32_t>> versions_;  // written to each order; 0: it was deleted
  std::vector<uint32_t> tickets_;
  std::vector<RawEvent> open_;
};

/// Returns whether the history is wrong.
bool ExpectAgreement(const History& history, bool copy) {
  CheckOptions options;
  if (copy) options.consistency_models = {"prefix"};
  const CheckResult result = CheckMigration(history, options);
  const Expected expected = Judge(history, copy);
  Expected found;
  for (const auto& [name, count] : result.data["counts"].items()) {
    (name.starts_with("source-") ? found.source_wrong : found.destination_wrong) = true;
  }
  std::vector<uint32_t> all(history.operations().size());
  std::iota(all.begin(), all.end(), 0);
  EXPECT_EQ(found.source_wrong, expected.source_wrong) << Excerpt(history, all) << result.reason;
  EXPECT_EQ(found.destination_wrong, expected.destination_wrong)
      << (copy ? "copy\n" : "") << Excerpt(history, all) << result.reason;
  return expected.source_wrong || expected.destination_wrong;
}

TEST(MigrationOracle, AgreesOnEveryTinyMigration) {
  const uint32_t most = AskedHistories().value_or(100'000) < 50'000 ? 2 : 3;
  for (uint32_t writes = 1; writes <= most; ++writes) {
    for (const bool copy : {false, true}) {
      Choices choices(writes == 1);
      do {
        ExpectAgreement(SmallMigration(&choices, copy, 1).Make(writes), copy);
        if (HasFailure()) return;
      } while (choices.Advance());
    }
  }
}

TEST(MigrationOracle, AgreesOnRandomMigrations) {
  const uint64_t histories = AskedHistories().value_or(100'000);
  uint64_t wrong = 0;
  for (uint64_t h = 0; h < histories && !HasFailure(); ++h) {
    TestRandom random(h);
    Choices choices(&random);
    const bool copy = random.Below(2) == 0;
    const uint32_t ids = 1 + random.Below(3), writes = 1 + random.Below(6);
    wrong += ExpectAgreement(SmallMigration(&choices, copy, ids).Make(writes), copy);
  }
  EXPECT_GT(wrong, histories / 10);
  EXPECT_LT(wrong, histories * 9 / 10);
}

}  // namespace
}  // namespace cleave
