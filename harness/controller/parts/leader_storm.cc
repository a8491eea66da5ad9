// Lets a storm of leaders take the place of the clients, and finish its round before it ends.
// Other faults keep their own rhythm beside it, except while it must know what a majority can do.
#include "harness/base/json_at.h"
#include "harness/controller/parts/parts.h"
#include "harness/plan/plan_storm.h"
#include "harness/run/generators/generator_parts.h"
#include "nemesis/leaders/stage.h"
#include "nemesis/points/point_fault.h"
#include "nemesis/storm_names.h"

namespace cleave {
namespace {

constexpr int64_t kPollOfStorm = 50 * kMillisecond;
/// The longest tail, and what the machine bears if each client is a process.
constexpr int kWidthOfStorm = 50, kWidthWithProcesses = 4;

/// Passes on what `decide` makes of each step of a generator.
class StormFilter : public gen::Wrapper {
 public:
  enum Decision : uint8_t { kPass, kWait, kEnd };
  using Decide = std::function<Decision(const Step&, int64_t now)>;

  StormFilter(GeneratorPtr g, Decide decide) : Wrapper(std::move(g)), decide_(std::move(decide)) {}

  Step Next(const Context& context, const GeneratorPtr& self) const override {
    Step step = gen::Ask(g_, context);
    const Decision decision = decide_(step, context.time);
    if (decision == kWait) return gen::Pending(self, context.time + kPollOfStorm);
    if (decision == kEnd) return gen::Done();
    if (step.kind != Step::Kind::kDone) step.next = With(std::move(step.next));
    return step;
  }

 private:
  GeneratorPtr With(GeneratorPtr g) const override {
    return std::make_shared<StormFilter>(std::move(g), decide_);
  }

  const Decide decide_;
};

class LeaderStormPart : public RunPart {
 public:
  explicit LeaderStormPart(const LiveRun& run)
      : run_(run), stage_{run.setup.workload, run.plan.storm.without} {
    const TargetTraits& traits = run.setup.target.Traits();
    const bool cheap =
        !traits.users_client || traits.types_for_bursts.contains(stage_.workload.interface);
    stage_.width = cheap ? kWidthOfStorm : kWidthWithProcesses;
    stage_.recovery_time = std::chrono::nanoseconds(run.plan.options.recovery_time);
    stage_.snapshots = SnapshotSourcesOf(*run.plan.target);
    stage_.most_rounds = run.plan.options.rounds;
    stage_.disk_fails = [&fatal = run.nemesis.fatal()](const Node& node, bool failing) {
      if (!failing) return fatal.Heals(kErrorPoint, node.name());
      fatal.Starts(*FindFault(kErrorPoint), node.name(), {{"nodes", Json::array({node.name()})}});
    };
    stage_.hindered = [this] { return std::ranges::any_of(OtherFaults(), Hinders); };
    stage_.taken = [this](const Node& node) {
      return std::ranges::any_of(OtherFaults(), [&](const auto& one) { return Takes(one, node); });
    };
    stage_.other_faults = [this] {
      std::vector<std::string> words;
      for (const auto& [row, values] : OtherFaults()) {
        words.push_back(DescribeFault(row->name, *values));
      }
      return words;
    };
    stage_.slow_disks = std::ranges::contains(run.plan.faults, "disk-slow", &FaultInfo::name);
    stage_.blames = !HasAvoidedClock(run.plan);
    run.nemesis.context().leader_storm = &stage_;
  }

  /// The writes of other clients would undo the lengths of the logs that the storm has drawn.
  asio::awaitable<void> BeforeClients() override {
    stage_.start_time = std::chrono::steady_clock::now() - set_up_at_;
    GeneratorPtr& clients = run_.setup.workload.generator;
    clients = std::make_shared<StormFilter>(clients, [this](const Step&, int64_t) {
      return stage_.playing ? StormFilter::kWait : StormFilter::kPass;
    });
    const auto aims = [](const FaultInfo* fault) { return StrikesAtPoints(*fault); };
    if (std::ranges::none_of(run_.plan.storm.faults, aims)) co_return;
    const Json task = {{"do", "points"}};
    for (const auto& node : run_.setup.cluster.nodes()) {
      const Json points = co_await node->Perform(task);
      stage_.probed[node->name()] = ProbedFiles(points);
    }
  }

  GeneratorPtr WrapFaults(GeneratorPtr faults) override {
    return std::make_shared<StormFilter>(std::move(faults), [this](const Step& step, int64_t now) {
      const bool over = stage_.winds_down && !stage_.playing;
      if (over && stage_.most_rounds > 0) return StormFilter::kEnd;
      if (!stage_.playing) return StormFilter::kPass;
      if (step.op.f != FaultOperation{false, kStorm}.name()) {
        return HoldsBack(step.op) ? StormFilter::kWait : StormFilter::kPass;
      }
      if (step.time <= now) stage_.winds_down = true;
      return StormFilter::kWait;
    });
  }

  /// Once the round is over, the other parts may still want overtime.
  GeneratorPtr AtTimeLimit(int64_t) override {
    if (!stage_.playing) return nullptr;
    stage_.winds_down = true;
    return std::make_shared<LastRound>(this);
  }

  std::vector<std::string> Warnings() const override { return run_.plan.storm.lacking; }

 private:
  std::vector<Nemesis::FaultInForce> OtherFaults() const {
    std::vector<Nemesis::FaultInForce> faults = run_.nemesis.InForce();
    std::erase_if(faults, [](const auto& fault) { return fault.row->Has(kSendsRequests); });
    return faults;
  }

  static bool Hinders(const Nemesis::FaultInForce& fault) {
    return fault.row->strikes != Strikes::kClocks;
  }

  /// A fault at points names its node only once it has struck.
  static bool Takes(const Nemesis::FaultInForce& fault, const Node& node) {
    if (fault.row->strikes != Strikes::kNodes) return false;
    const Json& nodes = ListAt(*fault.parameters, "nodes");
    return StrikesAtPoints(*fault.row) ||
           (fault.row->Has(kEndsServers | kHealsByRestart | kSilencesNodes) &&
            std::count(nodes.begin(), nodes.end(), node.name()) > 0);
  }

  /// An overdue majority gets a time without new faults, but its clocks stay wrong. Nothing is
  /// held that would keep a hindering fault from its end: only random stops overtake a start.
  bool HoldsBack(const Op& op) const {
    const std::optional<FaultOperation> step = FaultOperation::Parse(op.f);
    const FaultInfo* const row = step ? ResolveFault(*step, op.value) : nullptr;
    if (row == nullptr) return false;
    if (!step->starts) {
      return row->strikes == Strikes::kClocks && stage_.awaits_majority && stage_.blames &&
             !stage_.hindered();
    }
    const TestOptions& options = run_.plan.options;
    if (!options.schedule.empty()) return stage_.overdue && !stage_.hindered();
    // A heartbeat sets timers and leases anew, so a jump of the clock does most harm after a cut.
    if (row->strikes == Strikes::kClocks && !stage_.awaits_majority) return true;
    if (stage_.awaits_majority && !OtherFaults().empty() && !stage_.hindered()) return true;
    const bool has_later_rounds = options.rounds == 0 || options.rounds > options.nodes;
    return stage_.overdue || (stage_.in_first_rounds && has_later_rounds);
  }

  class LastRound : public Generator {
   public:
    explicit LastRound(const LeaderStormPart* part) : part_(part) {}
    Step Next(const Context& context, const GeneratorPtr& self) const override {
      if (part_->stage_.playing) return gen::Pending(self, context.time + kPollOfStorm);
      for (const auto& part : part_->run_.setup.parts) {
        if (!rest_) rest_ = part->AtTimeLimit(context.time);
      }
      return gen::Ask(rest_, context);
    }

   private:
    const LeaderStormPart* const part_;
    mutable GeneratorPtr rest_;  // The runner may ask many times.
  };

  const LiveRun& run_;
  const std::chrono::steady_clock::time_point set_up_at_ = std::chrono::steady_clock::now();
  LeaderStormStage stage_;
};

}  // namespace

void SetUpLeaderStorm(const LiveRun& run) {
  if (!run.plan.HasFault(kSendsRequests)) return;
  run.setup.parts.push_back(std::make_shared<LeaderStormPart>(run));
}

}  // namespace cleave
