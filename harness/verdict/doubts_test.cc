// Tests that a doubt excuses the anomalies that it names, and no others.
#include <gtest/gtest.h>

#include "harness/base/temporary_directory_test.h"
#include "harness/history/notation.h"
#include "harness/verdict/run_checks.h"

namespace cleave {
namespace {

class Doubts : public testing::Test {
 protected:
  static Anomaly Found(const char* name, std::vector<uint32_t> cited = {},
                       const char* node = "n1") {
    return {name, "", std::move(cited), kNoKey, {{"node", node}}};
  }
  /// The verdict of a run whose checker has found these, and the anomalies that it still shows.
  std::string Left(const std::vector<Anomaly>& anomalies) const {
    Judgement judgement;
    judgement.results.push_back({"first", Verdict::kInvalid, "", anomalies, anomalies.size(), {}});
    judgement.results[0].judged_data = true;
    AddChecksOfRun({run_.path(), ParseNotation(history_), test_, Json()}, judges_, &judgement);
    std::string text = VerdictName(judgement.verdict);
    for (const Anomaly& anomaly : judgement.results[0].anomalies) text += " " + anomaly.name;
    return text;
  }
  void MeetOldFiles(const char* workload) {
    test_.options.workload = workload;
    run_.Write("nodes/n1/private-files.json", R"({"beside-old-files": ["log"]})");
  }
  void UseUnmodelledCallAt(const std::string& node, int64_t ms) {
    test_.origin = 1;
    const Json use = {{"call", "a"}, {"effect", "b"}, {"excuses", true}, {"time", ms * 1'000'000}};
    run_.Write("nodes/" + node + "/unmodelled.jsonl", DumpJson(use));
  }
  void UseUnmodelledCall() const {
    run_.Write("nodes/n1/unmodelled.jsonl", R"({"call": "a", "effect": "b", "excuses": true})");
  }

  TemporaryDirectory run_;
  TestRecord test_;
  Judges judges_;
  std::string history_ = "p0: a.r=7 | p0: b.w1 ok | p0: b.r=nil";
};

TEST_F(Doubts, OldDataExcusesOnlyTheKeysThatShowIt) {
  MeetOldFiles("register");
  const Anomaly old = Found("read-of-unwritten", {0});
  EXPECT_EQ(Left({old}), "unknown read-of-unwritten");
  EXPECT_EQ(Left({old, Found("stale-read", {1, 2})}), "invalid stale-read");
}

TEST_F(Doubts, OldDataExcusesNeitherACrashNorALoss) {
  MeetOldFiles("register");
  EXPECT_EQ(Left({Found("crashed")}), "invalid crashed");
  EXPECT_EQ(Left({Found("lost", {0})}), "invalid lost");
}

TEST_F(Doubts, ASumIsOldDataOnlyIfItIsTooLargeFromTheStart) {
  MeetOldFiles("counter");
  history_ = "p0: add(2) ok | p0: add(3) ok | p0: r=5 | p0: r=9";
  EXPECT_EQ(Left({Found("above-bounds", {3})}), "invalid above-bounds");
  history_ = "p0: add(2) ok | p0: add(3) ok | p0: r=9";
  EXPECT_EQ(Left({Found("above-bounds", {2})}), "unknown above-bounds");
}

TEST_F(Doubts, ABalanceIsNoOldData) {
  MeetOldFiles("bank");
  history_ = R"(p0: read(null)={"0":7})";
  EXPECT_EQ(Left({Found("wrong-total", {0})}), "invalid wrong-total");
}

TEST_F(Doubts, AnUnmodelledCallExcusesNoCrashOfAnotherNode) {
  UseUnmodelledCall();
  EXPECT_EQ(Left({Found("stale-read"), Found("crashed")}), "unknown stale-read crashed");
  EXPECT_EQ(Left({Found("crashed", {}, "n2")}), "invalid crashed");
}

TEST_F(Doubts, AnUnmodelledCallExcusesOnlyWhatWasProvenAfterIt) {
  history_ = "p0@n1: w1 ok | p0@n1: r=nil | +1000ms | p0@n1: r=nil";
  UseUnmodelledCallAt("n1", 500);
  EXPECT_EQ(Left({Found("stale-read", {0, 1})}), "invalid stale-read");
  EXPECT_EQ(Left({Found("stale-read", {0, 2})}), "unknown stale-read");
}

TEST_F(Doubts, ACallAtTheLastStopExcusesOnlyACrash) {
  history_ = R"(p0@n1: w1 ok | +1000ms | nemesis: info phase {"phase":"done","stop-ms":100})";
  UseUnmodelledCallAt("n1", 950);
  EXPECT_EQ(Left({Found("did-not-recover")}), "invalid did-not-recover");
  EXPECT_EQ(Left({Found("crashed")}), "unknown crashed");
}

TEST_F(Doubts, AnUnmodelledCallExcusesTheAnswersOfOtherNodesOnlyIfItsNodeHasLed) {
  history_ = "p0@n1: w1 ok | p1@n2: r=nil";
  UseUnmodelledCallAt("n3", 0);
  EXPECT_EQ(Left({Found("stale-read", {0, 1})}), "invalid stale-read");
  EXPECT_EQ(Left({Found("did-not-recover")}), "unknown did-not-recover");
  history_.insert(0, R"(nemesis: info leader {"node":"n3"} | )");
  EXPECT_EQ(Left({Found("stale-read", {0, 1})}), "unknown stale-read");
}

TEST(DamagedNodes, AreListedUnlessAFinalReadShowsTheirOwnData) {
  const auto unchecked = [](const std::string& reads) {
    const TestRecord test;
    const RecordedRun run = {"",
                             ParseNotation(R"(nemesis: info leader {"node":"n1"}
        nemesis: info start-damage {} | nemesis: info stop-damage {"evidence":{"lasting":["n2"]}}
        nemesis: info phase {"phase":"final"} | p0@n1: r=1 | )" +
                                           reads),
                             test, Json()};
    const auto result = JudgeDamagedNodes({run, test, Judges(), Judgement()});
    return result ? result->unchecked.at(0).subject : "";
  };
  EXPECT_EQ(unchecked("p1@n3: r=1"), "the data of n2");
  EXPECT_EQ(unchecked("p1@n2: r=1"), "the data of n2");
  EXPECT_EQ(unchecked(R"(p1@n2: r=1 | nemesis: info answered-by {"node":"n2"})"), "");
  EXPECT_EQ(unchecked(R"(nemesis: info handover {"node":"n1"} | p1@n2: r=1)"), "");
}

TEST_F(Doubts, TwoOfThemCanCoverOneResult) {
  judges_.promise = "eventual";
  const std::vector<Anomaly> both = {Found("resurrected", {2}), Found("read-of-unwritten", {0})};
  EXPECT_EQ(Left(both), "invalid read-of-unwritten");
  MeetOldFiles("register");
  EXPECT_EQ(Left(both), "unknown read-of-unwritten");
}

}  // namespace
}  // namespace cleave
