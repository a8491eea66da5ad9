// See final_reads.h.
#include "checkers/final_reads.h"

#include <algorithm>

#include "harness/history/convergence.h"

namespace cleave {

bool IsEventual(const CheckOptions& options) {
  return std::ranges::any_of(options.consistency_models, OnlyConverges);
}

bool MarksFinalReads(const History& history) {
  return std::ranges::any_of(history.operations(), [](const Operation& op) { return op.final; });
}

std::vector<uint32_t> FinalReads(const History& history, std::span<const uint32_t> operations,
                                 bool marks, Position phase) {
  boost::unordered_flat_map<int32_t, uint32_t> last;  // by process
  Position updated = 0;
  for (const uint32_t i : operations) {
    const Operation& op = history.operations()[i];
    last[op.process] = i;
    if (op.function != kRead) updated = std::max(updated, op.ret == kNever ? op.call : op.ret);
  }
  std::vector<uint32_t> reads;
  for (const uint32_t i : operations) {
    const Operation& op = history.operations()[i];
    if (op.function != kRead || op.outcome != Outcome::kOk || op.output == kNoValue) continue;
    const bool unmarked = last[op.process] == i && op.call >= updated;
    if (phase != kNever ? op.call > phase : marks ? op.final : unmarked) reads.push_back(i);
  }
  return phase == kNever ? reads : LastOfEachReplica(history, reads);
}

std::vector<uint32_t> LastOfEachReplica(const History& history, std::span<const uint32_t> reads) {
  std::vector<uint32_t> kept;
  LastReads last(history);
  for (size_t i = reads.size(); i-- > 0;) {
    if (last.IsLast(reads[i])) kept.push_back(reads[i]);
  }
  std::ranges::reverse(kept);
  return kept;
}

int64_t TimeBetween(const History& history, uint32_t first, uint32_t last) {
  const int64_t from = history.times()[first].ret, to = history.times()[last].call;
  return from >= 0 && to >= from ? to - from : 0;
}

bool HadTimeToConverge(const History& history, uint32_t first, uint32_t last) {
  return TimeBetween(history, first, last) >= kConvergenceTime;
}

int64_t ReplicaOf(const History& history, uint32_t operation) {
  constexpr int64_t kFirstNode = int64_t{1} << 32;  // above all processes
  const uint16_t node = history.nodes()[operation];
  return node == 0 ? history.operations()[operation].process : kFirstNode + node;
}

std::vector<ReplicaReads> ReadsOfReplicas(const History& history, std::span<const uint32_t> reads,
                                          Position begin) {
  std::vector<ReplicaReads> replicas;
  boost::unordered_flat_map<uint16_t, size_t> places;  // by node
  for (const uint32_t read : reads) {
    const uint16_t node = history.nodes()[read];
    if (node == 0 || history.operations()[read].call < begin) continue;
    const auto [place, fresh] = places.try_emplace(node, replicas.size());
    if (fresh) replicas.push_back({read, read});
    replicas[place->second].last = read;
  }
  return replicas;
}

}  // namespace cleave
