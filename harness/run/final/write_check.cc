// See write_check.h.
#include "harness/run/final/write_check.h"

#include <algorithm>
#include <bit>

#include "harness/run/clients/answers.h"
#include "harness/run/nodes/nodes.h"

namespace cleave {
namespace {

/// From the second round on, a write may take this long: a slow store is not a broken one.
constexpr int64_t kPatienceWithWrites = 10 * kSecond;
/// The time is up only after so many rounds in which no node came further.
constexpr int kFewestIdleRounds = 2;

std::string CommonestOf(const std::vector<std::string>& errors) {
  std::map<std::string, size_t> counts;
  for (const std::string& error : errors) ++counts[error];
  // Of errors that are equally common, the last one says most about the end.
  const auto rarer = [&](const std::string& a, const std::string& b) {
    return counts[a] < counts[b];
  };
  return *std::max_element(errors.rbegin(), errors.rend(), rarer);
}

}  // namespace

WriteCheck::WriteCheck(const Workload& workload) {
  if (!workload.write_again) return;
  for (const Op& op : workload.write_again(0)) calls_.push_back({op.f});
}

/// The first call must change something. A later one may fail because of the data: a replica may
/// not have the first one's write yet, and a lease may end.
bool WriteCheck::Passes(const Call& call, const Event& event) const {
  if (event.type == EventType::kOk || &call == &calls_.front()) return event.type == EventType::kOk;
  const Json& error = event.error.is_array() && !event.error.empty() ? event.error[0] : event.error;
  return StoreAnswered(event) || error == "key-does-not-exist" || error == "lock-lost";
}

void WriteCheck::Take(const Event& event, const Node& asked, bool struck) {
  const auto call = std::ranges::find(calls_, event.f, &Call::f);
  if (call == calls_.end() || IsRead(event.f, event.value)) return;
  if (Passes(*call, event)) call->before.Add(asked, struck);
}

/// While no node has passed a call, all owe it, because any of them may lead now. After that, only
/// those do that used to answer it beside the others.
WriteCheck::Nodes WriteCheck::Owing(size_t index, const Target& target) const {
  const Call& call = calls_[index];
  if (call.before.nodes().empty()) return {};  // it never worked, which makes the run vacuous
  Nodes owing = index == 0 ? asked_ : calls_[index - 1].passed;
  if (call.passed.empty()) return owing;
  if (!call.before.SideBySide() || target.ClientsFollowLeader()) return {};
  std::erase_if(owing, [&](const Node* node) {
    return call.passed.contains(node) || !call.before.nodes().contains(node) ||
           !target.MustRecover(*node);
  });
  return owing;
}

asio::awaitable<void> WriteCheck::Round(const LastPhase& phase, Nodes nodes, int64_t timeout) {
  std::map<int32_t, std::vector<Op>> ops;  // by thread: the first one of each node
  for (int32_t thread = 0; thread < std::ssize(phase.nodes); ++thread) {
    if (nodes.contains(phase.nodes[thread])) ops[thread] = phase.workload.write_again(number_++);
  }
  for (size_t i = 0; i < calls_.size() && !ops.empty() && !*phase.recovery.give_up; ++i) {
    Call& call = calls_[i];
    if (call.before.nodes().empty()) break;
    std::vector<GeneratorPtr> each;
    for (auto& [thread, own] : ops) {
      own[i].timeout = timeout;
      const auto only = [mine = thread](int32_t other) { return other == mine; };
      each.push_back(gen::OnThreads(only, gen::Once(own[i])));
    }
    const std::function<void(const Event&)> take = [&](const Event& event) {
      if (event.type == EventType::kInvoke) return;
      const int32_t thread = event.process % threads_;
      const Node* node = phase.nodes[thread];
      if (Passes(call, event)) {
        passes_ += call.passed.insert(node).second;
      } else {
        call.errors[node].push_back(ErrorInOneLine(event.error));
        ops.erase(thread);
      }
    };
    const GeneratorPtr all = gen::Any(std::move(each));
    co_await phase.runner.RunUnrecorded(all, take);
  }
}

asio::awaitable<void> WriteCheck::Run(const LastPhase& phase, int threads, Recovery* recovery) {
  const Target& target = phase.recovery.target;
  const int64_t begin = phase.runner.Now(), limit = phase.recovery.limit;
  threads_ = threads;
  number_ = phase.runner.counts().invoked + 1;
  asked_.insert(phase.nodes.begin(),
                phase.nodes.begin() + std::min<ptrdiff_t>(threads, std::ssize(phase.nodes)));
  int64_t waited = 0;
  int idle = 0;
  for (unsigned round = 0; !*phase.recovery.give_up; ++round) {
    Nodes owing;
    for (size_t i = 0; i < calls_.size(); ++i) owing.merge(Owing(i, target));
    if (owing.empty()) break;
    if (idle >= kFewestIdleRounds && phase.runner.Now() - begin >= phase.recovery.Limit()) {
      Blame(phase, recovery);
      recovery->waited = std::max(recovery->waited, phase.recovery.Limit());
      co_return;
    }
    if (round > 0) co_await phase.BeforeNextRound(owing);
    // A client may cling to a former leader, so it is replaced, but ever more rarely: a new one may
    // be slow to start. Without final reads, clients may still hold locks of the main phase.
    const bool renew = round == 0 ? !phase.workload.final_generator : std::has_single_bit(round);
    if (renew) phase.runner.CloseClients();
    waited = round == 0 ? 0 : phase.runner.Now() - begin;
    const int64_t before = passes_, timeout = round == 0 ? 0 : std::min(limit, kPatienceWithWrites);
    co_await Round(phase, owing, timeout);
    idle = passes_ == before ? idle + 1 : 0;
  }
  if (recovery->waited >= 0) recovery->waited += waited;
}

void WriteCheck::Blame(const LastPhase& phase, Recovery* recovery) const {
  const Target& target = phase.recovery.target;
  std::set<std::string> excuses(recovery->excuses.begin(), recovery->excuses.end());
  for (size_t i = 0; i < calls_.size(); ++i) {
    const Call& call = calls_[i];
    Nodes owing = Owing(i, target);
    // A replica that never took writes is not to blame, if there is a node that did.
    const auto never = [&](const Node* node) { return !call.before.nodes().contains(node); };
    if (!std::ranges::all_of(owing, never)) std::erase_if(owing, never);
    for (const Node* node : owing) {
      const std::vector<std::string>& errors = call.errors.at(node);
      recovery->missing[node->name()] =
          node->name() + " took no " + call.f + " in " + std::to_string(errors.size()) +
          " attempts (" + CommonestOf(errors) + "). " +
          (node->Running() ? EndOfNewestLog(*node) : DescribeNode(*node));
      if (!target.MustRecover(*node)) excuses.insert("it may need an operator");
      const bool any_would_do = call.before.SideBySide() || target.ClientsFollowLeader();
      if (asked_.size() < phase.nodes.size() && !any_would_do) {
        excuses.insert("not every node was asked");
      }
    }
  }
  for (const std::string& fault : phase.recovery.unhealed)
    excuses.insert(fault + " was not healed");
  recovery->excuses.assign(excuses.begin(), excuses.end());
}

}  // namespace cleave
