// See used_locks.h. A store without leases rightly keeps the lock of a client that was cut off, so
// only a lock that nobody can hold is a failure.
#include "harness/controller/phases/final/used_locks.h"

#include <deque>

#include "harness/base/format.h"
#include "harness/history/service.h"
#include "harness/record/logins/secrets.h"
#include "harness/run/clients/answers.h"

namespace cleave {
namespace {

constexpr int kPairsOfNode = 2;
/// A lock is held for twice the time that it took to get it, so that the rival's call arrives.
constexpr int64_t kShortestHolding = 5 * kMillisecond, kLongestHolding = 200 * kMillisecond;

GeneratorPtr OnThread(int32_t thread, GeneratorPtr g) {
  return gen::OnThreads([thread](int32_t one) { return one == thread; }, std::move(g));
}

}  // namespace

UsedLocks::UsedLocks(const Workload& workload) {
  const bool acquires = std::ranges::contains(workload.functions, "acquire");
  if (acquires && workload.write_again) end_ = workload.write_again(0).back().f;
}

void UsedLocks::Take(const Event& event) {
  if (end_.empty() || event.type == EventType::kInvoke) return;
  const bool acquires = event.f == "acquire";
  const auto contested = contested_.find(event.key);
  Holders& holders = contested != contested_.end() ? contested->second : locks_[event.key];
  holders.answers += acquires && IsService(ServiceOf(event));
  if (acquires && event.type == EventType::kOk) holders.known = {event.process};
  if (acquires && event.type == EventType::kInfo) holders.unknown.insert(event.process);
  if (!acquires && IsService(ServiceOf(event))) holders.known.erase(event.process);
}

std::vector<GeneratorPtr> UsedLocks::Releases(const Locks& locks, int threads, int64_t hold) const {
  std::vector<GeneratorPtr> releases;
  for (const auto& [lock, holders] : locks) {
    for (const int32_t process : holders.known) {
      GeneratorPtr release = gen::Once(MakeOp(end_, nullptr, lock));
      if (hold > 0) release = gen::Sequence({gen::Sleep(hold), release});
      releases.push_back(OnThread(process % threads, release));
    }
  }
  return releases;
}

asio::awaitable<void> UsedLocks::LetGo(const LastPhase& phase, int threads) {
  const std::vector<GeneratorPtr> releases = Releases(locks_, threads, 0);
  if (releases.empty()) co_return;
  const GeneratorPtr all = gen::Clients(gen::Any(releases));
  const std::function<void(const Event&)> take = std::bind_front(&UsedLocks::Take, this);
  co_await phase.runner.RunUnrecorded(all, take);
}

/// An acquire may wait for the lock, so the holder does not wait for its rival's answer.
asio::awaitable<bool> UsedLocks::Contest(const LastPhase& phase, int threads, int64_t number) {
  const int pairs = std::min(threads / 2, kPairsOfNode * static_cast<int>(phase.nodes.size()));
  const auto run = [&phase](const std::vector<GeneratorPtr>& all) {
    return phase.runner.Run(gen::Clients(gen::Any(all)));
  };
  bool met = false;
  for (int turn = 0; turn < 2 && pairs > 0 && !*phase.recovery.give_up; ++turn) {
    std::vector<GeneratorPtr> holders, rivals;
    for (int i = 0; i < pairs; ++i) {
      const Op acquire = phase.workload.write_again(number++).front();
      contested_[acquire.key] = {};
      holders.push_back(OnThread(i + turn * pairs, gen::Once(acquire)));
      rivals.push_back(OnThread(i + (1 - turn) * pairs, gen::Once(acquire)));
    }
    const int64_t begin = phase.runner.Now();
    co_await run(holders);
    const int64_t hold =
        kShortestHolding + std::min(2 * (phase.runner.Now() - begin), kLongestHolding);
    const Locks held = contested_;
    std::ranges::move(Releases(held, threads, hold), std::back_inserter(rivals));
    co_await run(rivals);
    for (auto& [lock, now] : contested_) {
      const std::set<int32_t>& before = held.at(lock).known;
      met = met || (!before.empty() && now.answers > held.at(lock).answers);
      for (const int32_t process : before) now.known.erase(process);  // It has tried to release.
    }
    const std::vector<GeneratorPtr> releases = Releases(contested_, threads, 0);
    if (!releases.empty()) co_await run(releases);
    contested_.clear();
  }
  co_return met;
}

asio::awaitable<bool> UsedLocks::TakeAndRelease(const LastPhase& phase, LastRequests& requests,
                                                const Json& lock, int attempt) {
  const Op acquire = MakeOp("acquire", nullptr, lock), release = MakeOp(end_, nullptr, lock);
  for (Node* node : phase.nodes) {
    Completion done = co_await requests.Send(*node, acquire, attempt);
    last_ = EventOf(acquire, &done);
    Take(last_);
    if (done.outcome != Outcome::kOk) continue;
    done = co_await requests.Send(*node, release, attempt + 1);
    last_ = EventOf(release, &done);
    Take(last_);
    co_return IsService(ServiceOf(last_));
  }
  co_return false;
}

asio::awaitable<void> UsedLocks::Run(const LastPhase& phase, LastRequests& requests,
                                     Recovery* recovery) {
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
    bool free = co_await TakeAndRelease(phase, requests, lock, failures[lock]);
    // The release must have freed it.
    if (free) free = co_await TakeAndRelease(phase, requests, lock, failures[lock]);
    left.pop_front();
    if (free) continue;
    if (++failures[lock] >= kFewestAttempts && late && !*phase.recovery.give_up) {
      recovery->unwritable =
          Redact(Format("no client could take and release the lock {} ({} attempts, {})",
                        DumpJson(lock), failures[lock], ErrorInOneLine(last_.error)));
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
