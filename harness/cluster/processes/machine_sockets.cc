// Only sockets that are in use are covered, because a program could not remove a covered one that
// it has left behind itself. No table lists those of containers, so all in /run count as in use,
// and so do those that are mounted into a container in which Cleave runs.
#include "harness/cluster/processes/machine_sockets.h"

#include <fcntl.h>
#include <sys/mount.h>
#include <sys/stat.h>

#include <algorithm>
#include <sstream>
#include <thread>

#include "harness/base/folders.h"
#include "harness/base/format.h"
#include "harness/base/split.h"
#include "harness/cluster/view/view_plan.h"

namespace cleave {
namespace {

namespace fs = std::filesystem;

/// It asks no network file system, which may hang.
mode_t CachedTypeOf(const fs::path& path) {
  struct statx file = {};
  constexpr int kFlags = AT_SYMLINK_NOFOLLOW | AT_NO_AUTOMOUNT | AT_STATX_DONT_SYNC;
  return statx(AT_FDCWD, path.c_str(), kFlags, STATX_TYPE, &file) == 0 ? file.stx_mode & S_IFMT : 0;
}

/// Container engines mount whole images deep in /run.
void AddSocketsBelow(const fs::path& folder, int depth, std::set<fs::path>* sockets) {
  std::error_code error;
  for (fs::directory_iterator at(folder, error), end; !error && at != end; at.increment(error)) {
    const mode_t type = CachedTypeOf(*at);
    if (type == S_IFSOCK) sockets->insert(*at);
    if (type == S_IFDIR && depth > 1) AddSocketsBelow(*at, depth - 1, sockets);
  }
}

}  // namespace

MachineSockets::MachineSockets(const std::vector<fs::path>& shared)
    : table_(open("/proc/thread-self/net/unix", O_RDONLY | O_CLOEXEC)) {
  std::error_code gone;
  for (const fs::path& path : shared) shared_.push_back(weakly_canonical(path, gone));
  std::erase(shared_, fs::path());
  folders_ = {fs::current_path(gone)};
  if (std::ranges::any_of(BoundNames(), &fs::path::is_relative)) {
    for (const fs::directory_entry& process : fs::directory_iterator("/proc", gone))
      folders_.insert(fs::read_symlink(process.path() / "cwd", gone));
  }
  folders_.erase(fs::path());
  constexpr int kDepthOfRun = 4;
  AddSocketsBelow("/run", kDepthOfRun, &foreign_);
  for (const fs::path& mount : MountPoints()) {
    if (CachedTypeOf(mount) == S_IFSOCK) foreign_.insert(mount);
  }
}

std::set<fs::path> MachineSockets::BoundNames() const {
  std::string text;
  char block[1 << 14];
  for (ssize_t size = 0; (size = pread(table_.get(), block, sizeof block, std::ssize(text))) > 0;)
    text.append(block, size);
  std::set<fs::path> names;
  for (const std::string& line : SplitLines(text.substr(text.find('\n') + 1))) {
    constexpr int kColumnsBeforeName = 7;
    std::istringstream columns(line);
    std::string name;
    for (int i = 0; i < kColumnsBeforeName; ++i) columns >> name;
    // A name with @ has no file, and belongs to the machine's network alone.
    if (std::getline(columns.ignore(), name) && !name.starts_with('@')) names.insert(name);
  }
  return names;
}

void MachineSockets::Cover(const fs::path& socket) const {
  if (CachedTypeOf(socket) != S_IFSOCK) return;
  std::error_code gone;
  const fs::path real = canonical(socket, gone);
  const auto holds = [&real](const fs::path& shared) { return LiesIn(real, shared.native()); };
  if (gone || std::ranges::any_of(shared_, holds)) return;
  if (mount("/dev/null", real.c_str(), nullptr, MS_BIND, nullptr) != 0 && errno != ENOENT)
    ThrowErrno(Format("covering the socket {}", real.string()));
}

void MachineSockets::Cover() const {
  std::set<fs::path> sockets = foreign_;
  for (const fs::path& name : BoundNames()) {
    for (const fs::path& folder : folders_) sockets.insert(folder / name);
    // A service may give its socket the final name once it listens.
    if (name.is_absolute() && CachedTypeOf(name) == 0)
      AddSocketsBelow(name.parent_path(), 1, &sockets);
  }
  for (const fs::path& socket : sockets) Cover(socket);
}

void MachineSockets::KeepCovered() const {
  for (;; std::this_thread::sleep_for(std::chrono::milliseconds(200))) Cover();
}

bool IsCoveredSocket(const fs::path& mount) { return CachedTypeOf(mount) == S_IFCHR; }

}  // namespace cleave
