// See last_writes.h.
#include "harness/controller/phases/final/last_writes.h"

#include <algorithm>

#include "harness/base/format.h"
#include "harness/base/words.h"
#include "harness/record/logins/secrets.h"
#include "harness/record/logins/store_url.h"
#include "harness/record/request/run_place.h"
#include "harness/run/clients/answers.h"
#include "harness/run/nodes/nodes.h"
#include "harness/run/workload_error.h"

namespace cleave {
namespace {

/// As behind a load balancer.
bool HasOneAddressForAll(const TestOptions& options) {
  if (options.connect.empty() || options.nodes == 1) return false;
  const std::vector<StoreUrl> urls = ParseStoreUrls(options.connect);
  return std::ranges::all_of(urls, [&urls](const StoreUrl& url) {
    return !url.host.empty() && url.Text() == urls[0].Text();
  });
}

constexpr int64_t kTimeForLastProbe = 10 * kSecond;

/// A shard that is read-only may have none of the new keys. So each key that was in use is written
/// once, through one of the nodes that take writes.
std::vector<KeyProbe> ProbesOfUsedKeys(const LastPhase& phase, const TestOptions& options,
                                       WriteCheck& writes, Recovery* recovery) {
  const auto make = [&phase, &writes] {
    constexpr int64_t kFirstNumber = 1'000'000;  // above the values of the main phase
    return phase.workload.write_used_keys(kFirstNumber + writes.TakeNumbers(kMostKeysWrittenAgain));
  };
  // Nobody watches the room of a running store now, and large values could use up what is left.
  const bool may_fill = options.running && options.value_size > 0;
  const std::vector<Op> ops = may_fill ? std::vector<Op>() : make();
  if (ops.empty()) {
    recovery->LeaveOut({CheckEnding::kDoesNotApply, "writes to the keys that were in use",
                        may_fill ? "they could fill the store"
                                 : "Cleave cannot make such writes for this workload"});
  }
  std::vector<Node*> nodes = phase.nodes;
  std::erase_if(nodes, [&](const Node* node) { return !writes.writable().contains(node); });
  std::vector<KeyProbe> probes;
  for (size_t i = 0; i < ops.size(); ++i) {
    // A repetition gets a new value, because the first one may have arrived.
    const auto calls = [make, i, first = std::make_shared<std::vector<Op>>(1, ops[i])] {
      return first->empty() ? std::vector<Op>(1, make().at(i)) : std::exchange(*first, {});
    };
    probes.push_back({calls, nodes[i % nodes.size()]});
  }
  return probes;
}

bool IsWell(const Recovery& recovery) {
  return recovery.missing.empty() && recovery.unreadable.empty() && recovery.unwritable.empty() &&
         recovery.untested.empty();
}

asio::awaitable<void> JudgeLastWrites(const LastPhase& phase, const TestOptions& options,
                                      const WritesAtEnd& last, Recovery* recovery) {
  const Workload& workload = phase.workload;
  WriteCheck& writes = last.functions;
  const auto goes_on = [&] { return IsWell(*recovery) && !*phase.recovery.give_up; };
  std::string why_not = workload.why_no_writes;
  std::optional<std::string> unread;  // why the writes were not read back
  try {
    co_await last.kept.Begin();
    co_await writes.Run(phase, &last.kept, recovery);
    if (!goes_on()) co_return;
    if (writes.writable().empty() && why_not.empty())
      why_not = "the workload made none that was ok";
    if (why_not.empty()) {
      std::vector<KeyProbe> probes;
      if (!options.running || options.value_size == 0) probes = writes.ProbesOfNewKeys(phase);
      if (workload.write_used_keys)
        std::ranges::move(ProbesOfUsedKeys(phase, options, writes, recovery),
                          std::back_inserter(probes));
      KeyProbes keys(phase, writes.survey(), &last.kept, options.running);
      co_await keys.Run(std::move(probes), recovery);
    }
    if (why_not.empty() && goes_on())
      co_await last.locks.Run(phase, last.kept.requests(), recovery);
    if (why_not.empty() && goes_on()) co_await last.kept.ReadBack(recovery);
    if (why_not.empty() && goes_on()) {
      Node& node = **std::ranges::find_if(
          phase.nodes, [&writes](const Node* one) { return writes.writable().contains(one); });
      co_await last.kept.PassThroughQueue(node, writes.TakeNumbers(1), recovery);
    }
    if (why_not.empty() && goes_on() && last.locks.active()) {
      const int threads = options.concurrency;
      const bool met = co_await last.locks.Contest(phase, threads, writes.TakeNumbers(threads));
      unread = met ? "" : "no second client got an answer while a lock was held";
    }
  } catch (const WorkloadError& mistake) {
    // The history is whole. The file may just not expect to go on after its final operations.
    phase.recovery.warn(mistake.what());
    why_not = "the workload could not go on";
  }
  const std::vector<std::string> others(writes.left_out().begin(), writes.left_out().end());
  if (!why_not.empty()) {
    recovery->LeaveOut({CheckEnding::kDoesNotApply, "writes", why_not});
    co_return;
  }
  if (!others.empty()) {
    recovery->LeaveOut({CheckEnding::kDoesNotApply, Format("calls of {}", Join(others)),
                        "the last writes lack them"});
  }
  if (!unread) unread = last.kept.WhyNot();
  if (!unread->empty() && goes_on())
    recovery->LeaveOut({CheckEnding::kDoesNotApply, "whether the last writes were kept", *unread});
}

/// A client may have asked another node than its own, so a probe that still fails leaves a doubt.
asio::awaitable<void> ProbeAgain(const LastPhase& phase, std::map<std::string, std::string> unready,
                                 Recovery* recovery) {
  const RecoveryPhase& with = phase.recovery;
  if (unready.empty()) co_return;
  phase.clients.Close();  // A probe needs a connection.
  const std::vector<Node*> waiting = co_await WaitUntilReady(
      with.cluster, with.target, std::min(with.limit, kTimeForLastProbe), with.give_up, true);
  for (const Node* node : waiting) {
    if (!unready.contains(node->name()) || *with.give_up) continue;
    recovery->missing[node->name()] = unready.at(node->name());
    recovery->waited = std::max(recovery->waited, with.limit);
    recovery->excuses.push_back(
        Format("the probe of {} fails, but its clients get answers, perhaps from another node",
               node->name()));
  }
}

}  // namespace

asio::awaitable<void> EndRecovery(const LastPhase& phase, const TestOptions& options,
                                  const WritesAtEnd* writes,
                                  std::map<std::string, std::string> unready, Recovery* recovery) {
  bool reachable = false;
  if (writes != nullptr && IsWell(*recovery)) {
    co_await JudgeLastWrites(phase, options, *writes, recovery);
    if (IsWell(*recovery)) co_await ProbeAgain(phase, std::move(unready), recovery);
    reachable = true;
    if (!recovery->missing.empty()) phase.clients.Close();  // A probe needs a connection.
    for (Node* node : phase.nodes) {
      if (!reachable || !recovery->missing.contains(node->name())) continue;
      reachable = co_await phase.recovery.target.Ready(*node);
    }
  }
  recovery->sees_nodes = !OnlyConnects(options) && !HasOneAddressForAll(options);
  if (OnlyConnects(options) && !reachable) {
    recovery->excuses.emplace_back("the network between Cleave and the store may be down");
  }
}

asio::awaitable<void> WriteAfterRestart(const LastPhase& phase, const TestOptions& options,
                                        const WritesAtEnd& writes, Recovery* recovery) {
  if (!IsWell(*recovery) || HasUnfinished(*recovery)) co_return;
  Recovery again = *recovery;
  co_await JudgeLastWrites(phase, options, writes, &again);
  if (*phase.recovery.give_up) co_return;
  for (const Unchecked& gap : again.left_out) {
    if (!std::ranges::contains(recovery->left_out, gap)) recovery->LeaveOut(gap);
  }
  if (IsWell(again)) co_return;
  for (std::string* what : {&again.unreadable, &again.unwritable}) {
    if (!what->empty()) *what += " after the restart of the audit";
  }
  for (auto& [node, seen] : again.missing) seen.insert(0, "The audit had restarted the nodes. ");
  again.left_out = recovery->left_out;
  *recovery = std::move(again);
}

}  // namespace cleave
