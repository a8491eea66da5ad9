// See last_phase.h.
#include "harness/controller/phases/final/last_phase.h"

#include <algorithm>

#include "harness/base/format.h"
#include "harness/controller/phases/final/convergence_reads.h"
#include "harness/record/logins/secrets.h"
#include "harness/run/clients/answers.h"
#include "harness/run/sleep.h"

namespace cleave {
namespace {

constexpr auto kBetweenRounds = std::chrono::milliseconds(250);

KeyCoverage KeysCovered(const Workload& workload) {
  return workload.coverage ? workload.coverage() : KeyCoverage{};
}

/// The nodes that the workload's own final reads do not reach, although they have their own data.
/// That is all nodes for a workload file, which reads each key on only one node.
std::vector<Node*> NodesBeyondThreads(const LastPhase& phase) {
  if (phase.workload.convergence || phase.recovery.target.ClientsFollowLeader()) return {};
  return phase.workload.file ? phase.nodes : phase.places.WithoutThread();
}

asio::awaitable<void> ReadBeyondThreads(const LastPhase& phase) {
  for (Node* node : NodesBeyondThreads(phase)) {
    const std::vector<Node*> one(1, node);
    const std::vector<Op> reads = phase.calls.UnreadOn(*node);
    co_await phase.clients.AskEach(one, reads, phase.workload.final_time, Recorded::kYes);
  }
}

void NoteNodesWithoutReads(const LastPhase& phase, Recovery* recovery) {
  const std::vector<Node*> nodes = NodesBeyondThreads(phase);
  if (AnyClientMayRead(phase) && !phase.calls.reads().empty()) return;
  if (phase.workload.file) {
    if (nodes.size() < 2 || DataFormOf(phase.workload) == DataForm::kNone) return;
    return recovery->LeaveOut({CheckEnding::kDoesNotApply, "each key on each node",
                               "the final operations are not just reads, so none is repeated"});
  }
  for (const Node* node : nodes) {
    recovery->LeaveOut({CheckEnding::kDoesNotApply, Format("final reads on {}", node->name()),
                        "there are fewer clients than nodes"});
  }
}

/// Returns how much of the recovery time had passed before the last round.
asio::awaitable<int64_t> ReadUntilAnswered(const LastPhase& phase, FinalAnswers& answers,
                                           int64_t begin) {
  const Workload& workload = phase.workload;
  GeneratorPtr reads = workload.final_generator;
  const auto hopeless = [&phase](const Node* node) { return phase.recovery.hopeless(*node); };
  for (bool first = true;; first = false) {
    const int64_t waited = phase.runner.Now() - begin;
    if (std::ranges::all_of(phase.nodes, hopeless)) co_return waited;
    GeneratorPtr round = gen::TimeLimit(workload.final_time, gen::Clients(reads));
    co_await phase.runner.Run(round);
    if (AnyClientMayRead(phase)) co_await ReadBeyondThreads(phase);
    co_await ReadOverdueKeys(phase);
    if (!answers.NeverWorked(false).empty()) co_return waited;
    std::set<const Node*> owing = answers.Owing(phase.recovery.target);
    std::erase_if(owing, hopeless);
    const bool all = KeysCovered(workload).unreadable > 0;
    if (owing.empty() && !all) co_return waited;
    // A single failed read gets one more round, even if the recovery time is over.
    const bool late = phase.runner.Now() - begin >= phase.recovery.Limit();
    if (late && !(first && answers.HasHoles(phase.recovery.target))) co_return waited;
    co_await phase.BeforeNextRound(owing);
    if (*phase.recovery.give_up) co_return waited;
    const auto asked = [&phase, owing, all](int32_t thread) {
      return all || owing.contains(&phase.places.NodeOf(thread));
    };
    answers.AskAgain(owing);
    reads = gen::OnThreads(asked, workload.final_generator);
  }
}

/// A node may answer final reads, and still never deliver what lies behind some point.
asio::awaitable<void> AwaitDrain(const LastPhase& phase, int64_t begin, Recovery* recovery) {
  constexpr int64_t kLeastPatience = 2 * kSecond, kMostPatience = 10 * kSecond;
  const RecoveryPhase& with = phase.recovery;
  const std::set<const Node*> all(phase.nodes.begin(), phase.nodes.end());
  const auto left = [&] { return with.Limit() - (phase.runner.Now() - begin); };
  Backlog backlog = phase.workload.backlog();
  while (!backlog.what.empty() && !*with.give_up) {
    const GeneratorPtr drain =
        phase.workload.drain(std::clamp(left(), kLeastPatience, kMostPatience));
    const GeneratorPtr round = gen::TimeLimit(phase.workload.final_time, gen::Clients(drain));
    co_await phase.runner.Run(round);
    backlog = phase.workload.backlog();
    if (recovery->waited >= 0) recovery->waited = phase.runner.Now() - begin;
    if (backlog.what.empty() || left() <= 0) break;
    co_await phase.BeforeNextRound(all);
  }
  if (backlog.what.empty() || *with.give_up) co_return;
  recovery->unreadable = Redact(backlog.what);
  if (!backlog.excuse.empty()) recovery->excuses.push_back(backlog.excuse);
  phase.ExcuseFailure(recovery);
}

}  // namespace

asio::awaitable<void> LastPhase::BeforeNextRound(const std::set<const Node*>& owing) const {
  co_await Sleep(kBetweenRounds);
  for (Node* node : nodes) {
    if (*recovery.give_up || !owing.contains(node) || node->Running()) continue;
    if (recovery.hopeless(*node)) continue;
    co_await recovery.target.Start(*node);
  }
}

void LastPhase::ExcuseFailure(Recovery* found) const {
  found->waited = std::max(found->waited, recovery.Limit());
  const auto must = [this](const Node* node) { return recovery.target.MustRecover(*node); };
  if (!std::ranges::all_of(nodes, must)) found->excuses.emplace_back("it may need an operator");
}

/// A workload that follows its answers may keep a position for each client, or its own state. The
/// reads of a user's file may depend on the writes among them.
bool AnyClientMayRead(const LastPhase& phase) {
  const Workload& workload = phase.workload;
  if (workload.file) {
    const DataForm form = DataFormOf(workload);
    return form != DataForm::kNone && !HasOwnFinalReads(form) && phase.calls.only_reads();
  }
  return workload.repeatable_reads || (!workload.on_event && !workload.on_result);
}

asio::awaitable<void> JudgeFinalReads(const LastPhase& phase, FinalAnswers& answers,
                                      Recovery* recovery) {
  const int64_t limit = phase.recovery.limit;
  const int64_t begin = phase.runner.Now() - std::max<int64_t>(0, recovery->waited);
  const int64_t waited = co_await ReadUntilAnswered(phase, answers, begin);
  recovery->untested = Redact(answers.NeverWorked(false));
  if (!recovery->untested.empty()) co_return;
  NoteUnreadReplicas(phase, recovery);
  NoteNodesWithoutReads(phase, recovery);
  Target& target = phase.recovery.target;
  std::optional<std::string> leader;
  if (target.ClientsFollowLeader()) leader = co_await target.Leader();
  if (*phase.recovery.give_up || limit == 0) co_return;
  answers.Judge(phase.recovery, leader.value_or(""), KeysCovered(phase.workload), recovery);
  const bool failed = !recovery->missing.empty() || !recovery->unreadable.empty();
  const int64_t given = std::min(limit, phase.runner.Now() - begin);
  if (recovery->waited >= 0 || failed) recovery->waited = failed ? std::max(waited, given) : waited;
  if (!failed && phase.workload.drain) co_await AwaitDrain(phase, begin, recovery);
}

}  // namespace cleave
