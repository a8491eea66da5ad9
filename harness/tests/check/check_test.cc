// Tests of `cleave check` (a line per path, the worst verdict as exit code) and `cleave report`.
#include <gtest/gtest.h>

#include "harness/tests/program_test.h"

namespace cleave {
namespace {

std::string Line(int process, const char* type, const char* f, const char* value) {
  return "{\"process\":" + std::to_string(process) + ",\"type\":\"" + type + "\",\"f\":\"" + f +
         "\",\"value\":" + value + "}\n";
}

std::string Register(const char* read) {
  return Line(0, "invoke", "write", "1") + Line(0, "ok", "write", "1") +
         Line(1, "invoke", "read", "null") + Line(1, "ok", "read", read);
}

/// What `cleave check ARGUMENTS` prints to standard output, without the reasons.
std::string Verdicts(const std::string& arguments) {
  return RunShell(std::string("(") + kProgram + " check " + arguments + " 2>/dev/null)").output;
}

TEST(Check, PrintsALinePerFileAndExitsByTheWorst) {
  TemporaryDirectory directory;
  const std::string good = directory.Write("good.jsonl", Register("1"));
  const std::string bad = directory.Write("bad.jsonl", Register("2"));
  const std::string arguments = "--model cas-register " + good + " " + bad;
  EXPECT_EQ(Verdicts(arguments), good + "\ttrue\n" + bad + "\tfalse\n");
  EXPECT_EQ(RunCleave("check " + arguments).exit_code, 1);
  EXPECT_EQ(RunCleave("check --model cas-register " + good).exit_code, 0);
}

TEST(Check, GuessesTheModelFromTheFunctions) {
  TemporaryDirectory directory;
  const std::string file = directory.Write("h.jsonl", Register("1"));
  EXPECT_EQ(RunCleave("check " + file).output,
            file + "\ttrue\n  " + file + ": note: guessed --model linearizable\n");
  const std::string order = "{\"orders\":[1,1],\"payments\":[1,1]}";
  std::string migration = Line(0, "invoke", "write", "1") + Line(0, "ok", "write", "1");
  for (const char* store : {"\"source\"", "\"destination\""}) {
    migration += Line(0, "invoke", "scan", store) + Line(0, "ok", "scan", order.c_str());
  }
  const std::string moved = directory.Write("moved.jsonl", migration);
  EXPECT_EQ(Verdicts(moved), moved + "\ttrue\n");
}

TEST(Check, AFileThatCannotBeReadIsUnknownAndExits255) {
  TemporaryDirectory directory;
  const std::string file = directory.Write("h.jsonl", "{\"process\":0,\"type\":\"ok\"}\n");
  const ProgramResult result = RunCleave("check --model cas-register " + file);
  EXPECT_EQ(result.exit_code, 255) << result.output;
  EXPECT_NE(result.output.find(file + ":1: "), std::string::npos) << result.output;
  EXPECT_NE(result.output.find(file + "\tunknown"), std::string::npos) << result.output;
}

/// A link to itself: it exists but cannot be opened.
std::string Unreadable(const TemporaryDirectory& directory) {
  const std::string path = directory.path() / "loop.jsonl";
  std::filesystem::create_symlink("loop.jsonl", path);
  return path;
}

TEST(Check, AFileThatCannotBeOpenedDoesNotStopTheOthers) {
  TemporaryDirectory directory;
  const std::string good = directory.Write("good.jsonl", Register("1"));
  const std::string loop = Unreadable(directory);
  const ProgramResult result = RunCleave("check " + loop + " " + good);
  EXPECT_EQ(result.exit_code, 255) << result.output;
  EXPECT_NE(result.output.find(loop + "\tunknown\n"), std::string::npos) << result.output;
  EXPECT_NE(result.output.find(good + "\ttrue\n"), std::string::npos) << result.output;
}

TEST(Check, InvalidBeatsAFileThatCannotBeOpened) {
  TemporaryDirectory directory;
  const std::string bad = directory.Write("bad.jsonl", Register("2"));
  EXPECT_EQ(RunCleave("check " + bad + " " + Unreadable(directory)).exit_code, 1);
}

TEST(Check, JsonHasTheReasonWhyAFileCannotBeOpened) {
  TemporaryDirectory directory;
  const std::string loop = Unreadable(directory);
  const ProgramResult result = RunCleave("check --json " + loop);
  EXPECT_NE(result.output.find("{\"file\":\"" + loop + "\",\"error\":\""), std::string::npos)
      << result.output;
}

TEST(Check, AMissingFileIsRefusedBeforeAnythingIsJudged) {
  TemporaryDirectory directory;
  const std::string good = directory.Write("good.jsonl", Register("1"));
  const ProgramResult result = RunCleave("check " + good + " /nonexistent.jsonl");
  EXPECT_EQ(result.exit_code, 254);
  EXPECT_EQ(result.output.find("true"), std::string::npos) << result.output;
}

TEST(Check, ManyPathsOnATerminalEndWithTheirCounts) {
  TemporaryDirectory directory;
  const std::string good = directory.Write("good.jsonl", Register("1"));
  const std::string bad = directory.Write("bad.jsonl", Register("2"));
  const ProgramResult result = RunShell(std::string("script -qec '") + kProgram + " check " + good +
                                        " " + bad + " " + good + "' /dev/null </dev/null");
  EXPECT_NE(result.output.find("3 paths: 2 valid, 1 invalid"), std::string::npos) << result.output;
}

TEST(Check, OnATerminalTheLongestOrderIsShown) {
  TemporaryDirectory directory;
  const std::string stale = directory.Write(
      "stale.jsonl", Line(0, "invoke", "write", "1") + Line(0, "ok", "write", "1") +
                         Line(0, "invoke", "write", "2") + Line(0, "ok", "write", "2") +
                         Line(1, "invoke", "read", "null") + Line(1, "ok", "read", "1"));
  const ProgramResult result = RunShell(std::string("script -qec '") + kProgram + " check " +
                                        stale + "' /dev/null </dev/null");
  EXPECT_NE(result.output.find("longest order: write 1, write 2; then read = 1 cannot follow: the "
                               "register holds 2"),
            std::string::npos)
      << result.output;
}

/// A run directory in which a stale value was read.
void WriteInvalidRun(const TemporaryDirectory& directory) {
  directory.Write("history.jsonl", Register("2"));
  directory.Write("test.json", R"({"options":{"target":"raft","workload":"register"}})");
}

TEST(Check, ARunDirectoryGetsALineLikeAFile) {
  TemporaryDirectory directory;
  WriteInvalidRun(directory);
  const std::string run = directory.path().string();
  EXPECT_EQ(Verdicts(run), run + "\tfalse\n");
  EXPECT_EQ(RunCleave("check " + run).exit_code, 1);
  EXPECT_TRUE(std::filesystem::exists(directory.path() / "results.json"));
}

/// The text of a file in a run directory.
std::string RunFile(const TemporaryDirectory& directory, const char* name) {
  std::ifstream in(directory.path() / name);
  return {std::istreambuf_iterator<char>(in), {}};
}

TEST(Check, AnotherPromiseLeavesTheResultsOfARunAlone) {
  TemporaryDirectory directory;
  std::string history = Register("null");  // a stale read
  for (int i = 0; i < 10; ++i)
    history += Line(0, "invoke", "read", "null") + Line(0, "ok", "read", "1");
  directory.Write("history.jsonl", history);
  directory.Write("test.json", R"({"options":{"target":"raft","workload":"register",
                                              "consistency":"linearizable"}})");
  const std::string run = directory.path().string();
  EXPECT_EQ(Verdicts(run), run + "\tfalse\n");
  EXPECT_NE(RunFile(directory, "report.html").find("is not linearizable, but it keeps sequential"),
            std::string::npos);
  const std::string results = RunFile(directory, "results.json");
  const std::string files = " --report " + run + "/weak.html --junit " + run + "/weak.xml ";
  EXPECT_EQ(RunCleave("check --consistency sequential" + files + run).exit_code, 0);
  EXPECT_EQ(RunFile(directory, "results.json"), results);
  EXPECT_NE(RunFile(directory, "weak.html").find("raft kept sequential consistency."),
            std::string::npos);
  EXPECT_NE(RunFile(directory, "weak.xml").find("name=\"promise\" value=\"sequential\""),
            std::string::npos);
  EXPECT_EQ(RunCleave("check " + run).exit_code, 1);  // the store's own promise is still recorded
}

TEST(Check, ARunIsJudgedByWhatItsStorePromised) {
  TemporaryDirectory directory;
  std::string history;
  for (int i = 0; i < 10; ++i) {
    const std::string value = std::to_string(i);
    history += Line(0, "invoke", "add", value.c_str()) + Line(0, "ok", "add", value.c_str());
  }
  history += Line(1, "invoke", "read", "null") + Line(1, "ok", "read", "[]") +
             Line(2, "invoke", "read", "null") + Line(2, "ok", "read", "[0,1,2,3,4,5,6,7,8,9]");
  directory.Write("history.jsonl", history);
  directory.Write("test.json", R"({"options":{"target":"zookeeper","workload":"set",
                                              "consistency":"sequential"}})");
  const std::string run = directory.path().string();
  EXPECT_TRUE(
      RunCleave("check " + run).output.starts_with(run + "\ttrue\n  " + run + ": Summary: "));
  EXPECT_EQ(Verdicts("--consistency linearizable " + run), run + "\tfalse\n");
}

TEST(Check, ARunThatStoppedAtAViolationIsNotBlamedForFaultsThatHadNoTime) {
  TemporaryDirectory directory;
  directory.Write("history.jsonl", Register("2"));
  for (const char* goes_on : {"false", "true"}) {
    directory.Write("test.json",
                    R"({"options":{"target":"raft","workload":"register","nemesis":["kill"],)"
                    R"("keep_going":)" +
                        std::string(goes_on) + R"(},"violation":"stale-read at event 5"})");
    RunCleave("check " + directory.path().string());
    std::ifstream in(directory.path() / "results.json");
    const std::string results(std::istreambuf_iterator<char>(in), {});
    EXPECT_EQ(results.find("kill: never started") != std::string::npos, goes_on[0] == 't')
        << results;
  }
}

TEST(Check, ARunThatDidNotGoToItsEndIsNotValidWhenItIsJudgedAgain) {
  TemporaryDirectory directory;
  std::string history = Line(0, "invoke", "write", "1") + Line(0, "ok", "write", "1");
  for (int i = 0; i < 10; ++i)
    history += Line(0, "invoke", "read", "null") + Line(0, "ok", "read", "1");
  directory.Write("history.jsonl", history);
  const std::string run = directory.path().string();
  for (const auto& [end, code, word] :
       {std::tuple{R"("interrupted":false)", 0, "\ttrue\n"},
        std::tuple{R"("interrupted":true)", 2, "interrupted: the run did not go to its end"},
        std::tuple{R"("error":"no disk")", 2, "environment: no disk"}}) {
    directory.Write("test.json", R"({"options":{"target":"raft","workload":"register"},)" +
                                     std::string(end) + "}");
    const ProgramResult result = RunCleave("check " + run);
    EXPECT_EQ(result.exit_code, code) << result.output;
    EXPECT_NE(result.output.find(word), std::string::npos) << result.output;
  }
}

TEST(Check, ARunThatCannotBeWrittenKeepsItsVerdictAndItsOtherFiles) {
  TemporaryDirectory directory;
  WriteInvalidRun(directory);
  std::filesystem::create_directory(directory.path() / "results.json");
  const ProgramResult result = RunCleave("check " + directory.path().string());
  EXPECT_EQ(result.exit_code, 1) << result.output;
  EXPECT_NE(result.output.find("\tfalse\n"), std::string::npos) << result.output;
  EXPECT_NE(result.output.find("warning: cannot write"), std::string::npos) << result.output;
  EXPECT_TRUE(std::filesystem::exists(directory.path() / "report.html"));
}

TEST(Report, ADirectoryOfAnotherToolIsReportedAsFarAsItGoes) {
  for (const char* read : {"read", "recall"}) {  // no model knows "recall"
    TemporaryDirectory directory;
    directory.Write("history.jsonl", Line(0, "invoke", read, "null") + Line(0, "ok", read, "null"));
    directory.Write("test.json", R"({"name": "etcd", "options": ["--fast"]})");
    const ProgramResult result = RunCleave("report " + directory.path().string());
    EXPECT_EQ(result.exit_code, 0) << result.output;
    EXPECT_EQ(std::filesystem::exists(directory.path() / "results.json"),
              read == std::string("read"));
    std::ifstream page(directory.path() / "report.html");
    const std::string html((std::istreambuf_iterator<char>(page)), {});
    EXPECT_NE(html.find("a recorded history"), std::string::npos);
  }
}

TEST(Report, AHalfWrittenResultsFileIsNamed) {
  TemporaryDirectory directory;
  WriteInvalidRun(directory);
  const std::string results = directory.Write("results.json", "{\"verdict\":\"inv");
  const ProgramResult result = RunCleave("report " + directory.path().string());
  EXPECT_EQ(result.exit_code, 255);
  EXPECT_NE(result.output.find(results + " is damaged"), std::string::npos) << result.output;
}

TEST(Check, AFunctionThatTheModelDoesNotKnowIsUnknownAndExits2) {
  TemporaryDirectory directory;
  const std::string file = directory.Write(
      "h.jsonl", Line(0, "invoke", "frobnicate", "1") + Line(0, "ok", "frobnicate", "1"));
  const ProgramResult result = RunCleave("check --model cas-register " + file);
  EXPECT_EQ(result.exit_code, 2) << result.output;
  EXPECT_NE(result.output.find("\tunknown"), std::string::npos) << result.output;
}

TEST(Check, RefusesAnUnknownModelAndAMissingFile) {
  EXPECT_EQ(RunCleave("check --model cas-registre /dev/null").exit_code, 254);
  EXPECT_EQ(RunCleave("check /nonexistent.jsonl").exit_code, 254);
  TemporaryDirectory directory;
  EXPECT_EQ(RunCleave("check " + directory.path().string()).exit_code, 254);
}

std::string Edn(const char* read) {
  return "{:process 0, :type :invoke, :f :write, :value 1}\n"
         "{:process 0, :type :ok, :f :write, :value 1}\n"
         "{:process 1, :type :invoke, :f :read, :value nil}\n"
         "{:process 1, :type :ok, :f :read, :value " +
         std::string(read) + "}\n";
}

TEST(Check, ReadsEdn) {
  TemporaryDirectory directory;
  const std::string good = directory.Write("good.edn", Edn("1"));
  const std::string bad = directory.Write("bad.edn", Edn("2"));
  const std::string nil = directory.Write("nil.edn", Edn("nil"));
  EXPECT_EQ(Verdicts(good + " " + bad + " " + nil),
            good + "\ttrue\n" + bad + "\tfalse\n" + nil + "\tunknown\n");
}

TEST(Check, ReadsStandardInputPackedOrNot) {
  TemporaryDirectory directory;
  const std::string file = directory.Write("h.edn", Edn("2"));
  const std::string check = std::string(kProgram) + " check --model cas-register -";
  for (const std::string& feed : {"<" + file, "cat " + file + " |", "gzip -c " + file + " |"}) {
    const std::string line = feed[0] == '<' ? check + " " + feed : feed + " " + check;
    const ProgramResult result = RunShell(line);
    EXPECT_EQ(result.output.substr(0, 8), "-\tfalse\n") << line;
    EXPECT_EQ(result.exit_code, 1) << line;
  }
  EXPECT_EQ(RunShell(check + " - </dev/null").exit_code, 254);
  const ProgramResult empty = RunShell(check + " </dev/null");
  EXPECT_NE(empty.output.find("standard input:1: the file is empty"), std::string::npos)
      << empty.output;
}

TEST(Check, ReadsPackedFiles) {
  TemporaryDirectory directory;
  const std::string file = directory.Write("h.edn", Edn("2"));
  ASSERT_EQ(RunShell("gzip " + file).exit_code, 0);
  EXPECT_EQ(Verdicts(file + ".gz"), file + ".gz\tfalse\n");
}

TEST(Check, ExpandsQuotedGlobsInTheOrderOfNames) {
  TemporaryDirectory directory;
  const std::string b = directory.Write("b.edn", Edn("1"));
  const std::string a = directory.Write("a.edn", Edn("2"));
  directory.Write("c.txt", "no history");
  const std::string pattern = directory.path().string() + "/";
  EXPECT_EQ(Verdicts("'" + pattern + "*.edn'"), a + "\tfalse\n" + b + "\ttrue\n");
  const ProgramResult none = RunCleave("check '" + pattern + "*.json'");
  EXPECT_EQ(none.exit_code, 254);
  EXPECT_NE(none.output.find("no file matches"), std::string::npos) << none.output;
}

TEST(Check, AFileWhoseNameLooksLikeAPatternIsRead) {
  TemporaryDirectory directory;
  const std::string file = directory.Write("[a].edn", Edn("1"));
  EXPECT_EQ(Verdicts("'" + file + "'"), file + "\ttrue\n");
}

TEST(Check, TakesAFormatByNameAndRefusesOthers) {
  TemporaryDirectory directory;
  const std::string file = directory.Write("h.edn", Edn("1"));
  EXPECT_EQ(RunCleave("check --format edn " + file).exit_code, 0);
  EXPECT_EQ(RunCleave("check --format json " + file).exit_code, 255);
  const ProgramResult result = RunCleave("check --format end " + file);
  EXPECT_EQ(result.exit_code, 254);
  EXPECT_NE(result.output.find("did you mean 'edn'?"), std::string::npos) << result.output;
}

TEST(Check, TakesIndependentKeysOutOfTheirTuples) {
  TemporaryDirectory directory;
  const std::string file = directory.Write("h.edn",
                                           "{:process 0, :type :invoke, :f :write, :value [1 5]}\n"
                                           "{:process 0, :type :ok, :f :write, :value [1 5]}\n"
                                           "{:process 0, :type :invoke, :f :read, :value [2 nil]}\n"
                                           "{:process 0, :type :ok, :f :read, :value [2 0]}\n");
  EXPECT_EQ(RunCleave("check --independent --initial 0 " + file).exit_code, 0);
  EXPECT_EQ(RunCleave("check --independent --initial null " + file).exit_code, 1);
  EXPECT_EQ(RunCleave("check --initial null " + file).exit_code, 1);
}

TEST(Check, HelpNamesEveryFormat) {
  const std::string help = RunCleave("check --help").output;
  for (const char* name : {"auto", "jsonl", "json", "edn", "etcd-log"}) {
    EXPECT_NE(help.find("  " + std::string(name) + " "), std::string::npos) << name << "\n" << help;
  }
}

TEST(Check, JsonNamesTheAnomalyAndItsOperations) {
  TemporaryDirectory directory;
  const std::string file = directory.Write("h.jsonl", Register("2"));
  const ProgramResult result = RunCleave("check --json --model cas-register " + file);
  EXPECT_NE(result.output.find("\"verdict\":\"invalid\""), std::string::npos) << result.output;
  EXPECT_NE(result.output.find("\"explanation\""), std::string::npos) << result.output;
  EXPECT_NE(result.output.find("\"partial\""), std::string::npos) << result.output;
}

TEST(Check, TheWitnessOfAValidVerdictIsVerifiedAndRefusedForAnotherHistory) {
  TemporaryDirectory directory;
  const std::string good = directory.Write("good.jsonl", Register("1"));
  const std::string bad = directory.Write("bad.jsonl", Register("2"));
  const std::string order = directory.path() / "order.jsonl";
  EXPECT_EQ(RunCleave("check --witness " + order + " " + good).exit_code, 0);
  const ProgramResult verified = RunCleave("verify " + good + " " + order);
  EXPECT_EQ(verified.exit_code, 0) << verified.output;
  EXPECT_NE(verified.output.find("verified: 2 operations"), std::string::npos) << verified.output;
  const ProgramResult refused = RunCleave("verify " + bad + " " + order);
  EXPECT_EQ(refused.exit_code, 1) << refused.output;
  EXPECT_NE(refused.output.find("refused: "), std::string::npos) << refused.output;
}

TEST(Check, TheMinimalHistoryIsInvalidItself) {
  TemporaryDirectory directory;
  const std::string bad =
      directory.Write("bad.jsonl", Register("1") + Register("1") + Register("2"));
  const std::string minimal = directory.path() / "minimal.jsonl";
  EXPECT_EQ(RunCleave("check --minimal " + minimal + " " + bad).exit_code, 1);
  EXPECT_EQ(Verdicts(minimal), minimal + "\tfalse\n");
  EXPECT_LT(std::filesystem::file_size(minimal), std::filesystem::file_size(bad));
}

/// Two transactions, each of which reads the key that the other is about to append to.
std::string WriteSkew() {
  return Line(0, "invoke", "txn", R"([["r","x",null],["append","y",1]])") +
         Line(1, "invoke", "txn", R"([["r","y",null],["append","x",1]])") +
         Line(0, "ok", "txn", R"([["r","x",[]],["append","y",1]])") +
         Line(1, "ok", "txn", R"([["r","y",[]],["append","x",1]])");
}

TEST(Check, AnOrderOfTransactionsIsVerifiedForTheLevelThatWasAskedFor) {
  TemporaryDirectory directory;
  const std::string skew = directory.Write("skew.jsonl", WriteSkew());
  const std::string order = directory.path() / "order.jsonl";
  const std::string witness = " --witness " + order + " " + skew;
  EXPECT_EQ(RunCleave("check --consistency-models SI" + witness).exit_code, 0);
  const ProgramResult verified = RunCleave("verify " + skew + " " + order);
  EXPECT_EQ(verified.output,
            "verified: 2 transactions begin and commit in an order that shows "
            "snapshot-isolation\n");
  EXPECT_EQ(RunCleave("check --consistency-models serializable" + witness).exit_code, 1);
  directory.Write("order.jsonl",
                  R"({"model":"list-append","level":"serializable","key":null,"order":[0,1]})");
  const ProgramResult refused = RunCleave("verify " + skew + " " + order);
  EXPECT_EQ(refused.exit_code, 1);
  EXPECT_NE(refused.output.find("refused: "), std::string::npos) << refused.output;
  const ProgramResult none = RunCleave("check --consistency-models PL-2" + witness);
  EXPECT_EQ(none.exit_code, 255);
  EXPECT_NE(none.output.find("no order of transactions shows read-committed"), std::string::npos)
      << none.output;
}

TEST(Check, TheMinimalTransactionsShowTheSameAnomaly) {
  TemporaryDirectory directory;
  const std::string bad = directory.Write(
      "bad.jsonl", Line(0, "invoke", "txn", R"([["append","x",7],["append","z",1]])") +
                       Line(0, "ok", "txn", R"([["append","x",7],["append","z",1]])") +
                       Line(0, "invoke", "txn", R"([["r","x",null],["append","y",1]])") +
                       Line(1, "invoke", "txn", R"([["r","y",null],["append","x",1]])") +
                       Line(0, "ok", "txn", R"([["r","x",[7]],["append","y",1]])") +
                       Line(1, "ok", "txn", R"([["r","y",[]],["append","x",1]])"));
  const std::string minimal = directory.path() / "minimal.jsonl";
  EXPECT_EQ(RunCleave("check --minimal " + minimal + " " + bad).exit_code, 1);
  const ProgramResult again = RunCleave("check --json " + minimal);
  EXPECT_NE(again.output.find("G2-item"), std::string::npos) << again.output;
  EXPECT_EQ(again.output.find("unwritten"), std::string::npos) << again.output;
  EXPECT_NE(again.output.find("\"transactions\":2"), std::string::npos) << again.output;
}

TEST(Check, ProofsAreForOneHistoryAtATime) {
  TemporaryDirectory directory;
  const std::string good = directory.Write("good.jsonl", Register("1"));
  EXPECT_EQ(RunCleave("check --witness w.jsonl " + good + " " + good).exit_code, 254);
}

TEST(Check, AConsistencyLevelIsAskedForByName) {
  TemporaryDirectory directory;
  const std::string stale = directory.Write(
      "stale.jsonl", Line(0, "invoke", "write", "1") + Line(0, "ok", "write", "1") +
                         Line(1, "invoke", "read", "null") + Line(1, "ok", "read", "null"));
  EXPECT_EQ(Verdicts("--consistency sequential " + stale), stale + "\ttrue\n");
  EXPECT_EQ(Verdicts("--consistency linearizable " + stale), stale + "\tfalse\n");
  const ProgramResult unknown = RunCleave("check --consistency sequentiel " + stale);
  EXPECT_EQ(unknown.exit_code, 254);
  EXPECT_NE(unknown.output.find("sequential"), std::string::npos) << unknown.output;
}

TEST(Check, AConsistencyModelOfTransactionsIsAskedForByName) {
  TemporaryDirectory directory;
  const std::string skew = directory.Write("skew.jsonl", WriteSkew());
  EXPECT_EQ(Verdicts(skew), skew + "\tfalse\n");
  EXPECT_EQ(Verdicts("--consistency-models SI,PL-2 " + skew), skew + "\ttrue\n");
  EXPECT_EQ(Verdicts("--consistency-models SI --anomalies G1a,G2-item " + skew),
            skew + "\tfalse\n");
}

TEST(Check, TheKeysOptionsAddAssumptionsAboutVersionOrders) {
  TemporaryDirectory directory;
  const std::string stale = directory.Write(
      "stale.jsonl",
      Line(0, "invoke", "txn", R"([["w","x",1]])") + Line(0, "ok", "txn", R"([["w","x",1]])") +
          Line(1, "invoke", "txn", R"([["w","x",2]])") + Line(1, "ok", "txn", R"([["w","x",2]])") +
          Line(1, "invoke", "txn", R"([["r","x",null]])") +
          Line(1, "ok", "txn", R"([["r","x",1]])") +
          Line(1, "invoke", "txn", R"([["r","x",null]])") +
          Line(1, "ok", "txn", R"([["r","x",2]])"));
  const std::string command = "check --consistency-models serializable ";
  EXPECT_EQ(Verdicts("--consistency-models serializable " + stale), stale + "\ttrue\n");
  for (const char* option : {"--sequential-keys ", "--linearizable-keys "}) {
    const ProgramResult result = RunCleave(command + "--json " + option + stale);
    EXPECT_EQ(result.exit_code, 1) << result.output;
    EXPECT_NE(result.output.find("cyclic-versions"), std::string::npos) << result.output;
  }
  EXPECT_EQ(RunCleave(command + "--wfr-keys --json " + stale).output.find("cyclic-versions"),
            std::string::npos);
}

}  // namespace
}  // namespace cleave
