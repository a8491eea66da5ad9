// See storm.h. The evidence is which links go through the relay, how many rounds were played, and
// how many packets had to wait.
#include "nemesis/storm/storm.h"

#include <fstream>
#include <numeric>

#include "harness/base/words.h"
#include "nemesis/choice.h"
#include "nemesis/storm/extras.h"
#include "nemesis/storm/group_rounds.h"

namespace cleave {
namespace {

/// "n1|n2 n3" for sides, "n1>n2 n3>n1" for single links, "calm" or "silence".
std::string RoundInWords(const FaultContext& context, const std::vector<int>& members,
                         const StormRound& round) {
  const Cluster& cluster = context.cluster;
  const int nodes = context.StoreNodes();
  if (round.kind == StormRound::kCalm) return "calm";
  std::vector<std::string> links, sides[2];
  for (const int from : members) {
    const std::string& name = cluster.nodes()[from]->name();
    sides[round.open[members.front() * nodes + from] ? 0 : 1].push_back(name);
    for (const int to : members) {
      if (from == to || !round.open[from * nodes + to]) continue;
      links.push_back(name + ">" + cluster.nodes()[to]->name());
    }
  }
  if (round.kind == StormRound::kMajority) return Join(sides[0], " ") + "|" + Join(sides[1], " ");
  return links.empty() ? "silence" : "only " + Join(links, " ");
}

/// What hears of the rounds, on the run's own thread.
struct StormCourse {
  void Take(const StormRound& round) {
    const auto began = std::chrono::steady_clock::time_point(std::chrono::nanoseconds(round.began));
    const Json line = {{"time", std::chrono::nanoseconds(began - context.epoch).count()},
                       {"round", round.number},
                       {"links", RoundInWords(context, members, round)},
                       {"loudest", context.cluster.nodes()[round.loudest]->name()},
                       {"after-messages", round.messages}};
    file << DumpJson(line) << '\n';
    ++rounds;
    // Stalls lengthen the silences, and must not grow by their own effect.
    if (timeout == 0 || round.timeout < timeout) timeout = round.timeout;
    if (timeout > 0) context.store_timeout = timeout;
    cuts += round.cut_off;
    messages += round.messages;
    if (extras) extras->AtRound(round);
  }

  FaultContext& context;
  std::vector<int> members;  // whose links it switches
  std::shared_ptr<StormExtras> extras;
  std::ofstream file = {};
  int64_t rounds = 0, cuts = 0, messages = 0;
  int64_t timeout = 0;
  bool over = false;
};

class Storm : public Fault {
 public:
  asio::awaitable<Json> Choose(FaultContext& context, Json parameters) override {
    const std::vector<std::string> shapes = StormShapes();
    if (parameters.is_null()) parameters = Json::object();
    RequireMembers(parameters, {"shape", "seed", "timeout-ms"});
    if (context.StoreNodes() < 2) throw FaultError("a storm needs two nodes or more");
    if (!parameters.contains("shape")) parameters["shape"] = kPlainStorm;
    const std::string shape = parameters["shape"].is_string() ? parameters.value("shape", "") : "";
    if (!std::ranges::contains(shapes, shape)) {
      throw FaultError(UnknownWord("selector of fault storm", shape, shapes));
    }
    CompleteStormNumbers(context.random, &parameters);
    co_return parameters;
  }

  asio::awaitable<void> Inject(FaultContext& context, const Json& parameters) override {
    const auto executor = co_await asio::this_coro::executor;
    const std::string shape = parameters.value("shape", "");
    std::vector<int> members(context.StoreNodes());
    std::iota(members.begin(), members.end(), 0);
    if (GroupInTurn(context).size() > 1) KeepGroupInTurn(context, &members);
    const StormPlan plan = {.nodes = static_cast<int>(members.size()),
                            .seed = parameters.value("seed", uint64_t{0}),
                            .timeout = parameters.value("timeout-ms", int64_t{0}) * kMillisecond,
                            .chase = shape == kChaseStorm,
                            .expected_timeout = context.store_timeout};
    course_ = std::make_shared<StormCourse>(
        StormCourse{context, members, MakeStormExtras(shape, context, executor, plan.seed)});
    if (course_->extras) co_await course_->extras->Prepare();
    if (!context.directory.empty())
      course_->file.open(context.directory / kRoundsFile, std::ios::app);

    links_.clear();
    for (const int from : members) {
      for (const int to : members) {
        if (from != to) links_.emplace_back(from, to);
      }
    }
    const auto begins = [executor, weak = std::weak_ptr(course_)](const StormRound& round) {
      asio::post(executor, [weak, round] {
        const std::shared_ptr<StormCourse> course = weak.lock();
        if (course && !course->over) course->Take(round);
      });
    };
    Network& network = context.cluster.network();
    before_ = network.DisturbedPackets(Disturbance::kGate);
    const auto gate = std::make_shared<GroupRounds>(plan, members, context.StoreNodes(), begins);
    network.Disturb({.kind = Disturbance::kGate, .gate = gate}, links_);
  }

  asio::awaitable<void> Heal(FaultContext& context) override {
    context.cluster.network().Disturb({.kind = Disturbance::kGate}, {});
    if (!course_) co_return;
    course_->over = true;
    course_->file.close();
    if (course_->extras) co_await course_->extras->End();
  }

  asio::awaitable<Evidence> Observe(FaultContext& context) override {
    const Network& network = context.cluster.network();
    const std::vector<Link> links = network.DisturbedLinks(Disturbance::kGate);
    Evidence evidence = {{"healed", links.empty()}};
    if (!course_) co_return evidence;
    const uint64_t waited = network.DisturbedPackets(Disturbance::kGate) - before_;
    evidence["rounds"] = course_->rounds;
    evidence["cuts-of-loudest"] = course_->cuts;
    evidence["messages"] = course_->messages;
    evidence["held"] = waited;
    if (course_->extras) course_->extras->AddEvidence(&evidence);
    if (course_->over) co_return evidence;
    evidence.erase("healed");
    if (links != links_) evidence["effective"] = false;
    if (links == links_ && waited > 0 && course_->rounds > 0) evidence["effective"] = true;
    co_return evidence;
  }

 private:
  std::shared_ptr<StormCourse> course_;
  std::vector<Link> links_;
  uint64_t before_ = 0;  // packets that earlier storms have held
};

}  // namespace

void CompleteStormNumbers(Random& random, Json* parameters) {
  CompleteNumber(kSeedNumber, random, parameters);
  if (parameters->contains("timeout-ms")) {
    CompleteNumber({"timeout-ms", 1, 1, 60'000}, random, parameters);
  }
}

std::unique_ptr<Fault> MakeStorm() { return std::make_unique<Storm>(); }

}  // namespace cleave
