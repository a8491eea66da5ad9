// See violation.h.
#include "reports/timeline/violation.h"

#include <algorithm>

#include "harness/base/format.h"
#include "harness/base/visible_text.h"
#include "harness/base/words.h"
#include "harness/history/checks.h"
#include "harness/history/run_course.h"
#include "harness/record/severity.h"
#include "reports/drawing/graph.h"
#include "reports/facts.h"
#include "reports/html.h"

namespace cleave {
namespace {

/// The checker of sets cites only the last read. If the operation at which the run has stopped
/// already lacks the element, this cites it too, and returns it.
std::optional<uint32_t> CiteStopper(const ReportInput& input, Anomaly* anomaly) {
  const History& history = input.history;
  const Position event = input.test ? EventOfViolation(*input.test) : kNever;
  const auto found = std::ranges::find(history.operations(), event, &Operation::ret);
  std::vector<uint32_t>& cited = anomaly->operations;
  if (event == kNever || found == history.operations().end() || cited.empty()) return std::nullopt;
  const auto stopper = static_cast<uint32_t>(found - history.operations().begin());
  const Position call = found->call;
  if (HasElement(history, stopper, anomaly->detail) != false ||
      history.operations()[cited[0]].ret > call) {
    return std::nullopt;
  }
  if (std::ranges::contains(cited, stopper)) return stopper;
  const auto later = [stopper](uint32_t i) { return i > stopper; };
  cited.insert(std::ranges::find_if(cited, later), stopper);
  return stopper;
}

/// "n2 answered `read k0 = 3`"
std::string AnswerInWords(const History& history, uint32_t operation, const Json& detail) {
  const std::string& node = history.node_names()[history.nodes()[operation]];
  const bool answered = history.operations()[operation].outcome != Outcome::kInfo;
  return (node.empty() ? "the store" : node) + (answered ? " answered `" : " was sent `") +
         Shorten(DescribeBriefly(history, operation, detail), 120) + "`";
}

/// Sets the moment and its words by the operations that are blamed, or else by the one that
/// completes the proof.
void DateByOperations(const History& history, const std::vector<uint32_t>& cited,
                      FirstViolation* first) {
  const Clock clock(history);
  const Json& detail = first->anomaly.detail;
  const auto end = [&](uint32_t i) {
    const bool answered = history.operations()[i].outcome != Outcome::kInfo;
    return answered ? clock.Return(i) : clock.Call(i);
  };
  std::vector<uint32_t> blamed = BlamedOperations(history, detail);
  if (blamed.empty()) blamed = {std::ranges::max(cited, {}, end)};
  std::vector<std::string> words;
  for (const uint32_t i : blamed) words.push_back(AnswerInWords(history, i, detail));
  first->moment = end(std::ranges::max(blamed, {}, end));
  first->what = Join(words, ", and ");
}

/// The audit sees a divergence long after its cause, when the servers are about to stop.
void DateByLastWrite(const History& history, const std::vector<uint32_t>& writes,
                     FirstViolation* first) {
  const Clock clock(history);
  if (writes.empty()) {
    // The last operation before the final reads is the best guess.
    const auto ops = history.operations();
    const auto end = std::ranges::lower_bound(ops, FinalPhase(history), {}, &Operation::call);
    first->moment = end == ops.begin() ? clock.end() : clock.Call(end - ops.begin() - 1);
    first->what = "the load ended";
  } else {
    DateByOperations(history, writes, first);
    first->what += ", the last write of this object";
  }
  const auto later = [&](const FaultSpan& fault) {
    return !NeverStruck(fault) && !IsOfAudit(fault) && clock.At(fault.asked) > first->moment;
  };
  const size_t faults = std::ranges::count_if(FaultsAsStruck(history), later);
  first->what += faults == 0 ? ". The" : Format(". After {}, the", CountOf(faults, "later fault"));
  first->what += " final audit found the difference";
}

/// A final read proves a loss long after its cause, so the logs of the write say more.
int64_t FocusOfViolation(const History& history, const std::vector<uint32_t>& cited,
                         const FirstViolation& first) {
  const AnomalyInfo info = AnomalyNamed(first.anomaly.name);
  // Every read of an application shows an effect of some earlier request.
  const bool of_stack = history.course().roles != nullptr;
  if (!info.Has(AnomalyInfo::kProvenLate) && !of_stack) return first.moment;
  const Clock clock(history);
  const Position final_phase = FinalPhase(history);
  std::optional<int64_t> written;
  bool by_final_read = false;
  for (const uint32_t i : cited) {
    const Operation& op = history.operations()[i];
    if (op.call > final_phase || (of_stack && (op.function == kRead || op.function == kDrain))) {
      by_final_read = by_final_read || clock.Call(i) <= first.moment;
    } else if (op.function != kRead) {
      written = op.outcome == Outcome::kOk ? clock.Return(i) : clock.Call(i);
    }
  }
  return by_final_read ? written.value_or(first.moment) : first.moment;
}

void ChooseFaultsBefore(const History& history, const Clock& clock,
                        const std::vector<int64_t>& moments, FirstViolation* first) {
  constexpr size_t kMostFaultsBefore = 5;
  const std::vector<FaultSpan> faults = FaultsAsStruck(history);
  std::vector<std::pair<int64_t, size_t>> by_distance;
  for (size_t i = 0; i < faults.size(); ++i) {
    const int64_t begin = clock.At(faults[i].asked);
    const int64_t end = faults[i].healed ? clock.At(faults[i].healed) : clock.end();
    if (NeverStruck(faults[i]) || IsOfAudit(faults[i]) || begin > first->moment) continue;
    int64_t distance = INT64_MAX;
    for (const int64_t moment : moments) {
      distance = std::min(distance, std::max({int64_t{0}, begin - moment, moment - end}));
    }
    by_distance.emplace_back(distance, i);
  }
  std::ranges::sort(by_distance);
  first->other_faults = by_distance.size() - std::min(by_distance.size(), kMostFaultsBefore);
  by_distance.resize(by_distance.size() - first->other_faults);
  // A trap strikes long after it was set, and so may follow faults that began later.
  std::ranges::sort(by_distance, {}, [&](const auto& fault) {
    return std::pair(clock.At(faults[fault.second].asked), fault.second);
  });
  for (const auto& [distance, i] : by_distance) {
    first->faults.push_back(faults[i]);
    // A storm may have begun minutes ago.
    if (faults[i].fault != "storm") first->from = std::min(first->from, clock.At(faults[i].asked));
  }
}

}  // namespace

std::vector<AccusedEvent> AnswersOfNodes(const History& history, const Json& answers) {
  const Clock clock(history);
  std::vector<AccusedEvent> events;
  for (const Json& answer : answers) {
    if (!At(answer, "said").is_object()) continue;
    std::vector<std::string> facts;
    for (const auto& [name, value] : At(answer, "said").items()) {
      facts.push_back(
          Format("{} {}", name, Shorten(TextAt(At(answer, "said"), name, DumpJson(value)), 100)));
    }
    const int64_t time = clock.At({0, static_cast<int64_t>(CountAt(answer, "time"))});
    events.push_back(
        {time, time, TextAt(answer, "node"), Format("reported {}", VisibleText(Join(facts)))});
  }
  return events;
}

std::vector<AccusedEvent> AccusedEvents(const History& history, const Anomaly& anomaly) {
  const Clock clock(history);
  const Json& detail = anomaly.detail;
  std::vector<AccusedEvent> events;
  const Position final_phase = FinalPhase(history);
  for (const uint32_t i : anomaly.operations) {
    const Operation& op = history.operations()[i];
    const int64_t call = clock.Call(i), end = std::max(call, clock.Return(i));
    std::string text =
        Format("process {}: {} ({}{}", history.ProcessName(op.process),
               Shorten(DescribeBriefly(history, i, detail), 300), OutcomeName(op.outcome),
               end > call ? Format(" after {}", Duration(end - call)) : "");
    text += op.call > final_phase ? ", in the final reads)" : ")";
    events.push_back({call, end, history.node_names()[history.nodes()[i]], std::move(text)});
  }
  for (AccusedEvent& answer : AnswersOfNodes(history, At(detail, "answers"))) {
    events.push_back(std::move(answer));
  }
  if (!IsCrash(anomaly.name)) return events;
  for (const RecordedExit& exit : history.course().exits) {
    if (exit.position != CountAt(detail, "event")) continue;
    const int64_t time = clock.At({exit.position, exit.time});
    events.push_back({time, time, TextAt(detail, "node"), "the server crashed"});
  }
  return events;
}

std::string DescribeBriefly(const History& history, uint32_t operation, const Json& detail) {
  const Position call = history.operations()[operation].call;
  std::string text = TransactionLabel(detail, call);
  if (text.empty()) text = TextAt(At(detail, "brief"), std::to_string(call));
  return text.empty() ? DescribeCited(history, operation, detail) : VisibleText(text);
}

std::vector<FaultSpan> FaultsDuring(const History& history, std::span<const uint32_t> operations) {
  Position first = kNever, last = 0;
  for (const uint32_t i : operations) {
    const Operation& op = history.operations()[i];
    first = std::min(first, op.call);
    last = std::max(last, op.ret == kNever ? op.call : op.ret);
  }
  std::vector<FaultSpan> faults = FaultsAsStruck(history);
  std::erase_if(faults, [&](const FaultSpan& fault) {
    return NeverStruck(fault) || IsOfAudit(fault) || fault.asked.position > last ||
           fault.last() < first;
  });
  return faults;
}

std::optional<FirstViolation> FirstViolationOf(const ReportInput& input) {
  const auto anomalies = AnomaliesOf(input.results);
  const History& history = input.history;
  const Clock clock(history);
  FirstViolation first;
  // A check that is not invalid may have anomalies that were excused.
  std::vector<std::pair<bool, Severity>> ranks;
  ranks.reserve(anomalies.size());
  for (const auto& [check, one] : anomalies)
    ranks.emplace_back(check->verdict != Verdict::kInvalid, SeverityOf(check->checker, one->name));
  if (anomalies.empty()) return std::nullopt;
  first.number = std::ranges::min_element(ranks) - ranks.begin();
  first.checker = anomalies[first.number].first->checker;
  first.anomaly = *anomalies[first.number].second;
  const std::optional<uint32_t> stopper = CiteStopper(input, &first.anomaly);
  const std::vector<uint32_t>& cited = first.anomaly.operations;
  std::vector<AccusedEvent> events = AccusedEvents(history, first.anomaly);
  // A node that does not recover has no operations. Its trouble began with a crash, if any.
  const AnomalyInfo info = AnomalyNamed(first.anomaly.name);
  const CheckInfo check = CheckNamed(first.checker);
  const auto crash =
      std::ranges::find_if(anomalies, [](const auto& one) { return IsCrash(one.second->name); });
  if (check.Has(CheckInfo::kRecovery) && cited.empty() && crash != anomalies.end()) {
    events = AccusedEvents(history, *crash->second);
  }
  if (info.Has(AnomalyInfo::kDivergence) && check.Has(CheckInfo::kCitesHints)) {
    DateByLastWrite(history, cited, &first);
  } else if (info.Has(AnomalyInfo::kStandstill) && !info.Has(AnomalyInfo::kStaysDown)) {
    const Json& detail = first.anomaly.detail;
    first.moment = clock.At({static_cast<Position>(CountAt(detail, "event")),
                             static_cast<int64_t>(CountAt(detail, "time"))});
    first.what = "the majority still did not serve";
  } else if (first.anomaly.detail.contains("moment")) {
    const Json& detail = first.anomaly.detail;
    first.moment = clock.At({static_cast<Position>(CountAt(detail, "event")),
                             static_cast<int64_t>(CountAt(detail, "time"))});
    first.what = TextAt(detail, "moment");
  } else if (events.empty() || check.Has(CheckInfo::kCitesHints)) {
    first.moment = clock.end();
    first.what = "the run ended, and its final checks found this";
  } else if (cited.empty()) {
    first.moment = events.back().time;
    first.what = first.anomaly.detail.contains("answers")
                     ? Format("{} {}", events.back().node, Shorten(events.back().text, 160))
                     : Format("the server of {} crashed", events.back().node);
  } else {
    DateByOperations(history, stopper ? std::vector{*stopper} : cited, &first);
  }
  first.focus = FocusOfViolation(history, cited, first);
  std::vector<int64_t> moments;
  for (const AccusedEvent& event : events) moments.insert(moments.end(), {event.time, event.end});
  moments.push_back(first.moment);
  first.from = std::ranges::min(moments);
  ChooseFaultsBefore(history, clock, moments, &first);
  return first;
}

std::filesystem::path ShortPath(const std::filesystem::path& path) {
  std::error_code error;
  const auto relative = path.lexically_relative(std::filesystem::current_path(error));
  return relative.empty() || *relative.begin() == ".." ? path : relative;
}

std::vector<std::pair<std::string, std::string>> NextCommands(const std::string& cleave,
                                                              const std::filesystem::path& run) {
  // A link such as `latest` will lead to another run soon.
  std::error_code error;
  std::filesystem::path path = std::filesystem::weakly_canonical(run, error);
  if (!error && run.is_relative()) path = std::filesystem::proximate(path, error);
  const std::string directory = error ? run : path;
  return {{"repeat it", CommandLine({cleave, "replay", directory})},
          {"shrink it", CommandLine({cleave, "shrink", directory})},
          {"hold it", CommandLine({cleave, "replay", directory, "--on-failure", "hold"})}};
}

}  // namespace cleave
