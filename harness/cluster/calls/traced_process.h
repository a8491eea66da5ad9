// A process that this thread has attached to with PTRACE_SEIZE: its stops, its memory, and system
// calls in its name. x86-64 only.
#pragma once

#include <sys/types.h>
#include <sys/user.h>

#include <cstdint>
#include <span>
#include <string>
#include <vector>

namespace cleave {

/// Functions throw std::system_error when the process is gone or refuses. All but NextStop and
/// Detach need a stopped process.
class TracedProcess {
 public:
  enum class Stop {
    kExecuted,     // it has begun another program, still inside the system call
    kInterrupted,  // by PTRACE_INTERRUPT
    kStepped,      // after one instruction
    kEnded,
  };

  explicit TracedProcess(pid_t pid) : pid_(pid) {}

  pid_t pid() const { return pid_; }
  /// Waits for the next stop. This thread must trace no other process. Signals that arrive
  /// meanwhile are held back until Detach.
  Stop NextStop();
  /// Stops it in its own code, once a system call has ended.
  void Interrupt();
  void Continue();
  /// Lets it go, and reaps it if it has died meanwhile. Never throws.
  void Detach();

  user_regs_struct Registers() const;
  void SetRegisters(user_regs_struct registers) const;
  std::string Read(uint64_t address, size_t size) const;
  uint64_t ReadWord(uint64_t address) const;
  void Write(uint64_t address, std::string_view bytes) const;
  /// Makes the process do a system call, and returns its result. `instruction` is the address of
  /// any `syscall` instruction in the process. Throws if the call fails.
  uint64_t Call(uint64_t instruction, long number, const std::vector<uint64_t>& arguments);

 private:
  void Resume() const;

  pid_t pid_;
  bool stepping_ = false;  // one instruction after the other
  std::vector<int> signals_;
};

}  // namespace cleave
