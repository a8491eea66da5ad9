// The quotas of control groups, as files in a folder.
#include "harness/base/usable_cores.h"

#include <gtest/gtest.h>

#include "harness/base/temporary_directory_test.h"

namespace cleave {
namespace {

TEST(UsableCores, AQuotaOfAnOuterGroupLimitsThem) {
  const TemporaryDirectory root;
  const int all = UsableCores(root);
  root.Write("proc/self/cgroup", "0::/pod/job\n");
  root.Write("sys/fs/cgroup/pod/job/cpu.max", "max 100000\n");
  EXPECT_EQ(UsableCores(root), all);
  root.Write("sys/fs/cgroup/pod/cpu.max", "50000 100000\n");
  EXPECT_EQ(UsableCores(root), 1);
}

TEST(UsableCores, AQuotaOfTheFirstVersionLimitsThem) {
  const TemporaryDirectory root;
  const int all = UsableCores(root);
  root.Write("proc/self/cgroup", "5:memory:/docker/a\n4:cpu,cpuacct:/docker/a\n");
  root.Write("sys/fs/cgroup/cpu,cpuacct/cpu.cfs_period_us", "100000\n");
  root.Write("sys/fs/cgroup/cpu,cpuacct/cpu.cfs_quota_us", "-1\n");
  EXPECT_EQ(UsableCores(root), all);
  root.Write("sys/fs/cgroup/cpu,cpuacct/cpu.cfs_quota_us", "100000\n");
  EXPECT_EQ(UsableCores(root), 1);
}

}  // namespace
}  // namespace cleave
