// See story_disks.h.
#include "harness/verdict/story_disks.h"

#include <algorithm>

#include "harness/base/format.h"
#include "harness/history/verdict_words.h"

namespace cleave {

std::vector<StoryStep> StepsOfDisks(const StorySources& run, const WriteFate& fate) {
  const std::vector<StepOnDisk>* all = run.disks.StepsOf(fate.write);
  if (all == nullptr) return {};
  const History& history = run.history;
  const std::string& writer = history.node_names()[history.nodes()[fate.write]];
  std::vector<StoryStep> steps;
  const auto ops = history.operations();
  uint32_t read = fate.write + 1;
  while (read < fate.miss && ops[read].key != ops[fate.write].key) ++read;
  for (auto one = all->begin(); one != all->end(); ++one) {
    if (one->time > history.times()[std::min(read, fate.miss)].call) continue;
    const auto same_file = [&](const StepOnDisk& other) {
      return other.node == one->node && other.file == one->file;
    };
    // The disk records only the first few files that get a key.
    if (one->step == KeyStep::kSynced && std::none_of(all->begin(), one, same_file))
      steps.push_back(
          {one->time, {one->node}, "disk", Format("{} synced it in `{}`.", one->node, one->file)});
    if (one->step != KeyStep::kWritten) continue;
    const auto next = std::find_if(one + 1, all->end(), same_file);
    const auto then = [&](KeyStep step) { return next != all->end() && next->step == step; };
    std::string text = Format("{} wrote it to `{}`", one->node, one->file);
    if (then(KeyStep::kSynced))
      text += Format(", and synced it {} later", Duration(next->time - one->time));
    steps.push_back({one->time,
                     {one->node},
                     "disk",
                     text + (then(KeyStep::kSynced) ? "." : ", without a sync.")});
    if (!then(KeyStep::kLost)) continue;
    const bool elsewhere = std::any_of(all->begin(), next, [&](const StepOnDisk& other) {
      return other.node == one->node && other.file != one->file;
    });
    const std::string place = elsewhere ? Format("`{}` on {}", one->file, one->node) : one->node;
    steps.push_back({next->time,
                     {one->node},
                     "loss",
                     Format("A power loss took it from {}.", place),
                     one->node == writer});
  }
  return steps;
}

}  // namespace cleave
