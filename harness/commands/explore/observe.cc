// See observe.h.
#include "harness/commands/explore/observe.h"

#include <algorithm>
#include <set>

#include "harness/base/format.h"
#include "harness/commands/explore/kinds.h"
#include "harness/commands/explore/memory.h"
#include "harness/commands/suite/run_files.h"
#include "harness/history/faults/requested_fault.h"
#include "harness/record/crash_words.h"
#include "harness/record/recorded_assertion.h"
#include "harness/record/results.h"
#include "harness/record/run_effort.h"
#include "harness/record/slow_store.h"
#include "nemesis/registry.h"
#include "nemesis/sequences/move_faults.h"
#include "nemesis/sequences/sequences.h"
#include "nemesis/storm_names.h"
#include "reports/html.h"
#include "reports/run_figures.h"

namespace cleave {
namespace {

namespace fs = std::filesystem;

std::vector<std::string> LastLinesOf(const fs::path& log) {
  constexpr uint64_t kMostBytes = uint64_t{256} << 10;
  const std::string text = ReadFileEnd(log, kMostBytes);
  return Alternatives(text.size() < kMostBytes ? text : text.substr(text.find('\n') + 1), '\n');
}

void AddLogTemplates(const fs::path& directory, std::set<std::string>* signs) {
  constexpr size_t kMostSigns = 1000;
  std::error_code absent;
  for (const auto& node : fs::directory_iterator(directory / "nodes", absent)) {
    for (const auto& file : fs::directory_iterator(node, absent)) {
      if (file.path().extension() != ".log") continue;
      for (const std::string& line : LastLinesOf(file)) {
        const std::string words = LogTemplate(line);
        if (!words.empty() && signs->size() < kMostSigns) signs->insert(Format("log: {}", words));
      }
    }
  }
}

}  // namespace

void ObserveRun(const fs::path& directory, ExploredRun* run) {
  const Json results = TryReadResults(directory);
  const Judgement judgement = JudgementFromJson(results);
  const Json& availability = judgement.DataOf("availability");
  const Json& total = At(judgement.DataOf("stats"), "total");
  std::set<std::string> covered, signs;
  const std::optional<RunEffort>& effort = judgement.effort;
  // A storm that has found a violation has done its work, whoever was seen to lead.
  constexpr uint64_t kLongestRoundMs = 30'000;
  const bool no_election =
      effort && effort->leaders > 0 &&
      effort->leader_changes <= CountAt(availability, "asked-ms") / kLongestRoundMs &&
      judgement.verdict != Verdict::kInvalid;
  bool struck_requests = false;
  for (const Json& fault : ListAt(availability, "faults")) {
    if (At(fault, "effective") != true) continue;
    const FaultInfo* const row = FindFault(TextAt(fault, "fault"));
    struck_requests = struck_requests || TextAt(fault, "fault") == kStorm;
    if (no_election && row != nullptr && row->Has(kForcesElections)) continue;
    covered.insert("fault=" + TextAt(fault, "fault"));
    if (At(fault, "action") == true) covered.insert("action=" + TextAt(fault, "fault"));
  }
  std::vector<double> failovers;
  for (const Json& event : ListAt(results, "sequences")) {
    if (event.contains("played")) covered.insert("sequence=" + TextAt(event, "played"));
    if (event.contains(kMoveTurn))
      covered.insert(Format("{}={}", kMoveTurn, TextAt(event, kMoveTurn)));
    if (event.contains("failover-ms"))
      failovers.push_back(static_cast<double>(CountAt(event, "failover-ms")) / 1000);
    if (!event.contains("slow-failover-ms")) continue;
    failovers = {static_cast<double>(CountAt(event, "slow-failover-ms")) / 1000};
    covered.insert(kSignOfSlowStore);
  }
  for (const std::string& choice : run->chosen) {
    if (choice.starts_with("fault=") || choice.starts_with("sequence=")) continue;
    if (choice.starts_with("action=")) continue;
    const std::string value = choice.substr(choice.find('=') + 1);
    if (no_election && choice.starts_with("order=") && RunKindNamed(value).SendsOwnRequests())
      continue;
    const std::string fault = RequestedFault(value).fault;
    if (!choice.starts_with("shape=") || covered.contains("fault=" + fault)) covered.insert(choice);
  }
  if (!struck_requests) covered.erase(Format("order={}", kStrikesKind));
  for (const Json& unseen : ListAt(judgement.DataOf("snapshots"), "unseen")) {
    if (unseen == StormWord(kSnapshotsStorm)) covered.erase(Format("order={}", kSnapshotsKind));
    if (unseen.is_string()) covered.erase("sequence=" + unseen.get<std::string>());
  }
  if (effort && effort->nodes > 1)
    covered.insert(effort->leaders > 0 ? kSignOfLeader : kSignOfNoLeader);
  if (judgement.DataOf("durability").contains("warning")) covered.insert(kSignOfLateSync);
  if (CountAt(At(results, "counts"), "ok") > 0) run->covered.assign(covered.begin(), covered.end());

  if (!failovers.empty()) {
    run->failover = MedianOf(failovers) * TimeRateOf(*run);
    signs.insert(Format("failovers: {}", failovers.size()));
  }
  run->pace = At(results, "pace");
  const Json& asked = At(availability, "asked-ms");
  if (asked.is_number()) run->overhead -= asked.get<double>() / 1000;
  for (const auto& error : At(total, "errors").items())
    signs.insert(Format("error: {}", Shorten(error.key(), 80)));
  for (const Json& id : ListAt(judgement.DataOf("assertions"), "reached"))
    signs.insert(kSignOfAssertion + DumpJson(id));
  AddLogTemplates(directory, &signs);
  run->news.assign(signs.begin(), signs.end());
}

}  // namespace cleave
