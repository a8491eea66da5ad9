// Asks each node for its facts, and reads what its logs have so far.
#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/base/words.h"
#include "harness/commands/doctor/rehearsal_steps.h"
#include "harness/verdict/rule_check.h"
#include "targets/described/facts/fact_reader.h"

namespace cleave {
namespace {

std::string ToldInWords(const ToldFacts& told) {
  std::vector<std::string> parts;
  if (told.leads) parts.emplace_back(*told.leads ? "leads" : "does not lead");
  if (told.term) parts.push_back(Format("term {}", *told.term));
  if (!told.stream.group.empty()) parts.push_back(Format("group {}", told.stream.group));
  for (const ToldPosition& one : told.positions) {
    parts.push_back(Format("{} {}", one.position.begin().key(), PlainText(one.position.front())));
  }
  if (parts.empty()) parts.push_back(DumpJson(told.state));
  return Format("{}: {}", told.stream.node, Join(parts));
}

/// A rule that a calm store breaks is most likely wrong.
void RehearseRules(const RehearsedStore& rehearsed, const RuleCheck& rules) {
  const std::optional<CheckResult> result = rules.Result();
  if (!result || !result->applies) return;
  for (const Anomaly& anomaly : result->anomalies) {
    const Json& answer = ListAt(anomaly.detail, "answers").back();
    rehearsed.result.Add(Rehearsal::kProblem, "rules",
                         Format("{} breaks `{}` without any fault: {}", TextAt(answer, "node"),
                                TextAt(anomaly.detail, "rule"), DumpJson(At(answer, "said"))));
  }
  for (const Unchecked& gap : result->unchecked) {
    rehearsed.result.Add(Rehearsal::kNote, "rules", Format("not checked: {}", gap.Words()));
  }
  if (result->verdict == Verdict::kValid)
    rehearsed.result.Add(Rehearsal::kFits, "rules", result->reason);
}

}  // namespace

asio::awaitable<void> RehearseFacts(const RehearsedStore& rehearsed) {
  const std::vector<FactSource>& sources = rehearsed.store.fact_sources();
  FactReader reader(sources);
  std::map<std::string, ToldFacts> examples;  // by source; that of a leader says the most
  RuleCheck rules;
  const auto keep = [&](const ToldFacts& told) {
    rules.TakeLine(ToJson(StateFact{told.stream, told.source, told.state}));
    if (told.empty()) return;
    ToldFacts& example = examples[told.stream.from];
    if (example.leads != true || told.leads == true) example = told;
  };
  for (const FactSource& source : sources) {
    if (!source.rules.Names().empty()) rules.TakeLine(LineOfRules(source.field, source.rules));
    for (const Node* node : rehearsed.serving) {
      if (source.ask.empty()) break;
      const ProbeAnswer answer = co_await rehearsed.store.AskForFacts(*node, source);
      ProbeAnswer again = answer;
      if (!source.one_moment && !source.rules.always.empty()) {
        again = co_await rehearsed.store.AskForFacts(*node, source);
      }
      keep(reader.TakeAnswers(node->name(), source, answer, again));
    }
  }
  for (auto& logs : rehearsed.logs) {
    logs.second.Read(false, [&](const ServerLogLine& line) {
      std::ranges::for_each(reader.TakeLine(logs.first, line.file, line.text), keep);
    });
  }

  for (const auto& [from, told] : examples)
    rehearsed.result.Add(Rehearsal::kFits, from, ToldInWords(told));
  for (const FactGap& gap : reader.Gaps()) {
    rehearsed.result.Add(gap.owed ? Rehearsal::kProblem : Rehearsal::kNote, gap.subject, gap.why);
  }
  RehearseRules(rehearsed, rules);
  const std::vector<std::string> roles = reader.RolesWithoutLeader();
  if (!roles.empty()) rehearsed.result.Add(Rehearsal::kProblem, "facts", WhyNoLeaderAmong(roles));
}

}  // namespace cleave
