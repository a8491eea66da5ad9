// Tests the files of a night: after a crash, when they are made smaller, and in a merge.
#include "harness/commands/suite/night_directory.h"

#include <gmock/gmock.h>

#include "harness/base/suggest.h"
#include "harness/base/temporary_directory_test.h"
#include "harness/commands/suite/child_run.h"
#include "harness/commands/suite/merge.h"
#include "harness/commands/suite/results/sample_night_test.h"
#include "harness/commands/suite/run_files.h"

namespace cleave {
namespace {

using testing::HasSubstr;

class NightFiles : public testing::Test {
 protected:
  std::filesystem::path Shard(const std::string& name, uint32_t shard, const std::string& runs,
                              const std::string& seed = "42") {
    Night night = SampleNight({runs});
    night.shard = shard;
    night.shards = 2;
    night.seed = seed;
    NightDirectory(top_ / name).Save(night);
    for (const NightRun& run : night.runs) top_.Write(name + "/" + EvidencePath(run.first), name);
    return top_ / name;
  }
  TemporaryDirectory top_;
};

TEST_F(NightFiles, AFileBesideAChildsRunIsNotTakenForIt) {
  top_.Write("store/etcd-set/points.json", "{}");
  EXPECT_EQ(RunInStore(top_ / "store"), "");
  top_.Write("store/etcd-set/20270104/results.json", "{}");
  EXPECT_EQ(RunInStore(top_ / "store"), top_ / "store/etcd-set/20270104");
}

TEST_F(NightFiles, AJournalThatIsCutAnywhereKeepsItsWholeLines) {
  NightDirectory(top_.path()).Save(SampleNight({"pf"}));
  const std::string lines = ReadFileEnd(top_ / "runs.jsonl");
  for (size_t size = 0; size <= lines.size(); ++size) {
    top_.Write("runs.jsonl", lines.substr(0, size));
    EXPECT_EQ(std::ssize(ReadNight(top_).runs),
              std::count(lines.data(), lines.data() + size, '\n'));
  }
  top_.Write("runs.jsonl", lines + lines);
  EXPECT_EQ(ReadNight(top_).runs.size(), 2U);
  top_.Write("runs.jsonl", "{}\n" + lines);
  EXPECT_THROW(ReadNight(top_), UsageError);
}

TEST_F(NightFiles, OtherPeoplesFilesAreNotOverwritten) {
  top_.Write("site/index.html", "mine");
  EXPECT_THROW(NightDirectory(top_ / "site"), UsageError);
  const auto shard = Shard("one", 1, "p-");
  EXPECT_THROW(MergeShards({shard}, shard), UsageError);
}

TEST_F(NightFiles, LongLogsKeepTheirEnds) {
  const std::string log = top_.Write("nodes/n1/a.log", std::string(2'000'000, 'x') + "end");
  const std::string packets = top_.Write("nodes/n1/packets.pcap", "");
  TrimNodeFiles(top_);
  EXPECT_LT(std::filesystem::file_size(log), 300'000U);
  EXPECT_EQ(ReadFileEnd(log, 4), "xend");
  EXPECT_FALSE(std::filesystem::exists(packets));
}

TEST_F(NightFiles, AMergeIsGreenOnlyWithEveryShardOnce) {
  const auto one = Shard("one", 1, "p-p-"), two = Shard("two", 2, "-p-p");
  const std::map<std::string, std::vector<std::filesystem::path>> wrong = {
      {"Shard 2/2 is missing", {one}},
      {"Shard 1/2 is there twice", {one, two, one}},
      {"has no night.json", {one, two, top_ / "absent"}},
      {"its seed is 43, not 42", {one, Shard("other", 2, "-p-p", "43")}},
      {"has not finished 1 run", {one, Shard("killed", 2, "-p--")}}};
  for (const auto& [problem, shards] : wrong) {
    MergeShards(shards, top_ / "all");
    EXPECT_EQ(DigestNight(ReadNight(top_ / "all")).exit_code, 255) << problem;
    for (const char* file : {"index.html", "junit.xml", "summary.md", "summary.json"}) {
      EXPECT_THAT(ReadFileEnd(top_ / "all" / file), HasSubstr(problem));
    }
  }
  EXPECT_EQ(DigestNight(MergeShards({two, one}, top_ / "all")).headline, "4 runs passed.");
  std::filesystem::remove_all(two);
  EXPECT_EQ(ReadFileEnd(top_ / "all/runs/t0/1/report.html"), "two");
}

TEST_F(NightFiles, OnlyTheMergeKnowsThatACanaryNeverShowed) {
  const auto one = Shard("one", 1, "m-"), two = Shard("two", 2, "-m");
  EXPECT_EQ(DigestNight(ReadNight(one)).exit_code, 0);
  EXPECT_EQ(DigestNight(MergeShards({one, two}, top_ / "all")).exit_code, 1);
}

}  // namespace
}  // namespace cleave
