// Tests that `cleave check` asks the right question of a history, and says which one.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/tests/program_test.h"

namespace cleave {
namespace {

class CheckModels : public testing::Test {
 protected:
  /// An operation in EDN. `output` may go on with more fields.
  static std::string Op(int process, const std::string& f, const std::string& input,
                        const std::string& output, const std::string& type = "ok") {
    const std::string head = "{:process " + std::to_string(process) + ", :f :" + f + ", :type :";
    return head + "invoke, :value " + input + "}\n" + head + type + ", :value " + output + "}\n";
  }
  static std::string Update(const std::string& f, const std::string& value) {
    return Op(0, f, value, value);
  }
  static std::string Read(int process, const std::string& value) {
    return Op(process, "read", "nil", value);
  }
  static std::string Final(int process, const std::string& value) {
    return Read(process, value + ", :final? true");
  }

  void Expect(const std::string& options, const std::string& history, int exit_code,
              const std::string& words = "") {
    const std::string file = directory_.Write("history", history);
    const ProgramResult result = RunCleave("check " + options + " " + file);
    EXPECT_EQ(result.exit_code, exit_code) << options << "\n" << history << result.output;
    EXPECT_THAT(result.output, testing::HasSubstr(words));
  }

  TemporaryDirectory directory_;
};

TEST_F(CheckModels, WithoutAnOkOperationTheVerdictIsUnknown) {
  Expect("", Op(0, "write", "1", "1", "info"), 2, "no operation was ok");
  Expect("", Op(0, "acquire", "nil", "nil", "info"), 2, "no operation was ok");
  Expect("-m fifo-queue", Op(0, "enqueue", "1", "1", "info"), 2, "no operation was ok");
}

TEST_F(CheckModels, AnOkThatAnswersWithAnErrorIsUnknown) {
  Expect("-m mutex", Op(0, "acquire", "nil", ":timeout") + Update("release", "nil"), 2);
}

TEST_F(CheckModels, ANoteSaysThatAnotherToolLetsAReadLag) {
  const std::string lags = Update("add", "1") + Read(1, "[]") + Read(1, "[1]");
  Expect("-m set", lags, 1, "elle-cli's set and set-full let a read lag");
  Expect("-m eventual-set", lags, 0);
}

TEST_F(CheckModels, OnlyAGuessedModelIsDoubted) {
  const std::string comments = Update("write", "1") + Read(1, "[1]");
  Expect("", comments, 2, "the model was only guessed");
  Expect("-m register", comments, 1);
  Expect("", Update("write", "{:x 1}") + Update("write", "{:y 2}") + Read(1, "{:x 1 :y 2}"), 2,
         "--model multi-register");
}

TEST_F(CheckModels, ReadsOfNilAreUnknownUntilTheOptionSettlesThem) {
  const std::string write = Update("write", "1");
  Expect("", write + Read(1, "nil"), 2, "--nil-is-value");
  Expect("-c sequential", write + Read(1, "nil"), 2, "--nil-is-value");
  Expect("--nil-is-value", write + Read(1, "nil"), 1);
  Expect("--nil-is-value", Read(1, "nil") + write, 0);
  Expect("", write + Read(1, "nil") + Read(1, "1"), 0);
}

TEST_F(CheckModels, ResultsInAnotherFieldAreUnknownUntilItIsNamed) {
  const std::string edn = Update("write", "1") + Read(1, "1, :other 2") + Read(1, "nil, :other 1");
  Expect("", edn, 0);
  Expect("--value-field other", edn, 1);
  const std::string invoke = R"({"process":0,"type":"invoke","f":"read"})"
                             "\n";
  const std::string ok = R"({"process":0,"type":"ok","f":"read","result":7)";
  Expect("", invoke + ok + "}\n", 2, "--value-field NAME");
  Expect("--value-field result --initial 7", invoke + ok + "}\n", 0);
  Expect("--value-field result", invoke + ok + ",\"value\":null}\n", 1);
}

TEST_F(CheckModels, ADrainIsJudgedForLostElements) {
  const std::string in = Update("enqueue", "7") + Update("enqueue", "8");
  Expect("", in + Op(1, "drain", "nil", "[8 7]"), 0, "guessed --model total-queue");
  Expect("", in + Op(1, "drain", "nil", "[8]"), 1, "lost 7");
  Expect("", in + Op(1, "drain", "nil", "[]"), 1, "lost 7");
  Expect("-m queue", in + Op(1, "drain", "nil", "[8]"), 0, "only --model total-queue looks");
}

TEST_F(CheckModels, ABroadcastMustReachEveryFinalRead) {
  const std::string lagging = Update("broadcast", "4") + Read(3, "[]");
  for (const char* options : {"", "-m broadcast", "-m set -c sequential"}) {
    Expect(options, lagging + Final(1, "[4]") + Final(2, "[4]"), 0);
    Expect(options, lagging + Final(1, "[]") + Final(2, "[4]"), 1, "diverged");
  }
  Expect("-c linearizable", lagging + Final(1, "[4]"), 1, "stale");
}

TEST_F(CheckModels, ACounterMayLagIfTheModelOrTheLevelSaysSo) {
  const std::string lagging = Update("add", "4") + Read(3, "0") + Final(1, "4");
  Expect("", lagging, 1, "give --model eventual-counter");
  for (const char* options : {"-m g-counter", "-m pn-counter", "-c sequential"}) {
    Expect(options, lagging + Final(2, "4"), 0);
    Expect(options, lagging + Final(2, "0"), 1, "wrong-final-read");
  }
}

TEST_F(CheckModels, LogsAndIdentifiersAreGuessed) {
  const std::string send = Op(0, "send", "[[:send \"k\" 5]]", "[[:send \"k\" [0 5]]]");
  Expect("", send + Op(1, "poll", "[[:poll]]", "[[:poll {\"k\" [[0 5]]}]]"), 0, "--model log");
  Expect("", send + Op(1, "poll", "[[:poll]]", "[[:poll {\"k\" [[0 6]]}]]"), 1, "--model log");
  const std::string id = Op(0, "generate", "nil", "[\"n1\" 1]");
  Expect("", id + Op(1, "generate", "nil", "[\"n2\" 1]"), 0, "guessed --model unique-ids");
  Expect("", id + id, 1, "duplicated");
}

TEST_F(CheckModels, LevelsAndAnomaliesMayBeSeparatedByBlanks) {
  const std::string skew =
      Update("txn", "[[:r :x nil] [:w :y 1]]") + Update("txn", "[[:r :y nil] [:w :x 1]]");
  Expect("--consistency-models PL-2 SI --model rw-register", skew, 0);
  Expect("--consistency-models SI serializable --model rw-register", skew, 1, "G2-item");
  Expect("-c PL-1,PL-2 SI,serializable", skew, 1, "G2-item");
  Expect("-c SI -a future-read G2-item", skew, 1, "G2-item");
  EXPECT_EQ(RunCleave("check -c SI PL-2").exit_code, 254);
}

TEST_F(CheckModels, AnOptionWithoutEffectIsNamed) {
  const std::string history = Update("write", "1") + Read(1, "1");
  Expect("-a internal", history, 0, "--anomalies has no effect on the model linearizable");
  Expect("-c causal --linearizable-keys", history, 0, "--linearizable-keys has no effect");
}

}  // namespace
}  // namespace cleave
