// Tests folders that describe a target in a JSON file: each is a target by its folder's name, and a
// wrong file says what is wrong.
#include "targets/described_targets.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/base/temporary_directory_test.h"

namespace cleave {
namespace {

using testing::HasSubstr;

class DescribedTargetsTest : public testing::Test {
 protected:
  static std::string Named(const std::string& name) {
    return R"({"name": ")" + name + R"(", "offers": {"set": ["add", "read"]}, "start": ["./x"],
               "ready": ["true"], "client": ["./c"], "packages": ["x-server"]})";
  }

  TemporaryDirectory folder_;
};

TEST_F(DescribedTargetsTest, AFolderWithAFileOfItsNameIsATarget) {
  folder_.Write("b/b.json", Named("b"));
  folder_.Write("a/a.json", Named("a"));
  folder_.Write("a/faults.json", "{}");
  folder_.Write("code/other.json", Named("code"));
  const std::vector<TargetInfo> targets = DescribedTargets(folder_);
  ASSERT_EQ(targets.size(), 2u);
  EXPECT_EQ(targets[0].name, "a");
  EXPECT_EQ(targets[0].packages, std::vector<std::string>{"x-server"});
  EXPECT_EQ(targets[0].problem, "");
  EXPECT_EQ(targets[1].name, "b");
  EXPECT_TRUE(DescribedTargets(folder_ / "none").empty());
}

TEST_F(DescribedTargetsTest, AWrongFileIsAProblemOnlyForItsOwnTarget) {
  folder_.Write("good/good.json", Named("good"));
  folder_.Write("torn/torn.json", "{");
  folder_.Write("moved/moved.json", Named("old"));
  const std::vector<TargetInfo> targets = DescribedTargets(folder_);
  ASSERT_EQ(targets.size(), 3u);
  EXPECT_EQ(targets[0].problem, "");
  EXPECT_EQ(targets[1].name, "moved");
  EXPECT_THAT(targets[1].problem, HasSubstr("\"name\" must be that of the folder, \"moved\""));
  EXPECT_EQ(targets[2].name, "torn");
  EXPECT_THAT(targets[2].problem, HasSubstr("torn.json: "));
  EXPECT_TRUE(targets[2].offers.empty());
}

}  // namespace
}  // namespace cleave
