// See key_probes.h.
#include "harness/controller/phases/final/key_probes.h"

#include <algorithm>

#include "harness/base/format.h"
#include "harness/controller/phases/final/write_check.h"
#include "harness/history/service.h"
#include "harness/record/logins/secrets.h"
#include "harness/run/clients/answers.h"
#include "harness/run/nodes/nodes.h"
#include "workloads/types/data_types.h"

namespace cleave {
namespace {

/// A slow store gets fewer writes.
constexpr int64_t kTimeForProbes = 5 * kSecond;
constexpr int kFewestAttemptsOfKey = 3;

/// Whether the call has timed out, in the client or in the store. A store may say so anywhere in
/// the text of its error.
bool WaitedInVain(const Event& event) {
  return std::ranges::any_of(event.error, [](const Json& part) {
    return part.is_string() && part.get<std::string>().find("timeout") != std::string::npos;
  });
}

}  // namespace

asio::awaitable<bool> KeyProbes::SendTogether(std::vector<KeyProbe> probes, Recovery* recovery) {
  std::set<const Node*> nodes;
  std::vector<std::pair<KeyProbe*, std::vector<Op>>> open;
  for (KeyProbe& probe : probes) {
    nodes.insert(probe.node);
    open.emplace_back(&probe, probe.calls());
  }
  const size_t at_once = nodes.size() * phase_.clients.width();
  for (size_t call = 0; !open.empty() && !*phase_.recovery.give_up; ++call) {
    if (call > 0 && UndoesWrite(open.front().second[call])) {
      const bool all_kept = co_await kept_.ReadBack(recovery);
      if (!all_kept) co_return false;
    }
    const auto sent = std::exchange(open, {});
    const int64_t end = phase_.runner.Now() + kTimeForProbes;
    for (size_t first = 0; first < sent.size() && phase_.runner.Now() < end; first += at_once) {
      NodeRequests writes;
      for (size_t i = first; i < std::min(sent.size(), first + at_once); ++i) {
        writes.push_back({sent[i].first->node, sent[i].second[call]});
      }
      writes = co_await kept_.requests().SendAll(writes);
      for (size_t i = 0; i < writes.size(); ++i) {
        const auto& [probe, calls] = sent[first + i];
        if (!AnsweredWrite(EventOf(writes[i].op, &writes[i].done))) {
          failed_.push_back(*probe);
        } else if (call + 1 < calls.size() &&
                   (call > 0 || writes[i].done.outcome == Outcome::kOk)) {
          open.push_back(sent[first + i]);
        }
      }
    }
  }
  co_return true;
}

/// One node is asked after the other, because writes at the same time may abort each other.
asio::awaitable<bool> KeyProbes::Takes(Node& node, KeyProbe* probe, int attempt) {
  std::vector<Op> calls = probe->calls();
  // A client whose release was refused still holds the lock, which would hide the next refusal.
  if (calls.front().f == "acquire") phase_.clients.Close();
  for (Op& op : calls) {
    op.timeout = std::min(phase_.recovery.limit, kPatienceWithWrites);
    const Completion done = co_await kept_.requests().Send(node, op, attempt);
    const Event event = EventOf(op, &done);
    if (!AnsweredWrite(event)) {
      probe->refused = Format("{} {}", KindOfCall(op.f, op.value),
                              DumpJson(op.key.is_null() ? op.value : op.key));
      probe->errors.push_back(ErrorInOneLine(event.error));
      if (WaitedInVain(event)) probe->waited_in_vain.insert(probe->errors.back());
      co_return false;
    }
    if (ServiceOf(event) == Service::kLockHeld) break;  // There is nothing to release.
  }
  co_return true;
}

asio::awaitable<void> KeyProbes::Run(std::vector<KeyProbe> probes, Recovery* recovery) {
  const Target& target = phase_.recovery.target;
  const int64_t begin = phase_.runner.Now();
  // A lock must be released by the client that has taken it, so each node gets one such call at a
  // time.
  const bool alone = DataTypeNamed(phase_.workload.interface).clients_keep_state;
  for (size_t next = 0; next < probes.size();) {
    std::vector<KeyProbe> part;
    for (; next < probes.size(); ++next) {
      if (alone && std::ranges::contains(part, probes[next].node, &KeyProbe::node)) break;
      part.push_back(probes[next]);
    }
    const bool all_kept = co_await SendTogether(std::move(part), recovery);
    if (!all_kept) co_return;
    if (phase_.runner.Now() - begin >= kTimeForProbes) break;
  }
  const std::set<const Node*> all(phase_.nodes.begin(), phase_.nodes.end());
  while (!failed_.empty() && !*phase_.recovery.give_up) {
    KeyProbe& probe = failed_.front();
    const bool late = phase_.runner.Now() - begin >= phase_.recovery.Limit();
    // Each shard may have one leader. So this node must serve the key only if two other nodes do.
    const bool equal = survey_.WritesSideBySide() && !target.ClientsFollowLeader() &&
                       target.MustRecover(*probe.node);
    const bool own = co_await Takes(*probe.node, &probe, probe.attempts + (equal ? 1 : 0));
    int others = 0;
    for (Node* node : phase_.nodes) {
      if (own || node == probe.node || others == (equal ? 2 : 1)) continue;
      const bool takes = co_await Takes(*node, &probe, probe.attempts);
      others += takes;
    }
    if (own || others == 1) {
      failed_.pop_front();
      continue;
    }
    if (++probe.attempts >= kFewestAttemptsOfKey && late && !*phase_.recovery.give_up) {
      Blame(probe, others > 0, recovery);
      co_return;
    }
    // The keys take turns, because one write may need another: a transfer needs money.
    if (!late) std::ranges::rotate(failed_, failed_.begin() + 1);
    co_await phase_.BeforeNextRound(all);
  }
}

void KeyProbes::Blame(const KeyProbe& probe, bool others_take_it, Recovery* recovery) const {
  const std::string error = CommonestOf(probe.errors);
  const size_t more = failed_.size() - 1;
  const std::string what =
      Redact(Format("the {} ({} attempts, {}{})", probe.refused, probe.errors.size(), error,
                    more > 0 ? Format("; {} more keys had failed", more) : ""));
  const std::string& node = probe.node->name();
  if (others_take_it && survey_.HasRefusedWrites(*probe.node)) {
    // The node also refused before any fault, so it may not be meant to serve all keys.
    return recovery->LeaveOut({CheckEnding::kUnfinished, Format("writes on {}", node),
                               Format("unlike the other nodes, it refused {}", what)});
  }
  if (others_take_it) {
    recovery->missing[node] = Format("{} refused {}, unlike the other nodes. {}", node, what,
                                     EndOfNewestLog(*probe.node));
  } else {
    recovery->unwritable = Format("no node took {}", what);
  }
  phase_.ExcuseFailure(recovery);
  if (const auto excuse = ExcuseOfError(error)) recovery->excuses.push_back(*excuse);
  if (running_ && probe.waited_in_vain.contains(error))
    recovery->excuses.emplace_back("a session that was cut off may still hold a lock");
}

}  // namespace cleave
