// See common_view.h.
#include "harness/cluster/view/common_view.h"

#include <fcntl.h>
#include <sched.h>

#include <iostream>

#include "harness/base/child_mounts.h"
#include "harness/record/data_folder.h"

namespace cleave {
namespace {

constexpr char kCommonView[] = "common";

/// setns resets the working directory, and refuses a thread that shares it with others.
int EnterMounts(const ScopedFd& mounts) {
  std::error_code gone;
  const std::filesystem::path here = std::filesystem::current_path(gone);
  if (unshare(CLONE_FS) != 0 || setns(mounts.get(), CLONE_NEWNS) != 0) return -1;
  std::filesystem::current_path(here, gone);
  return 0;
}

}  // namespace

CommonView::CommonView(PrivateFiles files, const std::filesystem::path& run,
                       const std::filesystem::path& data)
    : outside_(Checked(open("/proc/thread-self/ns/mnt", O_RDONLY | O_CLOEXEC), "ns/mnt")) {
  const std::filesystem::path changes = data / kChangedFilesFolder;
  std::filesystem::create_directories(data);
  files.common = true;
  // Each node protects /sys by itself, unless it may tune the kernel.
  files.shared.insert(files.shared.end(), {data, "/sys"});
  if (data != run) view_.emplace(kCommonView, files, run, changes, nullptr, /*fleeting=*/false);
  // A container's own overlay cannot hold the changes of another one.
  if (!view_ || !view_->Record().substitute.empty())
    view_.emplace(kCommonView, files, run, changes, nullptr, /*fleeting=*/true);
  if (const std::string refused = view_->Record().substitute; !refused.empty()) {
    std::cerr << "cleave: note: the kernel refuses " << refused
              << ". So the run has a copy of your folder, and your other files are read-only\n";
  }
  Checked(EnterMounts(MountsFor({{kViewVariable, kCommonView}})), "entering the private files");
}

CommonView::~CommonView() { EnterMounts(outside_); }

}  // namespace cleave
