// The live line on standard error: where a test stands, redrawn in place.
#pragma once

#include <string>
#include <vector>

#include "harness/run/runner.h"

namespace cleave {

struct ProgressState {
  std::string phase;
  int64_t elapsed = 0;  // nanoseconds
  int64_t left = 0;     // until the time limit; shown if it is positive
  RunnerCounts counts;
  double rate = 0;                       // completed operations a second, lately
  std::vector<std::string> faults = {};  // active now
  std::string verdict = "no verdict yet";
  /// A run with --failovers ends long before its time limit, so these take the place of `left`.
  int failovers = 0, leaders = 0;  // asked for, and seen so far
  bool has_counts = true;          // The operations of a user's commands are no requests.
};

/// "main 12.3s  1034 op/s  ok 12034 fail 12 info 3  partition n1|n2 n3  no verdict yet", cut to
/// `width`.
std::string FormatProgress(const ProgressState& state, size_t width);

/// Draws only on a terminal. Not thread-safe.
class Progress {
 public:
  /// `enabled` is false for --quiet.
  Progress(int fd, bool enabled);
  ~Progress() { Clear(); }
  bool shown() const { return shown_; }
  void Draw(const ProgressState& state);
  /// Sets the rate, from the operations since the last call.
  void DrawWithRate(ProgressState state);
  void Clear();
  /// The store names this node as its leader; null: none.
  void NoteLeader(const Json& node);

 private:
  int fd_;
  bool shown_, drawn_ = false;
  int64_t drawn_at_ = 0, drawn_completed_ = 0;
  Json leader_;
  int leaders_ = 0;
};

}  // namespace cleave
