// See term_check.h.
#include "harness/verdict/term_check.h"

#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/base/words.h"
#include "harness/history/run_course.h"
#include "harness/history/verdict_words.h"
#include "nemesis/faults.h"
#include "nemesis/registry.h"
#include "targets/described/facts/fact_reader.h"

namespace cleave {
namespace {

constexpr size_t kMostTermAnomalies = 10;

std::vector<std::string> TextsInList(const Json& value, std::string_view key) {
  std::vector<std::string> texts;
  for (const Json& text : ListAt(value, key)) {
    if (text.is_string()) texts.push_back(text.get<std::string>());
  }
  return texts;
}

bool MayLoseAnyDisk(const FaultInfo& fault, const Json& parameters) {
  if (!fault.Has(kMayFitChecksums)) return fault.Has(kMayLoseAnyDisk);
  // A replay has the flag for which the shape stands.
  return TextAt(parameters, "shape") == kUndetected || At(parameters, "checksum-fits") == true;
}

}  // namespace

void TermCheck::TakeLossOfDisks(const std::string& name, EventType type, const Json& value,
                                int64_t time) {
  const bool wiped = name == "action" && TextAt(value, "step") == "wipe";
  if (wiped || (name == "term" && value.contains("new-disk"))) {
    // A node that has left comes back only after all members know of its removal.
    if (!wiped && At(value, "removed") != true) votes_lost_ = votes_lost_.value_or(time);
    lost_terms_.insert(TextAt(value, "node"));
    if (!value.contains("only-votes")) lost_disks_.insert(TextAt(value, "node"));
    return;
  }
  const auto operation = FaultOperation::Parse(name);
  if (!operation || !operation->starts) return;
  const FaultInfo* const fault = ResolveFault(*operation, value);
  if (fault == nullptr) return;
  const bool anywhere = MayLoseAnyDisk(*fault, value);
  if (!anywhere && !fault->Has(kMayLoseItsDisks)) return;
  votes_lost_ = votes_lost_.value_or(time);
  // Only the completion says which nodes the fault has struck.
  losing_disks_ = type == EventType::kInvoke;
  const std::vector<std::string> nodes = TextsInList(value, "nodes");
  if (!losing_disks_) lost_disks_.insert(nodes.begin(), nodes.end());
  lost_terms_.insert(lost_disks_.begin(), lost_disks_.end());
  all_disks_lost_ = all_disks_lost_ || anywhere || (!losing_disks_ && nodes.empty());
}

Anomaly TermCheck::Violation(const SeenTerm& first, const SeenTerm& second) {
  Anomaly anomaly;
  if (first.stream.node != second.stream.node) {
    anomaly.name = "two-leaders";
    anomaly.explanation =
        Format("{} and {} both led in term {}", first.stream.node, second.stream.node, first.term);
    anomaly.detail["nodes"] = Json::array({first.stream.node, second.stream.node});
  } else {
    anomaly.name = "term-went-back";
    anomaly.explanation =
        Format("The term of {} went back from {} to {}, although it has kept its disk",
               second.stream.node, first.term, second.term);
    anomaly.detail["node"] = second.stream.node;
  }
  if (!second.stream.group.empty())
    anomaly.explanation += Format(" (group {})", second.stream.group);
  const std::string source = first.stream.from != second.stream.from ? "The nodes"
                             : first.stream.from.empty()             ? "The probe \"leader\""
                             : first.stream.from == "log" ? "The logs"
                                                          : Format("\"{}\"", first.stream.from);
  anomaly.explanation += Format(".\n{} showed that {} and {} into the run.", source,
                                Duration(first.time), Duration(second.time));
  anomaly.detail["term"] = second.term;
  for (const SeenTerm* seen : {&first, &second}) {
    if (!seen->quote.empty())
      anomaly.explanation += Format("\n{} said `{}`.", seen->stream.node, seen->quote);
    const Json said = {{"term", seen->term}, {"leads", seen->leads}};
    anomaly.detail["answers"].push_back(
        {{"node", seen->stream.node}, {"time", seen->time}, {"said", said}});
  }
  return anomaly;
}

std::optional<Anomaly> TermCheck::TakeTerm(const SeenTerm& seen) {
  const TermStream& stream = seen.stream;
  const SeenTerm before = last_[stream];
  if (!seen.delayed) last_[stream] = seen;
  if (seen.leads && (!seen.delayed || seen.term > led_[stream].term)) led_[stream] = seen;
  delayed_ += seen.delayed;
  if (seen.leads && !votes_lost_) {
    const SeenTerm& first = leaders_.try_emplace({stream.group, seen.term}, seen).first->second;
    if (first.stream.node != seen.stream.node) return Violation(first, seen);
  }
  if (seen.term < before.term && !seen.delayed) return Violation(before, seen);
  return std::nullopt;
}

std::optional<Anomaly> TermCheck::Take(const std::string& name, EventType type, const Json& value,
                                       int64_t time, Position position) {
  TakeLossOfDisks(name, type, value, time);
  under_faults_ = under_faults_ || type == EventType::kInvoke;
  if (name != "term") return std::nullopt;
  if (value.contains("rivals")) rivals_ = TextsInList(value, "rivals");
  if (value.contains("roles")) roles_ = TextsInList(value, "roles");
  const SeenTerm seen = {ToldTermOf(value), time};
  if (MayHaveLostDisk(seen.stream.node) || lost_terms_.contains(seen.stream.node))
    return std::nullopt;
  // A node may show a term that is only in memory. Nobody leads before the term is on the disk.
  if (value.contains("restarted")) last_[seen.stream] = led_[seen.stream];
  if (!value.contains("term")) return std::nullopt;

  std::optional<Anomaly> anomaly = TakeTerm(seen);
  if (!anomaly) return std::nullopt;
  anomaly->detail["event"] = position;
  if (++result_.anomaly_count <= kMostTermAnomalies ||
      ConcernsOtherNodes(*anomaly, result_.anomalies)) {
    result_.anomalies.push_back(*anomaly);
  }
  return anomaly;
}

CheckResult TermCheck::Result(bool must) const {
  CheckResult result;
  if (!rivals_.empty()) {
    result.verdict = Verdict::kUnknown;
    result.reason = Format(
        "\"leader\" succeeded on {} at once before any fault, so the probe may be wrong instead of "
        "the store",
        Join(rivals_));
    return result;
  }
  result = result_;
  if (votes_lost_) {
    result.unchecked.push_back({CheckEnding::kDoesNotApply,
                                Format("two leaders after {}", Duration(*votes_lost_)),
                                "a fault may have destroyed votes"});
  }
  if (all_disks_lost_ || !lost_terms_.empty()) {
    const std::vector nodes(lost_terms_.begin(), lost_terms_.end());
    result.unchecked.push_back(
        {CheckEnding::kDoesNotApply,
         Format("the terms of {}", all_disks_lost_ ? "all nodes" : Join(nodes)),
         "from the loss of the disk on"});
  }
  if (delayed_ > 0) {
    result.unchecked.push_back({CheckEnding::kDoesNotApply,
                                Format("the order of {}", CountOf(delayed_, "log line")),
                                "a stall may have changed it"});
  }
  if (!result.anomalies.empty()) {
    result.verdict = Verdict::kInvalid;
    const std::string& text = result.anomalies.front().explanation;
    result.reason = text.substr(0, text.find(".\n"));
  } else if (leaders_.empty() && !votes_lost_ && must) {
    result.verdict = Verdict::kUnknown;
    result.reason = R"(the file has "consensus_terms", but "leader" printed no term of a leader)";
  } else if (leaders_.empty() && !roles_.empty()) {
    result.verdict = Verdict::kUnknown;
    result.reason = WhyNoLeaderAmong(roles_);
  } else if (leaders_.empty() && !votes_lost_) {
    result.unchecked.push_back(
        {CheckEnding::kDoesNotApply, "two leaders", R"(no "role" has shown a leader)"});
    result.reason = Format("no term went back; not checked: {}", result.unchecked.back().Words());
  } else {
    if (!roles_.empty()) {
      result.unchecked.push_back(
          {CheckEnding::kDoesNotApply, "the roles in the facts", WhyNoLeaderAmong(roles_)});
    }
    result.reason = Format("one leader in each of {}", CountOf(leaders_.size(), "observed term"));
    if (votes_lost_) {
      result.reason +=
          Format(" in the first {}, before a fault could destroy votes", Duration(*votes_lost_));
    }
  }
  return result;
}

std::optional<CheckResult> JudgeTerms(const RunFacts& facts) {
  const History& history = facts.run.history;
  const bool of_probe = At(facts.test.target_description, "consensus_terms") == true;
  bool of_facts = false;
  TermCheck check;
  for (const RunMark& event : history.course().marks) {
    const std::string& name = event.name;
    const Json& value = event.value;
    of_facts = of_facts || (name == "term" && value.contains("from") && value.contains("term"));
    check.Take(name, event.type, value, event.time, event.position);
  }
  if (!of_probe && !of_facts) return std::nullopt;
  return check.Result(of_probe && facts.test.options.nodes > 1);
}

}  // namespace cleave
