// Records if the sequences that wait for a snapshot have caused none that Cleave could see.
#include "harness/base/json_at.h"
#include "harness/cluster/local_node.h"
#include "harness/controller/parts/parts.h"
#include "nemesis/sequences/sequence_guide.h"
#include "nemesis/sequences/sequences.h"

namespace cleave {
namespace {

class SnapshotWatch : public RunPart {
 public:
  SnapshotWatch(const LiveRun& run, std::set<std::string> sequences)
      : run_(run), sequences_(std::move(sequences)) {}

  void ServerStarts(const Node& node, const Program&) override {
    if (signs_) signs_->Restarts(node);
  }

  void Take(const Event& event, RunPhase phase) override {
    constexpr int64_t kBetweenLooks = 250 * kMillisecond;
    if (seen_ || phase != RunPhase::kMain) return;
    // Each of these sequences begins with the fault that takes its node away.
    const bool begins = event.process == kNemesis && event.type == EventType::kInvoke &&
                        run_.nemesis.HealOps().empty();
    if (!begins && event.time < looked_ + kBetweenLooks) return;
    looked_ = event.time;
    seen_ = signs_ && signs_->Seen();
    if (begins) signs_.emplace(NodesWithClients(run_.setup), sources_);
  }

  void TakeMark(const Event& event) override {
    if (event.f != kSequenceEvent) return;
    const std::string name = TextAt(event.value, "played");
    if (sequences_.contains(name)) played_.insert(name);
  }

  asio::awaitable<void> AfterFaults() override {
    const std::set<std::string> played = std::exchange(played_, {});
    if (played.empty() || seen_ || (signs_ && signs_->Seen())) co_return;
    run_.setup.mark(kNoSnapshotEvent, {{"sequences", played}});
  }

 private:
  const LiveRun& run_;
  const std::set<std::string> sequences_;
  const SnapshotSources sources_ = SnapshotSourcesOf(*run_.plan.target);
  std::optional<SnapshotSigns> signs_;
  std::set<std::string> played_;
  int64_t looked_ = 0;
  bool seen_ = false;
};

}  // namespace

SnapshotSources SnapshotSourcesOf(const TargetInfo& target) {
  SnapshotSources sources;
  for (const RarePath& path : target.paths) {
    if (path.name == kSnapshotMarker && path.file.empty()) sources.marker = path.text;
  }
  sources.data = [](const Node& node) {
    const auto* local = dynamic_cast<const LocalNode*>(&node);
    return local != nullptr ? local->DataBelowDisk() : std::filesystem::path();
  };
  return sources;
}

void SetUpSnapshotWatch(const LiveRun& run) {
  const TestOptions& options = run.plan.options;
  const SequenceLimits limits = {options.nodes, options.nemesis, run.plan.target->avoid,
                                 run.plan.target->stack};
  std::set<std::string> names;
  for (const FaultSequence* sequence : ChooseSequences(options.sequences, limits)) {
    for (const Json& step : sequence->steps) {
      if (TextAt(step, "wait") == "snapshot") names.insert(sequence->name);
    }
  }
  if (!names.empty()) run.setup.parts.push_back(std::make_shared<SnapshotWatch>(run, names));
}

}  // namespace cleave
