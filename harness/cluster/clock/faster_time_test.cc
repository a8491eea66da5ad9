// Tests that the clocks, waits and timers of a node follow its rate. The waits are so long that one
// in true time never ends.
#include <gmock/gmock.h>

#include "harness/base/random.h"
#include "harness/cluster/clock/node_clock.h"
#include "harness/cluster/python_node_test.h"

namespace cleave {
namespace {

constexpr int kHurried = 3000;

// `each(seconds)` makes every kind of wait on a thread of its own, and says what is wrong.
const std::string kTimedWaits = R"(
import time, threading, signal, socket, struct
def room(): return create_string_buffer(128)
def spec(s, unit=10**9): return (c_long * 2)(*divmod(int(s * unit), unit))
def after(s, clock=1): return spec(time.clock_gettime(clock) + s)
def fails(result, error): assert result == -1 and get_errno() == error, (result, get_errno())
idle = pipe()[0]
def polled(): return (c_int * 2)(idle, 1)
def in_set(number, t):
    s = c_long(1 << idle); assert call(number, idle + 1, byref(s), 0, 0, t, 0) == 0
    assert s.value == 0 and list(t) == [0, 0]
def poll(s): assert call(7, polled(), 1, int(s * 1000)) == 0
def ppoll(s): assert call(271, polled(), 1, spec(s), 0, 8) == 0
def select(s): in_set(23, spec(s, 10**6))
def pselect(s): in_set(270, spec(s))
def epoll(s): assert call(232, call(291, 0), room(), 1, int(s * 1000)) == 0
def epoll_pwait(s): assert call(281, call(291, 0), room(), 1, int(s * 1000), 0, 8) == 0
def nanosleep(s): t = spec(s); assert call(35, t, t) == 0
def sleep_for(s): assert call(230, 0, 0, spec(s), 0) == 0
def sleep_until(s): assert call(230, 1, 1, after(s), 0) == 0
def sleep_until_wall(s): assert call(230, 0, 1, after(s, 0), 0) == 0
def futex_for(s): fails(call(202, room(), 128, 0, spec(s), 0, 0), 110)
def futex_until(s): fails(call(202, room(), 9, 0, after(s), 0, -1), 110)
def futex_until_wall(s): fails(call(202, room(), 9 | 256, 0, after(s, 0), 0, -1), 110)
def sigtimedwait(s): fails(call(128, room(), 0, spec(s), 8), 11)
def receive(s):
    a, b = socket.socketpair()
    a.setsockopt(socket.SOL_SOCKET, socket.SO_RCVTIMEO, bytes(spec(s, 10**6)))
    fails(call(45, a.fileno(), room(), 1, 0, 0, 0), 11)
def of_descriptor(flags, *t):
    f = libc.timerfd_create(1, 0); assert libc.timerfd_settime(f, flags, (c_long * 4)(*t), 0) == 0
    return lambda: struct.unpack('q', read(f, 8))[0]
def timerfd_for(s): of_descriptor(0, 0, 0, *spec(s))()
def timerfd_until(s): of_descriptor(1, 0, 0, *after(s))()
def periodic(s):
    ticks, count = of_descriptor(0, *spec(s / 2), *spec(s / 2)), 0
    while count < 3: count += ticks()
signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGALRM, signal.SIGUSR1])
def alarm(s): signal.setitimer(0, s); signal.sigwait([signal.SIGALRM])
def timer(s):
    i = c_int(); call(222, 1, (c_int * 16)(7, 0, signal.SIGUSR1), byref(i))
    call(223, i, 0, (c_long * 4)(0, 0, *spec(s)), 0)
    assert signal.sigwaitinfo([signal.SIGUSR1]).si_code == -2
def check(wait, s):
    began = time.monotonic(); wait(s)
    if time.monotonic() < began + s - .002: say(wait.__name__, 'ended early')
def each(s, but=None):
    waits = (poll, ppoll, select, pselect, epoll, epoll_pwait, nanosleep, sleep_for, sleep_until,
             sleep_until_wall, futex_for, futex_until, futex_until_wall, sigtimedwait, receive,
             timerfd_for, timerfd_until, periodic, alarm, timer)
    threads = [threading.Thread(target=check, args=(w, s)) for w in waits if w != but]
    for t in threads: t.start()
    time.sleep(.1); say('waiting')
    for t in threads: t.join()
)";

class ClockRate : public PythonNode {
 protected:
  void SetUp() override {
    MakeNode("clocks of nodes");
    if (cluster_) clock_.emplace(node().log_directory() / "clock");
  }
  void SetRate(int rate) { NodeClock::SetRate(std::array{&*clock_}, rate); }
  void Gain(std::chrono::seconds lead) {
    SetRate(100'000);
    Eventually(io_, [&] { return std::chrono::nanoseconds(clock_->Lead().lead) > lead; });
    SetRate(1);
  }

  std::optional<NodeClock> clock_;
};

TEST_F(ClockRate, EndsEveryKindOfWaitThatHasBegun) {
  Start(kTimedWaits + "each(1000)");
  AwaitOutput("waiting");
  SetRate(kHurried);
  EXPECT_EQ(Finish(), "waiting\n");
  EXPECT_EQ(Text(kUnmodelledFile) + Text(kUnreachedFile), "");
}

TEST_F(ClockRate, NoWaitEndsEarlyWhileTheRateAndTheWallClockKeepChanging) {
  Gain(std::chrono::seconds(10));
  // The kernel lets a periodic timer tick at the old rate until the launcher hears of the new one.
  Start(kTimedWaits + "each(300, but=periodic); each(300, but=periodic)");
  Random random(1);
  int64_t offset = -5'000'000'000;
  Eventually(io_, [&] {
    SetRate(random.Below(3) == 0 ? 1 : static_cast<int>(random.Between(2, kHurried)));
    node().SetClock({.offset = ++offset});
    usleep(3000);
    return !node().Running();
  });
  EXPECT_EQ(Finish(), "waiting\nwaiting\n");
}

TEST_F(ClockRate, WaitsKeepTheirLengthAtTheNormalRateAfterwards) {
  Gain(std::chrono::hours(1));
  Start(kTimedWaits + "each(.2)");
  EXPECT_EQ(Finish(), "waiting\n");
}

TEST_F(ClockRate, APausedProgramStaysStoppedAndThenFindsItsWaitsOver) {
  Start(kTimedWaits + R"(
say('waiting'); check(nanosleep, 1000); check(poll, 1000))");
  AwaitOutput("waiting");
  node().Pause();
  SetRate(kHurried);
  const uint64_t ended = clock_->EndedWaits();
  Eventually(io_, [&] { return clock_->Lead().lead > 1'500'000'000'000; });
  for (const ProcessState& process : node().Processes()) EXPECT_EQ(process.state, 'T');
  EXPECT_EQ(clock_->EndedWaits(), ended);
  node().Resume();
  EXPECT_EQ(Finish(), "waiting\n");
}

TEST_F(ClockRate, NoClockGoesBackAndAllGainAlike) {
  Start(R"(
import time
clocks = (0, 1, 4, 5, 6, 7, 11); t = (c_long * 2)()
def by_call(c): call(228, c, t); return t[0] * 10**9 + t[1]
first = last = [time.clock_gettime_ns(c) for c in clocks]
say('waiting')
for i in range(10**9):
    now = [(by_call if i % 100 == 0 else time.clock_gettime_ns)(c) for c in clocks]
    assert all(a >= b for a, b in zip(now, last)), (now, last)
    last = now
    if min(a - b for a, b in zip(now, first)) > 1000 * 10**9: break
assert time.process_time() < 500)");
  AwaitOutput("waiting");
  Eventually(io_, [&] {
    for (int i = 0; i < 200; ++i, usleep(20)) SetRate(i % 2 == 0 ? 3 * kHurried : 1);
    return !node().Running();
  });
  EXPECT_EQ(Finish(), "waiting\n");
}

TEST_F(ClockRate, NoWakeUpIsLostAndNoWaitIsInterruptedWhileTimeoutsRaceWithEvents) {
  SetRate(kHurried);
  Start(kTimedWaits + R"(
r, w = pipe(); e = call(291, 0); call(233, e, 1, r, (c_int * 3)(1))
def other():
    for i in range(400): time.sleep(3); write(w, b'x')
threading.Thread(target=other).start()
for i in range(400):
    began = time.monotonic(); got = call(232, e, room(), 1, 3000)
    assert got == 1 or got == 0 and time.monotonic() >= began + 3, (got, get_errno())
    assert call(232, e, room(), 1, -1) == 1, get_errno()
    read(r, 1))");
  EXPECT_EQ(Finish(), "");
}

TEST_F(ClockRate, TimersTellWhatIsLeftInTheNodesTime) {
  Start(kTimedWaits + R"(
f = libc.timerfd_create(1, 0); libc.timerfd_settime(f, 0, (c_long * 4)(7, 0, 10**7, 0), 0)
say(signal.alarm(10**7), 'waiting'); began = time.monotonic()
while time.monotonic() < began + 1000: time.sleep(.01)
t = (c_long * 4)(); libc.timerfd_gettime(f, t)
say(t[0], 0 < t[2] <= 10**7 - 1000, 0 < signal.alarm(0) <= 10**7 - 1000, signal.getitimer(0))
fails(libc.setitimer(0, (c_long * 4)(0, 0, 0, 10**6), 0), 22))");
  AwaitOutput("waiting");
  Gain(std::chrono::seconds(1000));
  EXPECT_EQ(Finish(), "0 waiting\n7 True True (0.0, 0.0)\n");
}

TEST_F(ClockRate, AFileKeepsTheTimeThatTheClockShowedWhenItWasWritten) {
  // The kernel stamps files with its coarse clock, whose tick lasts up to 30 s at these rates.
  Start(R"(
import time, struct
def by_call(call, at):
    room = create_string_buffer(256); assert call(room) == 0
    return struct.unpack_from('q', room, at)[0]
def times(name):
    yield from (int(stat(name).st_mtime), int(lstat(name).st_ctime))
    yield by_call(lambda room: libc.syscall(332, -100, name, 0, 4095, room), 112)
    yield by_call(lambda room: getattr(libc, '__xstat64')(1, name, room), 88)
files, began = {}, time.time(); say('waiting')
while time.time() < began + 3000:
    name, before = b'/dev/shm/%d' % len(files), time.time()
    close(open(name, O_CREAT)); files[name] = before, time.time(); time.sleep(.01)
for name, (before, after) in files.items():
    assert all(before - 99 < one < after + 1 for one in times(name)), (before, *times(name))
utime(name, (7, now := int(time.time())))
assert (stat(name).st_atime, stat(name).st_mtime) == (7, now)
assert libc.stat(b'/nowhere', None) == -1 and get_errno() == 2)");
  AwaitOutput("waiting");
  Random random(1);
  Eventually(io_, [&] {
    SetRate(random.Below(2) == 0 ? 1 : static_cast<int>(random.Between(2, kHurried)));
    usleep(3000);
    return !node().Running();
  });
  EXPECT_EQ(Finish(), "waiting\n");
}

TEST_F(ClockRate, ASignalFailsNoCallThatItCannotFailElsewhere) {
  // Python's handlers have no SA_RESTART.
  Start(R"(
import signal
signal.signal(signal.SIGURG, lambda *a: None)
victim = getpid(); f = libc.timerfd_create(1, 0); t = (c_long * 4)(0, 0, 999, 0)
i = c_void_p(); libc.timer_create(1, None, byref(i)); words = (c_char_p * 2)(b'x')
if (child := fork()) == 0:
    while True: kill(victim, signal.SIGURG)
for n in range(300):
    assert libc.setitimer(0, t, None) == 0 and libc.alarm(0) > 0, get_errno()
    assert libc.timerfd_settime(f, 0, t, None) == 0 == libc.timer_settime(i, 0, t, None)
    assert libc.execv(b'/nowhere', words) == -1 and get_errno() == 2, get_errno()
kill(child, signal.SIGKILL))");
  EXPECT_EQ(Finish(), "");
}

TEST_F(ClockRate, AProgramThatAnotherOneTracesIsNamed) {
  Start(R"(
import time
child = fork()
if child == 0: libc.prctl(15, b'traced'); libc.ptrace(0, 0, 0, 0); say('waiting'); time.sleep(99)
wait())");
  AwaitOutput("waiting");
  SetRate(kHurried);
  Eventually(io_, [&] { return !Text(kUnreachedFile).empty(); });
  EXPECT_EQ(Text(kUnreachedFile), "traced (another program traces it)\n");
}

}  // namespace
}  // namespace cleave
