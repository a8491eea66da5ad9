// See last_writes.h.
#include "harness/run/final/last_writes.h"

#include <algorithm>

#include "harness/base/words.h"
#include "harness/run/clients/answers.h"
#include "harness/run/logins/secrets.h"
#include "harness/run/logins/store_url.h"
#include "harness/run/nodes/nodes.h"
#include "harness/run/request/run_place.h"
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

/// A slow store gets fewer writes.
constexpr int64_t kTimeForUsedKeys = 5 * kSecond;
constexpr int kFewestAttemptsOfKey = 3;
constexpr int64_t kTimeForLastProbe = 10 * kSecond;

/// Whether the client gave up waiting, or the store says that it has. Only stores write the text
/// behind an error's word.
bool WaitedInVain(const Event& event) {
  return std::ranges::any_of(event.error, [](const Json& part) {
    return part.is_string() && part.get<std::string>().find("timeout") != std::string::npos;
  });
}

/// A shard that is read-only may have none of the new keys. So each key is written once, through
/// any node that takes writes. Those that fail are repeated one by one, through all nodes.
class UsedKeys {
 public:
  UsedKeys(const LastPhase& phase, const TestOptions& options)
      : phase_(phase), options_(options), number_(kFirstNumber + phase.runner.counts().invoked) {}

  asio::awaitable<void> Run(std::set<const Node*> writable, Recovery* recovery) {
    const int64_t begin = phase_.runner.Now();
    const std::set<const Node*> all(phase_.nodes.begin(), phase_.nodes.end());
    std::vector<size_t> failed = co_await WriteEach(std::move(writable), recovery);
    while (!failed.empty() && !*phase_.recovery.give_up) {
      const size_t place = failed.front();
      const bool late = phase_.runner.Now() - begin >= phase_.recovery.Limit();
      const bool written = co_await WriteOne(place);
      if (written) {
        failed.erase(failed.begin());
        continue;
      }
      if (++attempts_[place] >= kFewestAttemptsOfKey && late && !*phase_.recovery.give_up) {
        Blame(place, failed.size() - 1, recovery);
        co_return;
      }
      // The keys take turns, because one write may need another: a transfer needs money.
      if (!late) std::ranges::rotate(failed, failed.begin() + 1);
      co_await phase_.BeforeNextRound(all);
    }
  }

 private:
  static constexpr int64_t kFirstNumber = 1'000'000;  // above those of WriteCheck

  std::vector<Op> NewWrites() {
    number_ += kMostKeysWrittenAgain;
    return phase_.workload.write_used_keys(number_);
  }

  /// Returns the places of the writes that have failed.
  asio::awaitable<std::vector<size_t>> WriteEach(std::set<const Node*> writable,
                                                 Recovery* recovery) {
    // Nobody watches the room of a running store now, and large values could use up what is left.
    const bool may_fill = options_.running && options_.value_size > 0;
    const std::vector<Op> ops = may_fill ? std::vector<Op>() : NewWrites();
    if (ops.empty()) {
      recovery->LeaveOut({CheckEnding::kDoesNotApply, "writes to the keys that were in use",
                          may_fill ? "they could fill the store" : "the workload has none"});
    }
    std::vector<Node*> nodes = phase_.nodes;
    std::erase_if(nodes, [&](const Node* node) { return !writable.contains(node); });
    const size_t at_once = nodes.size() * phase_.clients.width();
    const int64_t end = phase_.runner.Now() + kTimeForUsedKeys;
    std::vector<size_t> failed;
    for (size_t first = 0; first < ops.size() && phase_.runner.Now() < end; first += at_once) {
      NodeRequests writes;
      for (size_t i = first; i < std::min(ops.size(), first + at_once); ++i) {
        writes.push_back({nodes[i % nodes.size()], ops[i]});
      }
      writes = co_await phase_.clients.AskAll(writes);
      for (size_t i = 0; i < writes.size(); ++i) {
        if (!AnsweredWrite(EventOf(writes[i].op, &writes[i].done))) failed.push_back(first + i);
      }
    }
    co_return failed;
  }

  /// It asks one node after the other, because writes at the same time may abort each other.
  asio::awaitable<bool> WriteOne(size_t place) {
    for (Node* node : phase_.nodes) {
      Op op = NewWrites().at(place);
      op.timeout = std::min(phase_.recovery.limit, kPatienceWithWrites);
      const Completion done = co_await phase_.clients.Ask(*node, op);
      const Event event = EventOf(op, &done);
      if (AnsweredWrite(event)) co_return true;
      errors_[place].push_back(ErrorInOneLine(event.error));
      if (WaitedInVain(event)) waited_in_vain_.insert(errors_[place].back());
    }
    co_return false;
  }

  void Blame(size_t place, size_t more, Recovery* recovery) {
    const Op op = NewWrites().at(place);
    const std::vector<std::string>& errors = errors_.at(place);
    const std::string error = CommonestOf(errors);
    const std::string others =
        more > 0 ? "; " + std::to_string(more) + " more keys had failed" : "";
    recovery->unwritable =
        Redact("no node took the " + op.f + " " + DumpJson(op.key.is_null() ? op.value : op.key) +
               " (" + std::to_string(errors.size()) + " attempts, " + error + others + ")");
    recovery->waited = std::max(recovery->waited, phase_.recovery.Limit());
    std::vector<std::string>& excuses = recovery->excuses;
    const auto must = [this](const Node* node) {
      return phase_.recovery.target.MustRecover(*node);
    };
    if (!std::ranges::all_of(phase_.nodes, must)) excuses.emplace_back("it may need an operator");
    if (options_.running && waited_in_vain_.contains(error)) {
      excuses.emplace_back("a session that was cut off may still hold a lock");
    }
  }

  const LastPhase& phase_;
  const TestOptions& options_;
  int64_t number_;
  // By the place of a write. An attempt asks each node.
  std::map<size_t, int> attempts_;
  std::map<size_t, std::vector<std::string>> errors_;
  std::set<std::string> waited_in_vain_;  // those of the errors
};

asio::awaitable<void> JudgeLastWrites(const LastPhase& phase, const TestOptions& options,
                                      WriteCheck& writes, Recovery* recovery) {
  const Workload& workload = phase.workload;
  std::string why_not = workload.why_no_writes;
  try {
    co_await writes.Run(phase, recovery);
    if (!recovery->missing.empty() || *phase.recovery.give_up) co_return;
    if (writes.writable().empty() && why_not.empty())
      why_not = "the workload made none that was ok";
    if (why_not.empty() && workload.write_used_keys) {
      UsedKeys keys(phase, options);
      co_await keys.Run(writes.writable(), recovery);
    }
  } catch (const WorkloadError& mistake) {
    // The history is whole. The file may just not expect to go on after its final operations.
    phase.recovery.warn(mistake.what());
    why_not = "the workload could not go on";
  }
  const std::vector<std::string> others(writes.left_out().begin(), writes.left_out().end());
  if (!why_not.empty()) {
    recovery->LeaveOut({CheckEnding::kDoesNotApply, "writes", why_not});
  } else if (!others.empty()) {
    recovery->LeaveOut(
        {CheckEnding::kDoesNotApply, "calls of " + Join(others), "the last writes lack them"});
  }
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
    recovery->excuses.push_back("the probe of " + node->name() +
                                " fails, but its clients get answers, perhaps from another node");
  }
}

}  // namespace

asio::awaitable<void> EndRecovery(const LastPhase& phase, const TestOptions& options,
                                  WriteCheck* writes, std::map<std::string, std::string> unready,
                                  Recovery* recovery) {
  const auto well = [recovery] {
    return recovery->missing.empty() && recovery->unreadable.empty() &&
           recovery->unwritable.empty() && recovery->untested.empty();
  };
  bool reachable = false;
  if (writes != nullptr && well()) {
    co_await JudgeLastWrites(phase, options, *writes, recovery);
    if (well()) co_await ProbeAgain(phase, std::move(unready), recovery);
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

}  // namespace cleave
