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
      return all || owing.contains(phase.nodes[static_cast<size_t>(thread) % phase.nodes.size()]);
    };
    reads = gen::OnThreads(asked, workload.final_generator);
  }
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
  Target& target = phase.recovery.target;
  std::optional<std::string> leader;
  if (target.ClientsFollowLeader()) leader = co_await target.Leader();
  if (*phase.recovery.give_up || limit == 0) co_return;
  answers.Judge(phase.recovery, leader.value_or(""), KeysCovered(phase.workload), recovery);
  const bool failed = !recovery->missing.empty() || !recovery->unreadable.empty();
  const int64_t given = std::min(limit, phase.runner.Now() - begin);
  if (recovery->waited >= 0 || failed) recovery->waited = failed ? std::max(waited, given) : waited;
}

}  // namespace cleave
