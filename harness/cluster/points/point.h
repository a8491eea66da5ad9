// What makes calls the same point, in any store: the kind of call, the file with its numbers
// masked, and what the process did just before.
#pragma once

#include <deque>
#include <string>
#include <string_view>
#include <vector>

namespace cleave {

/// "wal/0000003a-17.tmp" becomes "wal/#-#.tmp". Random names of temporary files count as numbers.
std::string MaskNumbers(std::string_view path);

/// Whether the path, or its end from one of its folders on, matches the pattern of a shell.
bool PathMatches(const std::string& pattern, const std::string& path);

/// The calls of one process on files.
class RecentCalls {
 public:
  /// `masked`: "write log.#". `real`: "write log.17".
  void Add(const std::string& masked, const std::string& real);

  /// The context of the next call: "sync log.#", "write log.# x2", or, shortly after a rename,
  /// "rename snap.tmp +2, sync log.#". The same pair of calls may be harmless in one procedure and
  /// fatal in another, and a rename tells which one runs.
  const std::string& following() const { return following_; }
  /// The masked calls that `following` names.
  std::vector<std::string> Named() const;
  /// Masked; "" at the start.
  const std::string& previous() const { return previous_; }
  /// The last real calls, the oldest first.
  std::vector<std::string> Last() const;

 private:
  std::string previous_, renamed_, following_ = "start";
  int repeats_ = 0, since_rename_ = 0;
  std::deque<std::pair<std::string, int>> last_;  // each with its repetitions
};

}  // namespace cleave
