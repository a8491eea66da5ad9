// What became of each promise that a night has tried.
#pragma once

#include <string>
#include <vector>

#include "harness/commands/suite/results/night.h"

namespace cleave {

enum class PromiseState : uint8_t { kBroken, kRefused, kKept, kNotTried };
/// "broken", "refused by the store", "kept" or "not tried".
const char* PromiseStateName(PromiseState state);

/// Points into the night.
struct PromiseResult {
  const TestedPromise* promise = nullptr;
  PromiseState state = PromiseState::kNotTried;
  std::string evidence;           // whole sentences
  const NightRun* run = nullptr;  // that shows it
  const SeenAnomaly* anomaly = nullptr;
};

/// Any run of its row can break a promise, and a ticket does not mend it. It is kept only if its
/// test has runs, and all have passed or have only broken other promises. A run that has ended in
/// any other way has not tried it.
std::vector<PromiseResult> PromisesOfNight(const Night& night);

/// "1 promise was broken, 3 were kept and 1 was not tried."
std::string HeadlineOfPromises(const std::vector<PromiseResult>& results);

}  // namespace cleave
