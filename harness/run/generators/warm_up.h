// The clock of a run starts with the store's first answer. Until then a client program may still be
// starting, or the store may listen without serving. The operations of that time are recorded and
// checked like all others, but no fault begins.
#pragma once

#include <functional>

#include "harness/run/test.h"

namespace cleave {

struct WarmUp {
  int64_t until = 0;  // The clock starts then at the latest.
  /// Called once, when the clock starts. `in_vain`: it starts because the time is over.
  std::function<void(int64_t now, bool in_vain)> ended;
};

/// MainGenerator, with a warm-up before its time limit and its nemesis.
GeneratorPtr MainGeneratorAfter(WarmUp warm_up, const TestOptions& options, GeneratorPtr clients,
                                GeneratorPtr nemesis, SpareClients* spare = nullptr,
                                std::function<GeneratorPtr(int64_t now)> overtime = nullptr);

}  // namespace cleave
