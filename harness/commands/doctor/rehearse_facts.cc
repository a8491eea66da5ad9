// Asks each node for its facts, and reads what its logs have so far.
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
  if (told.term) parts.push_back("term " + std::to_string(*told.term));
  if (!told.stream.group.empty()) parts.push_back("group " + told.stream.group);
  for (const ToldPosition& one : told.positions) {
    parts.push_back(one.position.begin().key() + " " + PlainText(one.position.front()));
  }
  if (parts.empty()) parts.push_back(DumpJson(told.state));
  return told.stream.node + ": " + Join(parts);
}

/// A rule that a calm store breaks is most likely wrong.
void RehearseRules(const RehearsedStore& stage, const RuleCheck& rules) {
  const std::optional<CheckResult> result = rules.Result();
  if (!result || !result->applies) return;
  for (const Anomaly& anomaly : result->anomalies) {
    const Json& answer = ListAt(anomaly.detail, "answers").back();
    stage.result.Add(Rehearsal::kProblem, "rules",
                     TextAt(answer, "node") + " breaks `" + TextAt(anomaly.detail, "rule") +
                         "` without any fault: " + DumpJson(At(answer, "said")));
  }
  for (const Unchecked& gap : result->unchecked) {
    stage.result.Add(Rehearsal::kNote, "rules", "not checked: " + gap.Words());
  }
  if (result->verdict == Verdict::kValid)
    stage.result.Add(Rehearsal::kFits, "rules", result->reason);
}

}  // namespace

asio::awaitable<void> RehearseFacts(const RehearsedStore& stage) {
  const std::vector<FactSource>& sources = stage.store.fact_sources();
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
    for (const Node* node : stage.serving) {
      if (source.ask.empty()) break;
      const ProbeAnswer answer = co_await stage.store.AskForFacts(*node, source);
      ProbeAnswer again = answer;
      if (!source.one_moment && !source.rules.always.empty()) {
        again = co_await stage.store.AskForFacts(*node, source);
      }
      keep(reader.TakeAnswers(node->name(), source, answer, again));
    }
  }
  for (auto& logs : stage.logs) {
    logs.second.Read(false, [&](const ServerLogLine& line) {
      std::ranges::for_each(reader.TakeLine(logs.first, line.file, line.text), keep);
    });
  }

  for (const auto& [from, told] : examples)
    stage.result.Add(Rehearsal::kFits, from, ToldInWords(told));
  for (const FactGap& gap : reader.Gaps()) {
    stage.result.Add(gap.owed ? Rehearsal::kProblem : Rehearsal::kNote, gap.subject, gap.why);
  }
  RehearseRules(stage, rules);
  const std::vector<std::string> roles = reader.RolesWithoutLeader();
  if (!roles.empty()) stage.result.Add(Rehearsal::kProblem, "facts", WhyNoLeaderAmong(roles));
}

}  // namespace cleave
