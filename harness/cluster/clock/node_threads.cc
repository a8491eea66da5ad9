// See node_threads.h. The launcher's /proc also has the processes of all other nodes.
#include "harness/cluster/clock/node_threads.h"

#include <dirent.h>

#include <algorithm>

#include "harness/base/format.h"
#include "harness/cluster/calls/blocked_call.h"

namespace cleave {
namespace {

/// The numbers that name entries of this folder, ascending.
std::vector<pid_t> IdsIn(int proc, const std::string& folder) {
  std::vector<pid_t> ids;
  ScopedFd opened(openat(proc, folder.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  DIR* const entries = opened.get() < 0 ? nullptr : fdopendir(opened.get());
  if (entries == nullptr) return ids;
  opened.Release();
  while (const dirent* entry = readdir(entries)) {
    if (const pid_t id = atoi(entry->d_name); id > 0) ids.push_back(id);
  }
  closedir(entries);
  std::ranges::sort(ids);
  return ids;
}

}  // namespace

/// The launcher's own child is the parent of all programs, and is none of them.
NodeThreads::Kind NodeThreads::KindOf(pid_t process) {
  if (const auto known = processes_.find(process); known != processes_.end()) {
    return known->second.kind;
  }
  const std::string status = ReadProcFile(calls_.proc(), Format("{}/status", process));
  const auto parent = static_cast<pid_t>(ProcField(status, "\nPPid:"));
  Kind kind = Kind::kForeign;
  if (parent == getpid()) {
    kind = Kind::kParent;
  } else if (parent > 0 && KindOf(parent) != Kind::kForeign) {
    kind = clock_.IsSeenBy(process, calls_.proc()) ? Kind::kFollows : Kind::kKeepsTrueTime;
  }
  // A parent that has just ended hides the ancestry, so the next look decides.
  if (parent < 0 || (parent > 0 && parent != getpid() && !processes_.contains(parent))) {
    newest_.clear();
    return Kind::kForeign;
  }
  processes_[process] = {kind, TrueTime(CLOCK_MONOTONIC)};
  return kind;
}

void NodeThreads::Forget(pid_t process) {
  processes_.erase(process);
  newest_.clear();
}

bool NodeThreads::Refresh() {
  const std::string load = ReadProcFile(calls_.proc(), "loadavg");
  const std::string newest = load.substr(load.rfind(' ') + 1);
  if (std::exchange(newest_, newest) == newest && !newest.empty()) return false;
  const std::vector<pid_t> ids = IdsIn(calls_.proc(), ".");
  std::erase_if(processes_, [&](auto& one) { return !std::ranges::binary_search(ids, one.first); });
  following_.clear();
  for (const pid_t process : ids) {
    if (KindOf(process) != Kind::kFollows) continue;
    for (const pid_t thread : IdsIn(calls_.proc(), Format("{}/task", process))) {
      following_[thread] = process;
    }
  }
  return true;
}

std::vector<pid_t> NodeThreads::Unreached() const {
  constexpr int64_t kLongestStart = 2'000'000'000;
  std::vector<pid_t> unreached;
  for (const auto& [id, process] : processes_) {
    if (process.kind != Kind::kKeepsTrueTime) continue;
    if (TrueTime(CLOCK_MONOTONIC) < process.since + kLongestStart) continue;
    // A process that has ended has no memory.
    const bool lives = ProcField(ReadProcFile(calls_.proc(), Format("{}/statm", id)), "") > 0;
    if (lives && !clock_.IsSeenBy(id, calls_.proc())) unreached.push_back(id);
  }
  return unreached;
}

}  // namespace cleave
