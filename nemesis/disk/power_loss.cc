// power-loss: chosen nodes lose power at the same moment, and start again later. Their disks lose
// what was written and not synced. The evidence is that of a kill, and what each disk has lost.
#include "harness/run/nodes/on_node.h"
#include "harness/run/nodes/target_part.h"
#include "nemesis/choice.h"
#include "nemesis/faults.h"
#include "nemesis/process/kill_first.h"

namespace cleave {
namespace {

constexpr const char* kLost = "lost";
constexpr const char* kTorn = "torn";

/// Removes "strict" from the parameters, and from the end of their shape.
bool TakeStrict(Json* parameters) {
  const Json strict = TakeMember("strict", parameters);
  if (!strict.is_null() && !strict.is_boolean()) {
    throw FaultError("\"strict\" must be true or false, not " + DumpJson(strict));
  }
  const auto shape = parameters->find("shape");
  if (shape == parameters->end() || !shape->is_string()) return strict == true;
  const auto name = shape->get<std::string>();
  if (!name.ends_with(kStrictShape)) return strict == true;
  *shape = name.substr(0, name.size() - kStrictShape.size());
  return true;
}

/// Redis needs a repair after zeros in its log, which says nothing about the application beside it.
bool StrikesShippedRole(const FaultContext& context, const Json& parameters) {
  for (const TargetPart* part : context.target.parts()) {
    if (!context.target.Description().contains("roles") || part->target().described_store())
      continue;
    for (const Json& node : parameters.at("nodes")) {
      if (part->Has(FindNode(context.cluster, node))) return true;
    }
  }
  return false;
}

class PowerLossFault : public KillFirst {
 public:
  PowerLossFault() : KillFirst("lost", MakeKillByPower()) {}

  asio::awaitable<Json> Choose(FaultContext& context, Json parameters) override {
    if (parameters.is_null()) parameters = Json::object();
    Json unsynced = TakeMember("unsynced", &parameters), seed = TakeMember("seed", &parameters);
    const bool strict = TakeStrict(&parameters);
    const Json zeros = TakeMember("zeros", &parameters);
    if (!zeros.is_null() && !zeros.is_boolean()) {
      throw FaultError("\"zeros\" must be true or false, not " + DumpJson(zeros));
    }
    parameters = co_await KillFirst::Choose(context, std::move(parameters));
    if (zeros == false || StrikesShippedRole(context, parameters))
      parameters["zeros"] = zeros == true;
    if (strict) parameters["strict"] = true;
    if (unsynced.is_null()) unsynced = context.random.Chance(0.5) ? kLost : kTorn;
    if (unsynced != kLost && unsynced != kTorn) {
      throw FaultError("\"unsynced\" must be \"lost\" or \"torn\", not " + DumpJson(unsynced));
    }
    parameters["unsynced"] = unsynced;
    parameters["seed"] = std::move(seed);
    CompleteNumber(kSeedNumber, context.random, &parameters);
    co_return parameters;
  }

  asio::awaitable<void> Inject(FaultContext& context, const Json& parameters) override {
    epoch_ = context.epoch;
    more_ = Json::object();
    any_disk_used_ = met_data_ = false;
    co_await KillFirst::Inject(context, parameters);
    if (!met_data_) more_["met-data"] = false;
    if (!any_disk_used_) {
      more_["effective"] = false;
      more_["why"] =
          "the server had written nothing to its disk; if it keeps its data outside {data}, the "
          "target file needs \"private_files\": true";
    }
    if (!context.save_data) co_return;
    std::vector<Node*> nodes;
    for (const int index : NodesFromJson(context.cluster, parameters["nodes"], "nodes"))
      nodes.push_back(context.cluster.nodes()[index].get());
    more_.update(context.save_data(nodes));
  }

  asio::awaitable<Evidence> Observe(FaultContext& context) override {
    Evidence evidence = co_await KillFirst::Observe(context);
    if (injected()) evidence.update(more_);
    co_return evidence;
  }

 private:
  asio::awaitable<Json> Strike(Node& node, const Json& parameters) override {
    PowerLoss loss;
    loss.torn = parameters["unsynced"] == kTorn;
    loss.strict = parameters.value("strict", false);
    loss.zeros = parameters.value("zeros", true);
    loss.seed = Random::For(parameters["seed"].get<uint64_t>(), node.name()).Next();
    const LostData lost = co_await LosePowerOn(node, loss);
    if (!lost.destroyed.contains("unused")) any_disk_used_ = true;
    if (!lost.destroyed.contains("no-data")) met_data_ = true;
    if (lost.bytes + lost.names > 0 && lost.destroyed.is_object()) {
      Json& destroyed = more_["destroyed"][node.name()] = lost.destroyed;
      destroyed["at-ms"] =
          (std::chrono::steady_clock::now() - epoch_) / std::chrono::milliseconds(1);
    }
    Json shown = {{"bytes", lost.bytes}, {"files", lost.files}, {"names", lost.names}};
    co_return shown;
  }

  std::chrono::steady_clock::time_point epoch_;
  bool any_disk_used_ = false;      // otherwise the last strike was only a kill
  bool met_data_ = false;           // and not only what each start writes
  Evidence more_ = Json::object();  // what the last strike has destroyed, and its copy
};

}  // namespace

std::vector<std::string> StrictPowerLossShapes() {
  std::vector<std::string> shapes = NodeShapes();
  for (std::string& shape : shapes) shape += kStrictShape;
  return shapes;
}

std::vector<std::string> PowerLossShapes() {
  std::vector<std::string> shapes = StrictPowerLossShapes();
  shapes.insert(shapes.begin(), NodeShapes().begin(), NodeShapes().end());
  return shapes;
}

std::unique_ptr<Fault> MakePowerLoss() { return std::make_unique<PowerLossFault>(); }

}  // namespace cleave
