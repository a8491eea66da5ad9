// Says when Cleave itself, and not the store, has set the pace of a run or a check.
#pragma once

#include <chrono>
#include <string>

#include "harness/history/verdict.h"

namespace cleave {

/// The main phase, as the thread of the clients has spent it.
struct ClientsPace {
  double seconds = 0;
  double busy_seconds = 0;  // it ran, or waited for a processor
  uint64_t operations = 0;
};

/// Both give "" if there is nothing to say. A `rate` of 0 has no limit.
std::string NoteOnRate(const ClientsPace& pace, double rate, bool optimised);
std::string NoteOnSlowCheck(Verdict verdict, std::chrono::nanoseconds took,
                            std::chrono::nanoseconds limit, bool optimised);

}  // namespace cleave
