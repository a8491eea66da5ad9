// Makes a generator that knows when it started, so that it can count its times from there.
#pragma once

#include <functional>

#include "harness/run/generator.h"

namespace cleave {

/// Emits a sleep of length 0 and then becomes make(now). The sleep is needed because a generator
/// that answers "pending" is asked again in its old state while clients are busy; only an operation
/// fixes the start time.
GeneratorPtr FromStart(std::function<GeneratorPtr(int64_t now)> make);

}  // namespace cleave
