// See repeat_call.h, and ptrace(2) for the kinds of stops.
#include "harness/cluster/calls/repeat_call.h"

#ifdef __x86_64__

#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/user.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>

namespace cleave {
namespace {

constexpr int kCallStop = SIGTRAP | 0x80;
constexpr uint64_t kRedZone = 128;  // below the stack pointer; the memory below it is free

/// A thread that is traced while this object lives. Any stop but the expected one ends the work:
/// the thread then gets its signal, and its call is held again.
class SeizedThread {
 public:
  explicit SeizedThread(pid_t thread) : thread_(thread) {}
  ~SeizedThread() {
    const long signal = stop_ < kCallStop ? stop_ : 0;
    if (stop_ != 0) ptrace(PTRACE_DETACH, thread_, nullptr, signal);
  }

  bool Seize() const {
    return ptrace(PTRACE_SEIZE, thread_, nullptr, PTRACE_O_TRACESYSGOOD) == 0 && Interrupt();
  }
  /// The kind of its next stop; 0 if it has ended.
  int Await(const std::function<bool()>& stale = nullptr) {
    int status = 0;
    do {
      if (stale && stale()) Interrupt();
    } while (waitpid(-1, &status, __WALL | __WNOTHREAD) < 0 && errno == EINTR);
    return stop_ = WIFSTOPPED(status) ? status >> 8 : 0;
  }
  /// Lets it run to the begin or the end of a system call. Returns whether it got there.
  bool Step(const std::function<bool()>& stale = nullptr) {
    ptrace(PTRACE_SYSCALL, thread_, nullptr, nullptr);
    return Await(stale) == kCallStop;
  }
  user_regs_struct Get() const {
    user_regs_struct registers = {};
    ptrace(PTRACE_GETREGS, thread_, nullptr, &registers);
    return registers;
  }
  void Set(user_regs_struct registers) const {
    ptrace(PTRACE_SETREGS, thread_, nullptr, &registers);
  }

 private:
  bool Interrupt() const { return ptrace(PTRACE_INTERRUPT, thread_, nullptr, nullptr) == 0; }

  pid_t thread_;
  int stop_ = 0;
};

unsigned long long& CallArgument(user_regs_struct& registers, int index) {
  unsigned long long* const places[] = {&registers.rdi, &registers.rsi, &registers.rdx,
                                        &registers.r10, &registers.r8,  &registers.r9};
  return *places[index];
}

bool IsInCall(user_regs_struct registers, const HeldCall& call) {
  for (int i = 0; i < 6; ++i) {
    if (CallArgument(registers, i) != call.argument(i)) return false;
  }
  const auto number = static_cast<int>(registers.orig_rax);
  return registers.rip == call.instruction() &&
         (number == call.number() || number == SYS_restart_syscall);
}

user_regs_struct WithoutSavedDeadline(user_regs_struct registers, const HeldCall& call) {
  if (static_cast<int64_t>(registers.rax) == kRestartSaved) registers.rax = kRestartUnlessHandled;
  registers.orig_rax = call.number();
  return registers;
}

}  // namespace

void RepeatCall(const HeldCall& call) {
  SeizedThread thread(call.thread());
  if (!thread.Seize() || thread.Await() == 0) return;
  const user_regs_struct registers = thread.Get();
  if (IsInCall(registers, call)) thread.Set(WithoutSavedDeadline(registers, call));
}

bool RepeatCallWith(const HeldCall& call, int argument, const void* value, size_t size,
                    const std::function<bool()>& stale) {
  SeizedThread thread(call.thread());
  if (!thread.Seize()) return false;
  call.Return(kRestartAlways);
  if (thread.Await() != kInterruptStop || !IsInCall(thread.Get(), call)) return true;
  if (!thread.Step()) return true;
  user_regs_struct own = thread.Get(), changed = own;
  if (!IsInCall(own, call) || stale()) return true;
  const uint64_t copy = (own.rsp - kRedZone - size) / 16 * 16;
  // Unlike process_vm_writev, this lets the stack grow.
  ptrace(PTRACE_POKEDATA, call.thread(), copy, nullptr);
  if (call.Write(copy, value, size)) CallArgument(changed, argument) = copy;
  changed.r9 = kPassMark | static_cast<uint32_t>(own.r9);
  thread.Set(changed);
  if (!thread.Step(stale)) return true;
  own.rax = thread.Get().rax;
  thread.Set(WithoutSavedDeadline(own, call));
  return true;
}

}  // namespace cleave

#endif
