// damage: kills a node and damages one of its files; healing starts the server on what is left. If
// the server refuses that, it gets the file back as it was. The evidence compares the file with a
// copy from before. Invariant: unless a strike goes "beyond-quorum", only a minority of each
// replica group is ever damaged during a run, so that the others have a good copy of all data.
#include <algorithm>
#include <set>

#include "harness/base/words.h"
#include "harness/run/faults/file_damage.h"
#include "harness/run/nodes/listeners.h"
#include "harness/run/nodes/on_node.h"
#include "nemesis/choice.h"
#include "nemesis/faults.h"
#include "nemesis/process/kill_first.h"

namespace cleave {
namespace {

/// How long a server that listens may take to find the damage and to end.
constexpr std::chrono::seconds kJudgementTime{5};
/// For all nodes together, and well within the time of an operation of the nemesis.
constexpr std::chrono::seconds kLongestStart{45};

constexpr std::string_view kBeyondQuorum = "beyond-quorum";

/// Turns {"shape": "flip-beyond-quorum"} into {"kind": "flip", "beyond-quorum": true}.
void TakeShape(Json* parameters) {
  if (!parameters->contains("shape")) return;
  const Json word = (*parameters)["shape"];
  const auto& known = DamageShapes();
  if (!word.is_string() || std::count(known.begin(), known.end(), word.get<std::string>()) == 0) {
    throw FaultError("there is no selector " + DumpJson(word) + ": " + Join(known));
  }
  parameters->erase("shape");
  std::string shape = word;
  if (shape.ends_with(kBeyondQuorum)) {
    (*parameters)[std::string(kBeyondQuorum)] = true;
    shape.resize(shape.size() - kBeyondQuorum.size());
    if (!shape.empty()) shape.pop_back();  // the hyphen
  }
  if (!shape.empty()) (*parameters)["kind"] = shape;
}

class Damage : public KillFirst {
 public:
  Damage() : KillFirst("damaged") {}

  asio::awaitable<Json> Choose(FaultContext& context, Json parameters) override {
    if (parameters.is_null()) parameters = Json::object();
    RequireMembers(parameters, {"shape", "kind", "nodes", kBeyondQuorum, "file", "offset", "bit",
                                "to", "bytes"});
    TakeShape(&parameters);
    ChooseNode(context, &parameters);
    const std::string chosen = parameters["nodes"][0];
    Node& node = FindNode(context.cluster, chosen);
    Json& kind = parameters["kind"];
    if (kind.is_null()) {
      // Without an older copy there is nothing to put back.
      const size_t kinds = DamageKinds().size() - (damaged_.contains(chosen) ? 0 : 1);
      kind = DamageKinds()[context.random.Below(kinds)];
    }
    if (!kind.is_string() ||
        std::count(DamageKinds().begin(), DamageKinds().end(), kind.get<std::string>()) == 0) {
      throw FaultError("there is no kind of damage " + DumpJson(kind) + ": " + Join(DamageKinds()));
    }
    try {
      co_return co_await ChooseDamageOn(node, parameters, context.random.Next());
    } catch (const std::runtime_error& error) {
      throw FaultError(error.what());
    }
  }

  asio::awaitable<void> Inject(FaultContext& context, const Json& parameters) override {
    refused_.clear();
    file_ = parameters.value("file", "");
    for (const auto& node : context.cluster.nodes()) {
      size_t& ports = ports_[node->name()];
      ports = std::max(ports, ListenersOf(*node).size());
    }
    return KillFirst::Inject(context, parameters);
  }

  asio::awaitable<void> Heal(FaultContext& context) override {
    try {
      co_await KillFirst::Heal(context);
    } catch (const std::exception&) {  // the damage may be the reason
    }
    const auto began = std::chrono::steady_clock::now();
    for (const auto& [name, damage] : struck().items()) {
      Node& node = FindNode(context.cluster, name);
      const Trial trial = {&node, file_, Differs(damage), context.holds.Held(node), began};
      const ServerHolds::Preparation judge = [this, &context, trial] {
        return UndoIfRefused(context, trial);
      };
      co_await context.holds.Start(context.target, node, judge);
    }
    co_await KillFirst::Heal(context);  // now every server can start
  }

  asio::awaitable<Evidence> Observe(FaultContext& context) override {
    Evidence evidence = co_await KillFirst::Observe(context);
    if (injected()) {
      const bool differ = std::all_of(struck().begin(), struck().end(), Differs);
      evidence["effective"] = evidence["gone"] == true && !struck().empty() && differ;
      co_return evidence;
    }
    if (!refused_.empty()) evidence["refused"] = refused_;
    if (!lasting_.empty()) evidence["lasting"] = lasting_;
    co_return evidence;
  }

 private:
  /// A server's first start on a damaged file.
  struct Trial {
    Node* node;
    std::string file;
    bool differs;
    bool postponed;  // by another fault, so the server has not been started yet
    std::chrono::steady_clock::time_point began;
  };

  asio::awaitable<void> UndoIfRefused(FaultContext& context, Trial trial) {
    Node& node = *trial.node;
    if (trial.postponed) trial.began = std::chrono::steady_clock::now();
    try {
      if (trial.postponed && !node.Running()) co_await context.target.Start(node);
    } catch (const std::exception& error) {
      refused_[node.name()] = error.what();
    }
    co_await AwaitJudgement(context, node, trial.began + kLongestStart);
    if (node.Running() && trial.differs) lasting_.insert(node.name());
    if (node.Running()) co_return;
    if (!refused_.contains(node.name())) refused_[node.name()] = node.ExitDescription();
    co_await UndoDamageOn(node, trial.file);
  }

  /// A server goes on with the file if it answers. Another fault may keep it from that, so it is
  /// enough if it has opened its ports again, and does not end soon after.
  asio::awaitable<void> AwaitJudgement(FaultContext& context, Node& node,
                                       std::chrono::steady_clock::time_point end) {
    for (bool ready = false, listened = false; !ready && !listened && node.Running();) {
      listened = !node.site().remote && ListenersOf(node).size() >= ports_[node.name()];
      ready = co_await AwaitReady(context.target, node, kJudgementTime);
      if (std::chrono::steady_clock::now() + kJudgementTime > end) break;
    }
  }

  /// Whether the file of a node differs from what it was.
  static bool Differs(const Json& damage) { return !damage["differs-at"].is_null(); }

  /// Chooses one of the nodes that may be damaged, unless the parameters name some.
  void ChooseNode(FaultContext& context, Json* parameters) const {
    const int n = static_cast<int>(context.cluster.nodes().size());
    const Json beyond = parameters->value(std::string(kBeyondQuorum), Json(false));
    if (!beyond.is_boolean()) throw FaultError("\"beyond-quorum\" must be true or false");
    const StoreShape shape = ShapeOfStore(context);
    const auto allowed = [&](std::set<std::string> nodes) {
      nodes.insert(damaged_.begin(), damaged_.end());
      const auto loses_only_copy = [&nodes](const ReplicaGroup& group) {
        return group.Among(nodes) == group.size();
      };
      return beyond == true || nodes.size() == damaged_.size() ||
             (FitsEachGroup(shape, nodes) && std::ranges::none_of(shape.groups, loses_only_copy));
    };
    if (n == 1 && beyond != true) {
      throw FaultError(
          "damage would leave a single node without a good copy of its data; "
          "--beyond-quorum allows that, or in a schedule \"beyond-quorum\": true in the value");
    }
    const std::string hint = R"(; "beyond-quorum": true allows that)";
    if (!parameters->contains("nodes")) {
      std::vector<int> order = ShuffledNodes(context);
      std::erase_if(order, [&](int i) { return !allowed({context.cluster.nodes()[i]->name()}); });
      if (order.empty()) throw FaultError("no node's data has a good copy elsewhere" + hint);
      order.resize(1);
      (*parameters)["nodes"] = NodeNames(context.cluster, order);
    }
    std::set<std::string> nodes;
    for (int node : NodesFromJson(context.cluster, (*parameters)["nodes"], "nodes")) {
      nodes.insert(context.cluster.nodes()[node]->name());
    }
    if (nodes.empty()) throw FaultError("\"nodes\" is empty: name at least one node");
    if (allowed(nodes)) return;
    const std::string most =
        shape.grouped() ? "a minority of a replica group"
                        : std::to_string(LargestMinority(context.StoreNodes())) + " nodes";
    throw FaultError("damage of more than " + most +
                     " in a run could leave data without a good copy" + hint);
  }

  asio::awaitable<Json> Strike(Node& node, const Json& parameters) override {
    if (!LiveProcesses(node).empty()) throw FaultError(node.name() + " still runs");
    if (file_.empty()) throw FaultError(node.name() + " has no files to damage");
    damaged_.insert(node.name());
    return DamageOn(node, parameters);
  }

  std::set<std::string> damaged_;               // during the whole run
  std::string file_;                            // of the last Inject, in the data directory
  std::map<std::string, std::string> refused_;  // how the server ended on the damaged file
  std::map<std::string, size_t> ports_;         // the most on which each node has listened
  std::set<std::string> lasting_;               // nodes that went on with a damaged file
};

}  // namespace

std::unique_ptr<Fault> MakeDamage() { return std::make_unique<Damage>(); }

const std::vector<std::string>& DamageShapes() {
  static const std::vector<std::string> kShapes = [] {
    std::vector<std::string> shapes = DamageKinds();
    for (const std::string& shape : DamageShapesBeyondQuorum()) shapes.push_back(shape);
    return shapes;
  }();
  return kShapes;
}

const std::vector<std::string>& DamageShapesBeyondQuorum() {
  static const std::vector<std::string> kShapes = [] {
    std::vector<std::string> shapes = {std::string(kBeyondQuorum)};
    for (const std::string& kind : DamageKinds()) {
      shapes.push_back(kind + "-" + std::string(kBeyondQuorum));
    }
    return shapes;
  }();
  return kShapes;
}

}  // namespace cleave
