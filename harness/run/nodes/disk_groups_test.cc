// Which patterns of writes show replica groups, and which only look like them.
#include "harness/run/nodes/disk_groups.h"

#include <gmock/gmock.h>

#include <fstream>

#include "harness/base/temporary_directory_test.h"

namespace cleave {
namespace {

class GroupsOnDisks : public testing::Test {
 protected:
  void Write(const NodeSet& nodes, const NodeSet& later = {}) {
    constexpr int64_t kLate = 900'000'000;
    ++key_;
    for (const std::string& node : nodes) disks_.Wrote(node, key_, key_);
    for (const std::string& node : later) disks_.Wrote(node, key_, key_ + kLate);
  }
  std::vector<std::string> Names() const { return StoreShape{disks_.Groups(INT64_MAX)}.Names(); }

  DiskGroups disks_;
  int64_t key_ = 0;
};

TEST_F(GroupsOnDisks, SlowFollowersAndMovesDoNotHideThem) {
  for (int i = 0; i < 50; ++i) {
    Write({"n1", "n2", "n3"});
    Write({"n3", "n4", "n5"});
    if (i % 5 == 0) Write({"n4", "n5"});
    if (i % 5 == 0) Write({"n1", "n2", "n3"}, {"n4", "n5"});
    if (i % 25 == 0) Write({"n1", "n2", "n3", "n4", "n5"});
  }
  EXPECT_THAT(Names(), testing::ElementsAre("n1+n2+n3", "n3+n4+n5"));
  EXPECT_EQ(disks_.FirstWriters(4), (NodeSet{"n1", "n2", "n3"}));
}

TEST_F(GroupsOnDisks, PartitionsOfOneGroupAreNone) {
  for (int i = 0; i < 100; ++i) Write(i / 25 % 2 == 0 ? NodeSet{"n1", "n2"} : NodeSet{"n2", "n3"});
  EXPECT_THAT(Names(), testing::IsEmpty());
}

TEST_F(GroupsOnDisks, WritesThatOnlyTheLeadersOfAStormHaveAreNone) {
  for (int i = 0; i < 300; ++i) Write({"n" + std::to_string(1 + i / 10 % 3)});
  EXPECT_THAT(Names(), testing::IsEmpty());
}

TEST_F(GroupsOnDisks, NodesThatReplicateLaterAreNone) {
  for (int i = 0; i < 50; ++i) {
    Write({"n1"}, {"n2"});
    Write({"n2"}, {"n1"});
  }
  EXPECT_THAT(Names(), testing::IsEmpty());
}

TEST_F(GroupsOnDisks, HalfALineIsReadOnceItIsWhole) {
  const TemporaryDirectory directory;
  const std::filesystem::path file = directory / "keys.txt";
  std::ofstream(file) << "1 w 10 wal\n2 s 11 wal\n3 w 1";
  disks_.Read("n1", file);
  EXPECT_EQ(disks_.keys(), 1U);
  std::ofstream(file, std::ios::app) << "2 wal\n";
  disks_.Read("n1", file);
  EXPECT_EQ(disks_.keys(), 2U);
  EXPECT_EQ(disks_.FirstWriters(12), NodeSet{"n1"});
}

}  // namespace
}  // namespace cleave
