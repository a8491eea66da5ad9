// Tests the rules for terms, positions and responses with tables.
#include <gmock/gmock.h>

#include <sstream>

#include "harness/verdict/judge_responses.h"
#include "harness/verdict/position_check.h"
#include "harness/verdict/term_check.h"

namespace cleave {
namespace {

std::string AnomalyOrVerdict(const CheckResult& result) {
  return result.anomalies.empty() ? VerdictName(result.verdict) : result.anomalies.front().name;
}

/// Each step is "NODE leads|follows|restarts|wiped TERM FILE GROUP", up to a comma. "led" and
/// "followed" stand for lines that a stall may have delayed.
CheckResult TermsAfter(const std::string& steps, const std::vector<std::string>& roles = {}) {
  TermCheck check;
  TermRecorder recorder([&](const std::string& what, const Json& value) {
    check.Take(what, EventType::kInfo, value, 0);
  });
  std::istringstream all(steps);
  for (std::string step, verb; std::getline(all, step, ',');) {
    ToldTerm told = {{"", "log"}};
    std::istringstream(step) >> told.stream.node >> verb >> told.term >> told.stream.file >>
        told.stream.group;
    told.leads = verb == "leads" || verb == "led";
    told.delayed = verb == "led" || verb == "followed";
    if (verb == "restarts") recorder.NoteRestart(told.stream.node);
    if (verb == "wiped") recorder.NoteNewDisk(told.stream.node, false);
    if (told.term > 0) recorder.Take(told);
  }
  if (!roles.empty()) recorder.NoteRoles(roles);
  return check.Result(false);
}

TEST(TermRules, EachTermHasOneLeaderAndNoneGoesBack) {
  const std::vector<std::pair<std::string, std::string>> rows = {
      {"n1 leads 1, n2 follows 1, n2 leads 2", "valid"},
      {"n1 leads 1, n2 leads 1", "two-leaders"},
      {"n1 leads 1 a, n2 leads 1 b", "two-leaders"},
      {"n1 leads 1 a g1, n2 leads 1 a g2", "valid"},
      {"n1 leads 1 a g1, n2 leads 1 a g1", "two-leaders"},
      {"n1 leads 1, n3 wiped, n2 leads 1", "valid"},
      {"n1 follows 2, n1 follows 1", "term-went-back"},
      {"n1 follows 2, n1 followed 1", "valid"},
      {"n1 follows 2, n1 followed 1, n1 follows 1", "term-went-back"},
      {"n1 followed 2, n1 follows 1", "term-went-back"},
      {"n1 follows 2, n1 led 1, n2 leads 1", "two-leaders"},
      {"n1 leads 2, n1 restarts, n1 followed 1", "term-went-back"},
      {"n1 follows 2 a, n1 follows 1 b", "valid"},
      {"n1 follows 2 a g1, n1 follows 1 a g2", "valid"},
      {"n1 follows 2 a g1, n1 restarts, n1 follows 1 a g1", "valid"},
      {"n1 follows 2, n2 restarts, n1 follows 1", "term-went-back"},
      {"n1 leads 2, n1 restarts, n1 follows 1", "term-went-back"}};
  for (const auto& [steps, expected] : rows)
    EXPECT_EQ(AnomalyOrVerdict(TermsAfter(steps)), expected) << steps;
}

TEST(TermRules, RolesWithoutALeaderAreNoPass) {
  const CheckResult result = TermsAfter("n1 follows 1", {"StateFollower", "StateLeader"});
  EXPECT_EQ(result.verdict, Verdict::kUnknown);
  EXPECT_THAT(result.reason, testing::HasSubstr(R"("leader": "StateLeader")"));
  EXPECT_EQ(TermsAfter("n1 follows 1").unchecked.at(0).subject, "two leaders");
}

TEST(PositionRules, APositionDeterminesItsValuesAndNeverGoesBack) {
  // Each row says how the second fact differs from this one.
  const Json first = ParseJson(R"({"node": "n1", "life": 1, "from": "facts[0]", "committed": true,
                                   "position": {"index": 5}, "values": {"hash": "a"}})");
  const std::vector<std::pair<std::string, std::string>> rows = {
      {R"({"node": "n2"})", "valid"},
      {R"({"node": "n2", "values": {"hash": "b"}})", "state-differs"},
      {R"({"life": 2, "values": {"hash": "b"}})", "state-differs"},
      {R"({"from": "facts[1]", "values": {"members": "b"}})", "valid"},
      {R"({"group": "g", "values": {"hash": "b"}})", "valid"},
      {R"({"position": {"index": 6}, "values": {"hash": "b"}})", "valid"},
      {R"({"position": {"index": 4}})", "position-went-back"},
      {R"({"position": {"index": 4}, "committed": false})", "valid"},
      {R"({"position": {"index": 4}, "life": 2})", "valid"},
      {R"({"position": {"index": 4}, "node": "n2"})", "valid"},
      {R"({"position": {"index": 4}, "from": "facts[1]"})", "valid"},
      {R"({"position": {"index": 4}, "group": "g"})", "valid"}};
  for (const auto& [change, expected] : rows) {
    Json second = first;
    second.update(ParseJson(change));
    PositionCheck check;
    check.Take(PositionFactOf(first));
    check.Take(PositionFactOf(ToJson(PositionFactOf(second))));
    EXPECT_EQ(AnomalyOrVerdict(check.Result()), expected) << change;
  }
}

TEST(ResponseRules, AMisfitIsNoPassIfACheckNeedsIt) {
  const std::vector<std::pair<std::string, std::string>> rows = {
      {R"({"field": "r", "of-read": true, "grade": "misfit"}, {"field": "r", "grade": "ok"})",
       "unknown"},
      {R"({"field": "r", "of-read": true, "grade": "unexplained"})", "valid"},
      {R"({"field": "leader", "grade": "misfit"})", "unknown"},
      {R"({"field": "leader", "grade": "misfit"}, {"field": "leader", "grade": "ok"})", "valid"},
      {R"({"field": "version", "grade": "misfit"})", "valid"}};
  for (const auto& [list, expected] : rows) {
    const auto kinds = ResponseKindsOf(ParseJson("[" + list + "]"));
    EXPECT_EQ(AnomalyOrVerdict(JudgeResponseKinds(kinds, false)), expected) << list;
  }
}

TEST(TermRules, AFaultThatMayLoseADiskExcusesItsTerms) {
  const auto excused = [](const std::string& fault, Json value = Json::object()) {
    TermCheck check;
    value["nodes"] = Json::array({"n2"});
    check.Take("start-" + fault, EventType::kInfo, value, 0);
    const std::vector<Unchecked> gaps = check.Result(false).unchecked;
    return gaps.size() < 2 ? "" : gaps[1].subject;
  };
  for (const char* fault : {"replace", "damage", "disk-lies", "delete-pod"}) {
    EXPECT_EQ(excused(fault), "the terms of n2") << fault;
  }
  for (const char* fault : {"kill", "power-loss", "corrupt"}) EXPECT_EQ(excused(fault), "");
  EXPECT_EQ(excused("command"), "the terms of all nodes");
  EXPECT_EQ(excused("corrupt", {{"shape", "undetected"}}), "the terms of all nodes");
  EXPECT_EQ(excused("corrupt", {{"checksum-fits", true}}), "the terms of all nodes");
}

TEST(TermRules, ANodeThatStoresNoVotesKeepsItsDisk) {
  TermCheck check;
  const TermRecorder recorder([&](const std::string& what, const Json& value) {
    check.Take(what, EventType::kInfo, value, 0);
  });
  recorder.NoteLostVotes("n1");
  recorder.NoteNewDisk("n2", true);
  EXPECT_FALSE(check.MayHaveLostDisk("n1"));
  EXPECT_TRUE(check.MayHaveLostDisk("n2"));
  EXPECT_EQ(check.Result(false).unchecked.at(1).subject, "the terms of n1, n2");
}

TEST(PositionRules, EachValueThatDiffersHasItsOwnKind) {
  PositionCheck check;
  for (const std::string values :
       {R"("a": 1, "b": 1)", R"("a": 2, "b": 1)", R"("a": 2, "b": 2)"}) {
    check.Take(PositionFactOf(ParseJson(R"({"position": {"i": 5}, "values": {)" + values + "}}")));
  }
  EXPECT_THAT(check.Result().anomalies,
              testing::ElementsAre(testing::Field(&Anomaly::kind, "state-differs in a"),
                                   testing::Field(&Anomaly::kind, "state-differs in b")));
}

}  // namespace
}  // namespace cleave
