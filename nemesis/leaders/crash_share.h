// A server may need as long for its start as for dozens of elections, and faster time does not
// shorten the work of a start. Then the rounds with a crash get only half of a storm's time.
#pragma once

#include <chrono>
#include <cstdint>

namespace cleave {

class CrashShare {
 public:
  void AddRound(std::chrono::nanoseconds took, bool crashed) {
    Rounds& rounds = crashed ? crashed_ : others_;
    ++rounds.count;
    rounds.time += took;
  }

  /// Whether the next round should do without crashes.
  bool IsUsedUp() const {
    constexpr std::chrono::seconds kCheapRound{10};
    constexpr int kRoundsPerDearOne = 4;
    return crashed_.time > others_.time && crashed_.Mean() > kCheapRound &&
           crashed_.Mean() > kRoundsPerDearOne * others_.Mean();
  }

 private:
  struct Rounds {
    std::chrono::nanoseconds Mean() const { return count > 0 ? time / count : time; }

    int64_t count = 0;
    std::chrono::nanoseconds time = {};
  };
  Rounds crashed_, others_;
};

}  // namespace cleave
