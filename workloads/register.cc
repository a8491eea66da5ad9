// register: each group of threads works on its own key for ops_per_key operations, then takes the
// next key. Reads, writes and compare-and-sets occur 4 : 3 : 3. If the target has no
// compare-and-set, writes take its place.
//
// Every write and every cas stores a value that is unique in its key (the operation's number), so
// that checking needs no search. A cas expects a value that a recent operation of the key wrote.
// This is often the current value, so that many succeed, and two often expect the same value.
//
// Neighbouring keys use different ranges of values. Otherwise a read of another key's value would
// look like a stale read, or like a read of a failed write.
//
// If the target has deletes, they replace a third of the writes in every third key. All deletes
// store the same value, so these keys need a search.
//
// In these keys the next write hides a loss. So some operations write further keys, each only once.
//
// If the target offers `create`, some cas expect null: the first three operations of every second
// key, which race, and those that follow a delete.
//
// If a write cannot replace a key, it is the key's first operation, and keys retire much sooner.
#include <algorithm>

#include "harness/run/generators/generator_parts.h"
#include "workloads/built_in.h"
#include "workloads/key_groups.h"
#include "workloads/read_back.h"
#include "workloads/recent_keys.h"

namespace cleave {
namespace {

constexpr int64_t kOpsPerKey = 150, kOpsPerCreatedKey = 10;
constexpr int kThreadsPerKey = 5, kRacingCreates = 3;
constexpr int64_t kKeysInConflict = 3, kOpsInConflict = 16;
constexpr int64_t kKeysPerRevival = 4, kLongestTimeAsTombstone = 4 * kSecond;

enum class Kind { kRead, kWrite, kCas, kCreate, kDelete };

/// What the operations of a key depend on.
struct RegisterMix {
  uint64_t seed;
  bool has_cas, creates, deletes, writes_replace;
  int64_t first_value = 1;
  int64_t racing_creates = 0;
};

/// Operation 86 of key 11 stores 11086. The ranges repeat, because the history keeps each distinct
/// value, and because the writes after the final reads use larger ones.
int64_t FirstValueOfKey(int64_t key, int64_t operations) {
  constexpr int64_t kValuesOfAllKeys = 100'000;
  int64_t range = 1000;
  while (range <= operations && range < kValuesOfAllKeys) range *= 10;
  return key * range % kValuesOfAllKeys + 1;
}

/// The kind of operation n of a key. It is a pure function, so that a cas can find the writes
/// before it.
Kind KindOf(const RegisterMix& mix, int64_t n) {
  Random random(mix.seed + static_cast<uint64_t>(n));
  const uint64_t draw = random.Below(10);
  if (n < mix.racing_creates) return Kind::kCreate;
  if (!mix.writes_replace && n == 0) return Kind::kWrite;
  if (mix.deletes && draw == 6) return Kind::kDelete;
  if (!mix.writes_replace) return draw >= 7 && mix.has_cas ? Kind::kCas : Kind::kRead;
  return draw < 4 ? Kind::kRead : draw < 7 ? Kind::kWrite : Kind::kCas;
}

/// The value of a recent operation before n that stores one; 0 if there is none. Prefers writes,
/// because a cas may have failed.
int64_t PlausibleValue(const RegisterMix& mix, int64_t n, Random& random) {
  for (int64_t i = n - 1; i >= 0; --i) {
    const Kind kind = KindOf(mix, i);
    if (kind == Kind::kRead || kind == Kind::kDelete) continue;
    if (random.Chance(kind == Kind::kWrite ? 0.6 : 0.4)) return mix.first_value + i;
  }
  return mix.writes_replace ? 0 : mix.first_value;
}

bool FollowsDelete(const RegisterMix& mix, int64_t n) {
  while (--n >= 0) {
    const Kind kind = KindOf(mix, n);
    if (kind != Kind::kRead) return kind == Kind::kDelete;
  }
  return false;
}

Op NthOp(const RegisterMix& mix, int64_t n, Random& random) {
  Op op;
  const int64_t value = mix.first_value + n;
  const Kind kind = KindOf(mix, n);
  const int64_t expected = kind == Kind::kCas && mix.has_cas ? PlausibleValue(mix, n, random) : 0;
  if (kind == Kind::kRead) {
    op.f = "read";
  } else if (kind == Kind::kDelete) {
    op.f = "delete";
  } else if (kind == Kind::kCreate ||
             (kind == Kind::kCas && mix.creates && FollowsDelete(mix, n))) {
    op.f = "cas";
    op.value = Json::array({nullptr, value});
  } else if (expected == 0) {
    op.f = "write";
    op.value = value;
  } else {
    op.f = "cas";
    op.value = Json::array({expected, value});
  }
  return op;
}

GeneratorPtr KeyGenerator(RegisterMix mix, int64_t key, int64_t operations) {
  mix.seed = Random::For(mix.seed, "register " + KeyName(key)).Next();
  mix.deletes = mix.deletes && key % 3 == 1;
  if (mix.creates && key % 2 == 0) mix.racing_creates = kRacingCreates;
  mix.first_value = FirstValueOfKey(key, operations);
  const auto from = [mix](int64_t first) {
    return gen::Fn(mix.seed, [mix, first](int64_t n, Random& random) {
      return NthOp(mix, first + n, random);
    });
  };
  if (key > 0 || !mix.creates) return gen::Limit(operations, from(0));
  // A write can overtake slow creates, so on the first key it waits until they have all ended.
  // Later keys do not wait, because a client that hangs in a fault would stop its whole group.
  return gen::Limit(operations,
                    gen::Then(gen::Limit(kRacingCreates, from(0)), from(kRacingCreates)));
}

/// Clients of all nodes race on a few keys, which then rest, so that no later write hides a
/// divergence. Most updates follow a read on their own node, so they replace a value knowingly.
///
/// A tombstone must not beat a later write. All deletes look alike, so that can be proved only if a
/// single node has deleted the key. Some keys are therefore left to one client once they rest. It
/// deletes such a key, and writes it again when the tombstone has had time to spread.
class Conflicts : public Generator {
 public:
  Conflicts(const WorkloadOptions& options, int64_t live, bool deletes)
      : seed_(Random::For(options.seed, "conflicts").Next()),
        live_(live),
        per_key_(options.ops_per_key > 0 ? options.ops_per_key : kOpsInConflict),
        deletes_(deletes) {}

  Step Next(const Context& context, const GeneratorPtr& self) const override {
    Step blocked;
    if (gen::Blocked(context, self, &blocked)) return blocked;
    const auto next = std::make_shared<Conflicts>(*this);
    const int32_t thread = gen::FreeThread(context);
    std::optional<Op> op = next->BeginRevivalStep(thread, context.time);
    return gen::Emit(context, op ? std::move(*op) : next->Take(thread), next);
  }

 private:
  struct Change {
    int64_t key;
    bool deletes;
  };

  struct Revival {
    int64_t key, due;
  };

  bool IsForRevival(int64_t key) const { return deletes_ && key % kKeysPerRevival == 0; }

  /// Returns the read before the thread's delete of such a key, or before its later write.
  std::optional<Op> BeginRevivalStep(int32_t thread, int64_t now) {
    if (!deletes_ || planned_.contains(thread)) return std::nullopt;
    if (const auto own = revivals_.find(thread); own != revivals_.end()) {
      if (now < own->second.due) return std::nullopt;
      planned_[thread] = {own->second.key, false};
      revivals_.erase(own);
    } else {
      if (next_revival_ + live_ >= taken_ / per_key_) return std::nullopt;
      Random random(seed_ - static_cast<uint64_t>(next_revival_));
      planned_[thread] = {next_revival_, true};
      revivals_[thread] = {next_revival_, now + random.Between(0, kLongestTimeAsTombstone)};
      next_revival_ += kKeysPerRevival;
    }
    return MakeOp("read", nullptr, KeyName(planned_[thread].key));
  }

  Op Take(int32_t thread) {
    const int64_t n = taken_++, oldest = n / per_key_;
    Random random(seed_ + static_cast<uint64_t>(n));
    Change update = {oldest + random.Between(0, live_ - 1), random.Chance(0.3)};
    if (IsForRevival(update.key)) update.deletes = false;
    bool reads = random.Chance(0.6);
    if (const auto planned = planned_.extract(thread)) {
      update = planned.mapped();
      reads = false;
    } else if (oldest > 0 && random.Chance(0.4)) {
      // Reads of keys of all ages show the lag, and a few of them lead to a delete.
      const int64_t most = std::min(oldest, int64_t{1} << random.Between(1, 10));
      update = {oldest - random.Between(1, most), true};
      if (visited_ == oldest || IsForRevival(update.key)) {
        return MakeOp("read", nullptr, KeyName(update.key));
      }
      reads = true;
      visited_ = oldest;
    }
    if (reads) {
      planned_[thread] = update;
      return MakeOp("read", nullptr, KeyName(update.key));
    }
    if (update.deletes && deletes_) return MakeOp("delete", nullptr, KeyName(update.key));
    return MakeOp("write", n + 1, KeyName(update.key));
  }

  uint64_t seed_;
  int64_t live_, per_key_;
  bool deletes_;
  int64_t taken_ = 0;
  int64_t visited_ = 0;                // the oldest live key at the last delete of a resting one
  std::map<int32_t, Change> planned_;  // what each thread does after its read
  std::map<int32_t, Revival> revivals_;  // the key that each thread has deleted
  int64_t next_revival_ = 0;
};

/// Its value lies above those of FirstValueOfKey.
Op WriteOfFreshKey(int64_t key) {
  constexpr int64_t kFirstValue = 500'000, kValues = 100'000;
  return MakeOp("write", kFirstValue + key % kValues, KeyName(key));
}

void AddReadBackOfRegisters(const WorkloadOptions& options, ReadBack how, Workload* workload) {
  how.read = [](int64_t key, int64_t) { return MakeOp("read", nullptr, KeyName(key)); };
  AddReadBack(options, std::move(how), workload);
  WriteUsedKeys([](int64_t key, int64_t n) { return MakeOp("write", n, KeyName(key)); }, workload);
}

}  // namespace

void MakeConflicts(const WorkloadOptions& options, Workload* workload) {
  if (!options.writes_replace) return;
  const int64_t live = options.key_count > 0 ? options.key_count : kKeysInConflict;
  const bool deletes = std::ranges::count(workload->functions, "delete") > 0;
  workload->generator = std::make_shared<Conflicts>(options, live, deletes);
  AddReadBackOfRegisters(options, {.live = live}, workload);
}

Workload MakeRegister(const WorkloadOptions& options) {
  const int64_t usual = options.writes_replace ? kOpsPerKey : kOpsPerCreatedKey;
  const int64_t operations = options.ops_per_key > 0 ? options.ops_per_key : usual;
  const auto [keys_at_once, threads] = GroupsOfKeys(options, kThreadsPerKey);
  const bool has_cas = !options.Misses("cas");
  const RegisterMix mix = {options.seed, has_cas, has_cas && !options.Misses("create"),
                           !options.Misses("delete"), options.writes_replace};
  Workload workload;
  workload.interface = "register";
  workload.functions = {"read", "write"};
  if (has_cas) workload.functions.emplace_back("cas");
  if (mix.deletes) workload.functions.emplace_back("delete");
  if (mix.creates) workload.functions.emplace_back("create");
  const auto make = [=](int64_t key) { return KeyGenerator(mix, key, operations); };
  workload.generator = gen::Concurrent(threads, -1, make, KeyName);
  ReadBack read_back = {.live = keys_at_once};
  if (options.writes_once) read_back.write_once = WriteOfFreshKey;
  if (mix.deletes) {
    read_back.remove = [](int64_t key) { return MakeOp("delete", nullptr, KeyName(key)); };
  }
  AddReadBackOfRegisters(options, std::move(read_back), &workload);
  workload.write_again = [mix](int64_t n) {
    constexpr int64_t kAside = 500'000'000;  // between the usual keys and those written once
    std::vector<Op> ops = {MakeOp("write", 1, KeyName(n))};
    if (mix.has_cas) ops.push_back(MakeOp("cas", Json::array({1, 2}), KeyName(n)));
    if (mix.creates) ops.push_back(MakeOp("cas", Json::array({nullptr, 3}), KeyName(kAside + n)));
    if (mix.deletes) ops.push_back(MakeOp("delete", nullptr, KeyName(n)));
    return ops;
  };
  workload.checkers = {"linearizable", "stats", "availability", "vacuous"};
  workload.repeatable_reads = true;
  return workload;
}

}  // namespace cleave
