// Runs of the workload register have no deletes, so that weaker levels can judge them again.
#include <gmock/gmock.h>

#include "harness/plan/plan.h"
#include "workloads/registry.h"

namespace cleave {
namespace {

TEST(DeletesOfRegisters, AreMadeOnlyOnRequestAndOnlyWhereTheyAreOffered) {
  const auto etcd = RequireTarget("etcd"), raft = RequireTarget("raft");
  const WorkloadInfo& deleting = *FindWorkload("register-delete");
  EXPECT_THAT(MakeWorkload(*FindWorkload("register"), *etcd, {}).functions,
              testing::ElementsAre("read", "write", "cas", "create"));
  EXPECT_THAT(MakeWorkload(deleting, *etcd, {}).functions,
              testing::ElementsAre("read", "write", "cas", "delete", "create"));
  EXPECT_TRUE(Offers(*etcd, MakeWorkload(deleting, *etcd, {})));
  EXPECT_FALSE(Offers(*raft, MakeWorkload(deleting, *raft, {})));
}

}  // namespace
}  // namespace cleave
