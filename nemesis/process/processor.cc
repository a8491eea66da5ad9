// cpu: lets the processes of chosen nodes run only for a share of the time, like those of a machine
// whose owner sold its processors twice. The evidence is how often a process could run when
// somebody looked, and the processor time that the processes used.
#include <algorithm>
#include <cmath>

#include "harness/run/asio.h"
#include "nemesis/choice.h"
#include "nemesis/faults.h"
#include "nemesis/settle.h"

namespace cleave {
namespace {

constexpr Number kPercent = {"percent", 5, 50, 99};
constexpr std::chrono::milliseconds kLookTime{1000};

double Rounded(double number) { return std::round(number * 10) / 10; }

class Processor : public Fault {
 public:
  asio::awaitable<Json> Choose(FaultContext& context, Json parameters) override {
    if (parameters.is_null()) parameters = Json::object();
    RequireMembers(parameters, {"shape", "nodes", "instead-of", "percent"});
    Json percent = TakeMember(kPercent.name, &parameters);
    parameters = co_await ChooseNodes(context, std::move(parameters));
    parameters[kPercent.name] = std::move(percent);
    CompleteNumber(kPercent, context.random, &parameters);
    co_return parameters;
  }

  asio::awaitable<void> Inject(FaultContext& context, const Json& parameters) override {
    asked_ = parameters["percent"].get<double>() / 100;
    injected_ = true;
    limited_.clear();
    for (int index : NodesFromJson(context.cluster, parameters["nodes"], "nodes")) {
      Node& node = *context.cluster.nodes()[index];
      limited_.push_back(node.name());
      node.LimitProcessor(asked_);
    }
    // Until somebody has looked, so that even a short fault has evidence.
    const std::function<bool()> looked = [&] { return Looked(context.cluster); };
    co_await PollCluster(context.cluster, looked, kLookTime);
  }

  asio::awaitable<void> Heal(FaultContext& context) override {
    injected_ = false;
    for (const std::string& name : limited_) FindNode(context.cluster, name).LimitProcessor(1);
    co_return;
  }

  asio::awaitable<Evidence> Observe(FaultContext& context) override {
    co_return injected_ ? Limited(context.cluster) : Free(context.cluster);
  }

 private:
  bool Looked(const Cluster& cluster) const {
    return std::all_of(limited_.begin(), limited_.end(), [&](const std::string& name) {
      const Node& node = FindNode(cluster, name);
      return node.MeasureProcessor().looks > 0 || LiveProcesses(node).empty();
    });
  }

  /// The looks are few after a short time, so they only have to agree roughly.
  Evidence Limited(const Cluster& cluster) const {
    Evidence evidence;
    evidence["asked-percent"] = Rounded(100 * asked_);
    bool agree = !limited_.empty();
    for (const std::string& name : limited_) {
      const ProcessorUse use = FindNode(cluster, name).MeasureProcessor();
      Json& seen = evidence["measured"][name];
      seen["looks"] = use.looks;
      if (use.looks > 0) seen["could-run-percent"] = Rounded(100 * use.could_run);
      seen["seconds"] = Rounded(std::chrono::duration<double>(use.time).count());
      seen["processor-seconds"] = std::chrono::duration<double>(use.used).count();
      agree = agree && use.looks > 0 && use.could_run <= (1 + asked_) / 2;
    }
    evidence["effective"] = agree;
    return evidence;
  }

  Evidence Free(const Cluster& cluster) const {
    Json stopped = Json::array();
    for (const std::string& name : limited_) {
      const Node& node = FindNode(cluster, name);
      if (!node.Paused() && HasStoppedProcess(node)) stopped.push_back(name);
    }
    Evidence evidence;
    evidence["stopped"] = stopped;
    evidence["healed"] = stopped.empty();
    return evidence;
  }

  std::vector<std::string> limited_;  // the nodes of the last Inject
  double asked_ = 1;                  // their share of the time
  bool injected_ = false;
};

}  // namespace

std::unique_ptr<Fault> MakeProcessor() { return std::make_unique<Processor>(); }

}  // namespace cleave
