// See claim.h. The machine's lock is the name of an abstract Unix socket that never listens. It
// needs no file, and ends with its process. Each agent binds before it looks for others, so two
// runs cannot miss each other.
#include "harness/cluster/remote/agent/claim.h"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>

#include <fstream>
#include <thread>

#include "harness/base/format.h"
#include "harness/base/write_file.h"
#include "harness/cluster/remote/agent/undo_journal.h"

namespace cleave {
namespace {

constexpr const char* kFolderMark = "made-by-cleave";
constexpr int kLockAttempts = 30;  // The agent of a run that has just ended may be cleaning up.
constexpr std::chrono::milliseconds kBetweenLocks{100};

std::string RunBeside(const std::string& run) {
  constexpr std::string_view kPrefix = " @cleave-agent/";
  std::ifstream sockets("/proc/net/unix");
  for (std::string line; std::getline(sockets, line);) {
    const size_t found = line.find(kPrefix);
    if (found == std::string::npos) continue;
    const size_t begin = found + kPrefix.size();
    std::string other = line.substr(begin, line.rfind('/') - begin);
    if (other != run) return other;
  }
  return "";
}

}  // namespace

ScopedFd LockMachine(const std::string& run, const std::string& node) {
  sockaddr_un address = {};
  address.sun_family = AF_UNIX;
  const std::string name = Format("cleave-agent/{}/{}", run, node);
  const size_t size = offsetof(sockaddr_un, sun_path) + 1 +
                      name.copy(address.sun_path + 1, sizeof address.sun_path - 1);
  std::string other;
  for (int i = 0; i < kLockAttempts; ++i, std::this_thread::sleep_for(kBetweenLocks)) {
    ScopedFd lock(Checked(socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0), "socket"));
    const bool bound = bind(lock.get(), reinterpret_cast<sockaddr*>(&address), size) == 0;
    if (!bound && errno != EADDRINUSE) ThrowErrno("locking the machine");
    other = bound ? RunBeside(run) : run;
    if (other.empty()) return lock;
  }
  throw std::runtime_error(
      Format("another run of Cleave uses this machine ({}). If its controller is dead, it ends "
             "within 30 s",
             other));
}

AgentFolder::AgentFolder(std::filesystem::path path) : path_(std::move(path)) {
  if (mkdir(path_.c_str(), 0700) != 0 && errno != EEXIST)
    ThrowErrno(Format("making {}", path_.string()));
  lock_ = ScopedFd(open(path_.c_str(), O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC));
  struct stat status = {};
  const bool own = fstat(lock_.get(), &status) == 0 && status.st_uid == geteuid() &&
                   (status.st_mode & 077) == 0 && (is_empty(path_) || exists(path_ / kFolderMark));
  if (!own) {
    throw std::runtime_error(
        Format("{} exists, and no agent of this user made it: move it away, or name another "
               "\"directory\" in the cluster file",
               path_.string()));
  }
  if (flock(lock_.get(), LOCK_EX | LOCK_NB) != 0) {
    throw std::runtime_error(Format("another run of Cleave uses {}", path_.string()));
  }
  WriteFile(path_ / kFolderMark, "");
}

std::vector<std::string> AgentFolder::Clean() {
  std::vector<std::string> done = UndoJournal(path_).Replay();
  uintmax_t removed = 0;
  for (const auto& entry : std::filesystem::directory_iterator(path_)) {
    if (entry.path().filename() != kFolderMark) removed += remove_all(entry.path());
  }
  if (removed > 0) done.push_back(Format("removed the files in {}", path_.string()));
  return done;
}

void AgentFolder::Remove() {
  Clean();  // The mark goes last, so that the next agent can finish the work.
  remove_all(path_);
}

}  // namespace cleave
