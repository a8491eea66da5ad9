// See write_check.h.
#include "harness/run/final/write_check.h"

#include <algorithm>
#include <bit>

#include "harness/run/clients/answers.h"
#include "harness/run/nodes/nodes.h"
#include "workloads/types/data_types.h"

namespace cleave {
namespace {

/// The time is up only after so many rounds in which no node came further.
constexpr int kFewestIdleRounds = 2;

bool IsCreateIfAbsent(const std::string& f, const Json& pair) {
  return f == "cas" && pair.is_array() && !pair.empty() && pair[0].is_null();
}

}  // namespace

std::string CommonestOf(const std::vector<std::string>& errors) {
  std::map<std::string, size_t> counts;
  for (const std::string& error : errors) ++counts[error];
  // Of errors that are equally common, the last one says most about the end.
  const auto rarer = [&](const std::string& a, const std::string& b) {
    return counts[a] < counts[b];
  };
  return *std::max_element(errors.rbegin(), errors.rend(), rarer);
}

WriteCheck::WriteCheck(const Workload& workload, const ServiceSurvey& survey)
    : workload_(workload), survey_(survey), left_out_(workload.optional_reads) {
  if (!workload.write_again) return;
  for (const Op& op : workload.write_again(0)) {
    calls_.push_back({op.f});
    creates_ = creates_ || IsCreateIfAbsent(op.f, op.value);
  }
}

/// The first call must change something. A later one may fail because of the data: a replica may
/// not have the first one's write yet, and a lease may end.
bool WriteCheck::Passes(const Call& call, const Event& event) const {
  const bool first = !workload_.go_on && &call == &calls_.front();
  return first ? event.type == EventType::kOk : AnsweredWrite(event);
}

/// The value of a completion is a result, which does not show whether the call wrote.
bool WriteCheck::Writes(const Event& event) {
  if (event.type != EventType::kInvoke) return writing_.erase(event.process) > 0;
  const bool own_functions = !workload_.client_file.empty();
  if (!IsRead(event.f, event.value) && (own_functions || ChangesData(event.f, event.value))) {
    writing_.insert(event.process);
  }
  return false;
}

void WriteCheck::Take(const Event& event, const Node& asked) {
  if (!Writes(event)) return;
  // A create-if-absent does not show that the cas of the last writes has ever worked.
  if (!workload_.go_on && !creates_ && IsCreateIfAbsent(event.f, event.value)) return;
  auto call = std::ranges::find(calls_, event.f, &Call::f);
  if (call == calls_.end() && event.type == EventType::kOk) {
    if (workload_.go_on) call = calls_.insert(call, {event.f});
    if (!workload_.go_on) left_out_.insert(event.f);
  }
  if (call == calls_.end() || !Passes(*call, event)) return;
  call->before.insert(&asked);
  ++call->count;
  call->worked = call->worked || event.type == EventType::kOk;
}

/// Takes the completion of a last write. Returns whether it has passed.
bool WriteCheck::Note(Call& call, const Event& event, const Node* node) {
  if (event.type == EventType::kOk) writable_.insert(node);
  const bool passes = Passes(call, event);
  if (passes) passes_ += call.passed.insert(node).second;
  if (!passes) call.errors[node].push_back(ErrorInOneLine(event.error));
  return passes;
}

/// While no node has passed a call, all owe it, because any of them may lead now. After that, only
/// those do that used to answer it beside the others.
WriteCheck::Nodes WriteCheck::Owing(size_t index, const Target& target) const {
  const Call& call = calls_[index];
  if (!call.worked) return {};  // The check "vacuous" says so.
  Nodes owing;
  if (!workload_.go_on) owing = index == 0 ? asked_ : calls_[index - 1].passed;
  // The workload chooses who calls what, so a node owes only what has failed there repeatedly.
  for (const auto& [node, errors] : call.errors) {
    if (workload_.go_on && errors.size() > 1) owing.insert(node);
  }
  if (call.passed.empty()) return owing;
  if (!survey_.WritesSideBySide(call.f) || target.ClientsFollowLeader()) return {};
  std::erase_if(owing, [&](const Node* node) {
    return call.passed.contains(node) || !call.before.contains(node) ||
           !target.MustRecover(*node);
  });
  return owing;
}

/// Whether a workload that goes on has not yet made one of its common writes where it used to.
bool WriteCheck::Unsettled(const Target& target) const {
  int64_t all = 0;
  for (const Call& call : calls_) all += call.count;
  return std::ranges::any_of(calls_, [&](const Call& call) {
    if (call.errors.empty() && 10 * call.count < all) return false;
    if (call.passed.empty() || writable_.empty()) return true;
    return survey_.WritesSideBySide(call.f) && !target.ClientsFollowLeader() &&
           !std::ranges::includes(call.passed, call.before);
  });
}

asio::awaitable<void> WriteCheck::GoOn(const LastPhase& phase, int64_t timeout) {
  bool failed = false;
  const std::function<void(const Event&)> take = [&](const Event& event) {
    if (workload_.on_event) workload_.on_event(event);
    const auto call = std::ranges::find(calls_, event.f, &Call::f);
    if (!Writes(event) || call == calls_.end()) return;
    failed |= !Note(*call, event, &phase.places.NodeOf(event));
  };
  const auto patient = [timeout](Op op) {
    op.timeout = std::max(op.timeout, timeout);
    return op;
  };
  const GeneratorPtr more = gen::Clients(gen::Map(patient, workload_.go_on(turn_)));
  co_await phase.runner.RunUnrecorded(more, take);
  turn_ += failed;  // Perhaps only another node takes writes now.
}

asio::awaitable<void> WriteCheck::Round(const LastPhase& phase, Nodes nodes, int64_t timeout) {
  std::map<Node*, std::vector<Op>> ops;
  for (Node* node : phase.nodes) {
    if (nodes.contains(node)) ops[node] = phase.workload.write_again(number_++);
  }
  for (size_t i = 0; i < calls_.size() && !ops.empty() && !*phase.recovery.give_up; ++i) {
    Call& call = calls_[i];
    if (!call.worked) break;
    NodeRequests writes;
    for (auto& [node, own] : ops) {
      own[i].timeout = timeout;
      writes.push_back({node, own[i]});
    }
    writes = co_await phase.clients.AskAll(writes);
    for (const auto& [node, op, done] : writes) {
      if (!Note(call, EventOf(op, &done), node)) ops.erase(node);
    }
  }
}

asio::awaitable<void> WriteCheck::Run(const LastPhase& phase, Recovery* recovery) {
  const Target& target = phase.recovery.target;
  const int64_t begin = phase.runner.Now(), limit = phase.recovery.limit;
  number_ = phase.runner.counts().invoked + 1;
  asked_.insert(phase.nodes.begin(), phase.nodes.end());
  int64_t waited = 0;
  int idle = 0;
  // If only one thread of a workload writes, it takes a round for each node to try them all.
  const int fewest = kFewestIdleRounds + (workload_.go_on ? static_cast<int>(asked_.size()) : 0);
  for (unsigned round = 0; !*phase.recovery.give_up; ++round) {
    Nodes owing;
    for (size_t i = 0; i < calls_.size(); ++i) owing.merge(Owing(i, target));
    const bool curious = workload_.go_on && idle < fewest && Unsettled(target);
    if (owing.empty() && !curious) break;
    if (idle >= fewest && phase.runner.Now() - begin >= phase.recovery.Limit()) {
      Blame(phase, recovery);
      recovery->waited = std::max(recovery->waited, phase.recovery.Limit());
      co_return;
    }
    if (round > 0) co_await phase.BeforeNextRound(owing);
    // A client may cling to a former leader, so it is replaced, but ever more rarely: a new one may
    // be slow to start. Without final reads, clients may still hold locks of the main phase.
    const bool renew = round == 0 ? !phase.workload.final_generator : std::has_single_bit(round);
    if (renew && !owing.empty()) phase.clients.Close();
    if (round > 0 && !owing.empty()) waited = phase.runner.Now() - begin;
    const int64_t before = passes_, timeout = round == 0 ? 0 : std::min(limit, kPatienceWithWrites);
    if (workload_.go_on) {
      co_await GoOn(phase, timeout);
    } else {
      co_await Round(phase, owing, timeout);
    }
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
    const auto never = [&](const Node* node) { return !call.before.contains(node); };
    if (!std::ranges::all_of(owing, never)) std::erase_if(owing, never);
    for (const Node* node : owing) {
      const std::vector<std::string>& errors = call.errors.at(node);
      recovery->missing[node->name()] =
          node->name() + " took no " + call.f + " in " + std::to_string(errors.size()) +
          " attempts (" + CommonestOf(errors) + "). " +
          (node->Running() ? EndOfNewestLog(*node) : DescribeNode(*node));
      if (!target.MustRecover(*node)) excuses.insert("it may need an operator");
      const bool any_would_do = survey_.WritesSideBySide(call.f) || target.ClientsFollowLeader();
      if (workload_.go_on && call.errors.size() < phase.nodes.size() && !any_would_do) {
        excuses.insert("not every node was asked");
      }
    }
  }
  for (const std::string& fault : phase.recovery.unhealed)
    excuses.insert(fault + " was not healed");
  recovery->excuses.assign(excuses.begin(), excuses.end());
}

}  // namespace cleave
