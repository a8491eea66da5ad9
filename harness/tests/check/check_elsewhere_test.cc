// Tests of `cleave check` with histories, directories and command lines of other tools.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/tests/program_test.h"

namespace cleave {
namespace {

using testing::HasSubstr;
using testing::Not;

/// A read that saw `seen` after 1 was written, as Knossos has it.
std::string KnossosRead(const std::string& seen) {
  return "{:process 0, :type :invoke, :f :write, :value 1}\n"
         "{:process 0, :type :ok, :f :write, :value 1}\n"
         "{:process 1, :type :invoke, :f :read, :value nil}\n"
         "{:process 1, :type :ok, :f :read, :value " +
         seen + "}\n";
}

/// Write skew, as Elle has it: serializability forbids it, snapshot isolation does not.
constexpr char kSkew[] =
    "{:process 0, :type :invoke, :value [[:r :x nil] [:append :y 1]]}\n"
    "{:process 1, :type :invoke, :value [[:r :y nil] [:append :x 1]]}\n"
    "{:process 0, :type :ok, :value [[:r :x []] [:append :y 1]]}\n"
    "{:process 1, :type :ok, :value [[:r :y []] [:append :x 1]]}\n";

std::string TextOf(const std::filesystem::path& file) {
  std::ifstream in(file);
  return {std::istreambuf_iterator<char>(in), {}};
}

TEST(Elsewhere, TheReasonFollowsTheVerdictAndIsNoLineForPrograms) {
  TemporaryDirectory directory;
  const std::string bad = directory.Write("bad.edn", KnossosRead("2"));
  const std::string text = RunCleave("check -m register " + bad).output;
  EXPECT_THAT(text, testing::StartsWith(bad + "\tfalse\n  " + bad + ": read-of-unwritten: "));
  EXPECT_EQ(std::count(text.begin(), text.end(), '\n'), 2) << text;
  EXPECT_EQ(std::count(text.begin(), text.end(), '\t'), 1) << text;
}

TEST(Elsewhere, AnUnknownVerdictSaysWhyAndWhichModelFits) {
  TemporaryDirectory directory;
  const std::string file = directory.Write("h.edn", KnossosRead("1"));
  const ProgramResult result = RunCleave("check --model mutex " + file);
  EXPECT_EQ(result.exit_code, 2);
  EXPECT_THAT(result.output, HasSubstr(file + "\tunknown\n  " + file + ": mutex: "));
  EXPECT_THAT(result.output, HasSubstr("its functions suggest --model linearizable"));
}

TEST(Elsewhere, AListOfNamesDoesNotSwallowTheFiles) {
  TemporaryDirectory directory;
  const std::string files =
      directory.Write("a.edn", kSkew) + " " + directory.Write("b.edn", kSkew) + " 2>/dev/null";
  for (const char* options : {"--model list-append --consistency-models serializable ",
                              "-m list-append -c snapshot-isolation,serializable ",
                              "-c SI --anomalies G2-item ", "-c SI -a G1a,G2-item "}) {
    const ProgramResult result =
        RunShell(std::string("(") + kProgram + " check " + options + files + ")");
    EXPECT_EQ(std::count(result.output.begin(), result.output.end(), '\n'), 2) << result.output;
    EXPECT_EQ(result.exit_code, 1) << options;
  }
}

TEST(Elsewhere, OptionsOfElleCliWorkOrSayWhyTheyHaveNoEffect) {
  TemporaryDirectory directory;
  const std::string file = directory.Write("skew.edn", kSkew);
  const ProgramResult result = RunCleave(
      "check --cycle-search-timeout 1000 --plot-format png --plot-timeout 5 --max-plot-bytes 9 "
      "--group-size 3 --total-amount 100 --allow-negative-balances --max-transfer 5 --output text "
      "--format edn -c snapshot-isolation " +
      file);
  EXPECT_EQ(result.exit_code, 0) << result.output;
  for (const char* option : {"--cycle-search-timeout", "--plot-format", "--plot-timeout",
                             "--max-plot-bytes", "--max-transfer"}) {
    EXPECT_THAT(result.output, HasSubstr("note: " + std::string(option) + " has no effect: "));
  }
  EXPECT_THAT(result.output, HasSubstr(file + "\ttrue\n"));
  for (const char* json : {"--verbose ", "--output json ", "-v json "}) {
    EXPECT_THAT(RunCleave("check " + std::string(json) + file).output, HasSubstr("{\"verdict\""));
  }
}

TEST(Elsewhere, ARunDirectoryOfJepsenIsReadAndNothingIsWrittenThere) {
  TemporaryDirectory directory;
  directory.Write("etcd/1/history.edn", KnossosRead("2"));
  directory.Write("etcd/1/test.edn", "{:name \"etcd\"}");
  std::filesystem::create_directory_symlink("etcd/1", directory.path() / "latest");
  const std::string run = directory.path() / "latest";
  EXPECT_THAT(RunCleave("check " + run).output, HasSubstr(run + "\tfalse\n"));
  EXPECT_THAT(RunCleave("check " + run + "/").output, HasSubstr(run + "/\tfalse\n"));
  const std::filesystem::directory_iterator files(run);
  EXPECT_EQ(std::distance(begin(files), end(files)), 2);
}

TEST(Elsewhere, ADirectoryWithoutARunSaysHowToCheckItsFiles) {
  TemporaryDirectory directory;
  const ProgramResult result = RunCleave("check " + directory.path().string());
  EXPECT_EQ(result.exit_code, 254);
  EXPECT_THAT(result.output, HasSubstr("write " + directory.path().string() + "/*"));
}

TEST(Elsewhere, AFolderOfLogsIsReadIfItsFormatIsNamed) {
  TemporaryDirectory directory;
  directory.Write("T0.log", "");
  const ProgramResult result = RunCleave("check --format cobra " + directory.path().string());
  EXPECT_THAT(result.output, Not(HasSubstr("run directory")));
  EXPECT_THAT(result.output, HasSubstr("has no events"));
}

constexpr char kIndependent[] =
    "{:process 0, :type :invoke, :f :write, :value [1 5]}\n"
    "{:process 0, :type :ok, :f :write, :value [1 5]}\n"
    "{:process 0, :type :invoke, :f :write, :value [2 6]}\n"
    "{:process 0, :type :ok, :f :write, :value [2 6]}\n"
    "{:process 0, :type :invoke, :f :read, :value [1 nil]}\n"
    "{:process 0, :type :ok, :f :read, :value [1 5]}\n";

TEST(Elsewhere, IndependentKeysAreNotTakenForStaleReads) {
  TemporaryDirectory directory;
  const std::string file = directory.Write("h.edn", kIndependent);
  const ProgramResult result = RunCleave("check " + file);
  EXPECT_EQ(result.exit_code, 0) << result.output;
  EXPECT_THAT(result.output, HasSubstr("as with --independent"));
  const std::string piped = "cat " + file + " | " + kProgram + " check ";
  const ProgramResult refused = RunShell(piped + "-");
  EXPECT_EQ(refused.exit_code, 254) << refused.output;
  EXPECT_THAT(refused.output, HasSubstr("add --independent"));
  EXPECT_EQ(RunShell(piped + "--independent -").exit_code, 0);
}

TEST(Elsewhere, AnyHistoryGetsAReportAndAJUnitFile) {
  TemporaryDirectory directory;
  const std::string good = directory.Write("good.edn", KnossosRead("1"));
  const std::string bad = directory.Write("bad.edn", KnossosRead("2"));
  const std::string torn = directory.Write("torn.edn", "{:process 0, :type :ok}\n");
  const std::string page = directory / "bad.html", xml = directory / "junit.xml";
  EXPECT_EQ(RunCleave("check --report " + page + " --junit " + xml + " " + bad).exit_code, 1);
  EXPECT_THAT(TextOf(page), HasSubstr("<title>invalid: " + bad));
  EXPECT_THAT(TextOf(xml), HasSubstr("<testsuites tests=\"1\" failures=\"1\""));
  const std::string files = good + " " + bad + " " + torn + " " + good;
  EXPECT_EQ(RunCleave("check --junit " + xml + " -d " + (directory / "out").string() + " " + files)
                .exit_code,
            1);
  EXPECT_THAT(TextOf(xml), HasSubstr("<testsuites tests=\"4\" failures=\"1\" errors=\"1\""));
  for (const char* name : {"good.edn.html", "bad.edn.html", "good.edn-2.html"}) {
    EXPECT_THAT(TextOf(directory / "out" / name), HasSubstr("</html>")) << name;
  }
  std::filesystem::remove(page);
  RunCleave("check --report " + page + " -d " + (directory / "both").string() + " " + bad);
  EXPECT_TRUE(std::filesystem::exists(page));
  EXPECT_TRUE(std::filesystem::exists(directory / "both/bad.edn.html"));
  const ProgramResult refused = RunCleave("check --report " + page + " " + files);
  EXPECT_EQ(refused.exit_code, 254);
  EXPECT_THAT(refused.output, HasSubstr("--directory DIR"));
}

TEST(Elsewhere, TheReportIsSilentAboutNodesAndFaultsThatAHistoryDoesNotName) {
  TemporaryDirectory directory;
  const std::string page = directory / "skew.html";
  RunCleave("check --report " + page + " " + directory.Write("skew.edn", kSkew));
  EXPECT_THAT(TextOf(page), HasSubstr("Operations of this anomaly"));
  for (const char* absent : {"on which nodes", ">Node<", ">faults<", "No fault was active"}) {
    EXPECT_THAT(TextOf(page), Not(HasSubstr(absent)));
  }
  const std::string nemesis = "{:process :nemesis, :type :info, :f :start-partition}\n";
  RunCleave("check --report " + page + " " + directory.Write("cut.edn", nemesis + kSkew));
  EXPECT_THAT(TextOf(page), HasSubstr(">fault<"));
  EXPECT_THAT(TextOf(page), Not(HasSubstr("took effect</span>"))) << "Jepsen records no evidence";
}

TEST(Elsewhere, AReportThatCannotBeWrittenKeepsTheVerdict) {
  TemporaryDirectory directory;
  const std::string good = directory.Write("good.edn", KnossosRead("1"));
  const ProgramResult result = RunCleave("check --report /nonexistent/r.html " + good);
  EXPECT_EQ(result.exit_code, 255);
  EXPECT_THAT(result.output, HasSubstr(good + "\ttrue\n"));
  EXPECT_THAT(result.output, Not(HasSubstr("unknown")));
  EXPECT_THAT(result.output, HasSubstr("/nonexistent/r.html"));
}

TEST(Elsewhere, ReportNamesTheCommandThatDrawsOtherHistories) {
  TemporaryDirectory directory;
  const std::string file = directory.Write("h.edn", KnossosRead("1"));
  const ProgramResult result = RunCleave("report " + file);
  EXPECT_EQ(result.exit_code, 254);
  EXPECT_THAT(result.output, HasSubstr("cleave check --report FILE " + file));
}

}  // namespace
}  // namespace cleave
