// Tiny random runs as plain data, for oracles that share nothing with the checkers, not even the
// History and its values.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "checkers/checker.h"
#include "checkers/testing/random_history.h"

namespace cleave {

struct TinyCall {
  int32_t process = 0;
  Outcome outcome = Outcome::kOk;
  Position call = 0, ret = kNever;  // kNever: crashed
  std::string f = {};
  Json input = {}, output = {};
  bool final = false;

  bool ok() const { return outcome == Outcome::kOk; }
  bool failed() const { return outcome == Outcome::kFail; }
};
using TinyRun = std::vector<TinyCall>;  // in call order

/// Two to six operations of so many clients, with their times and outcomes. Some crash or fail.
TinyRun RandomTinyRun(TestRandom* random, uint32_t clients);

/// Adds an ok read that is marked as final, after all other operations.
TinyCall& AddFinalRead(TinyRun* run);

/// Tries every order of the ok operations and of any crashed ones that respects real time.
/// `follows(before, next)` says whether an operation can come after those before it.
bool AnyTinyOrder(const TinyRun& run,
                  const std::function<bool(const std::vector<const TinyCall*>& before,
                                           const TinyCall& next)>& follows);

/// Compares a checker with an oracle on CLEAVE_ORACLE_HISTORIES seeded runs, or `runs`. Returns
/// the first run on which they disagree, or says that a verdict was rare; "" if all is well.
std::string FirstDisagreement(std::string_view checker, const CheckOptions& options,
                              const std::function<TinyRun(TestRandom*)>& make,
                              const std::function<bool(const TinyRun&)>& possible,
                              uint64_t runs = 100'000);

}  // namespace cleave
