// See failover_record.h.
#include "harness/verdict/failover_record.h"

#include <algorithm>

#include "checkers/run/failovers.h"
#include "harness/base/json_at.h"
#include "harness/history/run_course.h"
#include "harness/run/generator.h"
#include "nemesis/registry.h"

namespace cleave {
namespace {

/// The nodes that the fault takes away entirely; none if it does something else.
NodeSet NodesTakenAway(const FaultSpan& span) {
  if (!span.begun || !span.stopped || span.failed || span.effective == false) return {};
  const Json& sides = ListAt(span.injected, "groups");
  if (span.fault == "partition") {
    if (sides.size() != 2 || At(span.injected, "one-way") == true) return {};
    NodeSet away;
    for (const Json& node : sides[sides[0].size() < sides[1].size() ? 0 : 1]) {
      if (node.is_string()) away.insert(node.get<std::string>());
    }
    return away;
  }
  const FaultInfo* const info = ResolveFault(span.fault, span.injected);
  if (info == nullptr || !info->Has(kEndsServers | kSilencesNodes)) return {};
  return {span.nodes.begin(), span.nodes.end()};
}

/// Whether another fault may have kept the remaining nodes from serving.
bool OtherFaultHinders(const FaultSpan& span, const NodeSet& away,
                       const std::vector<FaultSpan>& all, int64_t recovery_time) {
  return std::ranges::any_of(all, [&](const FaultSpan& other) {
    if (&other == &span || other.refused || other.asked.position > span.stopped.position) {
      return false;
    }
    if (other.last() > span.asked.position) return true;
    const FaultInfo* const info = ResolveFault(other.fault, other.injected);
    if (info == nullptr || info->Has(kLeavesDamage)) return true;
    const auto remains = [&away](const std::string& node) { return !away.contains(node); };
    return info->Has(kEndsServers) && std::ranges::any_of(other.nodes, remains) &&
           other.healed.time + recovery_time > span.stopped.time;
  });
}

struct WritesWithoutNodes {
  int64_t first_call = kNoTime, last_call = kNoTime, first_ok = INT64_MAX;
  bool took_server = true;  // Only nodes that are away had acknowledged the last writes before.
};

WritesWithoutNodes WritesDuringAbsence(const History& history, const WriteFilter& writes,
                                       const FaultSpan& span, const NodeSet& away) {
  constexpr int kWritesBefore = 10;
  WritesWithoutNodes seen;
  const auto ops = history.operations();
  const auto node = [&](size_t i) -> const std::string& {
    return history.node_names()[history.nodes()[i]];
  };
  const auto first = static_cast<size_t>(
      std::ranges::lower_bound(ops, span.begun.position, {}, &Operation::call) - ops.begin());
  int before = 0;
  for (size_t i = first; i-- > 0 && before < kWritesBefore;) {
    if (!writes.Acknowledged(ops[i]) || ops[i].ret > span.asked.position) continue;
    ++before;
    seen.took_server = seen.took_server && away.contains(node(i));
  }
  seen.took_server = seen.took_server && before == kWritesBefore;
  for (size_t i = first; i < ops.size() && ops[i].call < span.stopped.position; ++i) {
    if (away.contains(node(i))) continue;
    const auto [call, ret] = history.times()[i];
    if (writes.Served(i) && ops[i].ret < span.stopped.position) {
      seen.first_ok = std::min(seen.first_ok, ret);
    }
    Operation if_ok = ops[i];
    if_ok.outcome = Outcome::kOk;
    // A client that chooses its node may cling to one that is away.
    if (node(i).empty() || !writes.Acknowledged(if_ok)) continue;
    if (seen.first_call == kNoTime) seen.first_call = call;
    seen.last_call = call;
  }
  return seen;
}

}  // namespace

FailoverRecord RecordOfFailovers(const History& history, int nodes, int64_t recovery_time) {
  constexpr int64_t kTimesSlowest = 4;
  const Leaders& leaders = history.course().leaders;
  // The writes of one group say nothing of the majority of another.
  if (leaders.grouped()) return {};
  const std::vector<FaultSpan>& spans = history.course().faults;
  // Nodes outside the only group, such as routers, have no vote, but the store may need them.
  const StoreShape shape = history.course().shapes.Last();
  const bool declared = shape.source == StoreShape::kDeclared && shape.groups.size() == 1;
  if (declared) nodes = shape.groups[0].size();
  const WriteFilter writes(history);
  FailoverRecord record;
  std::set<NodeSet> spared;
  size_t most_away = 0;  // in a failover
  for (const FaultSpan& span : spans) {
    const NodeSet away = NodesTakenAway(span);
    if (away.empty() || std::cmp_greater(away.size(), MinorityOf(nodes))) continue;
    if (declared && shape.GroupWith(away) == nullptr) continue;
    const WritesWithoutNodes seen = WritesDuringAbsence(history, writes, span, away);
    if (seen.first_ok != INT64_MAX) {
      spared.insert(away);
      const auto led = [&](const std::string& node) { return leaders.Led(node, span.asked.time); };
      std::erase_if(record.stalled, [&away](const auto& one) { return one.away == away; });
      if (!seen.took_server && std::ranges::none_of(away, led)) continue;
      most_away = std::max(most_away, away.size());
      record.slowest = std::max(record.slowest, seen.first_ok - span.asked.time);
      record.stalled.clear();
      continue;
    }
    const int64_t asked_for = seen.last_call - seen.first_call;
    if (away.size() > most_away || asked_for < std::max(kSecond, kTimesSlowest * record.slowest) ||
        OtherFaultHinders(span, away, spans, recovery_time)) {
      continue;
    }
    record.stalled.push_back({away, span.begun, span.stopped, asked_for, spared.contains(away)});
  }
  return record;
}

}  // namespace cleave
