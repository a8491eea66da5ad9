// See promise.h.
#include "checkers/promise.h"

#include <algorithm>
#include <map>

#include "checkers/checker.h"
#include "checkers/predicates/predicates.h"
#include "checkers/sessions/consistency.h"
#include "checkers/transactions/level_methods.h"
#include "harness/history/convergence.h"

namespace cleave {
namespace {

/// The same promise in the words for single operations, and in those for transactions.
struct SamePromise {
  const char *operations, *transactions;
};
constexpr SamePromise kSamePromises[] = {{"linearizable", "strict-serializable"},
                                         {"sequential", "strong-session-serializable"}};

/// A checker that always asks the same question. Every level that implies one of `weakest` promises
/// what it asks.
struct Question {
  const char* checker;
  bool transactions;
  NameSet weakest;
  bool delivers = false;  // it also judges kAtLeastOnce
};

const std::vector<Question>& Questions() {
  static const std::vector<Question> all = {
      // If a level allows stale reads, the checker allows them too. No level here allows a read of
      // an add that failed.
      {"set",
       false,
       {"read-committed", "read-your-writes", "monotonic-reads", "monotonic-writes",
        "writes-follow-reads"}},
      // Whether an element comes out once does not depend on real time.
      {"queue", false, {"serializable"}, true},
      {"total-queue", false, {"serializable"}, true},
      {"log", false, {"serializable"}, true},
      // Transfers lose no update, and a read sees all that a transaction it saw had seen.
      {"bank", true, {"parallel-snapshot-isolation"}},
      {"long-fork", true, {"prefix"}},
      {"g2", true, {"serializable"}},
      {"unique-ids", false, {"serializable"}},
      // A session sees the writes of another one in their order.
      {"sequential", false, {"sequential"}},
  };
  return all;
}

/// The checkers that ask for one consequence of a promise, and not for all of it.
const std::map<std::string, std::string> kProvenProperties = {
    {"set", "no acknowledged add is lost"},
    {"eventual-set", "final reads have the acknowledged adds"},
    {"counter", "reads lie within the sums of the adds"},
    {"eventual-counter", "final reads lie within the sums of the adds"},
    {"queue", "no element comes out twice or from nowhere"},
    {"total-queue", "each element comes out once, in any order"},
    {"log", "polls agree with the sends and with each other"},
    {"bank", "the total is conserved and balances follow the transfers"},
    {"long-fork", "writes are kept and reads agree on their order"},
    {"g2", "no two inserts of one key succeed"},
    {"lock", "no two clients hold a lock at once"},
    {"sequential", "each client's writes are kept and appear in their order"},
    {"monotonic", "rows are kept and values rise with their timestamps"},
    {"causal", "a session sees its own past"},
    {"unique-ids", "no identifier is handed out twice"},
    {"listing", "each listing shows the changes before it"},
    {"conditions", "a cas succeeds exactly if its condition holds"},
};

std::string CanonicalChecker(std::string_view name) {
  const CheckerInfo* const info = FindChecker(name);
  return info == nullptr ? "" : info->name;
}

/// The checker that judges the same data by kEventual; "" if there is none.
std::string EventualChecker(const std::string& checker) {
  if (checker.starts_with("eventual-")) return checker;
  return CanonicalChecker("eventual-" + (checker == "linearizable" ? "register" : checker));
}

bool OfTransactions(const std::string& checker) {
  return checker == "append" || checker == "rw-register" || checker == "sql" ||
         std::any_of(Questions().begin(), Questions().end(), [&](const Question& question) {
           return question.transactions && question.checker == checker;
         });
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

/// The levels that a checker can judge, before InWordsOf gives them the checker's own names.
NameSet LevelsOf(const std::string& checker) {
  if (checker == "eventual-register") return {};
  if (checker == "eventual-counter" || checker == "eventual-set") return LevelsOf("set");
  if (checker == kReadAfterWrite) return {kReadAfterWrite};
  if (checker == "listing") return {"linearizable", kReadAfterWrite};
  if (checker == "append" || checker == "linearizable" || checker == "rw-register") {
    NameSet levels = ImpliedModels({"strict-serializable"});
    if (checker == "linearizable") levels.insert(kReadAfterWrite);
    return levels;
  }
  for (const Question& question : Questions()) {
    if (question.checker != checker) continue;
    NameSet levels = StrongerModels(question.weakest);
    if (question.delivers) levels.insert(kAtLeastOnce);
    if (checker == "log") levels.insert(kExactlyOnce);
    return levels;
  }
  for (const ConsistencyLevelInfo& info : ConsistencyLevels()) {
    if (info.checker == checker) return {ModelName(info.name)};
  }
  if (checker == "sql") {
    const std::vector<std::string> levels = LevelsOfSql();
    return {levels.begin(), levels.end()};
  }
  // The destination is the state of the source at the end, or at some moment.
  if (checker == "migration") return {"linearizable", "prefix"};
  return {"linearizable"};
}

/// The checker that decides whether registers keep a level: one for single operations, or
/// rw-register. `checker` is the one that the workload names.
std::string CheckerOfRegisters(const std::string& checker, const std::string& level) {
  if (level == checker || level == kReadAfterWrite) return level;  // These have their own.
  if (checker == "rw-register" && !OfSingleObjects(level)) return checker;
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
  if (!EventualChecker(checker).empty()) levels.insert({kEventual, kConvergent});
  return known[checker] = levels;
}

PromisedCheck FollowPromise(std::string_view name, const std::vector<std::string>& levels) {
  const std::string checker = CanonicalChecker(name);
  PromisedCheck followed{checker, {}};
  const NameSet judged = PromisesOf(checker == "counter" ? "eventual-counter" : checker);
  for (const std::string& level : levels) {
    followed.levels.push_back(InWordsOf(checker, ModelName(level)));
    if (!judged.contains(followed.levels.back())) return {};
  }
  if (std::ranges::any_of(levels, OnlyConverges)) {
    return levels.size() > 1 ? PromisedCheck{} : PromisedCheck{EventualChecker(checker), levels};
  }
  if (checker == "counter" || checker == "eventual-counter") {
    followed.checker = ForbidsStaleReads(followed.levels) ? "counter" : "eventual-counter";
  }
  if (checker == "eventual-set" && ForbidsStaleReads(followed.levels)) followed.checker = "set";
  if (checker != "linearizable" && checker != "rw-register") return followed;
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
  if (with_group && CanonicalChecker(checker) == "log") {
    return std::string(AllowsDuplicates(levels) ? "the group skips"
                                                : "the group skips or repeats") +
           " no message, and that polls agree with the sends";
  }
  if (std::ranges::any_of(levels, OnlyConverges)) return "";
  const bool strict = levels.empty() || ForbidsStaleReads(levels);
  if (strict && CanonicalChecker(checker) == "set") return "";  // It then decides linearizability.
  const auto property = kProvenProperties.find(CanonicalChecker(checker));
  return property == kProvenProperties.end() || AllowsDuplicates(levels) ? "" : property->second;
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
