// See held_call.h.
#include "harness/cluster/calls/held_call.h"

#include <linux/audit.h>
#include <linux/filter.h>
#include <sys/ioctl.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <unistd.h>

#include <atomic>
#include <cerrno>
#include <cstddef>

namespace cleave {
namespace {

#if defined(__x86_64__)
constexpr uint32_t kNativeCalls = AUDIT_ARCH_X86_64, kForeignCalls = AUDIT_ARCH_I386;
#elif defined(__aarch64__)
constexpr uint32_t kNativeCalls = AUDIT_ARCH_AARCH64, kForeignCalls = AUDIT_ARCH_ARM;
#else
constexpr uint32_t kNativeCalls = 0, kForeignCalls = 0;
#endif

// Older headers lack them. Linux 5.19: a signal does not end a call that the launcher has received.
// Linux 6.6: the two threads hand their processor to each other, and wait for no scheduler.
constexpr unsigned kWaitKillable = 1u << 5;
constexpr unsigned long kSetListenerFlags = SECCOMP_IOW(4, uint64_t), kWakeSynchronously = 1;

std::atomic<bool> any_call_interrupted = false;

/// Appends instructions that hold the call, or else go on behind themselves. They look at the
/// number first. So the kernel knows that other calls always pass, and skips the filter for them.
void CompileRule(const CallRule& rule, std::vector<sock_filter>* code) {
  constexpr uint8_t kBehind = UINT8_MAX;
  const auto compare = [&](uint32_t place, uint32_t mask, uint32_t value, uint8_t yes, uint8_t no) {
    code->push_back(BPF_STMT(BPF_LD | BPF_W | BPF_ABS, place));
    code->push_back(BPF_STMT(BPF_ALU | BPF_AND | BPF_K, mask));
    code->push_back(BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, value, yes, no));
  };
  const auto lower = [](size_t argument) { return offsetof(seccomp_data, args) + 8 * argument; };
  const size_t begin = code->size();
  compare(offsetof(seccomp_data, nr), ~0u, rule.number, 0, kBehind);
  compare(offsetof(seccomp_data, arch), ~0u, rule.foreign ? kForeignCalls : kNativeCalls, 0,
          kBehind);
  for (const CallRule::Test& test : rule.tests) {
    compare(lower(test.argument), test.mask, test.value, test.equal ? 0 : kBehind,
            test.equal ? kBehind : 0);
  }
  if (rule.pointer >= 0) {
    compare(lower(rule.pointer), ~0u, 0, 0, 3);  // skips the upper half
    compare(lower(rule.pointer) + 4, ~0u, 0, kBehind, 0);
  }
  compare(lower(5) + 4, ~0u, kPassMark >> 32, kBehind, 0);
  code->push_back(BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_USER_NOTIF));
  for (size_t i = begin; i < code->size(); ++i) {
    for (uint8_t* jump : {&(*code)[i].jt, &(*code)[i].jf}) {
      if (*jump == kBehind) *jump = static_cast<uint8_t>(code->size() - i - 1);
    }
  }
}

iovec RemoteMemory(uint64_t address, size_t size) {
  return {reinterpret_cast<void*>(address), size};  // NOLINT(performance-no-int-to-ptr)
}

}  // namespace

int HoldCalls(const std::vector<CallRule>& rules) {
  errno = ENOSYS;
  if (kNativeCalls == 0) return -1;
  std::vector<sock_filter> code;
  for (const CallRule& rule : rules) CompileRule(rule, &code);
  code.push_back(BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW));
  const sock_fprog filter = {static_cast<uint16_t>(code.size()), code.data()};
  // Without the second flag, old kernels slow filtered programs down to protect them from Spectre.
  constexpr auto kFlags = SECCOMP_FILTER_FLAG_NEW_LISTENER | SECCOMP_FILTER_FLAG_SPEC_ALLOW;
  long listener = -1;
  for (const unsigned more : {kWaitKillable, 0u}) {
    listener = syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, kFlags | more, &filter);
    if (listener >= 0) break;
  }
  if (listener >= 0) syscall(SYS_ioctl, listener, kSetListenerFlags, kWakeSynchronously);
  return static_cast<int>(listener);
}

std::optional<HeldCall> HeldCall::Receive(int listener) {
  HeldCall call;
  call.listener_ = listener;
  if (ioctl(listener, SECCOMP_IOCTL_NOTIF_RECV, &call.notice_) == 0) return call;
  if (errno == ENOENT) any_call_interrupted = true;
  return std::nullopt;
}

bool HeldCall::AnyWasInterrupted() { return any_call_interrupted; }

bool HeldCall::foreign() const { return notice_.data.arch != kNativeCalls; }

bool ReadMemoryOf(pid_t thread, uint64_t address, void* to, size_t size) {
  const iovec local = {to, size}, remote = RemoteMemory(address, size);
  return process_vm_readv(thread, &local, 1, &remote, 1, 0) == static_cast<ssize_t>(size);
}

bool WriteMemoryOf(pid_t thread, uint64_t address, const void* from, size_t size) {
  const iovec local = {const_cast<void*>(from), size}, remote = RemoteMemory(address, size);
  return process_vm_writev(thread, &local, 1, &remote, 1, 0) == static_cast<ssize_t>(size);
}

ScopedFd OpenProcess(pid_t process) {
  return ScopedFd(static_cast<int>(syscall(SYS_pidfd_open, process, 0)));
}

ScopedFd CopyDescriptorOf(pid_t process, int descriptor) {
  const ScopedFd owner = OpenProcess(process);
  return ScopedFd(static_cast<int>(syscall(SYS_pidfd_getfd, owner.get(), descriptor, 0)));
}

bool HeldCall::Waits() const {
  return ioctl(listener_, SECCOMP_IOCTL_NOTIF_ID_VALID, &notice_.id) == 0;
}

void HeldCall::Answer(int64_t result, uint32_t flags) const {
  seccomp_notif_resp answer = {};
  answer.id = notice_.id;
  answer.val = result;
  answer.error = result < 0 ? static_cast<int32_t>(result) : 0;
  answer.flags = flags;
  while (ioctl(listener_, SECCOMP_IOCTL_NOTIF_SEND, &answer) < 0) {
    if (errno == ENOENT) any_call_interrupted = true;
    if (errno != EINTR) return;
  }
}

}  // namespace cleave
