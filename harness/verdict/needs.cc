// See needs.h.
#include "harness/verdict/needs.h"

#include <algorithm>
#include <fstream>
#include <ranges>
#include <set>

#include "checkers/run/write_times.h"
#include "harness/base/json_at.h"
#include "harness/history/anomalies.h"
#include "harness/history/checks.h"
#include "harness/history/faults/storm_steps.h"
#include "harness/history/reading/history_editor.h"
#include "harness/history/run_course.h"
#include "harness/record/anomaly_context.h"
#include "harness/verdict/cause_places.h"
#include "harness/verdict/standstills.h"
#include "workloads/own/api/requests.h"
#include "workloads/own/workload_file.h"

namespace cleave {
namespace {

constexpr size_t kMostNearFaults = 3;

using NeedNames = std::set<std::string>;
using RequestsByScope = std::map<std::string, NeedNames>;

AnomalyContext::Names ListOfNames(const NeedNames& names) {
  return std::vector<std::string>(names.begin(), names.end());
}

/// Whether the fault has struck this node, and not only its peers.
bool SinglesOut(const FaultSpan& fault, const std::string& node) {
  const Json& groups = ListAt(fault.injected, "groups");
  if (groups.empty()) return std::ranges::contains(fault.nodes, node);
  size_t nodes = 0;
  for (const Json& group : groups) nodes += group.size();
  return std::ranges::any_of(groups, [&](const Json& group) {
    return std::find(group.begin(), group.end(), node) != group.end() && 2 * group.size() <= nodes;
  });
}

/// A node that serves a stale read may have been behind since long before the write that it has
/// missed. So this is the last fault that has singled it out, unless it has taken a write since.
const FaultSpan* FaultOfStaleNode(const History& history, const Anomaly& anomaly) {
  if (!AnomalyNamed(anomaly.name).Has(AnomalyInfo::kStale) || anomaly.operations.empty() ||
      history.nodes().empty())
    return nullptr;
  const auto ops = history.operations();
  const uint32_t read = std::ranges::max(anomaly.operations);
  const WriteFilter writes(history);
  Position wrote = 0;
  for (uint32_t i = 0; i < std::ranges::min(anomaly.operations); ++i) {
    if (history.nodes()[i] == history.nodes()[read] && writes.Acknowledged(ops[i]))
      wrote = ops[i].call;
  }
  for (const FaultSpan& span : history.course().faults | std::views::reverse) {
    const bool may_matter = span.asked.position < ops[read].ret && span.last() > wrote;
    if (may_matter && !span.refused && span.effective != false && !span.action &&
        SinglesOut(span, history.node_names()[history.nodes()[read]]))
      return &span;
  }
  return nullptr;
}

AnomalyContext FaultsNeeded(const History& history, const std::vector<FaultSpan>& spans,
                            const Anomaly& anomaly) {
  const auto [first, last] = TimeOfAnomaly(history, anomaly);
  NeedNames before, near;
  std::string latest;
  size_t during = 0;
  bool struck = false;  // by a fault that is no admin operation
  for (const FaultSpan& span : spans) {
    if (span.asked.position >= last || span.refused || span.effective == false) continue;
    before.insert(NameWithShape(span));
    // Admin operations are frequent, so one of them is often the last thing before any anomaly.
    if (span.action && struck) continue;
    if (!span.action && !struck) {
      near.clear();
      during = 0;
    }
    struck = !span.action;
    latest = NameWithShape(span);
    if (span.last() > first && during++ < kMostNearFaults) near.insert(latest);
  }
  AnomalyContext context = {.faults = ListOfNames(before)};
  NeedNames ingredients;
  for (const FaultSpan& span : IngredientsOfStorms(history)) {
    if (span.asked.position < last) ingredients.insert(span.fault);
  }
  if (!ingredients.empty()) context.ingredients = ListOfNames(ingredients);
  if (last == kNever && !AnomalyNamed(anomaly.name).Has(AnomalyInfo::kStaysDown)) {
    if (before.size() <= kMostNearFaults) context.near = context.faults;
    return context;
  }
  if (!latest.empty() && (near.empty() || last == kNever)) near = {latest};
  if (AnomalyNamed(anomaly.name).Has(AnomalyInfo::kStaysDown)) {
    const FaultSpan* const cause =
        FaultThatEndedService(history, TextAt(anomaly.detail, "node"), last);
    if (cause != nullptr) near = {NameWithShape(*cause)};
  }
  const FaultSpan* const own = FaultOfStaleNode(history, anomaly);
  if (own != nullptr && !near.contains(NameWithShape(*own))) near = {NameWithShape(*own)};
  context.near = ListOfNames(near);
  return context;
}

NeedNames NodesOfAnomaly(const History& history, const Anomaly& anomaly) {
  NeedNames nodes = {TextAt(anomaly.detail, "node")};
  for (const uint32_t index : anomaly.operations) {
    if (index < history.nodes().size()) nodes.emplace(history.node_names()[history.nodes()[index]]);
  }
  nodes.erase("");
  return nodes;
}

NeedNames FunctionsOnKeys(const History& history, const Anomaly& anomaly) {
  const auto& ops = history.operations();
  std::set<KeyId> keys;
  for (const uint32_t index : anomaly.operations) keys.insert(ops[index].key);
  const Position last = TimeOfAnomaly(history, anomaly).second;
  NeedNames functions;
  for (size_t i = 0; i < ops.size() && ops[i].call <= last; ++i) {
    const Operation& op = ops[i];
    if (op.outcome == Outcome::kFail || !keys.contains(op.key)) continue;
    const std::string& name = history.FunctionName(op.function);
    functions.insert(name);
    const auto races = [&](uint32_t index) {
      const Operation& cited = ops[index];
      return index != i && cited.key == op.key && cited.function == op.function &&
             cited.call < op.ret && op.call < cited.ret && cited.outcome == Outcome::kOk;
    };
    if (std::ranges::any_of(anomaly.operations, races)) functions.insert("racing-" + name);
  }
  return functions;
}

RequestsByScope RequestsOfRun(const RecordedRun& run) {
  const std::filesystem::path beside = run.directory / kBesideHistory;
  ApiRequests requests;
  if (run.workload && run.workload->HasRequests()) {
    requests = RequestsOfHistory(run.history);
  } else if (std::ifstream(beside).peek() == '{') {
    requests = RequestsOfHistory(ReadHistory(beside));
  }
  RequestsByScope scopes;
  for (const ApiRequest& request : requests) {
    NeedNames& names = scopes[request.scope];
    // A file of requests need not name their kinds.
    if (request.kind != kBeginKind && request.kind != "request") names.insert(request.kind);
    names.insert(request.optional.begin(), request.optional.end());
  }
  return scopes;
}

NeedNames RequestsNeeded(const RequestsByScope& scopes, const Anomaly& anomaly) {
  const std::string paths = DumpJson(ListAt(anomaly.detail, "paths"));
  NeedNames all;
  std::optional<NeedNames> common;
  for (const auto& [scope, names] : scopes) {
    all.insert(names.begin(), names.end());
    if (!paths.contains(scope)) continue;
    if (!common) common = names;
    std::erase_if(*common, [&got = names](const std::string& name) { return !got.contains(name); });
  }
  return common.value_or(all);
}

/// Where each kind of fault first struck before `end`, the latest first.
std::vector<Position> FirstStrikesBefore(const History& history, Position end) {
  NeedNames kinds;
  std::vector<Position> strikes;
  for (const FaultSpan& span : history.course().faults) {
    if (span.asked.position >= end || span.refused || span.effective == false) continue;
    if (kinds.insert(span.fault).second) strikes.insert(strikes.begin(), span.asked.position);
  }
  return strikes;
}

/// A part of a history has no final reads, so it proves no loss and no divergence.
bool HoldsWhateverFollows(const std::string& checker, const Anomaly& anomaly) {
  using enum AnomalyInfo::Trait;
  const AnomalyInfo info = AnomalyNamed(anomaly.name);
  return CheckNamed(checker).Has(CheckInfo::kPerKey) ||
         (info.Has(kStale | kPhenomenon | kForeignValue) && !info.Has(kLoss | kMayConverge));
}

}  // namespace

std::pair<Position, Position> TimeOfAnomaly(const History& history, const Anomaly& anomaly) {
  if (anomaly.detail.contains("event") && anomaly.operations.empty()) {
    const auto event = static_cast<Position>(CountAt(anomaly.detail, "event"));
    return {event, event};
  }
  if (anomaly.operations.empty() || anomaly.detail.contains("paths")) return {0, kNever};
  Position first = kNever, last = 0;
  for (const uint32_t index : anomaly.operations) {
    const Operation& op = history.operations()[index];
    first = std::min(first, op.call);
    last = std::max(last, op.ret == kNever ? op.call : op.ret);
  }
  return {first, last};
}

void AddNeeds(const RecordedRun& run, const Judges& judges, std::vector<CheckResult>* results) {
  const auto has_none = [](const CheckResult& result) { return result.anomalies.empty(); };
  if (std::ranges::all_of(*results, has_none)) return;
  const std::vector<FaultSpan>& spans = run.history.course().faults;
  const RequestsByScope scopes = RequestsOfRun(run);
  for (CheckResult& result : *results) {
    for (Anomaly& anomaly : result.anomalies) {
      if (!anomaly.detail.is_null() && !anomaly.detail.is_object()) continue;
      AnomalyContext context = FaultsNeeded(run.history, spans, anomaly);
      context.places = PlacesOfCauses(run.history, anomaly, PromisesFreshReads(judges));
      // The requests beside a workload keep off the data that its model judges.
      const bool of_model = !anomaly.operations.empty() && !anomaly.detail.contains("paths");
      if (!scopes.empty() && !of_model)
        context.requests = ListOfNames(RequestsNeeded(scopes, anomaly));
      context.nodes = ListOfNames(NodesOfAnomaly(run.history, anomaly));
      if (of_model) context.functions = ListOfNames(FunctionsOnKeys(run.history, anomaly));
      AddContext(context, &anomaly.detail["needs"]);
    }
  }
}

void AddEarlierAnomalies(const History& history, const Judges& judges, CheckResult* result) {
  const CheckerInfo* const checker = FindChecker(judges.checkers.front());
  if (checker == nullptr || (judges.own && judges.own->HasOwnCheck())) return;
  if (result->verdict != Verdict::kInvalid || result->anomalies.empty()) return;
  const auto end_of = [&](const Anomaly& one) { return TimeOfAnomaly(history, one).second; };
  const Position listed = end_of(*std::ranges::min_element(result->anomalies, {}, end_of));
  std::optional<Anomaly> earliest;
  for (const Position strike : FirstStrikesBefore(history, listed)) {
    History part = history;
    HistoryEditor(&part).CutAt(strike);
    std::vector<Anomaly> found = RunChecker(*checker, part, judges.options).anomalies;
    std::erase_if(found,
                  [&](const auto& one) { return !HoldsWhateverFollows(checker->name, one); });
    if (found.empty()) break;
    earliest = *std::ranges::min_element(found, {}, end_of);
  }
  if (!earliest || end_of(*earliest) >= listed) return;
  result->anomalies.insert(result->anomalies.begin(), std::move(*earliest));
  result->anomaly_count = std::max<uint64_t>(result->anomaly_count, result->anomalies.size());
}

}  // namespace cleave
