// Helpers for the names of keys and for final reads.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "harness/run/generator.h"

namespace cleave {

/// The name of key number k in the history: "k4".
std::string KeyName(int64_t k);

/// A generator that calls `make` only when it is asked, i.e. when the final phase begins.
GeneratorPtr Late(std::function<GeneratorPtr()> make);

/// Repeats `op` every 100 ms until it succeeds, at most `tries` times, so that the run ends even if
/// a node never recovers.
GeneratorPtr UntilOkWithin(Op op, int64_t tries = 100);

}  // namespace cleave
