// See strike_storm.h. The evidence counts the holds that a packet has waited for, the answers that
// were dropped, the pauses in which a process was seen stopped, and the crashes.
#include "nemesis/strikes/strike_storm.h"

#include "harness/base/json_at.h"
#include "harness/base/suggest.h"
#include "nemesis/choice.h"
#include "nemesis/drawing_fault.h"
#include "nemesis/leaders/leader_storm.h"
#include "nemesis/registry.h"
#include "nemesis/storm_names.h"
#include "nemesis/strikes/strike_script.h"

namespace cleave {
namespace {

class StrikeStorm : public DrawingFault {
 public:
  asio::awaitable<Json> Choose(FaultContext& context, Json parameters) override {
    if (const std::string shape = TextAt(parameters, "shape"); shape != kStrikesStorm) {
      throw FaultError(UnknownWord("selector of fault storm", shape, FindFault(kStorm)->shapes));
    }
    RequireMembers(parameters, {"shape", "seed", "without", kDrawnCourse});
    CompleteNumber(kSeedNumber, context.random, &parameters);
    try {
      ReadRequestFaults(At(parameters, kDrawnCourse), context.StoreNodes());
    } catch (const UsageError& error) {
      throw FaultError(error.what());
    }
    std::set<std::string> without = ReadStormWithout(parameters);
    if (const StrikeStage* stage = context.strikes) {
      without.insert(stage->without.begin(), stage->without.end());
    }
    if (!without.empty()) parameters["without"] = without;
    co_return parameters;
  }

  asio::awaitable<void> Inject(FaultContext& context, const Json& parameters) override {
    const auto executor = co_await asio::this_coro::executor;
    if (context.strikes == nullptr) throw FaultError("this storm needs the clients of a test");
    const StrikeSpace space = {.seed = CountAt(parameters, "seed"),
                               .without = ReadStormWithout(parameters)};
    script_ = std::make_shared<StrikeScript>(
        context, executor, this, space,
        ReadRequestFaults(At(parameters, kDrawnCourse), context.StoreNodes()));
    const std::set<Link> links = RequestFault().Links(context.StoreNodes());
    context.cluster.network().Disturb({.kind = Disturbance::kGate, .gate = script_->gate()},
                                      std::vector(links.begin(), links.end()));
    over_ = false;
    script_->Begin();
  }

  asio::awaitable<void> Heal(FaultContext& context) override {
    context.cluster.network().Disturb({.kind = Disturbance::kGate}, {});
    if (script_) co_await script_->End();
    over_ = true;
  }

  asio::awaitable<Evidence> Observe(FaultContext& context) override {
    Evidence evidence = Evidence::object();
    if (script_) script_->AddEvidence(&evidence);
    const Network& network = context.cluster.network();
    if (over_) evidence["healed"] = network.DisturbedLinks(Disturbance::kGate).empty();
    co_return evidence;
  }

  Json TakeDrawn() override {
    return script_ && !script_->drawn().empty() ? ToJson(script_->drawn()) : Json();
  }

 private:
  std::shared_ptr<StrikeScript> script_;
  bool over_ = true;
};

}  // namespace

std::unique_ptr<Fault> NewStrikeStorm() { return std::make_unique<StrikeStorm>(); }

}  // namespace cleave
