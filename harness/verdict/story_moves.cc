// See story_moves.h.
#include "harness/verdict/story_moves.h"

#include <algorithm>

namespace cleave {
namespace {

/// Whether Cleave has named the key, or a disk outside its group has got it during the move.
bool TookKeyAlong(const StorySources& run, const WriteFate& fate, const ReplicaGroup& group,
                  const RecordedMove& move) {
  const History& history = run.history;
  const auto key = history.operations()[fate.write].key;
  if (!move.key.empty() && key != kNoKey) {
    const Json name = history.values().ToJson(history.keys()[key]);
    if (move.key == (name.is_string() ? name.get<std::string>() : DumpJson(name))) return true;
  }
  if (fate.record && move.key == fate.record->log) return true;
  if (group.name.empty() || run.disks.StepsOf(fate.write) == nullptr) return false;
  return std::ranges::any_of(*run.disks.StepsOf(fate.write), [&](const StepOnDisk& step) {
    return step.step == KeyStep::kWritten && !group.members.contains(step.node) &&
           move.begin <= step.time && step.time <= move.end;
  });
}

/// How well a move explains the miss. If its call failed, the store may have refused it, or it may
/// go on long after the call. So such a move comes last, unless its call outlasted the read.
enum class MoveWeight : uint8_t { kNone, kCallFailed, kBeforeRead, kFailedAfterRead, kUnderWay };

MoveWeight WeightOfMove(const RecordedMove& move, int64_t write, Times read) {
  using enum MoveWeight;
  if (move.begin > read.ret) return kNone;
  if (!move.succeeded)
    return move.begin <= read.call && move.end >= read.ret ? kFailedAfterRead : kCallFailed;
  return move.end >= read.call ? kUnderWay : move.end >= write ? kBeforeRead : kNone;
}

}  // namespace

std::vector<StoryStep> StepsOfMoves(const StorySources& run, const WriteFate& fate,
                                    const ReplicaGroup& group) {
  const int64_t write = run.history.times()[fate.write].call;
  const auto weight = [&](const RecordedMove& move) {
    return WeightOfMove(move, write, run.history.times()[fate.miss]);
  };
  const RecordedMove* best = nullptr;
  for (const RecordedMove& move : run.moves) {
    // A store that has moved a shard since is done with the moves whose calls had failed.
    if (move.succeeded && move.end < write) best = nullptr;
    if (weight(move) >= (best != nullptr ? weight(*best) : MoveWeight::kCallFailed)) best = &move;
  }
  if (best == nullptr) return {};
  const auto own = std::ranges::find_if(run.moves, [&](const RecordedMove& move) {
    return weight(move) >= std::min(MoveWeight::kBeforeRead, weight(*best)) && move.end >= write &&
           TookKeyAlong(run, fate, group, move);
  });
  std::vector<StoryStep> steps;
  if (own != run.moves.end()) {
    steps.push_back({own->begin, {own->node}, "fault", own->Words("The key's shard"), true});
    if (&*own == best) return steps;
  }
  const std::string what = TookKeyAlong(run, fate, group, *best) ? "The key's shard" : "A shard";
  const bool decides = steps.empty() || weight(*best) > MoveWeight::kBeforeRead;
  steps.push_back({best->begin, {best->node}, "fault", best->Words(what), decides});
  return steps;
}

}  // namespace cleave
