// Computes the verdict so far, for the live line. While the run goes on, a thread of its own judges
// the recorded history again and again, with a small part of one core. This verdict is only
// advisory. The verdict of the run is made at its end, from the whole history.
#pragma once

#include <condition_variable>
#include <cstdint>
#include <functional>
#include <mutex>
#include <string>
#include <thread>

namespace cleave {

class InterimVerdict {
 public:
  /// Judges the first `bytes` of the history, which are whole lines, in a few words: "valid",
  /// "INVALID: stale-read", or "" if nothing can be said yet. Called on this object's thread.
  using Judge = std::function<std::string(uint64_t bytes)>;

  /// A longer history is judged only at the end of the run, because judging must not cost unbounded
  /// memory.
  static constexpr uint64_t kMostBytes = uint64_t{64} << 20;

  /// Without a function there is never a verdict.
  explicit InterimVerdict(Judge judge);
  /// Waits until the current judgement has ended.
  ~InterimVerdict();
  InterimVerdict(const InterimVerdict&) = delete;
  InterimVerdict& operator=(const InterimVerdict&) = delete;

  /// "no verdict yet", "valid up to 12s", "INVALID up to 12s: stale-read". `bytes` were recorded up
  /// to `elapsed` nanoseconds. Starts to judge them if it is time for a new judgement. Called from
  /// one thread.
  std::string Words(int64_t elapsed, uint64_t bytes);

 private:
  void Work();

  const Judge judge_;
  std::mutex mutex_;
  std::condition_variable changed_;
  bool closed_ = false, asked_ = false;
  uint64_t bytes_ = 0, judged_bytes_ = 0;
  int64_t elapsed_ = 0;     // when bytes_ had been recorded
  int64_t not_before_ = 0;  // steady clock, nanoseconds
  std::string words_ = "no verdict yet";
  std::thread thread_;
};

}  // namespace cleave
