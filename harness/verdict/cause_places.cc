// See cause_places.h.
#include "harness/verdict/cause_places.h"

#include <algorithm>

#include "checkers/run/write_times.h"
#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/history/anomalies.h"
#include "harness/history/faults/storm_steps.h"
#include "harness/history/run_course.h"
#include "harness/record/cited_operations.h"
#include "harness/record/struck_faults.h"
#include "harness/verdict/other_keys.h"
#include "harness/verdict/write_fate.h"

namespace cleave {
namespace {

/// A leader that a fault has deposed may acknowledge writes until it hears of its successor. That
/// takes a moment. If it takes longer, the recorded leaders must show it.
bool FailoverWasOpenAt(const History& history, const FaultSpan& fault, uint32_t write) {
  constexpr int64_t kMoment = 2'000'000'000, kLongestFailover = 30'000'000'000;
  const int64_t call = history.times()[write].call;
  if (call <= fault.healed.time + kMoment) return true;
  if (call > fault.healed.time + kLongestFailover) return false;
  const Leaders& leaders = history.course().leaders;
  const std::string& node = history.node_names()[history.nodes()[write]];
  return std::ranges::any_of(leaders.named(), [&](const Leaders::Change& change) {
    const bool near =
        change.time > fault.asked.time && change.time < fault.healed.time + kLongestFailover;
    return near && (change.time > call || (!node.empty() && !leaders.Led(node, call)));
  });
}

/// The write of the value that `read` has returned, if it came before `write`. Otherwise `write`.
uint32_t SurvivingWrite(const History& history, uint32_t write, uint32_t read) {
  const auto ops = history.operations();
  for (uint32_t i = write; ops[read].function == kRead && i-- > 0;) {
    if (ops[i].key != ops[read].key || ops[i].outcome == Outcome::kFail) continue;
    const ValueId stored = ops[i].function == kDelete ? kNull : ValueStoredBy(history, ops[i]);
    if (stored == ops[read].output) return i;
  }
  return write;
}

/// A set's loss cites the last read, but the element may have been missing for long.
uint32_t FirstReadWithoutElement(const History& history, uint32_t add, uint32_t read) {
  const auto ops = history.operations();
  const ValueTable& values = history.values();
  for (uint32_t i = read; ops[add].function == kAdd && ops[i].call > ops[add].ret; --i) {
    const Operation& op = ops[i];
    if (op.key != ops[add].key || op.function != kRead || op.outcome != Outcome::kOk) continue;
    if (!values.IsList(op.output) ||
        std::ranges::contains(values.Elements(op.output), ops[add].input))
      break;
    read = i;
  }
  return read;
}

FaultsByPlace FaultsAround(const History& history, uint32_t earlier_write, uint32_t write,
                           Position missed) {
  const auto ops = history.operations();
  FaultsByPlace faults = {{kBetweenPlace, {}}, {kFailoverPlace, {}}, {kEitherWritePlace, {}}};
  std::vector<FaultSpan> spans = FaultsAsStruck(history);
  spans.append_range(IngredientsOfStorms(history));
  for (const FaultSpan& fault : spans) {
    if (fault.asked.position > missed || fault.refused || fault.effective == false) continue;
    const std::string name = NameWithShape(fault);
    const bool between = fault.last() > ops[write].call;
    if (between) faults[kBetweenPlace].insert(name);
    for (const std::string& node : fault.nodes) {
      if (between && fault.roles && fault.roles->contains(node))
        faults[kBetweenPlace].insert(FaultOfRole(fault.fault, fault.roles->at(node)));
    }
    if (between || FailoverWasOpenAt(history, fault, write)) faults[kFailoverPlace].insert(name);
    if (fault.last() > ops[earlier_write].call) faults[kEitherWritePlace].insert(name);
  }
  return faults;
}

}  // namespace

std::string NameWithShape(const FaultSpan& span) {
  const std::string shape = TextAt(span.parameters, "shape");
  return shape.empty() ? span.fault : Format("{}:{}", span.fault, shape);
}

std::set<FaultsByPlace> PlacesOfCauses(const History& history, const Anomaly& anomaly,
                                       bool fresh_reads) {
  // The operations that the audit cites are mere hints.
  if (anomaly.operations.size() < 2 || anomaly.detail.contains("paths")) return {};
  const auto ops = history.operations();
  const auto [first, last] = std::ranges::minmax(anomaly.operations);
  const AnomalyInfo info = AnomalyNamed(anomaly.name);
  const bool misses = info.Has(AnomalyInfo::kLoss | AnomalyInfo::kStale | AnomalyInfo::kProvenLate);
  if (!misses && !WriteFilter(history).Acknowledged(ops[first])) return {};

  uint32_t write = first;
  Position missed = 0;
  for (const uint32_t i : anomaly.operations) missed = std::max(missed, ops[i].ret);
  if (const auto fate = FateOfMissedWrite(history, anomaly, history.course().faults)) {
    write = fate->write;
    if (fresh_reads || fate->record) missed = ops[fate->miss].ret;
  } else if (fresh_reads && info.Has(AnomalyInfo::kGone)) {
    missed = ops[FirstReadWithoutElement(history, first, last)].ret;
  }
  std::set<FaultsByPlace> places = {
      FaultsAround(history, SurvivingWrite(history, write, last), write, missed)};
  if (!anomaly.detail.contains(kLatestLostWrite)) return places;
  if (const auto latest = OperationAt(history, CountAt(anomaly.detail, kLatestLostWrite))) {
    places.insert(FaultsAround(history, first, *latest, kNever));
  }
  return places;
}

}  // namespace cleave
