// See leader_storm.h.
#include "nemesis/leaders/leader_storm.h"

#include "harness/base/json_at.h"
#include "harness/base/suggest.h"
#include "harness/base/words.h"
#include "harness/run/live/store_view.h"
#include "nemesis/choice.h"
#include "nemesis/drawing_fault.h"
#include "nemesis/leaders/drawn_rounds.h"
#include "nemesis/leaders/script.h"
#include "nemesis/storm_names.h"

namespace cleave {
namespace {

constexpr int kFewestNodesOfStorm = 3;
constexpr char kTooFewForStorm[] = "this storm needs three or more nodes that take requests";

class LeaderStorm : public DrawingFault {
 public:
  asio::awaitable<Json> Choose(FaultContext& context, Json parameters) override {
    RequireMembers(parameters,
                   {"shape", "seed", "timeout-ms", "rounds", "without", "blackouts", kDrawnCourse});
    if (context.StoreNodes() < kFewestNodesOfStorm) throw FaultError(kTooFewForStorm);
    const LeaderStormStage* const stage = context.leader_storm;
    if (!parameters.contains("seed") && stage != nullptr && stage->slow_disks) {
      parameters.emplace("blackouts", true);
    }
    CompleteNumber(kSeedNumber, context.random, &parameters);
    if (parameters.contains("timeout-ms")) {
      CompleteNumber({"timeout-ms", 1, 1, 60'000}, context.random, &parameters);
    }
    std::set<std::string> without = ReadLeaderStorm(parameters).without;
    if (stage != nullptr) without.insert_range(stage->without);
    if (!without.empty()) parameters["without"] = without;
    co_return parameters;
  }

  asio::awaitable<void> Inject(FaultContext& context, const Json& parameters) override {
    const auto executor = co_await asio::this_coro::executor;
    if (context.leader_storm == nullptr) throw FaultError("this storm needs the clients of a test");
    co_await context.view->groups().Ask();
    if (NodesOfStorm(context).size() < kFewestNodesOfStorm) throw FaultError(kTooFewForStorm);
    const std::chrono::milliseconds timeout(CountAt(parameters, "timeout-ms"));
    script_ =
        std::make_unique<LeaderScript>(context, executor, ReadLeaderStorm(parameters), timeout);
    std::vector<Link> links;
    for (const int from : script_->nodes()) {
      for (const int to : script_->nodes()) {
        if (from != to) links.emplace_back(from, to);
      }
    }
    Network& network = context.cluster.network();
    before_ = network.DisturbedPackets(Disturbance::kGate);
    network.Disturb({.kind = Disturbance::kGate, .gate = script_->links()}, links);
    script_->Begin();
  }

  asio::awaitable<void> Heal(FaultContext& context) override {
    context.cluster.network().Disturb({.kind = Disturbance::kGate}, {});
    if (script_) co_await script_->End();
  }

  asio::awaitable<Evidence> Observe(FaultContext& context) override {
    const Network& network = context.cluster.network();
    Evidence evidence = Evidence::object();
    if (network.DisturbedLinks(Disturbance::kGate).empty()) evidence["healed"] = true;
    if (!script_) co_return evidence;
    const uint64_t held = network.DisturbedPackets(Disturbance::kGate) - before_;
    script_->AddEvidence(&evidence);
    evidence["held"] = held;
    std::string why = script_->WhyNoEffect();
    if (why.empty() && held == 0) why = "the nodes sent each other nothing";
    if (why.empty()) evidence["effective"] = true;
    if (!why.empty() && evidence.contains("healed")) evidence["why"] = why;
    co_return evidence;
  }

  Json TakeDrawn() override { return script_ ? ToJson(script_->TakeDrawn()) : Json(); }

 private:
  std::unique_ptr<LeaderScript> script_;
  uint64_t before_ = 0;  // packets that earlier storms have held
};

}  // namespace

std::set<std::string> ReadStormWithout(const Json& parameters) {
  std::set<std::string> without;
  const std::vector<std::string> known(kStormIngredients.begin(), kStormIngredients.end());
  for (const Json& item : At(parameters, "without")) {
    const std::string word = item.is_string() ? item.get<std::string>() : DumpJson(item);
    if (!std::ranges::contains(known, word)) {
      throw FaultError(UnknownWord("ingredient of a storm", word, known));
    }
    without.insert(word);
  }
  return without;
}

LeaderStormPlan ReadLeaderStorm(const Json& parameters) {
  LeaderStormPlan plan = {.seed = CountAt(parameters, "seed"),
                          .snapshots = TextAt(parameters, "shape") == kSnapshotsStorm};
  plan.without = ReadStormWithout(parameters);
  const Json& blackouts = At(parameters, "blackouts");
  if (!blackouts.is_null() && !blackouts.is_boolean()) {
    throw FaultError(R"("blackouts" must be true or false)");
  }
  plan.blackouts = blackouts == true;
  const Json& rounds = At(parameters, "rounds");
  for (const Json& number : rounds) {
    if (!rounds.is_array() || !number.is_number_integer() || number < 1) {
      throw FaultError(R"("rounds" must list the numbers of rounds, such as [17, 18])");
    }
    plan.rounds.push_back(number);
  }
  try {
    plan.drawn = ReadDrawnRounds(At(parameters, kDrawnCourse));
  } catch (const UsageError& error) {
    throw FaultError(error.what());
  }
  return plan;
}

void KeepOnlyRounds(const std::vector<int64_t>& numbers, Json* parameters) {
  (*parameters)["rounds"] = numbers;
  DrawnRounds drawn = ReadDrawnRounds(TakeMember(kDrawnCourse, parameters));
  std::erase_if(drawn, [&numbers](const auto& entry) {
    return !std::ranges::contains(numbers, entry.second.number);
  });
  if (!drawn.empty()) (*parameters)[kDrawnCourse] = ToJson(drawn);
}

std::unique_ptr<Fault> NewLeaderStorm() { return std::make_unique<LeaderStorm>(); }

}  // namespace cleave
