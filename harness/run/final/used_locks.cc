// See used_locks.h. A store without leases rightly keeps the lock of a client that was cut off, so
// only a lock that nobody can hold is a failure.
#include "harness/run/final/used_locks.h"

#include <deque>

#include "harness/history/service.h"
#include "harness/run/clients/answers.h"
#include "harness/run/logins/secrets.h"

namespace cleave {

UsedLocks::UsedLocks(const Workload& workload) {
  const bool acquires = std::ranges::count(workload.functions, "acquire") > 0;
  if (acquires && workload.write_again) end_ = workload.write_again(0).back().f;
}

void UsedLocks::Take(const Event& event) {
  if (end_.empty() || event.type == EventType::kInvoke) return;
  const bool acquires = event.f == "acquire";
  Holders& holders = locks_[event.key];
  if (acquires && event.type == EventType::kOk) holders.known = {event.process};
  if (acquires && event.type == EventType::kInfo) holders.unknown.insert(event.process);
  if (!acquires && IsService(ServiceOf(event))) holders.known.erase(event.process);
}

asio::awaitable<void> UsedLocks::LetGo(const LastPhase& phase, int threads) {
  std::vector<GeneratorPtr> releases;
  for (const auto& [lock, holders] : locks_) {
    for (const int32_t process : holders.known) {
      const auto own = [thread = process % threads](int32_t one) { return one == thread; };
      releases.push_back(gen::OnThreads(own, gen::Once(MakeOp(end_, nullptr, lock))));
    }
  }
  if (releases.empty()) co_return;
  const GeneratorPtr all = gen::Clients(gen::Any(releases));
  const std::function<void(const Event&)> take = std::bind_front(&UsedLocks::Take, this);
  co_await phase.runner.RunUnrecorded(all, take);
}

asio::awaitable<bool> UsedLocks::TakeAndRelease(const LastPhase& phase, const Json& lock) {
  const Op acquire = MakeOp("acquire", nullptr, lock), release = MakeOp(end_, nullptr, lock);
  for (Node* node : phase.nodes) {
    Completion done = co_await phase.clients.Ask(*node, acquire);
    last_ = EventOf(acquire, &done);
    Take(last_);
    if (done.outcome != Outcome::kOk) continue;
    done = co_await phase.clients.Ask(*node, release);
    last_ = EventOf(release, &done);
    Take(last_);
    co_return IsService(ServiceOf(last_));
  }
  co_return false;
}

asio::awaitable<void> UsedLocks::Run(const LastPhase& phase, Recovery* recovery) {
  constexpr int kFewestAttempts = 3;
  const std::set<const Node*> all(phase.nodes.begin(), phase.nodes.end());
  const int64_t begin = phase.runner.Now();
  std::deque<Json> left;
  for (const auto& [lock, holders] : locks_) {
    if (std::ssize(left) < kMostKeysWrittenAgain) left.push_back(lock);
  }
  std::map<Json, int> failures;
  while (!left.empty() && !*phase.recovery.give_up) {
    const Json lock = left.front();
    const bool late = phase.runner.Now() - begin >= phase.recovery.Limit();
    bool free = co_await TakeAndRelease(phase, lock);
    if (free) free = co_await TakeAndRelease(phase, lock);  // The release must have freed it.
    left.pop_front();
    if (free) continue;
    if (++failures[lock] >= kFewestAttempts && late && !*phase.recovery.give_up) {
      recovery->unwritable = Redact("no client could take and release the lock " + DumpJson(lock) +
                                    " (" + std::to_string(failures[lock]) + " attempts, " +
                                    ErrorInOneLine(last_.error) + ")");
      const Holders& holders = locks_.at(lock);
      const bool may_be_held = !holders.known.empty() || !holders.unknown.empty();
      if (may_be_held && ServiceOf(last_) != Service::kRejected)
        recovery->excuses.emplace_back("a client that was cut off holds it unless it has a lease");
      phase.ExcuseFailure(recovery);
      co_return;
    }
    left.insert(late ? left.begin() : left.end(), lock);
    phase.clients.Close();  // A session may have the lock.
    co_await phase.BeforeNextRound(all);
  }
}

}  // namespace cleave
