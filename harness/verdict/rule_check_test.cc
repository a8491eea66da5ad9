// Tests the rules for one node's state with tables, from the keys of a source to the verdict.
#include "harness/verdict/rule_check.h"

#include <gmock/gmock.h>

#include "harness/base/json_at.h"

namespace cleave {
namespace {

/// `steps` are patches, each to the line before. Returns the broken rules, or else the verdict.
std::string RulesAfter(const std::string& source, const std::string& steps) {
  const Json keys = ParseJson(source);
  RuleCheck check;
  check.TakeLine(LineOfRules("facts[0]", ReadStateRules(JsonReader(keys))));
  Json line = ToJson(StateFact{{"n1"}, "facts[0]", Json::object(), 1});
  for (const Json& step : ParseJson("[" + steps + "]")) {
    for (const auto& [key, value] : step.items()) {
      (value.is_number() && key != "life" ? line["state"] : line)[key] = value;
    }
    line["restarted"] = line["life"] != 1;
    check.TakeLine(line);
  }
  const CheckResult result = check.Result().value_or(CheckResult());
  std::string broken;
  for (const Anomaly& anomaly : result.anomalies) broken += TextAt(anomaly.detail, "rule") + ";";
  if (!result.applies) return "skipped";
  if (result.verdict == Verdict::kValid && !result.unchecked.empty()) return "excused";
  return broken.empty() ? VerdictName(result.verdict) : broken;
}

using RowsOfRules = std::vector<std::pair<std::string, std::string>>;

TEST(NodeRules, ADurableValueThatVanishesAtARestartIsNoPass) {
  const std::string gone = R"({"v": 5}, {"state": {}, "missing": ["v"])";
  const RowsOfRules rows = {{R"(, "life": 2})", "unknown"},
                            {R"(, "life": 2}, {"v": 5, "missing": []})", "valid"},
                            {R"(, "life": 2}, {"v": 4, "missing": []})", "v is durable;"},
                            {R"(, "life": 2, "lost-disk": true})", "excused"},
                            {R"(}, {"life": 2})", "excused"}};
  for (const auto& [rest, expected] : rows) {
    EXPECT_EQ(RulesAfter(R"({"durable": ["v"]})", gone + rest), expected) << rest;
  }
}

TEST(NodeRules, AComparisonMustBeEvaluatedAndAlwaysHold) {
  const RowsOfRules rows = {
      {R"({"a": 1, "b": 1})", "valid"},
      {R"({"a": 2, "b": 1}, {"a": 3}, {"b": 3})", "a <= b;"},
      {R"({"a": 9, "b": 1})", "a <= b;a < 5;"},
      {R"({"a": 2, "b": 1, "life": 2})", "a <= b;"},
      {R"({"a": 1, "b": 1}, {"a": 2, "life": 2, "lost-disk": true})", "excused"},
      {R"({"a": 1, "b": 1, "life": 2, "lost-disk": true}, {"a": 2})", "a <= b;"},
      {R"({"a": 1})", "unknown"},
      {R"({"a": 1}, {"state": {"b": 1}})", "unknown"},
      {"", "skipped"}};
  for (const auto& [steps, expected] : rows) {
    EXPECT_EQ(RulesAfter(R"({"always": ["a <= b", "a < 5"]})", steps), expected) << steps;
  }
}

TEST(NodeRules, ADurableValueGoesBackOnlyWithItsDisk) {
  const RowsOfRules rows = {{R"({"v": 5}, {"v": 6, "life": 2})", "valid"},
                            {R"({"v": 4})", "v is durable;"},
                            {R"({"v": 4, "life": 2})", "v is durable;"},
                            {R"({"state": {}}, {"v": 4})", "v is durable;"},
                            {R"({"v": 4, "life": 2, "lost-disk": true})", "excused"},
                            {R"({"v": 4, "life": 2, "late": true})", "excused"},
                            {R"({"v": 4, "node": "n2"})", "valid"},
                            {R"({"v": 4, "group": "g"})", "valid"}};
  for (const auto& [steps, expected] : rows) {
    EXPECT_EQ(RulesAfter(R"({"durable": "v"})", R"({"v": 5}, )" + steps), expected) << steps;
  }
  EXPECT_EQ(RulesAfter(R"({"durable": "v"})", R"({"w": 5})"), "unknown");
}

TEST(NodeRules, ThoseOfRaftAllowSnapshotsAndBackgroundWrites) {
  const std::string source = R"({"always": "v<=t", "raft": {"term": "t", "vote_term": "v",
      "commit_index": "c", "applied_index": "a", "first_index": "f", "last_index": "l",
      "last_term": "lt", "snapshot_index": "s", "snapshot_term": "st"}})";
  const std::string first =
      R"({"t": 3, "v": 3, "c": 8, "a": 8, "f": 6, "l": 8, "lt": 3, "s": 5, "st": 3}, )";
  const RowsOfRules rows = {
      {R"({"lt": 4})", "lt <= t;"},
      {R"({"st": 4})", "st <= t;"},
      {R"({"c": 9})", "c <= max(l, s);"},
      {R"({"a": 9})", "a <= max(c, s);"},
      {R"({"s": 4})", "f <= s + 1;"},
      // A snapshot arrives.
      {R"({"s": 20, "a": 20}, {"c": 20, "f": 21})", "valid"},
      // The entries have reached the disk, and their term has not.
      {R"({"life": 2, "t": 2, "v": 2}, {"t": 3})", "valid"},
      // The state machine is on the disk, and the commit index is not.
      {R"({"life": 2, "c": 0, "a": 0}, {"a": 8}, {"c": 8})", "valid"},
      {R"({"life": 2, "c": 0}, {"c": 8}, {"c": 7})", "a <= max(c, s);"},
      {R"({"life": 2, "c": 0})", "excused"},
      // The file's own rule replaces that of Raft.
      {R"({"v": 4})", "v<=t;"},
      {R"({"life": 2, "v": 4})", "v<=t;"}};
  for (const auto& [steps, expected] : rows) {
    EXPECT_EQ(RulesAfter(source, first + steps), expected) << steps;
  }
  EXPECT_EQ(RulesAfter(R"({"raft": {"term": "t", "vote_term": "v"}})", R"({"t": 1, "v": 2})"),
            "v <= t;");
  EXPECT_EQ(RulesAfter(R"({"raft": {"commit_index": "c", "last_index": "l", "snapshot_index": 0}})",
                       R"({"c": 2, "l": 1})"),
            "c <= max(l, 0);");
}

}  // namespace
}  // namespace cleave
