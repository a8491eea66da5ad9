// Writes files that prove a verdict: the order of operations for a valid one, a minimal history for
// an invalid one.
#pragma once

#include <string>
#include <vector>

#include "checkers/witness.h"
#include "harness/verdict/judge.h"

namespace cleave {

/// The files to write; "" for a file that was not asked for.
struct ProofFiles {
  std::string witness, minimal;
};

/// If the verdict is valid, writes the witnesses; otherwise writes a minimal history that shows the
/// first anomaly. `options` are those of the judgement. Throws std::runtime_error for a file that
/// cannot be written, and for a valid verdict without a witness.
void WriteProofs(const ProofFiles& files, const Judgement& judgement, const History& history,
                 const std::vector<Witness>& witnesses, const CheckOptions& options);

}  // namespace cleave
