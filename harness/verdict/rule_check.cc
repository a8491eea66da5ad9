// Invariant: the result is valid only if each rule of a source that has answered was evaluated.
#include "harness/verdict/rule_check.h"

#include <algorithm>
#include <fstream>

#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/base/words.h"
#include "harness/history/verdict_words.h"
#include "harness/verdict/position_check.h"

namespace cleave {
namespace {

StateFact StateFactOf(const Json& line) {
  return {.stream = ToldTermOf(line).stream,
          .source = TextAt(line, "source"),
          .state = At(line, "state"),
          .life = CountAt(line, "life"),
          .restarted = At(line, "restarted") == true,
          .lost_disk = At(line, "lost-disk") == true,
          .late = At(line, "late") == true,
          .time = static_cast<int64_t>(CountAt(line, "time")),
          .missing = At(line, "missing")};
}

/// What the report shows of a state. The values that matter come first.
Json AnswerOfState(const StateFact& fact, const std::vector<std::string>& names) {
  Json said = Json::object();
  for (const std::string& name : names) said[name] = At(fact.state, name);
  said.update(fact.state);
  if (!fact.stream.group.empty()) said["group"] = fact.stream.group;
  return {{"node", fact.stream.node}, {"time", fact.time}, {"said", said}};
}

Anomaly BrokenComparison(const FactRule& rule, const StateFact& fact) {
  std::vector<std::string> values = rule.names();
  for (std::string& name : values) name += " " + DumpJson(At(fact.state, name));
  Anomaly anomaly;
  anomaly.kind = rule.words();
  anomaly.explanation = Format("{} broke the rule `{}`.\nIt had {}. It said so {} into the run.",
                               fact.stream.node, rule.text(), Join(values), Duration(fact.time));
  anomaly.detail = {{"rule", rule.text()}, {"values", rule.names()}};
  anomaly.detail["answers"].push_back(AnswerOfState(fact, rule.names()));
  return anomaly;
}

Anomaly LostDurableValue(const std::string& name, const StateFact& before, const StateFact& fact) {
  Anomaly anomaly;
  anomaly.kind = Format("{} is durable", name);
  anomaly.explanation = Format(
      "The durable value `{}` of {} went back from {} to {}, although the node has kept its disk.\n"
      "It said so {} and {} into the run.",
      name, fact.stream.node, DumpJson(At(before.state, name)), DumpJson(At(fact.state, name)),
      Duration(before.time), Duration(fact.time));
  if (before.life != fact.life) anomaly.explanation += " Its server was down in between.";
  anomaly.detail = {{"rule", anomaly.kind}, {"values", Json::array({name})}};
  for (const StateFact* one : {&before, &fact}) {
    anomaly.detail["answers"].push_back(AnswerOfState(*one, {name}));
  }
  return anomaly;
}

/// Whether a rule that holds in this state shows that the server has read its disk. Until then, it
/// may tell zeros.
bool ShowsLoadedState(const FactRule& rule, const StateFact& fact) {
  return At(fact.state, rule.names().front()) != 0;
}

}  // namespace

Json ToJson(const StateFact& fact) {
  Json line = ToJson(fact.stream);
  line["source"] = fact.source;
  line["life"] = fact.life;
  line["state"] = fact.state;
  if (fact.restarted) line["restarted"] = true;
  if (fact.lost_disk) line["lost-disk"] = true;
  if (fact.late) line["late"] = true;
  if (!fact.missing.empty()) line["missing"] = fact.missing;
  line["time"] = fact.time;
  return line;
}

Json LineOfRules(const std::string& source, const StateRules& rules) {
  Json always = Json::array();
  for (const StateRule& rule : rules.always) {
    always.push_back({{"rule", rule.comparison.text()}, {"after-recovery", rule.after_recovery}});
  }
  return {{"rules-of", source}, {"always", always}, {"durable", rules.durable}};
}

void RuleCheck::TakeRules(const Json& line) {
  Source& source = sources_[TextAt(line, "rules-of")];
  for (const Json& rule : ListAt(line, "always")) {
    const std::string text = TextAt(rule, "rule");
    try {
      source.always.push_back({{FactRule(text), At(rule, "after-recovery") == true}});
    } catch (const std::invalid_argument& error) {  // The file is damaged, or of a newer release.
      result_.unchecked.push_back({CheckEnding::kUnfinished, Format("`{}`", text), error.what()});
    }
  }
  for (const Json& name : ListAt(line, "durable")) source.durable.push_back({PlainText(name)});
}

std::optional<Anomaly> RuleCheck::TakeLine(const Json& line) {
  if (line.contains("rules-of")) TakeRules(line);
  if (!At(line, "state").is_object()) return std::nullopt;
  const StateFact fact = StateFactOf(line);
  Source& source = sources_[fact.source];
  ++source.states;
  const size_t known = result_.anomalies.size();
  for (Always& always : source.always) Check(always, fact);
  for (Durable& durable : source.durable) Check(durable, fact);
  for (const auto& value : fact.state.items()) source.gone[{fact.stream, value.key()}] = false;
  for (const Json& name : fact.missing) {
    const auto told = source.gone.find({fact.stream, PlainText(name)});
    if (told == source.gone.end() || std::exchange(told->second, true)) continue;
    // Within one life, a store may well drop a vote when its term ends.
    for (Durable& durable : source.durable) {
      const auto last = durable.last.find(fact.stream);
      if (durable.name != PlainText(name) || last == durable.last.end() || fact.lost_disk ||
          fact.late)
        continue;
      if (last->second.life != fact.life && At(last->second.state, durable.name) != 0)
        durable.vanished.insert(fact.stream);
    }
  }
  if (result_.anomalies.size() == known) return std::nullopt;
  return result_.anomalies[known];
}

void RuleCheck::Check(Always& always, const StateFact& fact) {
  const FactRule& rule = always.rule.comparison;
  const std::optional<bool> holds = rule.Holds(fact.state);
  if (!holds.has_value()) return;
  if (*holds) {
    always.evaluated = true;
    always.recovering.erase(fact.stream);
    if (!fact.late && ShowsLoadedState(rule, fact)) always.recovered[fact.stream] = fact.life;
    return;
  }
  const bool may_be_torn = fact.restarted && (always.rule.after_recovery || fact.lost_disk);
  if (may_be_torn && (fact.late || always.recovered[fact.stream] != fact.life)) {
    always.recovering.insert(fact.stream);
    return;
  }
  always.evaluated = true;
  Report(BrokenComparison(rule, fact), fact);
}

void RuleCheck::Check(Durable& durable, const StateFact& fact) {
  const Json& value = At(fact.state, durable.name);
  if (!value.is_number()) return;
  durable.vanished.erase(fact.stream);
  const StateFact before = std::exchange(durable.last[fact.stream], fact);
  if (fact.lost_disk || fact.late) {
    unordered_.insert(fact.stream.node);
    return;
  }
  const Json& earlier = At(before.state, durable.name);
  if (earlier.is_null() || earlier.get<long double>() <= value.get<long double>()) return;
  Report(LostDurableValue(durable.name, before, fact), fact);
}

/// A rule that is broken mostly stays so for a while. So later breaches are only counted.
void RuleCheck::Report(Anomaly anomaly, const StateFact& fact) {
  anomaly.name = "rule-broken";
  anomaly.kind.insert(0, anomaly.name + " ");
  anomaly.detail["node"] = fact.stream.node;
  ++result_.anomaly_count;
  const bool known = std::ranges::contains(result_.anomalies, anomaly.kind, &Anomaly::kind);
  if (known && !ConcernsOtherNodes(anomaly, result_.anomalies)) return;
  result_.anomalies.push_back(std::move(anomaly));
}

void RuleCheck::NoteVanishedValues(const Source& source, CheckResult* result) {
  for (const auto& [value, gone] : source.gone) {
    if (!gone) continue;
    const auto durable = std::ranges::find(source.durable, value.second, &Durable::name);
    const bool lost = durable != source.durable.end() && durable->vanished.contains(value.first);
    result->unchecked.push_back({lost ? CheckEnding::kUnfinished : CheckEnding::kDoesNotApply,
                                 Format("`{}` of {} {}", value.second, value.first.node,
                                        lost ? "after its restart" : "at the end"),
                                 lost ? "the value has vanished, so the node may have lost it"
                                      : "the node no longer told it"});
  }
}

std::optional<CheckResult> RuleCheck::Result() const {
  if (sources_.empty()) return std::nullopt;
  CheckResult result = result_;
  const auto require = [&result](bool evaluated, const std::string& rule) {
    if (evaluated) return;
    result.unchecked.push_back({CheckEnding::kUnfinished, Format("`{}`", rule),
                                "no answer had a steady number for each of its values"});
  };
  uint64_t rules = 0, states = 0;
  for (const auto& [field, source] : sources_) {
    // The check of the replicas says why a source is silent, and whether it may be.
    if (source.states == 0) {
      result.unchecked.push_back(
          {CheckEnding::kDoesNotApply, Format("the rules of {}", field), "it has told nothing"});
      continue;
    }
    for (const Always& one : source.always) {
      const std::string& text = one.rule.comparison.text();
      require(one.evaluated, text);
      for (const TermStream& stream : one.recovering) {
        result.unchecked.push_back({CheckEnding::kDoesNotApply,
                                    Format("`{}` on {}", text, stream.node),
                                    "it has not held since the node's restart"});
      }
    }
    for (const Durable& one : source.durable)
      require(!one.last.empty(), Format("{} is durable", one.name));
    NoteVanishedValues(source, &result);
    rules += source.always.size() + source.durable.size();
    states += source.states;
  }
  if (!unordered_.empty()) {
    result.unchecked.push_back(
        {CheckEnding::kDoesNotApply,
         Format("some durable values of {}", Join({unordered_.begin(), unordered_.end()})),
         "a fault may have damaged the disk, or a remote or stalled log may be out of order"});
  }

  const auto owed =
      std::ranges::find(result.unchecked, CheckEnding::kUnfinished, &Unchecked::ending);
  if (!result.anomalies.empty()) {
    result.verdict = Verdict::kInvalid;
    const std::string& text = result.anomalies.front().explanation;
    result.reason = text.substr(0, text.find(".\n"));
  } else if (owed != result.unchecked.end()) {
    result.verdict = Verdict::kUnknown;
    result.reason =
        Format("{} was never evaluated: {}; `cleave doctor FILE` makes a dry run of the file",
               owed->subject, owed->cause);
  } else {
    result.applies = states > 0;
    result.reason = result.applies
                        ? Format("{} held in {}", CountOf(rules, "rule"), CountOf(states, "state"))
                        : "nothing was proved";
    for (const Unchecked& gap : result.unchecked)
      result.reason += Format("; not checked: {}", gap.Words());
  }
  return result;
}

std::optional<CheckResult> JudgeRules(const RunFacts& facts) {
  if (facts.run.directory.empty()) return std::nullopt;
  std::ifstream file(facts.run.directory / kFactsFile);
  RuleCheck check;
  for (std::string line; std::getline(file, line);) check.TakeLine(TryParseJson(line));
  return check.Result();
}

std::string HeadlineOfRules(const CheckResult& result) {
  if (result.anomalies.empty()) return "";
  const Anomaly& first = result.anomalies.front();
  return Format("{} ({})", first.name, TextAt(first.detail, "rule"));
}

}  // namespace cleave
