// System calls that a seccomp filter holds until the node's launcher answers: seccomp_unotify(2).
#pragma once

#include <linux/seccomp.h>
#include <sys/types.h>

#include <cstdint>
#include <optional>
#include <vector>

#include "harness/base/scoped_fd.h"

namespace cleave {

/// A call with this in the upper half of its sixth argument is not held. No call that is held uses
/// these bits.
inline constexpr uint64_t kPassMark = uint64_t{0xc1ea7e5a} << 32;

/// A system call that is held if all tests hold.
struct CallRule {
  struct Test {
    int argument = 0;  // its lower half is masked and compared
    uint32_t mask = 0, value = 0;
    bool equal = true;
  };
  int number = 0;
  std::vector<Test> tests = {};
  int pointer = -1;      // an argument that must not be null
  bool foreign = false;  // the number is that of 32-bit programs
};

/// From now on, holds these calls of this thread, and of the threads and processes that it makes.
/// Returns the descriptor that tells of them, or -1 with errno if the kernel refuses.
int HoldCalls(const std::vector<CallRule>& rules);

// These reach into another process. The first two return whether they could, and the others -1 if
// they could not.
bool ReadMemoryOf(pid_t thread, uint64_t address, void* to, size_t size);
bool WriteMemoryOf(pid_t thread, uint64_t address, const void* from, size_t size);
ScopedFd OpenProcess(pid_t process);
ScopedFd CopyDescriptorOf(pid_t process, int descriptor);

class HeldCall {
 public:
  /// Waits for the next call. Nothing if its thread was interrupted meanwhile.
  static std::optional<HeldCall> Receive(int listener);
  /// Whether a signal has ever ended a call while this process held it. If the signal's handler
  /// lacks SA_RESTART, the program then gets EINTR, even from a call that otherwise never does.
  static bool AnyWasInterrupted();

  pid_t thread() const { return static_cast<pid_t>(notice_.pid); }
  int number() const { return notice_.data.nr; }
  uint64_t argument(int index) const { return notice_.data.args[index]; }
  uint64_t instruction() const { return notice_.data.instruction_pointer; }
  bool foreign() const;

  // The memory of its process. These return whether they could.
  bool Read(uint64_t address, void* to, size_t size) const {
    return ReadMemoryOf(thread(), address, to, size);
  }
  bool Write(uint64_t address, const void* from, size_t size) const {
    return WriteMemoryOf(thread(), address, from, size);
  }

  /// Whether the thread still waits for the answer.
  bool Waits() const;
  /// Lets the kernel do the call.
  void Continue() const { Answer(0, SECCOMP_USER_NOTIF_FLAG_CONTINUE); }
  /// Ends the call with this result; an error is negative.
  void Return(int64_t result) const { Answer(result, 0); }

 private:
  void Answer(int64_t result, uint32_t flags) const;

  int listener_ = -1;
  seccomp_notif notice_ = {};
};

}  // namespace cleave
