// Tests of the checker log on the operations of the workload log.
#include <gtest/gtest.h>

#include "checkers/promise.h"
#include "checkers/testing/verdict_of.h"
#include "harness/base/random.h"

namespace cleave {
namespace {

constexpr const char* kThreeSends =
    "p0: k.send(7)=[1,7] | p0: k.send(8)=[3,8] | p0: k.send(9)=[4,9]";

std::string AfterSends(const std::string& polls) {
  return VerdictOf("log", kThreeSends + ("|" + polls));
}
std::string AtTheEnd(const std::string& polls) {
  return AfterSends(R"(nemesis: info phase {"phase":"final"} |)" + polls);
}

TEST(LogSeeks, NameWhatIsWrongWithAPoll) {
  const std::pair<const char*, const char*> cases[] = {
      {"(2)=[[3,8]]", "valid"},
      {"(0)=[[3,8]]", "poll-skip"},
      {"(0)=[[1,7],[4,9]]", "int-poll-skip"},
      {"(2)=[[1,7],[3,8]]", "nonmonotonic-poll"},
      {"(0)=[[3,8],[1,7]]", "int-nonmonotonic-poll"},
      {"(4)=[[4,9],[5,9]]", "duplicate"},
      {"(4)=[[4,9],[5,6]]", "unwritten"},
      {"(4)=[[4,9]] | p2: k.send(6)=[4,6]", "inconsistent-offsets"},
      {"(4)=[[null,9]]", "unknown"}};
  for (const auto& [poll, verdict] : cases) {
    EXPECT_EQ(AfterSends(std::string("p1: k.poll") + poll), verdict) << poll;
  }
}

TEST(LogSeeks, APollIsValidIfAndOnlyIfItIsAPrefixOfTheRestOfTheLog) {
  const Json log = ParseJson("[[1,7],[3,8],[4,9]]");
  Random random(1);
  for (int i = 0; i < 500; ++i) {
    const int64_t from = random.Between(0, 5);
    Json polled = Json::array(), expected = Json::array();
    for (int64_t n = random.Between(1, 3); n > 0; --n) polled.push_back(log[random.Below(3)]);
    for (const Json& record : log) {
      if (record[0] >= from && expected.size() < polled.size()) expected.push_back(record);
    }
    const std::string poll = "p1: k.poll(" + std::to_string(from) + ")=" + DumpJson(polled);
    EXPECT_EQ(AfterSends(poll) == "valid", polled == expected) << poll;
    const std::string whole = "| p2: k.poll(0)=" + DumpJson(log);
    EXPECT_EQ(AtTheEnd(poll + whole) == "valid", polled == expected) << poll;
  }
}

TEST(LogSeeks, AReplicaThatLacksRecordsHasDivergedWhicheverIsPolledLast) {
  const std::string whole = "p1@n1: k.poll(0)=[[1,7],[3,8],[4,9]]";
  for (const std::string damaged :
       {"p2@n2: k.poll(0)=[[1,7],[4,9]]",
        "p2@n2: k.poll(0)=[[1,7]] | p2@n2: k.poll(2)=[] | +20000ms | p2@n2: k.poll(2)=[]"}) {
    EXPECT_EQ(AtTheEnd(whole + "|" + damaged), "diverged");
    EXPECT_EQ(AtTheEnd(damaged + "|" + whole), "diverged");
    EXPECT_EQ(AtTheEnd(damaged), "lost-write");
  }
}

TEST(LogSeeks, ManyAnomaliesOfOneKindDoNotHideAnother) {
  CheckOptions options;
  options.max_anomalies = 2;
  const std::string poll = "| p1: k.poll(3)=[[4,9],[5,9],[6,9],[7,9]]";
  std::set<std::string> names;
  const CheckResult result = ResultOf("log", kThreeSends + poll, options);
  for (const Anomaly& anomaly : result.anomalies) names.insert(anomaly.name);
  EXPECT_EQ(names, (std::set<std::string>{"duplicate", "poll-skip"}));
  EXPECT_EQ(result.anomalies.size(), 2u);
}

TEST(LogSeeks, AReplicaMayLag) {
  const std::string lags = "p2: k.poll(0)=[[1,7]] | p2: k.poll(2)=[]";
  EXPECT_EQ(AfterSends(lags + "| +30000ms | p2: k.poll(2)=[]"), "valid");
  EXPECT_EQ(AtTheEnd(lags), "unknown");
  EXPECT_EQ(AtTheEnd(lags + "| p2: k.poll(2)=[[3,8],[4,9]] | p2: k.poll(5)=[]"), "valid");
}

TEST(AtLeastOnce, AllowsDuplicatesAndNothingElse) {
  CheckOptions options;
  options.consistency_models = FollowPromise("total-queue", {"at-least-once"}).levels;
  const std::string twice =
      "p0: enqueue(1) ok | p0: enqueue(2) ok | p1: dequeue()=1 | p1: drain()=";
  EXPECT_EQ(VerdictOf("total-queue", twice + "[1,2]"), "duplicated");
  EXPECT_EQ(VerdictOf("total-queue", twice + "[1,2]", options), "valid");
  EXPECT_EQ(ResultOf("total-queue", twice + "[1,2]", options).data["redelivered"], 1);
  EXPECT_EQ(VerdictOf("total-queue", twice + "[1]", options), "lost");
  EXPECT_EQ(VerdictOf("total-queue", twice + "[2,3]", options), "unexpected");
  const std::string poll = std::string(kThreeSends) + "| p1: k.poll(0)=[[1,7],[2,7],";
  EXPECT_EQ(VerdictOf("log", poll + "[3,8]]", options), "valid");
  EXPECT_EQ(VerdictOf("log", poll + "[4,9]]", options), "int-poll-skip");
  EXPECT_EQ(FollowPromise("set", {"at-least-once"}).checker, "");
}

}  // namespace
}  // namespace cleave
