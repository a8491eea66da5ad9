// See traced_process.h, and ptrace(2) for the kinds of stops.
#include "harness/cluster/calls/traced_process.h"

#ifdef __x86_64__

#include <signal.h>
#include <sys/ptrace.h>
#include <sys/uio.h>
#include <sys/wait.h>

#include "harness/base/scoped_fd.h"

namespace cleave {
namespace {

void Ptrace(__ptrace_request request, pid_t pid, void* data = nullptr) {
  if (ptrace(request, pid, nullptr, data) < 0) ThrowErrno("tracing process " + std::to_string(pid));
}

}  // namespace

TracedProcess::Stop TracedProcess::NextStop() {
  for (;;) {
    int status = 0;
    // Any process, because a thread that executes a program changes its number.
    const pid_t pid = waitpid(-1, &status, __WALL | __WNOTHREAD);
    if (pid < 0 && errno == EINTR) continue;
    if (pid < 0 || !WIFSTOPPED(status)) return Stop::kEnded;
    pid_ = pid;
    const int event = status >> 16;
    if (event == PTRACE_EVENT_EXEC) return Stop::kExecuted;
    if (event == PTRACE_EVENT_STOP) return Stop::kInterrupted;
    if (WSTOPSIG(status) == SIGTRAP && stepping_) return Stop::kStepped;
    signals_.push_back(WSTOPSIG(status));
    Resume();
  }
}

void TracedProcess::Interrupt() { Ptrace(PTRACE_INTERRUPT, pid_); }

void TracedProcess::Resume() const { Ptrace(stepping_ ? PTRACE_SINGLESTEP : PTRACE_CONT, pid_); }

void TracedProcess::Continue() {
  stepping_ = false;
  Resume();
}

void TracedProcess::Detach() {
  if (ptrace(PTRACE_DETACH, pid_, nullptr, nullptr) < 0) {
    waitpid(pid_, nullptr, __WALL);
    return;
  }
  for (int signal : signals_) kill(pid_, signal);
}

user_regs_struct TracedProcess::Registers() const {
  user_regs_struct registers;
  Ptrace(PTRACE_GETREGS, pid_, &registers);
  return registers;
}

void TracedProcess::SetRegisters(user_regs_struct registers) const {
  registers.orig_rax = -1;  // there is no system call to start again
  Ptrace(PTRACE_SETREGS, pid_, &registers);
}

std::string TracedProcess::Read(uint64_t address, size_t size) const {
  std::string bytes(size, '\0');
  const iovec to = {bytes.data(), size}, from = {reinterpret_cast<void*>(address), size};
  const ssize_t done = process_vm_readv(pid_, &to, 1, &from, 1, 0);
  if (done != static_cast<ssize_t>(size)) ThrowErrno("reading another process");
  return bytes;
}

uint64_t TracedProcess::ReadWord(uint64_t address) const {
  return *reinterpret_cast<const uint64_t*>(Read(address, sizeof(uint64_t)).data());
}

void TracedProcess::Write(uint64_t address, std::string_view bytes) const {
  const iovec from = {const_cast<char*>(bytes.data()), bytes.size()};
  const iovec to = {reinterpret_cast<void*>(address), bytes.size()};
  const ssize_t done = process_vm_writev(pid_, &from, 1, &to, 1, 0);
  if (done != static_cast<ssize_t>(bytes.size())) ThrowErrno("writing into another process");
}

uint64_t TracedProcess::Call(uint64_t instruction, long number,
                             const std::vector<uint64_t>& arguments) {
  const user_regs_struct before = Registers();
  user_regs_struct call = before;
  call.rip = instruction;
  call.rax = number;
  unsigned long long* const places[] = {&call.rdi, &call.rsi, &call.rdx,
                                        &call.r10, &call.r8,  &call.r9};
  for (size_t i = 0; i < arguments.size(); ++i) *places[i] = arguments[i];
  SetRegisters(call);
  stepping_ = true;
  Stop stop;
  do {  // a stop of another kind comes before the instruction
    Resume();
    stop = NextStop();
  } while (stop != Stop::kStepped && stop != Stop::kEnded);
  if (stop == Stop::kEnded) ThrowErrno("calling the kernel for another process", ESRCH);
  const auto result = static_cast<int64_t>(Registers().rax);
  SetRegisters(before);
  if (result < 0 && result > -4096) ThrowErrno("calling the kernel for another process", -result);
  return result;
}

}  // namespace cleave

#endif  // __x86_64__
