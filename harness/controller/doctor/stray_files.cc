// See stray_files.h. A look at the open descriptors would miss a file that is closed at once.
#include "harness/controller/doctor/stray_files.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <sys/syscall.h>

#include <algorithm>
#include <climits>
#include <mutex>
#include <thread>
#include <utility>

#include "harness/cluster/calls/held_call.h"

namespace cleave {
namespace {

struct OpenedFiles {
  std::mutex mutex;
  std::set<std::filesystem::path> paths, shielded;
  timespec shield_since = {};
};

/// A system call that changes the files whose names it has as arguments.
struct ChangeOfFiles {
  CallRule rule;
  std::vector<int> names;
  bool at = false;  // a descriptor of a folder stands before each name
  bool opens = false;
};

const std::vector<ChangeOfFiles>& ChangesOfFiles() {
  static const auto* const kChanges = new std::vector<ChangeOfFiles>{
#ifdef SYS_open
      {{SYS_open, {{1, O_ACCMODE, O_RDONLY, false}}}, {0}, false, true},
      {{SYS_creat}, {0}, false, true},
      {{SYS_unlink}, {0}},
      {{SYS_rename}, {0, 1}},
#endif
      {{SYS_openat, {{2, O_ACCMODE, O_RDONLY, false}}}, {1}, true, true},
      {{SYS_truncate}, {0}},
      {{SYS_unlinkat}, {1}, true},
      {{SYS_renameat}, {1, 3}, true},
      {{SYS_renameat2}, {1, 3}, true}};
  return *kChanges;
}

/// Never destroyed, because its thread runs until the process ends.
OpenedFiles* opened_files = nullptr;

std::string TextInProcess(const HeldCall& call, uint64_t address) {
  constexpr size_t kPiece = 256;  // Aligned pieces never cross the end of a page.
  std::string text;
  while (text.size() < PATH_MAX && text.find('\0') == std::string::npos) {
    std::string piece(kPiece - (address + text.size()) % kPiece, '\0');
    if (!call.Read(address + text.size(), piece.data(), piece.size())) return "";
    text += piece;
  }
  return text.substr(0, text.find('\0'));
}

/// Each node has its own /run and /dev/shm, and runtimes keep these files for themselves.
bool IsHarmlessFile(const std::string& path) {
  for (const char* folder :
       {"/proc/", "/sys/", "/dev/", "/run/", "/tmp/hsperfdata_", "/tmp/go-build"}) {
    if (path.starts_with(folder)) return true;
  }
  return path.find("/__pycache__/") != std::string::npos;
}

bool ExistedBefore(const std::filesystem::path& path, const timespec& time) {
  struct statx file = {};
  if (statx(AT_FDCWD, path.c_str(), 0, STATX_BASIC_STATS | STATX_BTIME, &file) != 0) return false;
  const statx_timestamp born = (file.stx_mask & STATX_BTIME) != 0 ? file.stx_btime : file.stx_ctime;
  using Moment = std::pair<int64_t, int64_t>;
  return (S_ISREG(file.stx_mode) || S_ISDIR(file.stx_mode)) &&
         Moment(born.tv_sec, born.tv_nsec) < Moment(time.tv_sec, time.tv_nsec);
}

/// Returns whether the call may go on.
bool NoteChangedFiles(const HeldCall& call) {
  constexpr size_t kMostFiles = 100'000;
  const std::filesystem::path thread = "/proc/" + std::to_string(call.thread());
  const std::filesystem::path own = "/proc/self";
  std::error_code gone;
  if (read_symlink(thread / "ns/pid", gone) == read_symlink(own / "ns/pid", gone)) return true;

  const ChangeOfFiles& change = *std::ranges::find(ChangesOfFiles(), call.number(),
                                                   [](auto& one) { return one.rule.number; });
  for (const int index : change.names) {
    const int base = change.at ? static_cast<int>(call.argument(index - 1)) : AT_FDCWD;
    const std::string link = base == AT_FDCWD ? "cwd" : "fd/" + std::to_string(base);
    const std::string name = TextInProcess(call, call.argument(index));
    const auto path = (read_symlink(thread / link, gone) / name).lexically_normal();
    // O_TMPFILE opens a folder, and changes nothing in it.
    if (IsHarmlessFile(path) || (change.opens && is_directory(path, gone))) continue;
    const std::lock_guard lock(opened_files->mutex);
    if (ExistedBefore(path, opened_files->shield_since)) {
      opened_files->shielded.insert(path);
      return false;
    }
    if (change.opens && opened_files->paths.size() < kMostFiles) opened_files->paths.insert(path);
  }
  return true;
}

}  // namespace

void WatchFilesOfServers() {
  if (opened_files != nullptr) return;
  std::vector<CallRule> rules;
  for (const ChangeOfFiles& change : ChangesOfFiles()) rules.push_back(change.rule);
  const int listener = HoldCalls(rules);
  if (listener < 0) return;
  opened_files = new OpenedFiles;
  std::thread([listener] {
    for (;;) {
      const std::optional<HeldCall> call = HeldCall::Receive(listener);
      if (!call) continue;
      NoteChangedFiles(*call) ? call->Continue() : call->Return(-EROFS);
    }
  }).detach();
}

void ShieldExistingFiles() {
  if (opened_files == nullptr) return;
  const std::lock_guard lock(opened_files->mutex);
  clock_gettime(CLOCK_REALTIME_COARSE, &opened_files->shield_since);  // the clock of files
}

std::set<std::filesystem::path> ShieldedFiles() {
  if (opened_files == nullptr) return {};
  const std::lock_guard lock(opened_files->mutex);
  return opened_files->shielded;
}

std::optional<std::set<std::filesystem::path>> TakeStrayFiles(const std::filesystem::path& own) {
  if (opened_files == nullptr) return std::nullopt;
  const std::lock_guard lock(opened_files->mutex);
  std::set<std::filesystem::path> stray;
  for (const std::filesystem::path& path : std::exchange(opened_files->paths, {})) {
    if (path.string().starts_with((own / "").string())) continue;
    // The file may have been renamed since, so its folder counts.
    std::error_code none;
    const bool temporary = path.parent_path() == "/tmp" && path.extension() != ".tmp";
    if (is_regular_file(path, none) ||
        (!temporary && !exists(path, none) && exists(path.parent_path(), none))) {
      stray.insert(path);
    }
  }
  return stray;
}

}  // namespace cleave
