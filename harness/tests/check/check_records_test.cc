// Tests `cleave check` on the files that users of Porcupine, of etcd's tests and of Jepsen have.
#include <gmock/gmock.h>

#include "harness/tests/program_test.h"

namespace cleave {
namespace {

using testing::HasSubstr;

class CheckRecords : public testing::Test {
 protected:
  /// The exit code: 0 valid, 1 invalid, 2 unknown.
  int Check(const std::string& text, const std::string& options = "") {
    const auto result = RunCleave("check " + options + " " + directory_.Write("h", text));
    output_ = result.output;
    return result.exit_code;
  }

  TemporaryDirectory directory_;
  std::string output_;
};

TEST_F(CheckRecords, EvidenceNamesTheLinesOfTheFile) {
  const std::string writes = "op,value,start,end\nwrite,2,30,40\nwrite,1,10,20\n";
  EXPECT_EQ(Check(writes + "read,1,41,50\n"), 1);
  EXPECT_THAT(output_, HasSubstr("stale-read (line 3, line 2, line 4)"));
  EXPECT_EQ(Check(writes + "read,1,40,50\n"), 0);
}

TEST_F(CheckRecords, OptionsNameColumnsAndFunctionsAlsoForVerify) {
  const std::string names = "--columns f=Was,call=von,return=bis --functions 7=put,8=get ";
  const std::string witness = directory_ / "order", history = directory_ / "h";
  EXPECT_EQ(Check("Was;value;von;bis\n7;1;1;2\n8;1;3;4\n", names + "--witness " + witness), 0);
  EXPECT_EQ(RunCleave("verify " + names + history + " " + witness).exit_code, 0);
  EXPECT_EQ(Check("", "--columns cal=von"), 254);
  EXPECT_THAT(output_, HasSubstr("call"));
}

TEST_F(CheckRecords, GosZeroIsTheInitialValueWithAndWithoutTheOption) {
  const std::string read = R"({"Input":{"Op":"get"},"Call":1,"Output":0,"Return":2})";
  EXPECT_EQ(Check(read), 0);
  EXPECT_EQ(Check(read, "--initial 0"), 0);
  EXPECT_EQ(Check(read, "--initial 1"), 1);
}

TEST_F(CheckRecords, AVersionedRegisterIsGuessedWithAndWithoutKeys) {
  for (const bool keyed : {false, true}) {
    const auto ok = [&](const std::string& f, const std::string& asked, const std::string& done) {
      const auto value = [&](const std::string& v) { return keyed ? "[7 " + v + "]" : v; };
      return "{:process 0 :type :invoke :f :" + f + " :value " + value(asked) +
             "}\n{:process 0 :type :ok :f :" + f + " :value " + value(done) + "}\n";
    };
    const std::string updates =
        ok("write", "[nil 2]", "[1 2]") + ok("cas", "[nil [2 2]]", "[2 [2 2]]");
    EXPECT_EQ(Check(updates + ok("read", "[nil nil]", "[2 2]")), 0) << output_;
    EXPECT_THAT(output_, HasSubstr("guessed --model versioned-register"));
    EXPECT_EQ(Check(updates + ok("read", "[nil nil]", "[1 2]")), 1) << output_;
  }
}

TEST_F(CheckRecords, TheFolderOfAnEtcdReportIsOneHistory) {
  const std::string report = directory_ / "report";
  std::filesystem::create_directories(report + "/client-1");
  directory_.Write("report/client-1/operations.json",
                   R"({"ClientId":1,"Input":{"Type":"range","Range":{"Start":"a"}},"Call":1,)"
                   R"("Output":{"Range":{"KVs":[],"Count":0},"Revision":1},"Return":2})");
  const ProgramResult result = RunCleave("check " + report);
  EXPECT_EQ(result.exit_code, 0);
  EXPECT_THAT(result.output, HasSubstr("guessed --model etcd"));
}

}  // namespace
}  // namespace cleave
