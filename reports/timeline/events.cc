// See events.h.
#include "reports/timeline/events.h"

#include <deque>
#include <fstream>
#include <map>
#include <utility>

#include "harness/base/format.h"
#include "harness/base/words.h"
#include "harness/history/checks.h"
#include "harness/history/faster_time.h"
#include "harness/history/faults/storm_steps.h"
#include "harness/history/run_course.h"
#include "harness/history/store_shape.h"
#include "harness/record/recorded_moves.h"
#include "harness/run/faults/link_gate.h"
#include "harness/run/nodes/server_exit.h"
#include "reports/facts.h"
#include "reports/html.h"
#include "reports/sections/destroyed.h"

namespace cleave {
namespace {

void AddFaultLines(const FaultSpan& fault, const Clock& clock, std::vector<TimedLine>* lines) {
  // Of a fault on links, the first sentence sums up the others.
  const size_t most_losses = At(fault.removed, "evidence").contains("traffic") ? 1 : 8;
  const std::string node = fault.nodes.size() == 1 ? fault.nodes[0] : "";
  const int64_t begin = clock.At(fault.asked);
  lines->push_back(
      {begin, LineKind::kFault, node, Shorten(WithoutBackticks(Describe(fault)), 300)});
  // A power loss destroys at once. Other faults know their effect only at their end.
  const bool at_once = EndsServers(fault) || !fault.healed;
  const int64_t end = fault.healed ? clock.At(fault.stopped) : begin;
  if (fault.healed) {
    std::string what =
        fault.fault + (fault.nodes.empty() ? "" : Format(" of {}", Join(fault.nodes)));
    if (!fault.action) what += Format(", done at {}", clock.Text(clock.At(fault.healed)));
    lines->push_back({std::max(begin, end), LineKind::kHeal, node,
                      (fault.action ? "end of " : "healing the ") + what});
  }
  const std::vector<std::string> losses = WhatFaultDestroyed(fault);
  for (size_t i = 0; i < losses.size() && i < most_losses; ++i) {
    lines->push_back({at_once ? begin : end, at_once ? LineKind::kFault : LineKind::kHeal, node,
                      Shorten(losses[i], 300)});
  }
}

void AddLinesOfGroups(const History& history, std::vector<TimedLine>* lines) {
  const RecordedShape& shape = history.course().shapes;
  std::map<std::string, ReplicaGroup> known;
  for (const RecordedShape::Change& change : shape.changes()) {
    const ReplicaGroup& group = change.group;
    const ReplicaGroup before = std::exchange(known[group.name], group);
    if (group.members != before.members) {
      const std::vector<std::string> members(group.members.begin(), group.members.end());
      lines->push_back(
          {change.time, LineKind::kLeader, "",
           group.name + (members.empty() ? " is gone" : Format(" has {}", Join(members)))});
    }
    if (group.leader == before.leader && group.guessed == before.guessed) continue;
    lines->push_back({change.time, LineKind::kLeader, group.leader,
                      group.leader.empty() ? Format("no leader of {} is known", group.name)
                      : group.guessed ? Format("seems to lead {} (a guess)", group.name)
                                      : Format("the store names it as leader of {}", group.name)});
  }
  for (const RecordedMove& move : RecordedMoves(history)) {
    const std::string what = move.key.empty() ? "A shard" : Format("The shard of key {}", move.key);
    lines->push_back({move.end, LineKind::kFault, move.node, move.Words(what)});
  }
}

std::string ExitWords(const Json& exit) {
  if (exit.contains("failure")) return Format("the server logged {}", TextAt(exit, "failure"));
  const Json& signal = At(exit, "signal");
  return signal.is_number_integer()
             ? Format("the server died of {}", NameOfSignal(signal.get<int>()))
             : Format("the server exited with {}", DumpJson(At(exit, "code")));
}

}  // namespace

std::vector<TimedLine> EventsOfRun(const ReportInput& input,
                                   const std::optional<FirstViolation>& first) {
  const History& history = input.history;
  const Clock clock(history);
  std::vector<TimedLine> lines;
  for (const FaultSpan& fault : FaultsAsStruck(history)) {
    if (!NeverStruck(fault)) AddFaultLines(fault, clock, &lines);
  }
  for (const auto& [phase, begin] : history.course().phases.all) {
    lines.push_back({clock.At(begin), LineKind::kPhase, "", Format("phase {}", phase)});
  }
  const FasterTime faster(history);
  for (const FasterSpan& span : faster.spans()) {
    lines.push_back({span.begin.time, LineKind::kPhase, "", "the nodes' time runs faster"});
    if (!span.end) continue;
    lines.push_back({span.end.time, LineKind::kPhase, "",
                     TimePassedWords(span.end.time - span.begin.time, span.gained)});
  }
  for (const RunMark& event : history.course().Marks({"term"})) {
    if (At(event.value, "leads") != true) continue;
    lines.push_back({clock.At(event), LineKind::kLeader, TextAt(event.value, "node"),
                     Format("leads in term {}", DumpJson(At(event.value, "term")))});
  }
  for (const RecordedExit& event : history.course().exits) {
    const int64_t time = clock.At(event);
    const std::string& node = event.node;
    const Json& value = event.value;
    lines.push_back({time, LineKind::kError, node, ExitWords(value)});
    for (const Json& frame : ListAt(value, "backtrace")) {
      if (!frame.is_string()) continue;
      lines.push_back({time, LineKind::kError, node, Format("  in {}", frame.get<std::string>())});
    }
  }
  const std::vector<LeaderNamed> leaders = LeadersNamed(history);
  const int64_t end_of_watch = history.course().phases.end_of_main();
  for (size_t i = 0; i + 1 < leaders.size(); ++i) {
    const auto& [time, node] = leaders[i];
    if (node.empty() && time == end_of_watch) continue;
    lines.push_back({time, LineKind::kLeader, node,
                     node.empty() ? "the store names no leader" : "the store names it as leader"});
  }
  AddLinesOfGroups(history, &lines);
  for (const StormStep& step : StormSteps(history)) {
    if (step.text.empty()) continue;
    lines.push_back({clock.At({0, step.time}),
                     step.NamesLeader() ? LineKind::kLeader : LineKind::kFault,
                     step.nodes.size() == 1 ? step.nodes[0] : "", step.Words()});
  }
  if (!first) return lines;
  constexpr size_t kRoundsInLog = 60;
  std::ranges::move(RoundsBefore(input, first->moment, kRoundsInLog), std::back_inserter(lines));
  for (const AccusedEvent& answer : AnswersOfNodes(history, At(first->anomaly.detail, "recent"))) {
    lines.push_back({answer.time, LineKind::kInfo, answer.node, answer.text});
  }
  for (const AccusedEvent& event : AccusedEvents(history, first->anomaly)) {
    const bool hint = CheckNamed(first->checker).Has(CheckInfo::kCitesHints);
    const char* note = hint ? "touched the object: " : "";
    lines.push_back({event.time, LineKind::kAccused, event.node, note + event.text});
  }
  lines.push_back({first->moment, LineKind::kAccused, "",
                   Format("the violation: {}", WithoutBackticks(first->what))});
  return lines;
}

std::vector<TimedLine> RoundsBefore(const ReportInput& input, int64_t moment, size_t most) {
  if (input.run_directory.empty()) return {};
  const Clock clock(input.history);
  std::deque<TimedLine> rounds;
  std::ifstream file(input.run_directory / kRoundsFile);
  for (std::string line; std::getline(file, line);) {
    const Json round = TryParseJson(line);
    const int64_t time = clock.At({0, static_cast<int64_t>(CountAt(round, "time"))});
    if (time > moment) break;
    if (!round.is_object()) continue;
    const std::string of_links =
        Format("{}, after {}; {} was the loudest", TextAt(round, "links"),
               CountOf(CountAt(round, "after-messages"), "message"), TextAt(round, "loudest"));
    rounds.push_back(
        {time, LineKind::kFault, "",
         Format("round {}: {}", CountAt(round, "round"), TextAt(round, "story", of_links))});
    if (rounds.size() > most) rounds.pop_front();
  }
  return {rounds.begin(), rounds.end()};
}

}  // namespace cleave
