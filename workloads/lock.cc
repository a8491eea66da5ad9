// lock, lock-fenced: a few threads share each lock. Each thread repeatedly acquires it, holds it
// and releases it, while the others wait. Half of the time a thread holds the lock for seconds, so
// that a lease of a few seconds can expire while the thread still believes that it holds the lock.
#include <algorithm>
#include <string>

#include "harness/run/generators/generator_parts.h"
#include "workloads/built_in.h"
#include "workloads/key_groups.h"
#include "workloads/recent_keys.h"

namespace cleave {
namespace {

constexpr int kThreadsPerLock = 3;
/// A client that has lost its lock refuses every release.
constexpr int kMostRepeatedReleases = 10;
constexpr int64_t kShortHolding = 200 * kMillisecond;
constexpr int64_t kLongHolding = 6 * kSecond;
/// Enough time for the two other threads of the group to hold the lock first.
constexpr int64_t kAcquireTime = 15 * kSecond;

/// The operations of one thread: `acquire`, and after the time for which it holds the lock, `end`.
class LockTurns : public Generator {
 public:
  LockTurns(uint64_t seed, const char* end) : seed_(seed), end_(end) {}

  Step Next(const Context& context, const GeneratorPtr& self) const override {
    Step blocked;
    if (gen::Blocked(context, self, &blocked)) return blocked;
    Op op = MakeOp(holds_ ? end_ : "acquire");
    if (!holds_) op.timeout = kAcquireTime;
    return gen::Emit(context, std::move(op), self, holds_ ? until_ : 0);
  }

  GeneratorPtr Update(const Context&, const GeneratorEvent& event,
                      const GeneratorPtr& self) const override {
    if (event.type == EventType::kInvoke) return self;
    auto next = std::make_shared<LockTurns>(*this);
    // A release that has failed did not happen, so the checker counts the lock as held.
    const bool refused = event.op->f == "release" && event.type == EventType::kFail;
    next->refusals_ = refused ? refusals_ + 1 : 0;
    if (refused && refusals_ < kMostRepeatedReleases) return next;
    next->holds_ = event.op->f == "acquire" && event.type == EventType::kOk;
    if (!next->holds_) return next;
    const std::string turn = std::to_string(event.thread) + " " + std::to_string(turns_);
    Random random = Random::For(seed_, "holding " + turn);
    const int64_t longest = random.Chance(0.5) ? kLongHolding : kShortHolding;
    next->until_ = event.time + random.Between(0, longest);
    ++next->turns_;
    return next;
  }

 private:
  uint64_t seed_;
  const char* end_;
  bool holds_ = false;
  int64_t until_ = 0;  // while it holds the lock: when to release it
  int64_t turns_ = 0;
  int refusals_ = 0;  // of its release, in a row
};

Workload LockWorkload(const WorkloadOptions& options, const char* end) {
  const auto [locks, threads] = GroupsOfKeys(options, kThreadsPerLock);
  const uint64_t seed = options.seed;
  Workload workload;
  workload.interface = "lock";
  workload.functions = {"acquire", end};
  workload.generator = gen::Concurrent(
      threads, -1,
      [seed, end](int64_t key) {
        const uint64_t key_seed = Random::For(seed, "lock " + KeyName(key)).Next();
        return gen::EachThread(std::make_shared<LockTurns>(key_seed, end));
      },
      KeyName);
  workload.write_again = [end](int64_t n) {
    return std::vector{MakeOp("acquire", nullptr, KeyName(n)), MakeOp(end, nullptr, KeyName(n))};
  };
  workload.checkers = {"lock", "stats", "availability", "vacuous"};
  return workload;
}

}  // namespace

Workload MakeLock(const WorkloadOptions& options) { return LockWorkload(options, "release"); }

Workload MakeFencedLock(const WorkloadOptions& options) { return LockWorkload(options, "commit"); }

}  // namespace cleave
