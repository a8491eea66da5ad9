// See stray_files.h. A look at the open descriptors would miss a file that is closed at once.
#include "harness/controller/doctor/stray_files.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <sys/syscall.h>

#include <algorithm>
#include <climits>
#include <future>
#include <mutex>
#include <thread>
#include <utility>

#include "harness/base/words.h"
#include "harness/cluster/calls/held_call.h"

namespace cleave {
namespace {

struct OpenedFiles {
  std::mutex mutex;
  std::set<std::filesystem::path> paths;
};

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

void NoteOpenedFile(const HeldCall& call) {
  constexpr size_t kMostFiles = 100'000;
  const std::filesystem::path thread = "/proc/" + std::to_string(call.thread());
  const std::filesystem::path own = "/proc/self";
  std::error_code gone;
  if (read_symlink(thread / "ns/pid", gone) == read_symlink(own / "ns/pid", gone)) return;

  const bool at = call.number() == SYS_openat;
  const int base = at ? static_cast<int>(call.argument(0)) : AT_FDCWD;
  const std::string link = base == AT_FDCWD ? "cwd" : "fd/" + std::to_string(base);
  const std::string name = TextInProcess(call, call.argument(at ? 1 : 0));
  const auto path = (read_symlink(thread / link, gone) / name).lexically_normal();
  // O_TMPFILE opens a folder, and changes nothing in it.
  if (IsHarmlessFile(path) || is_directory(path, gone)) return;
  const std::lock_guard lock(opened_files->mutex);
  if (opened_files->paths.size() < kMostFiles) opened_files->paths.insert(path);
}

/// Watches the nodes that this thread starts. They can then have no disks or clocks of their own,
/// because the kernel allows only one such watcher.
void WatchFilesOfServers() {
  std::vector<CallRule> rules = {{SYS_openat, {{2, O_ACCMODE, O_RDONLY, false}}}};
#ifdef SYS_open
  rules.push_back({SYS_open, {{1, O_ACCMODE, O_RDONLY, false}}});
  rules.push_back({SYS_creat});
#endif
  const int listener = HoldCalls(rules);
  if (listener < 0) return;
  opened_files = new OpenedFiles;
  std::thread([listener] {
    for (;;) {
      const std::optional<HeldCall> call = HeldCall::Receive(listener);
      if (!call) continue;
      NoteOpenedFile(*call);
      call->Continue();
    }
  }).detach();
}

}  // namespace

Rehearsal RehearseWatchingFiles(const Plan& plan, const std::filesystem::path& folder) {
  const auto watch = [&] {
    WatchFilesOfServers();
    return Rehearse(plan, folder);
  };
  Rehearsal watched = std::async(std::launch::async, watch).get();
  if (watched.Fits() || !HeldCall::AnyWasInterrupted()) return watched;
  Rehearsal again = Rehearse(plan, folder / "unwatched");
  const auto of_files = [](const Rehearsal::Finding& one) { return one.subject == "files"; };
  std::erase_if(again.findings, of_files);
  std::ranges::copy_if(watched.findings, std::back_inserter(again.findings), of_files);
  return again;
}

std::string FirstFewFiles(const std::set<std::string>& files) {
  constexpr size_t kMostNamed = 4;
  std::vector<std::string> names(files.begin(), files.end());
  if (names.size() > kMostNamed) {
    names.resize(kMostNamed);
    names.push_back("and " + std::to_string(files.size() - kMostNamed) + " more");
  }
  return Join(names);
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
