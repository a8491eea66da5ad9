// The system call in which a thread waits, as /proc/TID/syscall shows it.
#pragma once

#include <fcntl.h>

#include <cstdint>
#include <optional>
#include <sstream>
#include <string>

#include "harness/base/scoped_fd.h"

namespace cleave {

/// The first KiB of a file, which is all of most files in /proc; "" if it cannot be read.
inline std::string ReadProcFile(int directory, const std::string& path) {
  const ScopedFd file(openat(directory, path.c_str(), O_RDONLY | O_CLOEXEC));
  char text[1024];
  const ssize_t size = read(file.get(), text, sizeof text);
  return {text, size > 0 ? static_cast<size_t>(size) : 0};
}

/// All of it.
inline std::string ReadLongProcFile(int directory, const std::string& path) {
  const ScopedFd file(openat(directory, path.c_str(), O_RDONLY | O_CLOEXEC));
  std::string text;
  char part[4096];
  for (ssize_t size = 0; (size = read(file.get(), part, sizeof part)) > 0;) text.append(part, size);
  return text;
}

/// The number after a label in a file of /proc, or -1.
inline long ProcField(const std::string& text, const std::string& label) {
  const size_t at = text.find(label);
  return at == std::string::npos ? -1 : strtol(text.c_str() + at + label.size(), nullptr, 10);
}

struct BlockedCall {
  long number = -1;
  uint64_t arguments[6] = {};
  uint64_t instruction = 0;  // the address after it; 0 in the kernel's workers for io_uring
};

/// Nothing if the thread is gone, hidden, or in no system call. A thread that is about to fall
/// asleep gets `attempts` chances to do so, about 0.1 ms apart.
inline std::optional<BlockedCall> ReadBlockedCall(int directory, const std::string& thread,
                                                  int attempts) {
  std::string text;
  while ((text = ReadProcFile(directory, thread + "/syscall")) == "running\n" && --attempts > 0) {
    usleep(50);
  }
  std::istringstream in(text);
  BlockedCall call;
  in >> call.number >> std::hex;
  for (uint64_t& argument : call.arguments) in >> argument;
  if (uint64_t stack = 0; !(in >> stack >> call.instruction)) return std::nullopt;
  return call;
}

}  // namespace cleave
