// For tests: a disk that the test itself uses.
#pragma once

#include <gtest/gtest.h>

#include <fstream>
#include <sstream>

#include "harness/base/temporary_directory_test.h"
#include "harness/cluster/cluster_test_main.h"
#include "harness/cluster/disk/disk.h"
#include "harness/cluster/machine_test.h"

namespace cleave {

class DiskTest : public testing::Test {
 protected:
  void SetUp() override {
    if (!WhyNoCluster().empty()) GTEST_SKIP() << WhyNoCluster();
    std::filesystem::create_directories(folder_);
    if (!WhyNoFuse().empty()) GTEST_SKIP() << WhyNoFuse();
    disk_.emplace(folder_, temporary_.path() / "removed");
  }

  std::filesystem::path At(const std::string& name) const { return folder_ / name; }

  std::string Read(const std::string& name) const {
    std::ifstream file(At(name));
    if (!file) return "none";
    std::stringstream content;
    content << file.rdbuf();
    return content.str();
  }

  /// Writes at an offset, and makes the file if there is none. `sync` is fsync, fdatasync or null.
  void Write(const std::string& name, off_t offset, const std::string& text,
             int (*sync)(int) = nullptr) const {
    const ScopedFd file(Checked(open(At(name).c_str(), O_WRONLY | O_CREAT, 0600), name));
    ASSERT_EQ(pwrite(file.get(), text.data(), text.size(), offset),
              static_cast<ssize_t>(text.size()));
    if (sync != nullptr) Checked(sync(file.get()), "syncing");
  }

  LostData LosePower(bool torn = false, uint64_t seed = 1) {
    return disk_->LosePower({.torn = torn, .seed = seed});
  }

  TemporaryDirectory temporary_;
  std::filesystem::path folder_ = temporary_.path() / "data";
  std::optional<Disk> disk_;
};

}  // namespace cleave
