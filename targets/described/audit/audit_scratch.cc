// See audit_scratch.h. A run locks the outer folder before it makes the inner one, and the kernel
// drops the lock when the run dies. So an inner folder without a lock is that of a dead run.
#include "targets/described/audit/audit_scratch.h"

#include <fcntl.h>
#include <sched.h>
#include <sys/file.h>
#include <sys/stat.h>

#include <filesystem>

#include "harness/base/child_mounts.h"
#include "harness/base/format.h"

namespace cleave {
namespace {

constexpr const char* kScratchPrefix = "/tmp/cleave-audit-";
/// The name also tells these folders from others that happen to have the prefix.
constexpr const char* kInnerScratch = "cleave-scratch";
constexpr int kOpenScratch = O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC;

}  // namespace

AuditScratch::AuditScratch(const ScopedFd& view) : outer_(Format("{}XXXXXX", kScratchPrefix)) {
  if (view.get() >= 0) {
    outer_ = "/run/cleave-audit-XXXXXX";
    WithOwnMounts([&] {
      Checked(setns(view.get(), CLONE_NEWNS), "entering the private files");
      root_of_view_ = ScopedFd(Checked(open("/", kOpenScratch), "/"));
      if (mkdtemp(outer_.data()) == nullptr) ThrowErrno(outer_);
      Checked(mkdir(path().c_str(), 0700), outer_);
    });
    return;
  }
  if (mkdtemp(outer_.data()) == nullptr) ThrowErrno(outer_);
  lock_ = ScopedFd(Checked(open(outer_.c_str(), kOpenScratch), outer_));
  Checked(flock(lock_.get(), LOCK_EX), outer_);
  Checked(mkdirat(lock_.get(), kInnerScratch, 0700), outer_);
}

AuditScratch::~AuditScratch() {
  std::error_code ignored;
  const int root = root_of_view_.get();
  const std::string start = root < 0 ? "" : Format("/proc/self/fd/{}", root);
  std::filesystem::remove_all(start + outer_, ignored);
}

std::string AuditScratch::path() const { return Format("{}/{}", outer_, kInnerScratch); }

void RemoveDeadAuditScratch() {
  namespace fs = std::filesystem;
  std::error_code error, ignored;
  for (fs::directory_iterator entry("/tmp", error), end; entry != end; entry.increment(error)) {
    if (!entry->path().native().starts_with(kScratchPrefix)) continue;
    const ScopedFd folder(open(entry->path().c_str(), kOpenScratch));
    struct stat status = {};
    if (fstat(folder.get(), &status) != 0 || status.st_uid != geteuid()) continue;
    if (faccessat(folder.get(), kInnerScratch, F_OK, 0) != 0) continue;
    if (flock(folder.get(), LOCK_EX | LOCK_NB) == 0) fs::remove_all(entry->path(), ignored);
  }
}

}  // namespace cleave
