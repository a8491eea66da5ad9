// Prints the results of `cleave check`: a summary of each path on a terminal; elsewhere a line
// PATH<TAB>true|false|unknown, with the reason on standard error; or one JSON object per path.
#pragma once

#include <functional>
#include <string>

#include "harness/verdict/judge.h"

namespace cleave {

/// Prints each path as it is judged, and remembers the worst verdict.
class CheckPrinter {
 public:
  explicit CheckPrinter(bool json);
  void Add(const std::string& path, const Judgement& judgement, const History& history);
  /// Follows each Add. The JSON object waits for it, because it names the report; "": none.
  void Written(const std::filesystem::path& report);
  /// A path that could not be judged; `why` also goes to standard error.
  void AddFailure(const std::string& path, const std::string& why, int exit_code);
  /// Calls `write`, which writes files after the verdict was printed. If it throws, the verdict
  /// stays, and only the exit code tells.
  void Write(const std::function<void()>& write);
  /// On a terminal, prints the counts of several paths as the last line. Returns the exit code:
  /// that of an invalid history if there is one, else that of a failure, else that of the worst
  /// verdict.
  int End() const;

 private:
  size_t counts_[4] = {};  // by verdict
  size_t failures_ = 0;
  Verdict worst_ = Verdict::kValid;
  int failure_ = 0;
  bool json_, terminal_;
  bool proof_left_out_ = false;  // of the last verdict
  Json waiting_;
};

}  // namespace cleave
