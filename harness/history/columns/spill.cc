// See spill.h. Under memory pressure the kernel evicts the pages of a mapped file by itself.
// Without pressure they stay in the resident set, and some schedulers kill a job for that. So a
// thread unmaps them when the process grows. The next access finds them in the page cache.
#include "harness/history/columns/spill.h"

#include <fcntl.h>
#include <linux/magic.h>
#include <sys/mman.h>
#include <sys/vfs.h>

#include <atomic>
#include <chrono>
#include <fstream>
#include <map>
#include <mutex>
#include <thread>

#include "harness/base/scoped_fd.h"

namespace cleave {
namespace {

// A scan maps a few tens of megabytes in this time.
constexpr std::chrono::milliseconds kTrimInterval{2};

struct SpillFile {
  ScopedFd fd;
  size_t bytes = 0;
};

struct SpillState {
  // Columns that stay in memory read only these two, and take no lock.
  std::atomic<size_t> threshold = SIZE_MAX;
  std::atomic<bool> any = false;

  std::mutex mutex;
  std::filesystem::path directory;
  SpillLimits limits;
  std::map<void*, SpillFile, std::less<>> files;  // by the address of their mapping
  std::jthread trimmer;                           // runs while there are files
};

/// Never destroyed, because static columns are freed at any time during exit.
SpillState& Spills() {
  static auto* const state = new SpillState;
  return *state;
}

/// If nearly all memory is anonymous, trimming would slow a checker down and free little.
bool WorthTrimming(size_t limit) {
  size_t mapped = 0, resident = 0, of_files = 0;  // pages
  std::ifstream("/proc/self/statm") >> mapped >> resident >> of_files;
  return resident * static_cast<size_t>(getpagesize()) > limit && of_files > resident / 5;
}

void TrimUntilStopped(const std::stop_token& stop, size_t limit) {
  for (; !stop.stop_requested(); std::this_thread::sleep_for(kTrimInterval)) {
    if (!WorthTrimming(limit)) continue;
    const std::lock_guard lock(Spills().mutex);
    // A shared mapping loses nothing by this, even while another thread writes to it.
    for (const auto& [block, file] : Spills().files) madvise(block, file.bytes, MADV_DONTNEED);
  }
}

/// Extends the file to `bytes` and maps all of it; nullptr if that fails. The space is allocated
/// first, because a full disk would otherwise cause a SIGBUS.
void* MapSpillFile(const SpillFile& file, size_t bytes, size_t free_disk) {
  const int fd = file.fd.get();
  struct statfs disk {};
  if (fstatfs(fd, &disk) != 0 || disk.f_type == TMPFS_MAGIC) return nullptr;
  const size_t room = disk.f_bavail * static_cast<size_t>(disk.f_bsize) + file.bytes;
  if (room < free_disk || room - free_disk < bytes) return nullptr;
  if (posix_fallocate(fd, 0, static_cast<off_t>(bytes)) != 0) return nullptr;
  void* const block = mmap(nullptr, bytes, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
  return block == MAP_FAILED ? nullptr : block;
}

}  // namespace

SpillScope::SpillScope(const std::filesystem::path& directory, const SpillLimits& limits) {
  SpillState& state = Spills();
  const std::lock_guard lock(state.mutex);
  state.directory = directory;
  state.limits = limits;
  state.threshold = limits.column;
}

SpillScope::~SpillScope() { Spills().threshold = SIZE_MAX; }

bool IsSpilled(const void* block) {
  SpillState& state = Spills();
  if (!state.any) return false;
  const std::lock_guard lock(state.mutex);
  return state.files.contains(block);
}

void* NewSpilled(size_t bytes) {
  SpillState& state = Spills();
  if (bytes < state.threshold) return nullptr;
  const std::lock_guard lock(state.mutex);
  for (const char* directory : {state.directory.c_str(), "/var/tmp"}) {
    SpillFile file{ScopedFd(open(directory, O_TMPFILE | O_RDWR | O_CLOEXEC, 0600))};
    void* const block = MapSpillFile(file, bytes, state.limits.free_disk);
    if (block == nullptr) continue;
    if (!state.any) state.trimmer = std::jthread(TrimUntilStopped, state.limits.resident);
    file.bytes = bytes;
    state.files.emplace(block, std::move(file));
    state.any = true;
    return block;
  }
  return nullptr;
}

void* GrowSpilled(void* block, size_t bytes) {
  SpillState& state = Spills();
  const std::lock_guard lock(state.mutex);
  SpillFile& file = state.files.at(block);
  void* const grown = MapSpillFile(file, bytes, state.limits.free_disk);
  if (grown == nullptr) return nullptr;
  munmap(block, std::exchange(file.bytes, bytes));
  state.files.emplace(grown, std::move(file));
  state.files.erase(block);
  return grown;
}

void FreeSpilled(void* block) {
  SpillState& state = Spills();
  std::jthread idle;  // is joined after the lock is released, because it may wait for the lock
  const std::lock_guard lock(state.mutex);
  munmap(block, state.files.at(block).bytes);
  state.files.erase(block);
  state.any = !state.files.empty();
  if (!state.any) idle = std::move(state.trimmer);
}

}  // namespace cleave
