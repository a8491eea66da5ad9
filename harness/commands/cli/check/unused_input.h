// Finds what the user gave to `cleave check` and what the check did not use: options that the
// model or the format has no use for, and fields beside the operations of a file.
#pragma once

#include <string>
#include <vector>

#include "harness/history/reading/guesses.h"
#include "harness/verdict/judge.h"

namespace cleave {

/// What the command line and the file say.
struct GivenInput {
  const CheckOptions& options;
  const ReadOptions& read;
  const ReaderGuesses& file;
  bool has_model;
};

struct UnusedInput {
  std::vector<std::string> notes;  // one for each option without effect
  /// Why the verdict might be another if everything had been used, and what to do; or "".
  std::string doubt;
};

/// `result` is that of the first of the judges. It may judge the history again.
UnusedInput FindUnusedInput(const GivenInput& given, const RecordedRun& run, const Judges& judges,
                            const CheckResult& result);

}  // namespace cleave
