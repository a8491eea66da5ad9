// register: each group of threads works on its own key for ops_per_key operations, then takes the
// next key. Reads, writes and compare-and-sets occur 4 : 3 : 3. If the target has no
// compare-and-set, writes take its place.
//
// Every write and every cas stores a value that is unique in its key (the operation's number), so
// that checking needs no search. A cas expects a value that a recent operation of the key wrote.
// This is often the current value, so that many succeed, and two often expect the same value.
//
// If the target has deletes, they replace a third of the writes in every third key. All deletes
// store the same value, so these keys need a search.
#include "workloads/register.h"

#include <algorithm>

#include "workloads/read_back.h"
#include "workloads/recent_keys.h"

namespace cleave {
namespace {

constexpr int64_t kOpsPerKey = 150;
constexpr int kThreadsPerKey = 5;

enum class Kind { kRead, kWrite, kCas, kDelete };

/// What the operations of a key depend on.
struct RegisterMix {
  uint64_t seed;
  bool has_cas, deletes;
};

/// The kind of operation n of a key. It is a pure function, so that a cas can find the writes
/// before it.
Kind KindOf(const RegisterMix& mix, int64_t n) {
  Random random(mix.seed + static_cast<uint64_t>(n));
  const uint64_t draw = random.Below(10);
  if (mix.deletes && draw == 6) return Kind::kDelete;
  return draw < 4 ? Kind::kRead : draw < 7 ? Kind::kWrite : Kind::kCas;
}

/// The value of a recent operation before n that stores one; 0 if there is none. Prefers writes,
/// because a cas may have failed.
int64_t PlausibleValue(const RegisterMix& mix, int64_t n, Random& random) {
  for (int64_t i = n - 1; i >= 0; --i) {
    const Kind kind = KindOf(mix, i);
    if (kind == Kind::kRead || kind == Kind::kDelete) continue;
    if (random.Chance(kind == Kind::kWrite ? 0.6 : 0.4)) return i + 1;
  }
  return 0;
}

Op NthOp(const RegisterMix& mix, int64_t n, Random& random) {
  Op op;
  const int64_t value = n + 1;
  const Kind kind = KindOf(mix, n);
  const int64_t expected = kind == Kind::kCas && mix.has_cas ? PlausibleValue(mix, n, random) : 0;
  if (kind == Kind::kRead) {
    op.f = "read";
  } else if (kind == Kind::kDelete) {
    op.f = "delete";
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
  const auto nth = [mix](int64_t n, Random& random) { return NthOp(mix, n, random); };
  return gen::Limit(operations, gen::Fn(mix.seed, nth));
}

}  // namespace

Workload MakeRegister(const WorkloadOptions& options) {
  const int64_t operations = options.ops_per_key > 0 ? options.ops_per_key : kOpsPerKey;
  const int64_t keys_at_once = std::clamp<int64_t>(
      options.key_count > 0 ? options.key_count : options.concurrency / kThreadsPerKey, 1,
      options.concurrency);
  // Rounded up, so that there are never more groups than requested keys. The last group may be
  // smaller.
  const int threads = static_cast<int>((options.concurrency + keys_at_once - 1) / keys_at_once);
  const bool has_cas = !options.Misses("cas");
  const RegisterMix mix = {options.seed, has_cas, !options.Misses("delete")};
  Workload workload;
  workload.interface = "register";
  workload.functions = {"read", "write"};
  if (has_cas) workload.functions.emplace_back("cas");
  if (mix.deletes) workload.functions.emplace_back("delete");
  const auto make = [=](int64_t key) { return KeyGenerator(mix, key, operations); };
  workload.generator = gen::Concurrent(threads, -1, make, KeyName);
  const auto read = [](int64_t key, int64_t) { return MakeOp("read", nullptr, KeyName(key)); };
  AddReadBack(options, {.live = keys_at_once, .read = read}, &workload);
  workload.write_again = [mix](int64_t n) {
    std::vector<Op> ops = {MakeOp("write", 1, KeyName(n))};
    if (mix.has_cas) ops.push_back(MakeOp("cas", Json::array({1, 2}), KeyName(n)));
    if (mix.deletes) ops.push_back(MakeOp("delete", nullptr, KeyName(n)));
    return ops;
  };
  WriteUsedKeys([](int64_t key, int64_t n) { return MakeOp("write", n, KeyName(key)); }, &workload);
  workload.checkers = {"linearizable", "stats", "availability", "vacuous"};
  workload.repeatable_reads = true;
  return workload;
}

}  // namespace cleave
