// See timed_wait.h. Each call's manual page has the place of its timeout, and its result.
#include "harness/cluster/clock/timed_wait.h"

#ifdef __x86_64__

#include <linux/futex.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/time.h>

#include "harness/base/format.h"
#include "harness/cluster/calls/held_call.h"
#include "harness/cluster/clock/node_clock.h"

namespace cleave {
namespace {

constexpr int kEpollPwait2 = 441;  // Older headers lack it.
constexpr uint64_t kRingHasArgument = 1 << 3, kRingDeadline = 1 << 5, kRingHasRegion = 1 << 6;

class TimeoutReader {
 public:
  TimeoutReader(int proc, pid_t process, const BlockedCall& call)
      : proc_(proc), process_(process), number_(call.number), argument_(call.arguments) {}

  std::optional<TimedWait> Read() const {
    switch (number_) {
      case SYS_poll: return Milliseconds(2);
      case SYS_epoll_wait:
      case SYS_epoll_pwait: return Milliseconds(3);
      case kEpollPwait2: return At(argument_[3], {});
      case SYS_ppoll: return At(argument_[2], {.countdown = argument_[2]});
      case SYS_pselect6: return At(argument_[4], {.countdown = argument_[4]});
      case SYS_select: return At(argument_[4], {.countdown = argument_[4]}, 1000);
      case SYS_nanosleep: return At(argument_[0], {});
      case SYS_clock_nanosleep:
        if (!FollowsRate(Clock(0))) return std::nullopt;
        if ((argument_[1] & TIMER_ABSTIME) == 0) return At(argument_[2], {});
        return At(argument_[2], {.clock = Clock(0)});
      case SYS_futex: return OfFutex();
      case kFutexWaitv: return At(argument_[3], {.clock = Clock(4), .result = -ETIMEDOUT});
      case kFutexWait: return At(argument_[4], {.clock = Clock(5), .result = -ETIMEDOUT});
      case SYS_mq_timedsend:
      case SYS_mq_timedreceive:
        return At(argument_[4], {.clock = CLOCK_REALTIME, .result = -ETIMEDOUT});
      case SYS_rt_sigtimedwait: return At(argument_[2], {.result = -EAGAIN});
      case SYS_semtimedop: return At(argument_[3], {.result = -EAGAIN});
      case SYS_io_getevents:
      case SYS_io_pgetevents: return At(argument_[4], {});
      case SYS_io_uring_enter: return OfRing();
      case SYS_read:
      case SYS_readv:
      case SYS_recvfrom:
      case SYS_recvmsg:
      case SYS_accept:
      case SYS_accept4: return OfSocket(SO_RCVTIMEO, -EAGAIN);
      case SYS_write:
      case SYS_writev:
      case SYS_sendto:
      case SYS_sendmsg: return OfSocket(SO_SNDTIMEO, -EAGAIN);
      default: return std::nullopt;
    }
  }

 private:
  clockid_t Clock(int index) const { return static_cast<clockid_t>(argument_[index]); }

  std::optional<TimedWait> Milliseconds(int index) const {
    const int64_t length = static_cast<int>(argument_[index]);
    return length > 0 ? std::optional(TimedWait{.time = length * 1'000'000}) : std::nullopt;
  }

  /// `unit` is that of the fraction, in nanoseconds.
  std::optional<TimedWait> At(uint64_t address, TimedWait wait, int64_t unit = 1) const {
    timespec time = {};
    if (address == 0 || !ReadMemoryOf(process_, address, &time, sizeof time)) return std::nullopt;
    if (time.tv_sec < 0 || time.tv_sec >= kNeverSeconds) return std::nullopt;
    wait.time = time.tv_sec * 1'000'000'000 + time.tv_nsec % 1'000'000'000 * unit;
    return wait;
  }

  std::optional<TimedWait> OfFutex() const {
    const auto operation = static_cast<int>(argument_[1]);
    const int command = operation & FUTEX_CMD_MASK;
    if (command == FUTEX_WAIT) return At(argument_[3], {.result = -ETIMEDOUT});
    if (command != FUTEX_WAIT_BITSET && command != FUTEX_WAIT_REQUEUE_PI &&
        command != FUTEX_LOCK_PI && command != kFutexLockPi2) {
      return std::nullopt;
    }
    const bool wall = (operation & FUTEX_CLOCK_REALTIME) != 0 || command == FUTEX_LOCK_PI;
    return At(argument_[3],
              {.clock = wall ? CLOCK_REALTIME : CLOCK_MONOTONIC, .result = -ETIMEDOUT});
  }

  std::optional<TimedWait> OfRing() const {
    constexpr uint64_t kKind = kRingHasArgument | kRingDeadline | kRingHasRegion;
    uint64_t extended[3] = {};  // struct io_uring_getevents_arg, which ends with the timeout
    if ((argument_[3] & kKind) != kRingHasArgument ||
        !ReadMemoryOf(process_, argument_[4], extended, sizeof extended)) {
      return std::nullopt;
    }
    return At(extended[2], {.result = -ETIME});
  }

  std::optional<TimedWait> OfSocket(int option, int64_t result) const {
    const auto descriptor = static_cast<int>(argument_[0]);
    // The copy of a file would be flushed when it is closed.
    char link[8] = {};
    const std::string path = Format("{}/fd/{}", process_, descriptor);
    if (readlinkat(proc_, path.c_str(), link, sizeof link - 1) < 0 ||
        std::string_view(link) != "socket:") {
      return std::nullopt;
    }
    timeval length = {};
    socklen_t size = sizeof length;
    getsockopt(CopyDescriptorOf(process_, descriptor).get(), SOL_SOCKET, option, &length, &size);
    if (!timerisset(&length) || length.tv_sec >= kNeverSeconds) return std::nullopt;
    return TimedWait{.time = length.tv_sec * 1'000'000'000 + length.tv_usec * 1000,
                     .result = result};
  }

  int proc_;
  pid_t process_;
  long number_;
  const uint64_t* argument_;
};

}  // namespace

std::optional<TimedWait> TimeoutOf(int proc, pid_t process, const BlockedCall& call) {
  // ClockWaits has given this call a deadline in true time.
  if (call.arguments[5] >> 32 == kPassMark >> 32) return std::nullopt;
  return TimeoutReader(proc, process, call).Read();
}

}  // namespace cleave

#endif
