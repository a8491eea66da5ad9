// See last_phase.h.
#include "harness/run/final/last_phase.h"

#include <algorithm>

#include "harness/run/final/convergence_reads.h"
#include "harness/run/logins/secrets.h"
#include "harness/run/sleep.h"

namespace cleave {
namespace {

constexpr auto kBetweenRounds = std::chrono::milliseconds(250);

KeyCoverage KeysCovered(const Workload& workload) {
  return workload.coverage ? workload.coverage() : KeyCoverage{};
}

/// A workload that follows its answers may keep a position for each client, or its own state.
bool AnyClientMayRead(const Workload& workload) {
  return workload.repeatable_reads || (!workload.on_event && !workload.on_result);
}

/// The nodes that the workload's own final reads do not reach, although they have their own data.
std::vector<Node*> NodesBeyondThreads(const LastPhase& phase) {
  if (phase.workload.convergence || phase.recovery.target.ClientsFollowLeader()) return {};
  return phase.places.WithoutThread();
}

asio::awaitable<void> ReadBeyondThreads(const LastPhase& phase) {
  for (Node* node : NodesBeyondThreads(phase)) {
    const std::vector<Node*> one(1, node);
    const std::vector<Op> reads = phase.calls.UnreadOn(*node);
    co_await phase.clients.AskEach(one, reads, phase.workload.final_time, Recorded::kYes);
  }
}

/// Returns how much of the recovery time had passed before the last round.
asio::awaitable<int64_t> ReadUntilAnswered(const LastPhase& phase, const FinalAnswers& answers,
                                           int64_t begin) {
  const Workload& workload = phase.workload;
  GeneratorPtr reads = workload.final_generator;
  const auto hopeless = [&phase](const Node* node) { return phase.recovery.hopeless(*node); };
  for (;;) {
    const int64_t waited = phase.runner.Now() - begin;
    if (std::ranges::all_of(phase.nodes, hopeless)) co_return waited;
    GeneratorPtr round = gen::TimeLimit(workload.final_time, gen::Clients(reads));
    co_await phase.runner.Run(round);
    if (AnyClientMayRead(workload)) co_await ReadBeyondThreads(phase);
    co_await ReadOverdueKeys(phase);
    if (!answers.NeverWorked(false).empty()) co_return waited;
    std::set<const Node*> owing = answers.Owing(phase.recovery.target);
    std::erase_if(owing, hopeless);
    const bool all = KeysCovered(workload).unreadable > 0;
    if (owing.empty() && !all) co_return waited;
    if (phase.runner.Now() - begin >= phase.recovery.Limit()) co_return waited;
    co_await phase.BeforeNextRound(owing);
    if (*phase.recovery.give_up) co_return waited;
    const auto asked = [&phase, owing, all](int32_t thread) {
      return all || owing.contains(&phase.places.NodeOf(thread));
    };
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
  recovery->waited = with.Limit();
  if (!backlog.excuse.empty()) recovery->excuses.push_back(backlog.excuse);
  const auto must = [&with](const Node* node) { return with.target.MustRecover(*node); };
  if (!std::ranges::all_of(all, must)) recovery->excuses.emplace_back("it may need an operator");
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

asio::awaitable<void> JudgeFinalReads(const LastPhase& phase, const FinalAnswers& answers,
                                      Recovery* recovery) {
  const int64_t limit = phase.recovery.limit;
  const int64_t begin = phase.runner.Now() - std::max<int64_t>(0, recovery->waited);
  const int64_t waited = co_await ReadUntilAnswered(phase, answers, begin);
  recovery->untested = Redact(answers.NeverWorked(false));
  if (!recovery->untested.empty()) co_return;
  NoteUnreadReplicas(phase, recovery);
  for (const Node* node : NodesBeyondThreads(phase)) {
    if (AnyClientMayRead(phase.workload) && !phase.calls.reads().empty()) break;
    recovery->LeaveOut({CheckEnding::kDoesNotApply, "final reads on " + node->name(),
                        "there are fewer clients than nodes"});
  }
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
