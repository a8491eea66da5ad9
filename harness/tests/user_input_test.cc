// Tests the program on input that is hostile, large, piped, or from an earlier release.
#include <gmock/gmock.h>

#include "harness/base/user_json.h"
#include "harness/tests/program_test.h"
#include "nemesis/actions/action.h"
#include "nemesis/schedules/schedule.h"

namespace cleave {
namespace {

using testing::HasSubstr;
using testing::Not;

std::string ReadOfUnwritten(const std::string& fields) {
  return R"({"type":"invoke","f":"read",)" + fields + "}\n" + R"({"type":"ok",)" + fields + "}\n";
}

TEST(UserInput, ControlCharactersNeverReachTheTerminal) {
  const TemporaryDirectory directory;
  const std::string evil = R"("\u001b[2J\u009b\u007f\nVALID")";
  const std::string file = directory.Write(
      "h\a", ReadOfUnwritten("\"process\":" + evil + ",\"node\":" + evil + ",\"value\":" + evil));
  for (const char* options : {"", " --json", " | cat"}) {
    const auto result = RunShell(std::string("script -qc '") + kProgram + " check " + file +
                                 options + "' /dev/null </dev/null");
    EXPECT_THAT(result.output, HasSubstr("\\u001b[2J\\u009b\\u007f"));
    EXPECT_EQ(result.output.find_first_of("\x1b\x9b\x7f\a"), std::string::npos) << result.output;
    EXPECT_THAT(result.output, Not(HasSubstr("\nVALID")));
  }
}

TEST(UserInput, EvidenceCitesALargeProcessNumber) {
  const TemporaryDirectory directory;
  const std::string file =
      directory.Write("h", ReadOfUnwritten(R"("process":4294967296,"value":1)"));
  const std::string page = directory / "page.html";
  const std::string output = RunCleave("check --json --report " + page + " " + file).output;
  EXPECT_THAT(output, HasSubstr("\"process\":4294967296"));
  EXPECT_THAT(output, HasSubstr("rocess 4294967296's"));
  EXPECT_EQ(RunShell("grep -q 'process 4294967296</text>' " + page).exit_code, 0);
}

TEST(UserInput, LackOfMemoryEndsWithAMessage) {
  const std::string limited = std::string("ulimit -v 250000; ") + kProgram;
  if (RunShell(limited + " --version").exit_code != 0) {
    GTEST_SKIP() << "the program needs more address space to start, as it does with sanitizers";
  }
  const TemporaryDirectory directory;
  const std::string value(size_t{20} << 20, 'x');  // parsing reserves 14 times as much
  const std::string file =
      directory.Write("h", ReadOfUnwritten(R"("process":0,"value":")" + value + '"'));
  const ProgramResult result = RunShell(limited + " check " + file);
  EXPECT_EQ(result.exit_code, 255);
  EXPECT_THAT(result.output, HasSubstr(file + ": out of memory"));
}

TEST(UserInput, ALargeHistoryIsSplitByKeysOnlyIfAllItsValuesArePairs) {
  const TemporaryDirectory directory;
  std::string text = "0 :invoke :write [1 2]\n0 :ok :write [1 2]\n";
  while (text.size() < 200'000) text += "0 :invoke :read [1 nil]\n0 :ok :read [1 2]\n";
  EXPECT_THAT(RunCleave("check " + directory.Write("h", text)).output, HasSubstr("judged alone"));
  const auto whole = RunCleave("check " + directory.Write("h", text + "0 :invoke :write 3\n"));
  EXPECT_EQ(whole.exit_code, 0);
  EXPECT_THAT(whole.output, Not(HasSubstr("judged alone")));
}

TEST(UserInput, ASyntaxErrorOfAPipedDescriptionOrScheduleNamesItsPlace) {
  for (const char* arguments :
       {"-", "/dev/stdin", "raft --schedule -", "raft --schedule /dev/fd/0"}) {
    const auto result =
        RunShell(std::string("printf '// why\\n{\"a\" 1}' | ") + kProgram + " test " + arguments);
    EXPECT_EQ(result.exit_code, 254);
    EXPECT_THAT(result.output, HasSubstr(": line 2, column 6: unexpected number")) << arguments;
  }
}

TEST(UserInput, ADescriptionAndAScheduleWithCommentsComeFromPipes) {
  const TemporaryDirectory directory;
  const std::string store = directory.Write("s", R"({"name": "piped", // a comment
    "offers": {"register": ["read", "write"]}, "start": ["true"], "client": ["true"],
    "ports": {"port": 7000}, "ready": "tcp://{ip}:{port}"})");
  const auto result = RunShell(std::string("bash -c '") + kProgram + " test <(cat " + store +
                               R"x() --schedule <(echo "{/**/\"nodes\": 9, \"faults\": []}")')x");
  EXPECT_THAT(result.output, HasSubstr("was recorded with 9 nodes"));
}

TEST(UserInput, RunsOfEveryReleaseStillOpenWhole) {
  DeclareAction("membership");  // A replay does this for the actions that its run names.
  DeclareAction("move");
  const TemporaryDirectory directory;
  const auto released = std::filesystem::path(__FILE__).parent_path() / "released";
  std::set<int> exit_codes;
  for (const auto& archive : std::filesystem::directory_iterator(released)) {
    const std::string to = directory.path();
    ASSERT_EQ(RunShell("tar xzf '" + archive.path().string() + "' -C " + to).exit_code, 0);
    int runs = 0;
    for (const auto& entry :
         std::filesystem::directory_iterator(directory / archive.path().stem())) {
      const std::string run = entry.path();
      if (!run.ends_with("valid")) continue;
      const int exit_code = run.ends_with("invalid") ? 1 : 0;
      exit_codes.insert(exit_code);
      ++runs;
      const Json stored = ReadUserJson(run + "/results.json");
      RunCleave("report " + run);
      EXPECT_TRUE(std::filesystem::exists(run + "/report.html")) << run;
      EXPECT_EQ(RunCleave("check " + run).exit_code, exit_code) << run;
      EXPECT_EQ(ReadUserJson(run + "/results.json").at("counts"), stored.at("counts")) << run;
      // The target `directory` stores its crash states, and has no schedule of faults.
      if (std::filesystem::exists(run + "/states.json")) continue;
      EXPECT_EQ(ReadSchedule(run + "/schedule.json").faults.size(),
                ReadUserJson(run + "/schedule.json").at("faults").size());
    }
    EXPECT_GE(runs, 2) << archive.path();
  }
  EXPECT_EQ(exit_codes, (std::set{0, 1}));
}

}  // namespace
}  // namespace cleave
