// See violation.h.
#include "reports/timeline/violation.h"

#include <algorithm>

#include "reports/facts.h"
#include "reports/html.h"

namespace cleave {
namespace {

std::optional<uint32_t> StopperOf(const ReportInput& input) {
  const Position event = input.test ? EventOfViolation(*input.test) : kNever;
  const auto operations = input.history.operations();
  const auto found = std::ranges::find(operations, event, &Operation::ret);
  if (event == kNever || found == operations.end()) return std::nullopt;
  return static_cast<uint32_t>(found - operations.begin());
}

/// results.json begins with the smallest anomaly. If that has no time, it stays the first.
size_t EarliestAnomaly(const History& history, const std::vector<CitedAnomaly>& anomalies) {
  const Clock clock(history);
  std::pair<int64_t, size_t> earliest = {INT64_MAX, 0};
  for (size_t i = 0; i < anomalies.size(); ++i) {
    int64_t certain = kNoTime;
    for (const uint32_t op : OperationsOf(*anomalies[i].anomaly, history)) {
      certain = std::max({certain, clock.Call(op), clock.Return(op)});
    }
    if (certain == kNoTime && i == 0) break;
    if (certain != kNoTime) earliest = std::min(earliest, std::pair(certain, i));
  }
  return earliest.second;
}

void CiteStopper(const History& history, FirstViolation* first) {
  const std::vector<uint32_t> cited = OperationsOf(first->anomaly, history);
  if (!first->stopper || cited.empty() || std::ranges::count(cited, *first->stopper) > 0) return;
  const Position call = history.operations()[*first->stopper].call;
  if (HasElement(history, *first->stopper, At(first->anomaly, "detail")) != false ||
      history.operations()[cited[0]].ret > call) {
    return;
  }
  Json& operations = first->anomaly["operations"];
  const auto later = [call](const Json& op) { return CountAt(op, "index") > call; };
  operations.insert(std::find_if(operations.begin(), operations.end(), later),
                    Json{{"index", call}});
}

std::string StopperWords(const ReportInput& input, const FirstViolation& first) {
  const History& history = input.history;
  const uint32_t stopper = *first.stopper;
  const std::string& node = history.node_names()[history.nodes()[stopper]];
  const std::string words = (node.empty() ? "the store" : node) + " answered `";
  if (std::ranges::count(OperationsOf(first.anomaly, history), stopper) > 0) {
    return words + Shorten(DescribeCited(history, stopper, At(first.anomaly, "detail")), 120) + "`";
  }
  return words + Shorten(history.Describe(stopper), 40) + "` (" + input.test->violation + ")";
}

void ChooseFaultsBefore(const History& history, const Clock& clock,
                        const std::vector<int64_t>& moments, FirstViolation* first) {
  constexpr size_t kMostFaultsBefore = 5;
  const std::vector<FaultSpan> faults = FaultsAsStruck(history);
  std::vector<std::pair<int64_t, size_t>> by_distance;
  for (size_t i = 0; i < faults.size(); ++i) {
    const int64_t begin = clock.At(faults[i].asked);
    const int64_t end = faults[i].healed ? clock.At(faults[i].healed) : clock.end();
    if (NeverStruck(faults[i]) || begin > first->moment) continue;
    int64_t distance = INT64_MAX;
    for (const int64_t moment : moments) {
      distance = std::min(distance, std::max({int64_t{0}, begin - moment, moment - end}));
    }
    by_distance.emplace_back(distance, i);
  }
  std::ranges::sort(by_distance);
  first->other_faults = by_distance.size() - std::min(by_distance.size(), kMostFaultsBefore);
  by_distance.resize(by_distance.size() - first->other_faults);
  std::ranges::sort(by_distance, {}, [](const auto& fault) { return fault.second; });
  for (const auto& [distance, i] : by_distance) {
    first->faults.push_back(faults[i]);
    first->from = std::min(first->from, clock.At(faults[i].asked));
  }
}

}  // namespace

std::vector<AccusedEvent> AccusedEvents(const History& history, const Json& anomaly) {
  const Clock clock(history);
  const Json& detail = At(anomaly, "detail");
  std::vector<AccusedEvent> events;
  const Position final_phase = FinalPhase(history);
  for (const uint32_t i : OperationsOf(anomaly, history)) {
    const Operation& op = history.operations()[i];
    const int64_t call = clock.Call(i), end = std::max(call, clock.Return(i));
    std::string text = "process " + history.ProcessName(op.process) + ": " +
                       Shorten(DescribeCited(history, i, detail), 300) + " (" +
                       OutcomeName(op.outcome) +
                       (end > call ? " after " + Duration(end - call) : "");
    text += op.call > final_phase ? ", in the final reads)" : ")";
    events.push_back({call, end, history.node_names()[history.nodes()[i]], std::move(text)});
  }
  if (TextAt(anomaly, "name") != "crashed") return events;
  for (const FaultEvent& exit : history.faults()) {
    if (exit.position != CountAt(detail, "event")) continue;
    const int64_t time = clock.At({exit.position, exit.time});
    events.push_back({time, time, TextAt(detail, "node"), "the server crashed"});
  }
  return events;
}

std::optional<FirstViolation> FirstViolationOf(const ReportInput& input) {
  const std::vector<CitedAnomaly> anomalies = AnomaliesOf(input.results);
  if (anomalies.empty() || !anomalies[0].anomaly->is_object()) return std::nullopt;
  const History& history = input.history;
  const Clock clock(history);
  FirstViolation first;
  first.stopper = StopperOf(input);
  if (input.test && !first.stopper) first.number = EarliestAnomaly(history, anomalies);
  first.anomaly = *anomalies[first.number].anomaly;
  CiteStopper(history, &first);
  // A node that does not recover has no operations. Its trouble began with a crash, if any.
  std::vector<int64_t> moments;
  for (size_t i = 0; i < anomalies.size() && moments.empty(); ++i) {
    if (i > 0 && anomalies[i].checker != "crashes") continue;
    for (const AccusedEvent& event :
         AccusedEvents(history, i == 0 ? first.anomaly : *anomalies[i].anomaly)) {
      moments.insert(moments.end(), {event.time, event.end});
      if (event.end < first.moment) continue;
      first.moment = event.end;
      first.what = (event.node.empty() ? "" : "on " + event.node + ", ") + event.text;
    }
  }
  if (moments.empty()) {
    first.moment = clock.end();
    first.what = "`" + TextAt(first.anomaly, "name") + "`, which was found at the end of the run";
  }
  if (first.stopper && clock.Return(*first.stopper) <= first.moment) {
    first.moment = clock.Return(*first.stopper);
    first.what = StopperWords(input, first);
  }
  moments.push_back(first.moment);
  first.from = std::ranges::min(moments);
  ChooseFaultsBefore(history, clock, moments, &first);
  return first;
}

Position EventOfViolation(const TestRecord& test) {
  return test.early.event < 0 ? kNever : static_cast<Position>(test.early.event);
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
