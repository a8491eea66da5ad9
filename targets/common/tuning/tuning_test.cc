// Tests the declarations of thresholds, and the evidence of rare paths.
#include "targets/common/tuning/tuning.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <re2/re2.h>

#include "harness/base/temporary_directory_test.h"
#include "targets/common/tuning/described_tuning.h"
#include "targets/registry.h"

namespace cleave {
namespace {

TEST(RarePaths, CountOnlyWhereTheirTraceIs) {
  const TemporaryDirectory run;
  std::filesystem::create_directories(run / "nodes/n1");
  std::filesystem::create_directories(run / "nodes/n2/data/wal");
  run.Write("nodes/n1/server.log", "\xff saved snapshot 12\n");
  run.Write("nodes/n2/data/wal/2.log", "compacted\n");
  const Json json = ParseJson(R"({"paths": {"snapshot": "saved snapshot [0-9]+",
    "compaction": "compacted", "rotation": {"file": "^wal/2"}, "third": {"file": "wal/3"},
    "inside": {"file": "wal", "text": "^comp"}, "elsewhere": {"file": "wal", "text": "saved"}}})");
  const std::vector<RarePath> paths = ReadRarePaths(JsonReader(json));
  EXPECT_THAT(EnteredPaths(paths, run.path()),
              testing::UnorderedElementsAre("snapshot", "rotation", "inside"));
  EXPECT_THAT(EnteredPaths(paths, run / "absent"), testing::IsEmpty());
}

TEST(Thresholds, WrongDeclarationsAreRefused) {
  for (const char* text :
       {R"({"tuning": {"snyc": ["yes"]}})", R"({"tuning": {"sync": ["often"]}})",
        R"({"tuning": {"sync": []}})", R"({"paths": {"a": "("}})", R"({"paths": {"a": ""}})",
        R"({"paths": {"a": {"text": "x"}}})", R"({"paths": {"a": 1}})", R"({"releases": {}})",
        R"({"releases": {"conda": ["-c"]}})", R"({"releases": {"conda": "a", "store": ".."}})"}) {
    const Json json = ParseJson(text);
    const JsonReader in(json);
    std::vector<TargetFlag> settings = {{"sync", "", {"no", "yes"}}};
    EXPECT_THROW((ReadTuning(in, &settings), ReadRarePaths(in), ReadReleaseSources(in, "shop")),
                 UsageError)
        << text;
  }
}

TEST(Thresholds, TheSmallOnesDoNotReplaceWhatWasGiven) {
  std::map<std::string, std::string> flags = {{"compaction-batch", "7"}};
  ChooseSmallThresholds(*FindTarget("etcd"), &flags);
  EXPECT_EQ(flags.at("snapshot-count"), "20");
  EXPECT_EQ(flags.at("compaction-batch"), "7");
  EXPECT_THROW(ChooseSmallThresholds(*FindTarget("example-store"), &flags), UsageError);
}

TEST(RarePaths, ThoseOfAllTargetsAreRegularExpressions) {
  for (const TargetInfo& target : Targets()) {
    for (const RarePath& path : target.paths)
      EXPECT_TRUE(RE2(path.text).ok() && RE2(path.file).ok()) << target.name << " " << path.name;
  }
}

}  // namespace
}  // namespace cleave
