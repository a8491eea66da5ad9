// The online form of `append`. Each read is compared with what is known of its key, however old
// that is. Cycles are left to CheckAppend, which judges overlapping windows of the latest events.
#pragma once

#include <chrono>

#include "checkers/online/online.h"

namespace cleave {

struct OnlineAppendBounds {
  size_t events = 2048;  // a cycle within so many events is found
  size_t keys = 4096;    // so many of the last used keys are remembered at least
  std::chrono::milliseconds time{100};  // for one window, because the clients wait meanwhile
};

/// nullptr if the promise allows dirty reads: a later rollback could then excuse a violation.
std::unique_ptr<OnlineChecker> MakeOnlineAppend(const CheckOptions& options,
                                                OnlineAppendBounds bounds = {});

}  // namespace cleave
