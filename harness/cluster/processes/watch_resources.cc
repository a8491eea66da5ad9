// See watch_resources.h, and proc(5) for the files. A process may end at any moment, so whatever
// cannot be read counts as nothing.
#include "harness/cluster/processes/watch_resources.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <condition_variable>
#include <fstream>
#include <map>
#include <mutex>
#include <set>

#include "harness/base/format.h"
#include "harness/base/read_file.h"
#include "harness/base/scoped_fd.h"
#include "harness/base/split.h"
#include "harness/cluster/processes/namespace_processes.h"
#include "harness/cluster/processes/node_init.h"
#include "harness/history/resource_samples.h"

namespace cleave {
namespace watch_resources {
namespace {

namespace fs = std::filesystem;
using std::chrono::nanoseconds;

/// The number after `name` at the start of a line.
int64_t Field(const std::string& text, const std::string& name) {
  const size_t at = text.find('\n' + name);
  return at == std::string::npos ? 0 : std::atoll(text.c_str() + at + 1 + name.size());
}

int64_t MachineLoad() {
  const std::string stat = ContentOfFile("/proc/stat");
  const int64_t others = Field(stat, "procs_running") + Field(stat, "procs_blocked") - 1;
  return 100 * std::max<int64_t>(0, others) / std::max(1U, std::thread::hardware_concurrency());
}

bool IsInit(const std::string& status) {
  const size_t end = status.find('\n', status.find("\nNSpid:") + 1);
  return end != std::string::npos && end > 2 && status.compare(end - 2, 2, "\t1") == 0;
}

/// The node of this run that an init belongs to, by its arguments (node_init.h); "" if none.
std::string NodeOfInit(const fs::path& process, const fs::path& nodes) {
  std::vector<std::string> words = SplitAt(ContentOfFile(process / "cmdline"), '\0');
  if (words.size() < 7 || words[1] != kNodeInitCommand) return "";
  std::error_code gone;
  return fs::equivalent(fs::path(words[6]).parent_path(), nodes / words[5], gone) ? words[5] : "";
}

void AddProcess(const fs::path& process, const std::string& status, ResourceSample* sample) {
  sample->memory += 1024 * (Field(status, "RssAnon:") + Field(status, "VmSwap:"));
  sample->allocated += 1024 * (Field(status, "VmData:") + Field(status, "VmStk:"));
  std::set<std::string> files;
  std::error_code gone, closed;
  for (fs::directory_iterator fd(process / "fd", gone), end; fd != end; fd.increment(gone)) {
    ++sample->descriptors;
    const std::string name = fs::read_symlink(*fd, closed);
    if (name.starts_with('/') && !name.ends_with(" (deleted)")) files.insert(name);
  }
  sample->files += std::ssize(files);
}

int64_t BytesIn(const fs::path& folder) {
  int64_t bytes = 0;
  std::error_code gone;
  for (fs::directory_iterator entry(folder, gone), end; entry != end; entry.increment(gone)) {
    struct stat status = {};
    if (lstat(entry->path().c_str(), &status) != 0) continue;
    bytes += 512 * status.st_blocks + (S_ISDIR(status.st_mode) ? BytesIn(*entry) : 0);
  }
  return bytes;
}

/// A sample of each node on which a program runs, without the time and the load.
std::vector<ResourceSample> SampleNodes(const fs::path& nodes, const ScopedFd& bare) {
  std::map<ino_t, std::vector<pid_t>> spaces;
  for (const pid_t pid : AllProcesses()) {
    struct stat space = {};
    const std::string link = Format("/proc/{}/ns/pid", pid);
    if (stat(link.c_str(), &space) == 0) spaces[space.st_ino].push_back(pid);
  }
  struct stat own = {};
  if (stat("/proc/self/ns/pid", &own) == 0) spaces.erase(own.st_ino);
  std::vector<ResourceSample> samples;
  for (const auto& [space, pids] : spaces) {
    ResourceSample sample = {.node = ""};
    for (const pid_t pid : pids) {
      const fs::path process = Format("/proc/{}", pid);
      const std::string status = ContentOfFile(process / "status");
      if (!IsInit(status)) {
        AddProcess(process, status, &sample);
        continue;
      }
      sample.node = NodeOfInit(process, nodes);
      sample.life = pid;
      if (sample.node.empty()) break;
    }
    if (sample.node.empty() || sample.memory == 0) continue;
    if (bare.get() >= 0) {
      sample.disk = BytesIn(Format("/proc/self/fd/{}/{}/data", bare.get(), sample.node));
    }
    samples.push_back(std::move(sample));
  }
  return samples;
}

nanoseconds ThreadTime() {
  timespec time = {};
  clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time);
  return std::chrono::seconds(time.tv_sec) + nanoseconds(time.tv_nsec);
}

void Watch(const std::stop_token& stop, const fs::path& run, nanoseconds shortest_pause) {
  const auto start = std::chrono::steady_clock::now();
  std::ofstream out(run / kResourcesFile);
  out << kResourcesHead << '\n';
  const fs::path nodes = run / "nodes";
  // A copy of the mount without those below it shows the files behind a node's own disk. That disk
  // is served by this process, which SIGKILL could not end while it waits for its own answer.
  constexpr unsigned kClone = 1;  // OPEN_TREE_CLONE
  const ScopedFd bare(
      static_cast<int>(syscall(SYS_open_tree, AT_FDCWD, nodes.c_str(), kClone | O_CLOEXEC)));
  std::mutex mutex;
  std::unique_lock lock(mutex);
  std::condition_variable_any stopped;
  while (!stop.stop_requested()) {
    const nanoseconds before = ThreadTime(), age = std::chrono::steady_clock::now() - start;
    const int64_t load = MachineLoad();
    std::vector<ResourceSample> samples = SampleNodes(nodes, bare);
    if (samples.empty()) samples.emplace_back();
    for (ResourceSample& sample : samples) {
      sample.ms = age / std::chrono::milliseconds(1);
      sample.load = load;
      out << sample << '\n';
    }
    out.flush();
    const nanoseconds pause = std::max({shortest_pause, age / 500, 50 * (ThreadTime() - before)});
    stopped.wait_for(lock, stop, pause, [] { return false; });
  }
}

}  // namespace
}  // namespace watch_resources

std::jthread WatchResources(const std::filesystem::path& run,
                            std::chrono::milliseconds shortest_pause) {
  return std::jthread(watch_resources::Watch, run, shortest_pause);
}

}  // namespace cleave
