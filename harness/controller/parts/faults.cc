// The faults of the main phase, and what holds them back.
#include <algorithm>

#include "harness/base/folders.h"
#include "harness/controller/parts/parts.h"
#include "harness/controller/parts/work_watch.h"
#include "harness/history/faults/requested_fault.h"
#include "harness/plan/repeat_command.h"
#include "harness/plan/running/remote_plan.h"
#include "harness/record/request/run_place.h"
#include "harness/run/clients/answers.h"
#include "harness/run/live/store_view.h"
#include "nemesis/actions/moves.h"
#include "nemesis/calm.h"
#include "nemesis/choice.h"
#include "nemesis/first_write.h"
#include "nemesis/package.h"
#include "nemesis/registry.h"
#include "nemesis/service_gate.h"
#include "targets/registry.h"

namespace cleave {
namespace {

GeneratorPtr NemesisGeneratorOf(const LiveRun& run) {
  const Plan& plan = run.plan;
  const TestOptions& options = plan.options;
  const auto roles = RolesOfRun(*plan.target, options);
  const auto tolerated = [&run] { return ShapeOfStore(run.nemesis.context()).Tolerates(); };
  GeneratorPtr nemesis =
      !options.schedule.empty() || options.failovers > 0
          ? ReplayGenerator(&run.cues)
          : NemesisGenerator(options.nemesis, options.nodes, options.nemesis_interval, options.seed,
                             options.nemesis_overlap, roles, &run.actions, &run.nemesis.points(),
                             plan.way_back.minority_shapes, tolerated);
  if (nemesis != nullptr && options.calm > 0) {
    // Long enough for each fault to start and stop once, even one after the other.
    const int64_t unrest = 2 * options.nemesis_interval * std::ssize(options.nemesis);
    nemesis = WithCalm(unrest, options.calm, nemesis);
  }
  if (nemesis == nullptr || options.during.empty()) return nemesis;
  const Target& target = run.setup.target;
  return OnlyWhile([&target, step = options.during] { return target.Step() == step; }, nemesis);
}

/// Whether a server has ended by itself. Only the healing of another fault starts it again.
bool WaitsInVain(const Cluster& cluster, const Nemesis& nemesis) {
  return nemesis.HealOps().empty() &&
         std::ranges::any_of(cluster.nodes(), [](const auto& node) { return !node->Running(); });
}

/// A part that gives `gate` the events, and starts faults only while `is_open` holds.
std::shared_ptr<RunPart> GatePart(auto gate, const std::function<bool()>& is_open) {
  const auto hold_back = [is_open](const GeneratorPtr& faults) {
    return faults == nullptr ? nullptr : OnlyWhile(is_open, faults);
  };
  return PartOf(
      {.take = [gate](const Event& event) { gate->Take(event); }, .wrap_faults = hold_back});
}

/// The reads of last_look.cc must not bring the schedule's next step forward.
std::shared_ptr<RunPart> CuesPart(Cues* cues) {
  const auto take = [cues, looks = false](const Event& event) mutable {
    if (event.process == kNemesis) {
      const auto step = FaultOperation::Parse(event.f);
      const FaultInfo* const healed = step && !step->starts ? FindFault(step->fault) : nullptr;
      looks = event.type == EventType::kInvoke && healed != nullptr && healed->Has(kHealsByRestart);
    }
    if (!looks || !IsRead(event.f, event.value)) cues->Take(event);
  };
  return PartOf({.take = take});
}

/// A storm would need many rounds to find a long election timeout by itself.
std::shared_ptr<RunPart> FirstElectionPart(FaultContext* context) {
  const auto take = [context, began = int64_t{-1}, over = false](const Event& event) mutable {
    if (began < 0) began = event.time;
    if (over || (event.process != kNemesis && event.type != EventType::kOk)) return;
    over = true;
    if (event.process != kNemesis) context->timeouts.SawFirstAnswer(event.time - began);
  };
  return PartOf({.take = take});
}

/// How long a client rests after a refusal. A leader is often gone before the usual pause is over.
/// But refused operations count towards --rate, so they may take only half of it.
int64_t PauseInStorm(const TestOptions& options) {
  constexpr double kShortest = 20 * kMillisecond, kUsual = 100 * kMillisecond;
  const double pause = options.rate > 0 ? 2.0 * kSecond * options.concurrency / options.rate : 0;
  return static_cast<int64_t>(std::clamp(pause, kShortest, kUsual));
}

}  // namespace

void SetUpFaults(const LiveRun& run) {
  const TestOptions& options = run.plan.options;
  run.setup.nemesis_generator = AfterWork(run, NemesisGeneratorOf(run));
  run.setup.faults_from_start = run.plan.schedule.from_start;
  if (run.plan.schedule.from_start) run.nemesis.RecordFromStart();
  if (!run.plan.schedule.faults.empty()) {
    run.setup.parts.push_back(CuesPart(&run.cues));
  } else if (run.setup.nemesis_generator != nullptr) {
    const auto gate = std::make_shared<ServiceGate>(FaultsByName(options), options.recovery_time);
    run.setup.parts.push_back(GatePart(gate, [gate, &run] {
      return gate->Open() || WaitsInVain(run.setup.cluster, run.nemesis);
    }));
  }
}

void SetUpFirstWrite(const LiveRun& run) {
  TestSetup& setup = run.setup;
  if (!setup.options.schedule.empty() || setup.options.failovers > 0) return;
  if (WrappedFaults(setup) == nullptr) return;
  // A built-in client that follows the leader says nothing about its own node.
  const size_t nodes = setup.target.ClientsFollowLeader() ? 1 : NodesWithClients(setup).size();
  const auto first = std::make_shared<FirstWrite>(setup.options.recovery_time, nodes);
  setup.parts.push_back(GatePart(
      first, [first, &setup] { return first->FaultsMayBegin() && !setup.view->Listens(); }));
}

void SetUpStorms(const LiveRun& run) {
  FaultContext& context = run.nemesis.context();
  context.mark = [&run](const std::string& what, Json value) {
    run.setup.mark(what, std::move(value));
  };
  const auto share_clients = [&run]() -> asio::awaitable<void> {
    run.nemesis.context().node_clients = run.setup.clients.get();
    co_return;
  };
  run.setup.parts.push_back(PartOf({.before_clients = share_clients}));
  context.directory = run.setup.directory.path();
  // A shipped store is tested as on a machine of its own, and a stack has a sequence for this.
  const TargetInfo& info = *run.plan.target;
  const Json file = run.setup.target.Description();
  context.like_containers = IsLocal(run.plan.options) && info.stack.empty() &&
                            file.contains("start") &&
                            !LiesIn(info.file, TargetsFolder().native()) &&
                            !std::ranges::contains(info.avoid, "restart-container");
  const TestOptions& options = run.plan.options;
  if (run.plan.HasFault(kForcesElections)) {
    run.setup.client_pause = PauseInStorm(options);
    run.setup.parts.push_back(FirstElectionPart(&context));
  }
}

void SetUpActions(const LiveRun& run) {
  run.actions.record = [&run](Json value) { run.setup.mark(kActionEvent, std::move(value)); };
  const auto hold_actions = [&run]() -> asio::awaitable<void> {
    run.actions.scene_held = true;
    co_return;
  };
  const auto hurry = [&run] { run.actions.hurry = IsLocal(run.plan.options); };
  run.setup.parts.push_back(PartOf({.after_faults = hold_actions, .hurry = hurry}));
  if (std::ranges::none_of(run.actions.actions, IsMove)) return;
  const auto note_key = [&run](const Event& event) {
    static const Json::json_pointer kFirstKey("/0/1");
    ShardMover* const mover = MoverOf(run.setup.target);
    if (event.type != EventType::kInvoke || mover == nullptr) return;
    const bool has_steps = event.f == "txn" && event.value.contains(kFirstKey);
    const Json& key = has_steps ? event.value.at(kFirstKey) : event.key;
    if (key.is_null()) return;
    mover->key_in_use = key.is_string() ? key.get<std::string>() : DumpJson(key);
  };
  run.setup.parts.push_back(PartOf({.take = note_key}));
}

}  // namespace cleave
