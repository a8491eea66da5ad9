// Tests that system calls on a node read its wall clock, and wait for it. Skews are so large that
// a wait on the wrong clock ends at once or never.
#include <gmock/gmock.h>

#include "harness/base/random.h"
#include "harness/cluster/clock/node_clock.h"
#include "harness/cluster/python_node_test.h"

namespace cleave {
namespace {

constexpr int64_t kHourOfSkew = 3'600'000'000'000;

// `each(seconds, more)` makes every kind of wait on a thread of its own, and says what is wrong.
const std::string kAbsoluteWaits = R"(
import time, threading, signal
def room(): return create_string_buffer(128)
def after(seconds): return (c_long * 2)(*divmod(time.time_ns() + int(seconds * 1e9), 10**9))
def setting(t): return (c_long * 4)(0, 0, *t)
def condition(t):
    m = room(); libc.pthread_mutex_lock(m); assert libc.pthread_cond_timedwait(room(), m, t) == 110
def futex(t): assert call(202, room(), 9 | 256, 0, t, 0, -1) == -1 and get_errno() == 110
def lock_pi(t): assert call(202, byref(c_int(getpid())), 6, 0, t) == -1 and get_errno() == 110
def nanosleep(t): assert libc.clock_nanosleep(0, 1, t, None) == 0
def timerfd(t):
    f = libc.timerfd_create(0, 0); assert libc.timerfd_settime(f, 1, setting(t), None) == 0
    read(f, 8)
signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGALRM])
def timer(t):
    i = c_int(); call(222, 0, 0, byref(i)); call(223, i, 1, setting(t), 0)
    signal.sigwait([signal.SIGALRM])
def check(wait, t):
    own = (c_long * 2)(*t); wait(own)
    if list(after(0)) < list(t): say(wait.__name__, 'ended early')
    if list(own) != list(t): say(wait.__name__, 'changed its argument')
def each(seconds, *more):
    waits = (condition, futex, lock_pi, nanosleep, timerfd, *more)
    threads = [threading.Thread(target=check, args=(w, after(seconds))) for w in waits]
    for t in threads: t.start()
    time.sleep(.1); say('waiting')
    for t in threads: t.join()
)";

class ClockCalls : public PythonNode {
 protected:
  void SetUp() override { MakeNode("clocks of nodes"); }
};

TEST_F(ClockCalls, ReadingBySystemCallShowsTheSkew) {
  for (const int hours : {-1, 0, 1}) {
    node().SetClock({.offset = hours * kHourOfSkew});
    Start("now = " + std::to_string(TrueTime() / 1'000'000'000) + R"(
t = (c_long * 2)()
def hours(*a): t[0] = 0; call(*a); return round((t[0] - now) / 3600)
say(*{hours(228, 0, t), hours(228, 5, t), hours(228, 11, t), hours(96, t, 0), hours(201, t),
      round((call(201, 0) - now) / 3600)}, call(228, 0, 8), get_errno()))");
    EXPECT_EQ(Finish(), std::to_string(hours) + " -1 " + std::to_string(EFAULT) + "\n");
  }
}

TEST_F(ClockCalls, AbsoluteWaitsEndWhenTheNodesClockSaysSo) {
  for (const ClockShift& shift :
       {ClockShift{.offset = -kHourOfSkew}, ClockShift{.offset = kHourOfSkew},
        ClockShift{.begin = TrueTime() - kHourOfSkew, .drift = -500'000}}) {
    node().SetClock(shift);
    Start(kAbsoluteWaits + "each(.2, timer)");
    EXPECT_EQ(Finish(), "waiting\n");
  }
  EXPECT_EQ(Text(kUnmodelledFile), "");
}

TEST_F(ClockCalls, AJumpEndsWaitsThatHaveBegunAlsoAfterAPause) {
  for (const int64_t offset : {int64_t{0}, -kHourOfSkew}) {
    for (const bool pause : {false, true}) {
      node().SetClock({.offset = offset});
      Start(kAbsoluteWaits + "each(1800)");
      AwaitOutput("waiting");
      if (pause) node().Pause();
      node().Resume();
      node().SetClock({.offset = offset + kHourOfSkew});
      EXPECT_EQ(Finish(), "waiting\n");
    }
  }
  EXPECT_EQ(Text(kUnmodelledFile), "");
}

TEST_F(ClockCalls, NoWakeUpOrSignalIsLostWhileTheClockKeepsChanging) {
  Start(kAbsoluteWaits + R"(
signal.signal(signal.SIGUSR1, lambda *a: None)
a, b = room(), room()
def take(s):
    while libc.sem_timedwait(s, after(36000)) != 0: assert get_errno() == 4, get_errno()
def other():
    for i in range(300): take(a); kill(getpid(), signal.SIGUSR1); libc.sem_post(b)
threading.Thread(target=other).start()
for i in range(300): libc.sem_post(a); take(b)
signal.signal(signal.SIGALRM, lambda *a: None)
signal.pthread_sigmask(signal.SIG_UNBLOCK, [signal.SIGALRM]); signal.setitimer(0, .05, .05)
say(libc.clock_nanosleep(0, 1, after(36000), None)))");
  int changes = 0;
  Eventually(io_, [&] {
    node().SetClock({.offset = (++changes % 3 - 1) * kHourOfSkew});
    usleep(3000);
    return !node().Running();
  });
  EXPECT_EQ(Finish(), std::to_string(EINTR) + "\n");
  EXPECT_EQ(Text(kUnmodelledFile), "");
}

TEST_F(ClockCalls, ANodeCanBeKilledWhileItWaits) {
  node().SetClock({.offset = kHourOfSkew});
  Start(kAbsoluteWaits + "each(1800)");
  AwaitOutput("waiting");
  RunUntilDone(io_, node().Kill());
  EXPECT_FALSE(node().Running());
}

TEST_F(ClockCalls, ATimerThatCannotFollowAJumpIsNoted) {
  Start(kAbsoluteWaits + R"(
libc.timerfd_settime(libc.timerfd_create(0, 0), 3, setting((2**62, 0)), None)
say('waiting'); time.sleep(1000))");
  AwaitOutput("waiting");
  EXPECT_EQ(Text(kUnmodelledFile), "");
  node().SetClock({.offset = kHourOfSkew});
  Eventually(io_, [&] { return !Text(kUnmodelledFile).empty(); });
  EXPECT_THAT(Text(kUnmodelledFile), testing::HasSubstr("CANCEL_ON_SET"));
}

TEST(TrueDeadline, AgreesWithWatchingTheClock) {
  Random random(1);
  for (int i = 0; i < 2000; ++i) {
    ClockShift shift = {.begin = 1000, .offset = random.Between(-200, 200)};
    if (i % 3 == 1) shift.period = random.Between(1, 50);
    if (i % 3 == 2) shift.drift = random.Between(-500'000, 2'000'000);
    const int64_t now = random.Between(1000, 1300), deadline = random.Between(900, 1600);
    const ClockLead lead = i < 1000 ? ClockLead() : ClockLead{random.Between(0, 99), i % 7 + 1};
    const auto shown = [&](int64_t time) {
      return time + OffsetAt(shift, time) + lead.lead + (time - now) * (lead.rate - 1);
    };
    int64_t reached = now;
    while (shown(reached) < deadline) ++reached;
    // A drifting clock is rounded to nanoseconds.
    ASSERT_LE(std::abs(TrueDeadline(shift, deadline, now, lead) - reached),
              shift.drift != 0 ? 2 : 0);
  }
}

}  // namespace
}  // namespace cleave
