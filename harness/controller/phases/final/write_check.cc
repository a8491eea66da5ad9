// See write_check.h.
#include "harness/controller/phases/final/write_check.h"

#include <algorithm>
#include <bit>

#include "harness/base/format.h"
#include "harness/history/service.h"
#include "harness/run/clients/answers.h"
#include "harness/run/nodes/nodes.h"
#include "workloads/types/data_types.h"

namespace cleave {
namespace {

/// The time is up only after so many rounds in which no node came further.
constexpr int kFewestIdleRounds = 2;
constexpr int kNewKeysOfNode = 2, kNewKeysAfterFailure = 8;

int64_t TimeoutOfAttempt(const LastPhase& phase, int attempt) {
  return attempt == 0 ? 0 : std::min(phase.recovery.limit, kPatienceWithWrites);
}

}  // namespace

std::string KindOfCall(const std::string& f, const Json& value) {
  return f == "cas" && value.is_array() && !value.empty() && value[0].is_null() ? "create" : f;
}

std::string CommonestOf(const std::vector<std::string>& errors) {
  std::map<std::string, size_t> counts;
  for (const std::string& error : errors) ++counts[error];
  // Of errors that are equally common, the last one says most about the end.
  const auto rarer = [&](const std::string& a, const std::string& b) {
    return counts[a] < counts[b];
  };
  return *std::max_element(errors.rbegin(), errors.rend(), rarer);
}

std::optional<std::string> ExcuseOfError(const std::string& error) {
  if (!error.starts_with(kGuessedError)) return std::nullopt;
  return "`init` has only guessed that this response is no acknowledgement";
}

WriteCheck::WriteCheck(const Workload& workload, const ServiceSurvey& survey)
    : workload_(workload), survey_(survey), left_out_(workload.optional_reads) {
  if (!workload.write_again) return;
  // Only the final reads call `drain`, on any one node, because it may wait for seconds.
  if (std::ranges::contains(workload.functions, "drain")) left_out_.insert("drain");
  for (const Op& op : workload.write_again(0)) calls_.push_back({KindOfCall(op.f, op.value), op.f});
}

/// The first call must change something. A later one may fail because of the data: a replica may
/// not have the first one's write yet, and a lease may end.
bool WriteCheck::Passes(const Call& call, const Event& event) const {
  const bool first = !workload_.go_on && &call == &calls_.front();
  return first ? event.type == EventType::kOk : AnsweredWrite(event);
}

/// The value of a completion is a result, which does not show whether the call wrote.
std::string WriteCheck::KindOfWrite(const Event& event) {
  if (event.type != EventType::kInvoke) {
    const auto call = writing_.extract(event.process);
    return call ? call.mapped() : "";
  }
  const bool own_functions = !workload_.client_file.empty();
  const bool changes = own_functions || ChangesData(event.f, event.value) || event.f == "subscribe";
  if (changes && !IsRead(event.f, event.value))
    writing_[event.process] = KindOfCall(event.f, event.value);
  return "";
}

void WriteCheck::Take(const Event& event, const Node& asked) {
  const std::string kind = KindOfWrite(event);
  if (kind.empty()) return;
  has_failed_ = has_failed_ || !AnsweredWrite(event);
  auto call = std::ranges::find(calls_, kind, &Call::kind);
  if (call == calls_.end() && event.type == EventType::kOk) {
    if (workload_.go_on) call = calls_.insert(call, {kind, event.f});
    if (!workload_.go_on) left_out_.insert(kind);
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
  has_failed_ = has_failed_ || !passes;
  if (!passes) call.errors[node].push_back(ErrorInOneLine(event.error));
  return passes;
}

bool WriteCheck::ServedAsEqual(const Call& call, const Node* node) const {
  return call.before.contains(node) && survey_.WritesSideBySide(call.f);
}

/// While no node has passed a call, all owe it, because any of them may lead now. After that, only
/// those do that used to answer it beside the others.
WriteCheck::Nodes WriteCheck::Owing(size_t index, const Target& target) const {
  const Call& call = calls_[index];
  if (!call.worked || (!workload_.go_on && !calls_[0].worked)) return {};  // The run is vacuous.
  Nodes owing;
  if (!workload_.go_on) owing = asked_;
  for (size_t i = 0; i < index && !workload_.go_on; ++i) {
    if (calls_[i].worked) owing = calls_[i].passed;
  }
  // The workload chooses who calls what, so a node owes only what has failed there repeatedly.
  for (const auto& [node, errors] : call.errors) {
    if (workload_.go_on && errors.size() > 1) owing.insert(node);
  }
  if (call.passed.empty()) return owing;
  if (target.ClientsFollowLeader()) return {};
  std::erase_if(owing, [&](const Node* node) {
    const bool equal = ServedAsEqual(call, node) || call.odd.contains(node);
    return call.passed.contains(node) || !equal || !target.MustRecover(*node);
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

asio::awaitable<void> WriteCheck::GoOn(const LastPhase& phase, int64_t timeout, KeptWrites* kept) {
  bool failed = false;
  const std::function<void(const Event&)> take = [&](const Event& event) {
    if (workload_.on_event) workload_.on_event(event);
    kept->requests().Take(event);
    const auto call = std::ranges::find(calls_, KindOfWrite(event), &Call::kind);
    if (call == calls_.end()) return;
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

asio::awaitable<bool> WriteCheck::Round(const LastPhase& phase, Nodes nodes, int attempt,
                                        KeptWrites* kept, Recovery* recovery) {
  std::map<Node*, std::vector<Op>> ops;
  for (Node* node : phase.nodes) {
    if (nodes.contains(node)) ops[node] = phase.workload.write_again(number_++);
  }
  for (size_t i = 0; i < calls_.size() && !ops.empty() && !*phase.recovery.give_up; ++i) {
    Call& call = calls_[i];
    if (!call.worked) continue;
    if (i > 0 && UndoesWrite(ops.begin()->second[i])) {
      const bool all_kept = co_await kept->ReadBack(recovery);
      if (!all_kept) co_return false;
    }
    NodeRequests writes;
    for (auto& [node, own] : ops) {
      own[i].timeout = TimeoutOfAttempt(phase, attempt);
      writes.push_back({node, own[i]});
    }
    writes = co_await kept->requests().SendAll(writes, attempt);
    for (const auto& [node, op, done] : writes) {
      if (!Note(call, EventOf(op, &done), node)) ops.erase(node);
    }
  }
  co_return true;
}

std::vector<Op> WriteCheck::CallsThatWork(int64_t number) const {
  const std::vector<Op> all = workload_.write_again(number);
  std::vector<Op> ops;
  for (size_t i = 0; i < all.size(); ++i) {
    if (calls_[i].worked) ops.push_back(all[i]);
  }
  return ops;
}

std::vector<KeyProbe> WriteCheck::ProbesOfNewKeys(const LastPhase& phase) {
  // A write that has failed anywhere may be the sign of a part that never works.
  const int keys = has_failed_ ? kNewKeysAfterFailure : kNewKeysOfNode;
  std::vector<KeyProbe> probes;
  if (!workload_.write_again || !phase.recovery.target.Traits().writes_replace) return probes;
  const Op first = workload_.write_again(0).front(), second = workload_.write_again(1).front();
  // A transaction has its keys in its value.
  const bool keyed = first.key != second.key ||
                     (DataFormOf(workload_) == DataForm::kKeys && first.value.is_array());
  const int64_t number = TakeNumbers(keys * std::ssize(phase.nodes));
  for (int key = 0; keyed && key < keys; ++key) {
    for (int i = 0; i < std::ssize(phase.nodes); ++i) {
      const Node* const node = phase.nodes[i];
      const auto passed = [node](const Call& call) {
        return !call.worked || call.passed.contains(node);
      };
      if (!std::ranges::all_of(calls_, passed)) continue;
      const int64_t own = number + (int64_t{i} * keys) + key;
      probes.push_back({[this, own] { return CallsThatWork(own); }, phase.nodes[i]});
    }
  }
  return probes;
}

asio::awaitable<bool> WriteCheck::Serves(LastRequests& requests, Node& node, int64_t number,
                                         size_t call) {
  const std::vector<Op> ops = workload_.write_again(number);
  bool served = false;
  for (size_t i = 0; i < ops.size(); ++i) {
    if (!calls_[i].worked) continue;
    const Completion done = co_await requests.Send(node, ops[i]);
    if (i == call) served = AnsweredWrite(EventOf(ops[i], &done));
  }
  co_return served;
}

/// Two nodes may take writes because each leads a shard, while a third leads none. So a node is
/// blamed only if two others take the very request that it refuses.
asio::awaitable<void> WriteCheck::FindOddNodes(const LastPhase& phase, LastRequests& requests) {
  for (size_t i = 0; i < calls_.size(); ++i) {
    Call& call = calls_[i];
    if (call.passed.size() < 2 || !survey_.WritesSideBySide()) continue;
    if (workload_.go_on && !survey_.WritesSideBySide(call.f)) continue;
    for (Node* node : phase.nodes) {
      if (call.passed.contains(node) || ServedAsEqual(call, node)) continue;
      if (!call.errors.contains(node) || !call.compared.insert(node).second) continue;
      const int64_t number = number_++;
      int equals = 0;
      for (Node* other : phase.nodes) {
        if (!call.passed.contains(other) || equals == 2) continue;
        // A workload with `go_on` chooses its own keys, so a node counts if it has refused nothing.
        bool serves = !call.errors.contains(other);
        if (!workload_.go_on) serves = co_await Serves(requests, *other, number, i);
        equals += serves;
      }
      if (equals == 2) call.odd.insert(node);
    }
  }
}

asio::awaitable<void> WriteCheck::Run(const LastPhase& phase, KeptWrites* kept,
                                      Recovery* recovery) {
  const Target& target = phase.recovery.target;
  const int64_t begin = phase.runner.Now();
  number_ = std::max(number_, phase.runner.counts().invoked + 1);
  asked_.insert(phase.nodes.begin(), phase.nodes.end());
  writable_.clear();
  for (Call& call : calls_) {
    call.before.merge(std::exchange(call.passed, {}));
    call.errors.clear();
    if (!call.worked) left_out_.insert(call.kind);
  }
  // A node that the final reads have waited for in vain gets no second wait.
  const bool compares = !HasUnfinished(*recovery);
  int64_t waited = 0;
  int idle = 0;
  // If only one thread of a workload writes, it takes a round for each node to try them all.
  const int fewest = kFewestIdleRounds + (workload_.go_on ? static_cast<int>(asked_.size()) : 0);
  for (unsigned round = 0; !*phase.recovery.give_up; ++round) {
    if (compares && !target.ClientsFollowLeader()) co_await FindOddNodes(phase, kept->requests());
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
    const int64_t before = passes_;
    const auto attempt = static_cast<int>(round);
    if (workload_.go_on) {
      co_await GoOn(phase, TimeoutOfAttempt(phase, attempt), kept);
    } else {
      const bool all_kept = co_await Round(phase, owing, attempt, kept, recovery);
      if (!all_kept) co_return;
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
      if (!call.errors.contains(node)) continue;
      const std::vector<std::string>& errors = call.errors.at(node);
      if (never(node) && !call.passed.empty()) {
        recovery->LeaveOut(
            {CheckEnding::kUnfinished, Format("{} on {}", call.kind, node->name()),
             Format("it has refused each one ({}), unlike the other nodes", CommonestOf(errors))});
        continue;
      }
      recovery->missing[node->name()] = Format(
          "{} took no {} in {} attempts ({}). {}", node->name(), call.kind, errors.size(),
          CommonestOf(errors), node->Running() ? EndOfNewestLog(*node) : DescribeNode(*node));
      if (!target.MustRecover(*node)) excuses.insert("it may need an operator");
      if (const auto excuse = ExcuseOfError(CommonestOf(errors))) excuses.insert(*excuse);
      const bool any_would_do = survey_.WritesSideBySide(call.f) || target.ClientsFollowLeader();
      if (workload_.go_on && call.errors.size() < phase.nodes.size() && !any_would_do) {
        excuses.insert("not every node was asked");
      }
    }
  }
  for (const std::string& fault : phase.recovery.unhealed)
    excuses.insert(Format("{} was not healed", fault));
  recovery->excuses.assign(excuses.begin(), excuses.end());
}

}  // namespace cleave
