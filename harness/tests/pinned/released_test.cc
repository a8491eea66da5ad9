// What earlier releases have stored opens whole, with its verdicts and its ids. A failure here
// means that an upgrade would lose a user's run or night.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fstream>

#include "harness/base/read_file.h"
#include "harness/base/user_json.h"
#include "harness/base/words.h"
#include "harness/base/write_file.h"
#include "harness/commands/cli/suites/suite_rows.h"
#include "harness/commands/suite/night_directory.h"
#include "harness/commands/suite/results/finding_ids.h"
#include "harness/commands/suite/run_files.h"
#include "harness/record/test_record.h"
#include "harness/tests/program_test.h"

namespace cleave {
namespace {

using testing::HasSubstr;

std::filesystem::path PinnedFile(const std::string& name) {
  return (std::filesystem::path(__FILE__).parent_path() / name).lexically_normal();
}

/// The lines are the tests of the shipped suites and of the manual, and some unusual spellings.
TEST(Released, EveryTestOfAStoredSuiteIsStillPlanned) {
  const std::string root = std::filesystem::canonical(PinnedFile("../../.."));
  const auto placed = [&root](std::string text) {
    const size_t at = text.find("ROOT/");
    return at == std::string::npos ? text : text.replace(at, 4, root);
  };
  int rows = 0;
  std::ifstream in(PinnedFile("plans.jsonl"));
  for (std::string line; std::getline(in, line); ++rows) {
    const Json pinned = ParseJson(line);
    std::vector<std::string> words;
    for (const Json& word : pinned.at("words")) words.push_back(placed(word.get<std::string>()));
    EXPECT_NO_THROW(PlanOfRow(words)) << line;
  }
  EXPECT_GT(rows, 200);
}

/// The verdict of each check, and the names of its anomalies.
std::set<std::string> FindingsIn(const Json& results) {
  std::set<std::string> findings;
  for (const Json& check : results.at("checkers")) {
    findings.insert(TextAt(check, "checker") + ": " + TextAt(check, "verdict"));
    for (const Json& anomaly : ListAt(check, "anomalies"))
      findings.insert(TextAt(check, "checker") + ": " + TextAt(anomaly, "name"));
  }
  return findings;
}

class ReleasedFiles : public testing::Test {
 protected:
  void SetUp() override {
    for (const auto& archive : std::filesystem::directory_iterator(PinnedFile("../released"))) {
      const std::string unpack = "tar xzf '" + archive.path().string() + "' -C ";
      ASSERT_EQ(RunShell(unpack + top_.path().string()).exit_code, 0);
    }
  }
  std::string Cleave(const std::string& arguments, int exit_code, const char* release = "6e27c27") {
    const ProgramResult result =
        RunShell("cd '" + (top_ / release).string() + "' && " + kProgram + " " + arguments);
    EXPECT_EQ(result.exit_code, exit_code) << arguments << "\n" << result.output;
    return result.output;
  }
  /// A later release may add checks and anomalies, and may say everything in other words.
  void ExpectSameFindings(const char* release, const std::string& run) {
    const std::filesystem::path results = top_ / release / run / "results.json";
    const Json stored = ReadUserJson(results);
    std::filesystem::remove(results);
    Cleave("check " + run, stored["verdict"] == "valid" ? 0 : 1, release);
    EXPECT_THAT(FindingsIn(ReadUserJson(results)), testing::IsSupersetOf(FindingsIn(stored)))
        << run;
  }
  TemporaryDirectory top_;
};

TEST_F(ReleasedFiles, EveryOptionOfARunIsReadAndWrittenAgain) {
  for (const auto& release : std::filesystem::directory_iterator(top_.path())) {
    for (const auto& run : std::filesystem::directory_iterator(release)) {
      if (!exists(run.path() / "test.json")) continue;
      const Json stored = ReadUserJson(run.path() / "test.json");
      const Json again = ToJson(TestRecordFromJson(stored).value());
      for (const auto& option : stored.at("options").items()) {
        EXPECT_EQ(again.at("options").value(option.key(), Json()), option.value()) << option.key();
      }
    }
  }
}

/// Only an unfinished night is resumed.
void DropLastRun(const std::filesystem::path& night) {
  const std::string runs = ContentOfFile(night / "runs.jsonl");
  ReplaceFile(night / "runs.jsonl", runs.substr(0, runs.rfind('\n', runs.size() - 2) + 1));
}

TEST_F(ReleasedFiles, ANightIsResumedAndCompared) {
  const Night before = ReadNight(top_ / "6e27c27/night");
  DropLastRun(top_ / "6e27c27/night");
  const std::string output = Cleave("suite suite.json --output night", 1);
  EXPECT_THAT(output, HasSubstr("3 runs finished, 1 left"));
  EXPECT_THAT(output, HasSubstr("cleave test raft --nodes 3 --rate 200 --bug lost-update-cas "
                                "--time-limit 4s --nemesis none --seed 1"));
  EXPECT_EQ(PlanDifference(before, ReadNight(top_ / "6e27c27/night")), "");
  Cleave("suite suite.json --against night --budget 1ms --output next", 2);
  EXPECT_THAT(Cleave("trend night explore", 0), HasSubstr("2 nights"));
}

TEST_F(ReleasedFiles, ASearchIsRecognisedHoweverItsOptionsAreSpelt) {
  EXPECT_THAT(Cleave("explore --bug clock-lease raft --nodes=3 --budget 1ms --output explore", 2),
              HasSubstr("the last one has finished"));
  EXPECT_EQ(ReadNight(top_ / "6e27c27/explore/earlier/latest").runs.size(), 10U);
}

/// A stored search and its memory are recognised by these words.
TEST_F(ReleasedFiles, ASearchNamesItsOptionsInTheSameOrder) {
  Cleave(
      "explore --favour-new --avoid clock --serializable --no-online etcd --bin /usr/bin/../bin "
      "--avoid=kill:all --bug '' --nodes=3 --nemesis none --capture=false --time-limit 9s --quiet "
      "--seed 1 --budget 1ms --output new",
      2);
  EXPECT_EQ(ReadNight(top_ / "6e27c27/new").tests.at(0).arguments,
            "etcd --time-limit 9s --nodes 3 --nemesis none --no-online --bug '' --serializable "
            "--bin /usr/bin --avoid clock --avoid kill:all --favour-new");
}

TEST_F(ReleasedFiles, RunsOfSqlAndMvccKeepTheirAnomalies) {
  for (const std::string run : {"sql-invalid", "mvcc-invalid"}) {
    ExpectSameFindings("168f41e", run);
    Cleave("report " + run, 0, "168f41e");
  }
}

TEST_F(ReleasedFiles, TheFilesOfTheThirdReleaseStillOpen) {
  DropLastRun(top_ / "168f41e/night");
  EXPECT_THAT(Cleave("suite suite.json --output night", 1, "168f41e"),
              HasSubstr("3 runs finished, 1 left"));
  EXPECT_THAT(Cleave("trend night explore", 0, "168f41e"), HasSubstr("2 nights"));
  const std::string script = top_ / "168f41e/script.json";
  EXPECT_NO_THROW(PlanOfRow({"postgres", "--workload", "sql", "--script", script}));
}

TEST_F(ReleasedFiles, TheRunsOfTheFourthReleaseKeepTheirVerdicts) {
  for (const std::string run : {"failover-valid", "invalid", "audit-invalid"}) {
    ExpectSameFindings("c9e10da", run);
  }
  EXPECT_THAT(Cleave("trend night explore", 0, "c9e10da"), HasSubstr("2 nights"));
}

TEST_F(ReleasedFiles, TheRunsOfTheFifthReleaseKeepTheirVerdicts) {
  ExpectSameFindings("8ae1852", "membership-valid");
  ExpectSameFindings("8ae1852", "invalid");
  EXPECT_THAT(Cleave("trend explore", 0, "8ae1852"), HasSubstr("1 night"));
}

TEST_F(ReleasedFiles, TheRunsOfTheSixthReleaseKeepTheirVerdicts) {
  ExpectSameFindings("d80f411", "eventual-valid");
  Cleave("check storm-valid", 0, "d80f411");
  Cleave("check facts-invalid", 1, "d80f411");
  EXPECT_THAT(Cleave("trend explore", 0, "d80f411"), HasSubstr("1 night"));
}

TEST_F(ReleasedFiles, TheRunsAndTheTargetFileOfAStartScriptStillOpen) {
  Cleave("check script-valid", 0, "04b3f4d");
  Cleave("check storm-invalid", 1, "04b3f4d");
  Cleave("report storm-invalid", 0, "04b3f4d");
  EXPECT_THAT(Cleave("list targets kv/kv.json", 0, "04b3f4d"), HasSubstr("register: read, write"));
}

TEST_F(ReleasedFiles, RunsOfStacksCommandsAndDirectoriesKeepTheirVerdicts) {
  for (const std::string run : {"stack-invalid", "commands-invalid", "directory-invalid"}) {
    ExpectSameFindings("ffe77ce", run);
    Cleave("report " + run, 0, "ffe77ce");
  }
  ExpectSameFindings("ffe77ce", "chase-valid");
  for (const std::string run : {"s3-invalid", "storm-invalid"}) ExpectSameFindings("059c099", run);
}

/// Each line has a run, its exit code, and the ids that accept its anomalies.
TEST_F(ReleasedFiles, EveryRunKeepsItsExitCodeAndItsIds) {
  int runs = 0;
  std::ifstream in(PinnedFile("verdicts.tsv"));
  for (std::string line; std::getline(in, line); ++runs) {
    const std::string name = line.substr(0, line.find('\t'));
    const int code = RunCleave("check '" + (top_ / name).string() + "'").exit_code;
    NightRun run;
    run.first = ReadAttempt(top_ / name);
    std::set<std::string> ids;
    for (const SeenAnomaly& seen : run.first.anomalies) {
      for (const std::string& id : AcceptingIds(run, seen)) ids.insert(id);
    }
    EXPECT_EQ(Join({name, std::to_string(code), Join({ids.begin(), ids.end()})}, "\t"), line);
  }
  EXPECT_GE(runs, 26);
}

TEST_F(ReleasedFiles, TheNightsOfAllReleasesOpenInOneTrend) {
  EXPECT_THAT(Cleave("trend ../*/night ../*/explore", 0), HasSubstr("14 nights"));
}

TEST_F(ReleasedFiles, ClusterFilesArePlanned) {
  for (const std::string name : {"ssh.json", "containers.json", "mixed.json"}) {
    const std::string file = top_ / "6e27c27" / name;
    const TestOptions options = PlanOfRow({"etcd", "--nemesis", "none", "--cluster", file}).options;
    EXPECT_EQ(options.nodes, 3) << name;
    EXPECT_EQ(options.running, name == "containers.json") << name;
  }
}

}  // namespace
}  // namespace cleave
