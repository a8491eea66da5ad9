// Tests that a process ends at a kill, also while it waits for its own disk.
#include <gtest/gtest.h>
#include <sys/mount.h>
#include <sys/wait.h>

#include <csignal>
#include <thread>

#include "harness/cluster/disk/disk_test_fixture.h"
#include "harness/record/followed_keys.h"

namespace cleave {
namespace {

using KilledOwner = DiskTest;

TEST_F(KilledOwner, EndsAlthoughItsDiskHasTakenARequestAndNeverAnswers) {
  using namespace std::chrono_literals;
  disk_.reset();
  const pid_t owner = Checked(fork(), "fork");
  if (owner == 0) {
    disk_.emplace(folder_, temporary_.path() / "removed");
    // The disk's thread asks for this name while it serves the write of a key that it follows.
    const auto die = [](const std::string& name) {
      kill(getpid(), SIGKILL);
      return name;
    };
    disk_->Renew({die, [](const std::string&) { return std::filesystem::path(); }}, [] {});
    Write("journal", 0, "k" + std::to_string(kFirstKeyWrittenOnce));
    _exit(1);
  }
  int status = 0;
  const auto end = std::chrono::steady_clock::now() + 30s;
  while (waitpid(owner, &status, WNOHANG) == 0 && std::chrono::steady_clock::now() < end) {
    std::this_thread::sleep_for(5ms);
  }
  umount2(folder_.c_str(), MNT_FORCE | MNT_DETACH);  // This frees an owner that hangs.
  EXPECT_TRUE(WIFSIGNALED(status)) << status;
}

}  // namespace

}  // namespace cleave
