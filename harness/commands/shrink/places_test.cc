// Tests in which checkout and store a stored run is repeated.
#include "harness/commands/shrink/places.h"

#include <gmock/gmock.h>

#include "harness/base/temporary_directory_test.h"

namespace cleave {
namespace {

class PlacesOfRun : public testing::Test {
 protected:
  std::filesystem::path Make(const std::string& folder) {
    std::filesystem::create_directories(top_.path() / folder);
    return top_.path() / folder;
  }
  /// A folder with a link to its newest run.
  void Dated(const std::string& folder) { create_directory_symlink("1", Make(folder) / "latest"); }
  std::string Target(const std::filesystem::path& recorded, const std::string& here) {
    TestRequest request;
    request.Set(&TestOptions::target, recorded.string());
    return FindProjectMove(request, Make(here)).Apply(request).options().target;
  }

  TemporaryDirectory top_;
};

TEST_F(PlacesOfRun, TheLongestEndOfAPathWins) {
  Make("laptop/kv.json");
  const auto wanted = Make("laptop/tests/kv.json");
  const std::string gone = top_.path() / "runner/kv/tests/kv.json";
  EXPECT_EQ(Target(gone, "laptop"), wanted);
  EXPECT_EQ(Target(gone, "laptop/night"), gone);
  Make("laptop/.git");
  EXPECT_EQ(Target(gone, "laptop/night"), wanted);
}

TEST_F(PlacesOfRun, AFileThatExistsOrWasDeletedHereHasNotMoved) {
  Make("laptop/kv.json");
  const std::string other = Make("other/kv.json"), deleted = top_.path() / "laptop/old/kv.json";
  EXPECT_EQ(Target(other, "laptop"), other);
  EXPECT_EQ(Target(deleted, "laptop"), deleted);
}

TEST_F(PlacesOfRun, RepetitionsGoToTheStoreOfTheRun) {
  for (const char* folder : {"p/out", "p/out/kv", "p/out/replay", "p/out/suites/a"}) Dated(folder);
  for (const char* run : {"p/out/kv/1", "p/out/replay/1/runs/2", "p/out/suites/a/1/runs/kv/7"}) {
    EXPECT_EQ(StoreOfRun(Make(run), "store", Make("p")), "out") << run;
  }
  EXPECT_EQ(StoreOfRun(Make("p/found/runs/kv/7"), "/etc", Make("p")), "store");
  EXPECT_EQ(StoreOfRun(Make("p/out/kv/1"), "store", Make("q")), "store");
  EXPECT_EQ(StoreOfRun(Make("p/out/kv/1"), "../p/out", Make("q")), "../p/out");
}

}  // namespace
}  // namespace cleave
