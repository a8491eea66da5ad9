// See promise.h.
#include "checkers/promise.h"

#include <algorithm>
#include <map>

#include "checkers/checker.h"
#include "checkers/predicates/predicates.h"
#include "checkers/sessions/consistency.h"
#include "checkers/transactions/level_methods.h"
#include "harness/history/checks.h"
#include "harness/history/convergence.h"

namespace cleave {
namespace {

/// The same promise in the words for single operations, and in those for transactions.
struct SamePromise {
  const char *operations, *transactions;
};
constexpr SamePromise kSamePromises[] = {{"linearizable", "strict-serializable"},
                                         {"sequential", "strong-session-serializable"}};

/// What a checker can say about promises.
struct PromiseRow {
  enum Trait : uint8_t {
    kTransactions = 1,  // it uses the words for transactions
    kExactIfFresh = 2,  // without stale reads, it decides linearizability
  };

  /// The levels that the checker can judge. InWordsOf translates their names.
  NameSet levels = {"linearizable"};
  uint8_t traits = 0;
  /// The property that it checks, if that is only one consequence of the promise.
  std::string proves = {};
  /// The checkers that replace it: `fresh` if the promise forbids stale reads, otherwise `lagging`.
  std::string fresh = {}, lagging = {};
};

NameSet WithLevels(NameSet levels, std::initializer_list<std::string> more) {
  levels.insert(more);
  return levels;
}

std::map<std::string, PromiseRow> PromiseRows() {
  using enum PromiseRow::Trait;
  const NameSet all = ImpliedModels({"strict-serializable"}), strongest = {"linearizable"};
  const NameSet serial = StrongerModels({"serializable"});
  // If a level allows stale reads, the checker allows them too. No level here allows a read of an
  // add that failed.
  const NameSet of_sets = StrongerModels({"read-committed", "read-your-writes", "monotonic-reads",
                                          "monotonic-writes", "writes-follow-reads"});
  // Whether an element comes out once does not depend on real time.
  const NameSet of_queues = WithLevels(serial, {kAtLeastOnce});
  const std::vector<std::string> of_sql = LevelsOfSql();
  return {
      {"linearizable", {WithLevels(all, {kReadAfterWrite})}},
      {"rw-register", {all, kTransactions}},
      {"append", {all, kTransactions}},
      {"sql", {NameSet(of_sql.begin(), of_sql.end()), kTransactions}},
      {"eventual-register", {NameSet()}},
      {kReadAfterWrite, {WithLevels({}, {kReadAfterWrite})}},
      {"listing",
       {WithLevels(strongest, {kReadAfterWrite}), 0, "each listing shows the changes before it"}},
      {"conditions", {strongest, 0, "a cas succeeds exactly if its condition holds"}},
      {"set", {of_sets, kExactIfFresh, "no acknowledged add is lost"}},
      {"eventual-set", {of_sets, 0, "final reads have the acknowledged adds", "set"}},
      {"counter", {strongest, 0, "reads lie within the sums of the adds", "", "eventual-counter"}},
      {"eventual-counter", {of_sets, 0, "final reads lie within the sums of the adds", "counter"}},
      {"queue", {of_queues, 0, "no element comes out twice or from nowhere"}},
      {"total-queue", {of_queues, 0, "each element comes out once, in any order"}},
      {"jobs", {WithLevels(strongest, {kAtLeastOnce, kExactlyOnce})}},
      {"log",
       {WithLevels(of_queues, {kExactlyOnce}), 0,
        "polls agree with the sends and with each other"}},
      // Transfers lose no update, and a read sees all that a transaction it saw had seen.
      {"bank",
       {StrongerModels({"parallel-snapshot-isolation"}), kTransactions,
        "the total is conserved and balances follow the transfers"}},
      {"long-fork",
       {StrongerModels({"prefix"}), kTransactions,
        "writes are kept and reads agree on their order"}},
      {"g2", {serial, kTransactions, "no two inserts of one key succeed"}},
      {"unique-ids", {serial, 0, "no identifier is handed out twice"}},
      // A session sees the writes of another one in their order.
      {"sequential",
       {StrongerModels({"sequential"}), 0,
        "each client's writes are kept and appear in their order"}},
      {"lock", {strongest, 0, "no two clients hold a lock at once"}},
      {"monotonic", {strongest, 0, "rows are kept and values rise with their timestamps"}},
      {"causal", {strongest, 0, "a session sees its own past"}},
      // The destination is the state of the source at the end, or at some moment.
      {"migration", {WithLevels(strongest, {"prefix"})}},
  };
}

const PromiseRow& PromiseRowOf(const std::string& checker) {
  static const std::map<std::string, PromiseRow> kRows = PromiseRows();
  static const PromiseRow kUsual;
  const auto row = kRows.find(checker);
  return row == kRows.end() ? kUsual : row->second;
}

std::string CanonicalChecker(std::string_view name) {
  const CheckerInfo* const info = FindChecker(name);
  return info == nullptr ? "" : info->name;
}

bool OfTransactions(const std::string& checker) {
  return (PromiseRowOf(checker).traits & PromiseRow::kTransactions) != 0;
}

std::string InWordsOf(const std::string& checker, const std::string& level) {
  for (const SamePromise& same : kSamePromises) {
    if (level != same.operations && level != same.transactions) continue;
    return OfTransactions(checker) ? same.transactions : same.operations;
  }
  return level;
}

std::string ModelName(const std::string& name_or_alias) {
  const ConsistencyModel* const model = FindConsistencyModel(name_or_alias);
  return model == nullptr ? name_or_alias : model->name;
}

/// Finds a level of sessions/consistency.h; nullptr if `level` is none of these.
const ConsistencyLevelInfo* OfSessions(const std::string& level) {
  for (const ConsistencyLevelInfo& info : ConsistencyLevels()) {
    if (ModelName(info.name) == level) return &info;
  }
  return nullptr;
}

/// The checkers of sessions have their levels in their own table.
NameSet LevelsOf(const std::string& checker) {
  for (const ConsistencyLevelInfo& info : ConsistencyLevels()) {
    if (info.checker == checker) return {ModelName(info.name)};
  }
  return PromiseRowOf(checker).levels;
}

/// The checker that decides whether registers keep a level: one for single operations, or
/// rw-register. `checker` is the one that the workload names.
std::string CheckerOfRegisters(const std::string& checker, const std::string& level) {
  if (level == checker || level == kReadAfterWrite) return level;  // These have their own.
  if (OfTransactions(checker) && !OfSingleObjects(level)) return checker;
  const ConsistencyLevelInfo* const info = OfSessions(level);
  return info == nullptr ? "rw-register" : info->checker;
}

}  // namespace

std::vector<std::string> PromiseNames() {
  std::vector<std::string> names = ConsistencyModelNames();
  names.emplace_back(kAtLeastOnce);
  names.emplace_back(kExactlyOnce);
  names.emplace_back(kReadAfterWrite);
  names.emplace_back(kEventual);
  names.emplace_back(kConvergent);
  return names;
}

bool AllowsDuplicates(const std::vector<std::string>& levels) {
  return !levels.empty() && std::ranges::count(levels, kAtLeastOnce) == std::ssize(levels);
}

NameSet PromisesOf(std::string_view name) {
  const std::string checker = CanonicalChecker(name);
  thread_local std::map<std::string, NameSet> known;  // a large suite asks for each of its tests
  if (const auto found = known.find(checker); found != known.end()) return found->second;
  NameSet levels;
  for (const std::string& level : LevelsOf(checker)) levels.insert(InWordsOf(checker, level));
  if (!CheckNamed(checker).eventual.empty()) levels.insert({kEventual, kConvergent});
  return known[checker] = levels;
}

PromisedCheck FollowPromise(std::string_view name, const std::vector<std::string>& levels) {
  const std::string checker = CanonicalChecker(name);
  PromisedCheck followed{checker, {}};
  const CheckInfo info = CheckNamed(checker);
  const PromiseRow& row = PromiseRowOf(checker);
  const NameSet judged = PromisesOf(row.lagging.empty() ? checker : row.lagging);
  for (const std::string& level : levels) {
    followed.levels.push_back(InWordsOf(checker, ModelName(level)));
    if (!judged.contains(followed.levels.back())) return {};
  }
  if (std::ranges::any_of(levels, OnlyConverges)) {
    return levels.size() > 1 ? PromisedCheck{} : PromisedCheck{std::string(info.eventual), levels};
  }
  if (!row.fresh.empty() || !row.lagging.empty()) {
    const std::string& other = ForbidsStaleReads(followed.levels) ? row.fresh : row.lagging;
    if (!other.empty()) followed.checker = other;
  }
  if (!info.Has(CheckInfo::kRegisters)) return followed;
  NameSet checkers;
  for (const std::string& level : followed.levels) {
    checkers.insert(CheckerOfRegisters(checker, level));
  }
  if (checkers.size() != 1) return {};
  followed.checker = *checkers.begin();
  return followed;
}

std::string ProvenBy(std::string_view checker, const std::vector<std::string>& levels,
                     bool with_group) {
  if (with_group) {
    return std::string(AllowsDuplicates(levels) ? "the group skips"
                                                : "the group skips or repeats") +
           " no message, and that polls agree with the sends";
  }
  if (std::ranges::any_of(levels, OnlyConverges)) return "";
  const bool strict = levels.empty() || ForbidsStaleReads(levels);
  const PromiseRow& row = PromiseRowOf(CanonicalChecker(checker));
  if (strict && (row.traits & PromiseRow::kExactIfFresh) != 0) return "";
  return AllowsDuplicates(levels) ? "" : row.proves;
}

bool ForbidsStaleReads(const std::vector<std::string>& levels) {
  return std::any_of(levels.begin(), levels.end(), [](const std::string& level) {
    if (level == kAtLeastOnce || OnlyConverges(level)) return false;
    if (level == kExactlyOnce || level == kReadAfterWrite) return true;
    return ImpliedModels({level}).contains("linearizable") ||
           ProscribedAnomalies({level}).contains("G-single-realtime");
  });
}

}  // namespace cleave
