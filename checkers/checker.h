// The interface of checkers. A checker is a pure function that judges a history: it uses no network
// and no files, and no clock but its own deadline.
#pragma once

#include <chrono>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/witness.h"
#include "harness/history/history.h"
#include "harness/history/verdict.h"

namespace cleave {

struct CheckOptions {
  /// A checker that has not decided within this time returns kUnknown and says where it was stuck.
  /// Explanations and notes end within it too (budget.h).
  std::chrono::milliseconds timeout{60'000};
  /// How many bytes a search may use, in addition to the history itself.
  uint64_t memory = uint64_t{4} << 30;
  /// The initial value of registers, as JSON text.
  std::string initial = "null";
  /// How many processes may hold a semaphore at once.
  uint32_t permits = 1;
  /// lock: the nanoseconds after which a holder loses its lock; 0: never.
  int64_t lease = 0;
  /// lock: the field of a value that names the owner. Without it, the process is the owner.
  std::string owner_field = "owner";
  /// How many anomalies are explained; all further ones are only counted.
  size_t max_anomalies = 16;
  /// If set, the checker appends an order for each object that is linearizable, as a proof. If a
  /// valid object is missing there, no order was found within the bounds.
  std::vector<Witness>* witnesses = nullptr;
  /// bank: the sum of all balances. By default it is the sum of the first complete read.
  std::optional<int64_t> bank_total;
  /// bank: whether a balance may be below zero.
  bool negative_balances = false;
  /// long-fork: how many keys every read must name; 0 allows any number.
  uint32_t group_size = 0;
  /// What the store promises (promise.h): consistency models that transactions must fulfil. A set
  /// may return stale reads if they allow it.
  std::vector<std::string> consistency_models{"strict-serializable"};
  /// Transactions: anomalies that must be absent in addition to those that the models forbid.
  std::vector<std::string> anomalies;
  /// rw-register: assumptions about the order of each key's versions. They have the names of Elle's
  /// options (transactions/assumed_orders.h).
  bool wfr_keys = false, sequential_keys = false, linearizable_keys = false;
  /// Faults that the run asked for (--nemesis). `vacuous` demands proof that each took effect.
  std::vector<std::string> requested_faults;
  /// Those that a package named. There are many, and some may meet nothing that they can strike. So
  /// it is enough if one took effect.
  std::vector<std::string> package_faults;
  /// Somebody has stated `consistency_models`, as every run does. Checkers with a narrow question
  /// then ask for more (with_promise.h).
  bool promised = false;
  /// The history will go on. The verdict is then invalid only if no continuation can be valid, so a
  /// checker concludes nothing from what has not happened yet, and no read counts as final.
  bool prefix = false;
  /// The moment from which `timeout` counts. RunChecker sets it if it is empty, so that a checker
  /// and all those that it calls share one limit.
  std::optional<std::chrono::steady_clock::time_point> began = std::nullopt;
};

/// A row of the registry. `name` is the name on the command line and in workloads.
struct CheckerInfo {
  const char* name;
  const char* summary;
  std::function<CheckResult(const History& history, const CheckOptions& options)> check;
};

/// Another name of a checker, which other tools use for the same question.
struct CheckerAlias {
  std::string_view alias, name;
};

/// Every checker, in the order in which `cleave list checkers` prints them.
std::span<const CheckerInfo> Checkers();
std::span<const CheckerAlias> CheckerAliases();
/// Finds a checker by name or alias. Returns nullptr if there is none.
const CheckerInfo* FindChecker(std::string_view name);

/// Runs one checker. If it throws, the verdict is kUnknown, with the exception's text as the
/// reason.
CheckResult RunChecker(const CheckerInfo& checker, const History& history,
                       const CheckOptions& options);

}  // namespace cleave
