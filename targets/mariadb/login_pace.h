// Keeps a running MariaDB or MySQL from blocking this machine. After max_connect_errors interrupted
// logins in a row, a server refuses every user from that address until an administrator flushes its
// host cache. A login that succeeds resets the count.
// https://dev.mysql.com/doc/mysql/en/host-cache.html
#pragma once

#include <chrono>
#include <cstdint>

namespace cleave {

/// The logins to one server. A sixth of the limit may be open or interrupted. Beyond that, logins
/// go one at a time with growing pauses, so that an hour of trouble uses three fifths of the limit.
class LoginPace {
 public:
  using Time = std::chrono::steady_clock::time_point;
  enum class End : uint8_t { kLoggedIn, kRefused, kInterrupted };

  static constexpr int64_t kUsualLimit = 100;

  void SetLimit(int64_t max_connect_errors) { limit_ = max_connect_errors; }
  /// The next login must wait until an open one has ended.
  bool Crowded() const { return open_ > 0 && open_ + interrupted_ >= Unpaced(); }
  /// The next login must wait for the end of a pause.
  bool Pauses(Time now) const { return interrupted_ >= Unpaced() && now - last_ < pause_; }
  void Begin(Time now);
  void Finish(End end);
  /// For the moment at which all faults are healed: a long pause would look like a long recovery.
  void ShortenPause() { pause_ = kFirstPause; }

 private:
  static constexpr std::chrono::duration<double> kFirstPause{0.1};

  int64_t Unpaced() const { return limit_ < 6 ? 1 : limit_ / 6; }

  int64_t limit_ = kUsualLimit, open_ = 0, interrupted_ = 0;
  Time last_;  // when the last login began
  std::chrono::duration<double> pause_ = kFirstPause;
};

}  // namespace cleave
