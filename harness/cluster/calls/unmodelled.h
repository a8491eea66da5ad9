// Calls that a node's disk or clock cannot answer as a real machine does. Their use is recorded in
// the node's log directory, and the verdict names them: see judge_unmodelled.cc.
#pragma once

#include <fcntl.h>
#include <sys/syscall.h>

#include <ctime>
#include <filesystem>
#include <mutex>
#include <set>
#include <string>

#include "harness/base/scoped_fd.h"
#include "harness/cluster/calls/held_call.h"

namespace cleave {

inline constexpr const char* kUnmodelledFile = "unmodelled.jsonl";

struct UnmodelledCall {
  const char* call;  // both texts need no escapes in JSON
  const char* effect;
  bool excuses;  // true: it may break a correct store; false: it can only hide a bug
};

/// Thread-safe. Several processes may have one for the same node.
class UnmodelledLog {
 public:
  explicit UnmodelledLog(const std::filesystem::path& directory)
      : directory_(Checked(open(directory.c_str(), O_PATH | O_CLOEXEC), directory)) {}

  /// Appends a line at the first use of the call. Its "time" has nanoseconds since 1970.
  void Note(const UnmodelledCall& use) {
    const std::lock_guard lock(mutex_);
    if (!noted_.insert(use.call).second) return;
    timespec now = {};
    syscall(SYS_clock_gettime, CLOCK_REALTIME, &now, 0, 0, 0, kPassMark);
    const std::string time = std::to_string(now.tv_sec * 1'000'000'000 + now.tv_nsec);
    const std::string line = std::string(R"({"version":1,"call":")") + use.call +
                             R"(","effect":")" + use.effect + R"(","excuses":)" +
                             (use.excuses ? "true" : "false") + R"(,"time":)" + time + "}\n";
    if (!Append(kUnmodelledFile, line)) noted_.erase(use.call);
  }

  /// Appends to another file of the node. Returns whether it could.
  bool Append(const char* name, const std::string& line) const {
    // With the mark, because the launcher's filter may hold these calls.
    constexpr int kFlags = O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC;
    const ScopedFd file(
        static_cast<int>(syscall(SYS_openat, directory_.get(), name, kFlags, 0644, 0, kPassMark)));
    return syscall(SYS_write, file.get(), line.data(), line.size(), 0, 0, kPassMark) >= 0;
  }

 private:
  ScopedFd directory_;
  std::mutex mutex_;
  std::set<std::string> noted_;
};

}  // namespace cleave
