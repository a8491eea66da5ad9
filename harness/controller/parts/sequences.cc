// Plays sequences of faults, which ask the store for their nodes.
#include "harness/controller/parts/parts.h"
#include "harness/controller/parts/sequence_requests.h"
#include "harness/controller/parts/work_watch.h"
#include "harness/history/faults/fault_spans.h"
#include "harness/plan/play_sequences.h"
#include "harness/run/faults/membership_rules.h"
#include "harness/run/live/store_view.h"
#include "harness/run/nodes/target_part.h"
#include "harness/run/spawn.h"
#include "harness/run/target.h"
#include "nemesis/actions/action.h"
#include "nemesis/choice.h"
#include "nemesis/sequences/role_turns.h"
#include "nemesis/sequences/sequence_guide.h"

namespace cleave {
namespace {

using NodeAnswer = std::function<void(const std::string&)>;

class SequencesPart : public RunPart {
 public:
  explicit SequencesPart(Cues* cues) : cues_(cues) {}

  GeneratorPtr WrapFaults(GeneratorPtr) override { return ReplayGenerator(cues_); }
  void Take(const Event& event, RunPhase) override { cues_->Take(event); }
  void TakeMark(const Event& event) override {
    if (event.f == kActionEvent) cues_->Take(event);
  }

 private:
  Cues* const cues_;
};

asio::awaitable<void> AskWhoLeads(const FaultContext& context, std::string group,
                                  NodeAnswer answer) {
  // The runner may be recording another event now, and a new leader is one too.
  co_await asio::post(co_await asio::this_coro::executor, asio::use_awaitable);
  std::string node;
  try {
    const std::optional<std::string> leader = co_await context.Leader();
    node = leader.value_or("");
    // A fault in the background may have passed the turn on.
    const ShapeWatch& groups = context.view->groups();
    const ReplicaGroup* const own = groups.shape().Find(group);
    if (own != nullptr && own != &groups.turn()) node = own->leader;
  } catch (const std::exception&) {
    node.clear();  // nobody answers
  }
  answer(node);
}

void LetSequencesSend(const LiveRun& run, SequenceStage* stage) {
  const auto requests = std::make_shared<SequenceRequests>(run.setup);
  run.setup.parts.push_back(requests);
  stage->send = [&run, requests](bool writes, const std::string& name) -> SequenceStage::Question {
    return [&run, requests, writes, &node = FindNode(run.setup.cluster, name)](NodeAnswer answer) {
      const auto ended = [answer = std::move(answer)](const std::exception_ptr& error) {
        ReportSpawnError("the requests of a sequence", error);
        answer("");
      };
      // Later, because the runner may be recording another event now.
      asio::post(run.io, [&run, requests, writes, &node, ended] {
        auto work = writes ? requests->BeginWrites(node) : requests->ReadBack(node);
        asio::co_spawn(run.io, std::move(work), ended);
      });
    };
  };
}

asio::awaitable<void> AskWhoLeadsRole(Target& role, NodeAnswer answer) {
  std::string node;
  try {
    const std::optional<std::string> leader = co_await role.Leader();
    node = leader.value_or("");
  } catch (const std::exception&) {
    node.clear();  // nobody answers
  }
  answer(node);
}

using TrafficOfLinks = std::map<Link, LinkTraffic>;

bool RolesTalk(const TrafficOfLinks& traffic, const StackRole& role, const StackRole& other) {
  for (int from = role.first; from < role.first + role.nodes; ++from) {
    for (int to = other.first; to < other.first + other.nodes; ++to) {
      const auto link = traffic.find({from, to});
      if (link != traffic.end() && link->second.passed > 0) return true;
    }
  }
  return false;
}

void LetSequencesTakeRoles(const LiveRun& run, SequenceStage* stage) {
  const std::vector<StackRole>& roles = run.plan.target->stack;
  stage->roles = roles;
  stage->lease = run.plan.target->traits.lease;
  stage->work = RulesOfWork(run);
  stage->talk = [&network = run.setup.cluster.network()](const auto& role, const auto& other) {
    return RolesTalk(network.Traffic(), role, other);
  };
  stage->leader_of = [&run, &roles](const StackRole& role) -> SequenceStage::Question {
    const auto place = std::ranges::find(roles, role.name, &StackRole::name) - roles.begin();
    return [&run, &target = run.setup.target.parts()[place]->target()](NodeAnswer answer) {
      Spawn(run.io.get_executor(), "a question to a store",
            AskWhoLeadsRole(target, std::move(answer)));
    };
  };
}

}  // namespace

void SetUpRoles(const LiveRun& run) {
  const std::vector<StackRole>& roles = run.plan.target->stack;
  const auto name_roles = [&run, &roles]() -> asio::awaitable<void> {
    Json value;
    for (const StackRole& role : roles) {
      for (const std::string& node : role.NodeNames()) value[node] = role.name;
    }
    run.setup.mark(kRolesMark, std::move(value));
    co_return;
  };
  const auto note_links = [&run, &roles,
                           noted = std::make_shared<bool>()]() -> asio::awaitable<void> {
    if (std::exchange(*noted, true)) co_return;
    const TrafficOfLinks traffic = run.setup.cluster.network().Traffic();
    const auto is_used = [](const auto& link) { return link.second.passed > 0; };
    Json value = {{"unused", Json::array()}};
    if (std::ranges::none_of(traffic, is_used)) value["silent"] = true;
    for (const auto& [role, other] : LinksOfStack(roles)) {
      if (!RolesTalk(traffic, *role, *other)) value["unused"].push_back(NameOfLink(*role, *other));
    }
    run.setup.mark(kLinksEvent, std::move(value));
    co_return;
  };
  if (roles.empty()) return;
  run.setup.parts.push_back(PartOf({.before_clients = name_roles, .after_faults = note_links}));
}

void SetUpSequences(const LiveRun& run) {
  const TargetInfo& info = *run.plan.target;
  TestSetup* const setup = &run.setup;
  const FaultContext& context = run.nemesis.context();
  const auto executor = run.io.get_executor();
  if (!HasSequences(info, setup->options)) return;
  const auto group = std::make_shared<std::string>();  // of the sequence that is playing
  SequenceStage stage;
  for (const auto& node : setup->cluster.nodes()) stage.nodes.push_back(node->name());
  stage.leader = [executor, &context, group](NodeAnswer answer) {
    Spawn(executor, "a question to the store", AskWhoLeads(context, *group, std::move(answer)));
  };
  stage.next_turn = [&context, group](const std::string& sequence) {
    ShapeWatch& groups = context.view->groups();
    groups.NextTurn(sequence);
    const ReplicaGroup& next = groups.turn();
    *group = next.name;
    const std::vector<std::string> members(next.members.begin(), next.members.end());
    return SequenceStage::Turn{next.name, members, groups.within()};
  };
  stage.shape = [&context] { return ShapeOfStore(context); };
  stage.lacks_leader = [&context] { return context.view->LacksLeader(); };
  stage.knows_snapshots = info.knows_snapshots;
  stage.running = [setup](const std::string& node) {
    return FindNode(setup->cluster, node).Running();
  };
  // Later, because the runner may be recording another event now.
  stage.record = [executor, setup](const Json& value) {
    asio::post(executor, [mark = setup->mark, value] { mark(kSequenceEvent, value); });
  };
  if (setup->workload.write_once) LetSequencesSend(run, &stage);
  LetSequencesTakeRoles(run, &stage);
  stage.avoid = info.avoid;
  stage.timeouts = &run.nemesis.context().timeouts;
  stage.coordinators = context.Coordinators();
  stage.leader_only = setup->target.Traits().leader.serves_alone == true;
  stage.guesses_leader = setup->target.Traits().leader.told_by == Leadership::kNobody;
  if (const auto* rules = setup->target.membership_rules()) {
    stage.time_to_settle = rules->TimeToSettle().count();
  }
  stage.actions = info.actions;
  run.cues.Follow(GuideSequences(setup->options, std::move(stage)));
  setup->parts.push_back(std::make_shared<SequencesPart>(&run.cues));
}

}  // namespace cleave
