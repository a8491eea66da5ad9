// disk-full, disk-errors, disk-slow, disk-lies: the disks of chosen nodes fail their servers. Many
// servers end then, as they should, so healing also starts those that have ended. The evidence is
// how many operations the disk has refused or slowed.
#include "harness/run/nodes/on_node.h"
#include "harness/run/sleep.h"
#include "nemesis/choice.h"
#include "nemesis/faults.h"

namespace cleave {
namespace {

/// For so long, a server works on with whatever a full disk has left in its files.
constexpr std::chrono::milliseconds kTimeWithSpace(500);

struct Trouble {
  const char* counted;  // what the evidence calls the operations
  std::vector<Number> numbers;
};

const Trouble& TroubleOf(DiskTrouble::Kind kind) {
  static const Trouble kTroubles[DiskTrouble::kKinds] = {
      {"refused", {}},
      {"failed", {{"percent", 1, 20, 100}, kSeedNumber}},
      {"slowed", {{"ms", 1, 50, 10'000}}},
      {"not-synced", {}},
  };
  return kTroubles[kind];
}

class DiskFault : public Fault {
 public:
  explicit DiskFault(DiskTrouble::Kind kind) : kind_(kind), names_(TroubleOf(kind)) {}

  asio::awaitable<Json> Choose(FaultContext& context, Json parameters) override {
    if (parameters.is_null()) parameters = Json::object();
    Json numbers = Json::object();
    for (const Number& number : names_.numbers) {
      numbers[number.name] = TakeMember(number.name, &parameters);
      CompleteNumber(number, context.random, &numbers);
    }
    const Json files = TakeMember("files", &parameters);
    if (!files.is_null() && !files.is_string()) throw FaultError("\"files\" must be a string");
    Json switches = Json::object();
    for (const std::string name : {"restart", "keep-running"}) {
      const Json value = TakeMember(name.c_str(), &parameters);
      if (value.is_null()) continue;
      if (!value.is_boolean()) throw FaultError("\"" + name + "\" must be true or false");
      switches[name] = value;
    }
    parameters = co_await ChooseNodes(context, std::move(parameters));
    parameters.update(numbers);
    if (!files.is_null()) parameters["files"] = files;
    parameters.update(switches);
    co_return parameters;
  }

  asio::awaitable<void> Inject(FaultContext& context, const Json& parameters) override {
    DiskTrouble trouble;
    trouble.kind = kind_;
    trouble.share = parameters.value("percent", 100) / 100.0;
    trouble.slower = std::chrono::milliseconds(parameters.value("ms", 0));
    trouble.files = parameters.value("files", "");
    before_.clear();
    injected_ = true;
    keeps_running_ = parameters.value("keep-running", false);
    for (int index : NodesFromJson(context.cluster, parameters["nodes"], "nodes")) {
      Node& node = *context.cluster.nodes()[index];
      before_[node.name()] = node.DiskTroubles(kind_);
      trouble.seed = Random::For(parameters.value("seed", uint64_t{0}), node.name()).Next();
      node.TroubleDisk(trouble);
    }
    if (!parameters.value("restart", false)) co_return;
    // A server that has reserved its space may need no more for hours, but a start makes new files.
    for (const auto& [name, before] : before_) {
      co_await context.holds.Restart(context.target, FindNode(context.cluster, name), kGrace);
    }
  }

  asio::awaitable<void> Heal(FaultContext& context) override {
    injected_ = false;
    std::vector<Node*> nodes;
    nodes.reserve(before_.size());
    for (const auto& [name, before] : before_) nodes.push_back(&FindNode(context.cluster, name));
    for (Node* node : nodes) node->HealDisk(kind_);
    // Some servers refuse to work after a failed write until somebody starts them again.
    const bool full = kind_ == DiskTrouble::kFull;
    const bool failed = !keeps_running_ && (full || kind_ == DiskTrouble::kErrors);
    std::vector<Node*> due = nodes;
    std::erase_if(due, [&context](const Node* node) { return context.holds.Held(*node); });
    if (failed && context.before_restart && !due.empty()) co_await context.before_restart(due);
    if (failed && full && std::ranges::any_of(due, &Node::Running)) co_await Sleep(kTimeWithSpace);
    for (Node* node : nodes) {
      if (failed) co_await context.holds.Restart(context.target, *node, kGrace);
      if (!failed) co_await context.holds.Start(context.target, *node);
    }
  }

  asio::awaitable<Evidence> Observe(FaultContext& context) override {
    Evidence evidence;
    Json ended = Json::object();
    uint64_t sum = 0;
    for (const auto& [name, before] : before_) {
      Node& node = FindNode(context.cluster, name);
      const uint64_t struck = node.DiskTroubles(kind_) - before;
      evidence[names_.counted][name] = struck;
      sum += struck;
      if (!injected_ && context.holds.Owed(node)) {
        evidence[kLeftToOtherFault].push_back(name);
      } else if (!node.Running()) {
        ended[name] = node.ExitDescription();
      }
      // The disk also lists the failed reads that the kernel has hidden from the server.
      if (!injected_ || (struck == 0 && kind_ != DiskTrouble::kErrors)) continue;
      const Json calls = co_await StruckCallsOn(node, kind_);
      if (!calls.empty()) evidence["calls"][name] = calls;
    }
    if (!ended.empty()) evidence["ended"] = ended;
    if (!injected_) {
      evidence["healed"] = ended.empty();
    } else if (sum > 0) {
      evidence["effective"] = true;
    }
    co_return evidence;
  }

 private:
  const DiskTrouble::Kind kind_;
  const Trouble& names_;
  std::map<std::string, uint64_t> before_;  // by node: operations that were struck before
  bool injected_ = false, keeps_running_ = false;
};

}  // namespace

std::unique_ptr<Fault> MakeDiskTrouble(DiskTrouble::Kind kind) {
  return std::make_unique<DiskFault>(kind);
}

}  // namespace cleave
