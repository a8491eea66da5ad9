// Workloads that each ask one question about order or uniqueness, after Jepsen's tests of
// CockroachDB and Hazelcast. `comments` and `sequential` spread one key of the history over several
// keys of the store, so they need no data type of their own, and a sharded store has them on
// several shards.
#include "workloads/built_in.h"
#include "workloads/read_back.h"
#include "workloads/recent_keys.h"

namespace cleave {
namespace {

constexpr int64_t kCommentsOfKey = 8, kOpsOfComment = 3;
constexpr int64_t kSubkeysOfKey = 5, kOpsOfSequence = 4;
constexpr int64_t kOpsOfStampedKey = 40, kStampedKeys = 4;

/// The store's key number `part` of the `parts` that make the history's key.
std::string PartOfKey(const Json& key, int64_t parts, int64_t part) {
  return KeyName(std::stoll(key.get<std::string>().substr(1)) * parts + part);
}

Op ReadOfKey(int64_t key, int64_t) { return MakeOp("read", nullptr, KeyName(key)); }

std::vector<Op> CallsOfComments(const Invocation& op) {
  Json micros = Json::array();
  for (int64_t id = 1; id <= kCommentsOfKey; ++id) {
    const std::string key = PartOfKey(op.key, kCommentsOfKey, id - 1);
    if (op.f == "read") micros.push_back(Json::array({"r", key, nullptr}));
    if (op.value == id) micros.push_back(Json::array({"w", key, id}));
  }
  return {MakeOp("txn", micros)};
}

Json ResultOfComments(const Invocation& op, const std::vector<Json>& results) {
  if (op.f != "read") return nullptr;
  Json ids = Json::array();
  for (const Json& micro : results.at(0)) {
    if (!micro.at(2).is_null()) ids.push_back(micro[2]);
  }
  return ids;
}

std::vector<Op> CallsOfSequential(const Invocation& op) {
  std::vector<Op> calls;
  for (int64_t i = 0; i < kSubkeysOfKey; ++i) {
    const bool reads = op.f == "read";
    const std::string key = PartOfKey(op.key, kSubkeysOfKey, reads ? kSubkeysOfKey - 1 - i : i);
    calls.push_back(MakeOp(op.f, reads ? Json() : Json(i + 1), key));
  }
  return calls;
}

}  // namespace

Workload MakeComments(const WorkloadOptions& options) {
  Workload workload;
  workload.interface = "wr";
  workload.functions = {"txn"};
  const uint64_t seed = Random::For(options.seed, "comments").Next();
  workload.generator = gen::Fn(seed, [seed](int64_t n, Random&) {
    const int64_t comment = n / kOpsOfComment, key = comment / kCommentsOfKey;
    const int64_t place = Random(seed + static_cast<uint64_t>(comment)).Between(0, 2);
    if (n % kOpsOfComment != place) return ReadOfKey(key, n);
    return MakeOp("write", comment % kCommentsOfKey + 1, KeyName(key));
  });
  workload.calls = CallsOfComments;
  workload.result = ResultOfComments;
  workload.form = DataForm::kComments;
  AddReadBack(options, {.read = ReadOfKey}, &workload);
  workload.write_again = [](int64_t n) { return std::vector{MakeOp("write", 1, KeyName(n))}; };
  WriteUsedKeys([](int64_t key, int64_t) { return MakeOp("write", 1, KeyName(key)); }, &workload);
  workload.checkers = {"comments", "stats", "availability", "vacuous"};
  workload.repeatable_reads = true;
  return workload;
}

Workload MakeSequential(const WorkloadOptions& options) {
  Workload workload;
  workload.interface = "register";
  workload.functions = {"read", "write"};
  const auto read = [](int64_t key, int64_t) { return MakeOp("read", key, KeyName(key)); };
  const auto write = [](int64_t key) { return MakeOp("write", key, KeyName(key)); };
  // Reads ask for the newest keys, whose writes are often still under way.
  const auto next = [=](int64_t n, Random& random) {
    const int64_t key = n / kOpsOfSequence;
    if (n % kOpsOfSequence == 0) return write(key);
    return read(std::max<int64_t>(0, key - random.Between(0, 2)), n);
  };
  workload.generator = gen::Fn(Random::For(options.seed, "sequential").Next(), next);
  workload.calls = CallsOfSequential;
  workload.result = [](const Invocation& op, const std::vector<Json>& results) {
    return op.f == "read" ? Json::array({op.value, Json(results)}) : Json();
  };
  AddReadBack(options, {.live = 3, .read = read}, &workload);
  workload.form = DataForm::kSequence;
  workload.write_again = [write](int64_t n) { return std::vector{write(n)}; };
  WriteUsedKeys([write](int64_t key, int64_t) { return write(key); }, &workload);
  workload.checkers = {"sequential", "stats", "availability", "vacuous"};
  workload.repeatable_reads = true;
  return workload;
}

Workload MakeMonotonic(const WorkloadOptions& options) {
  const int64_t keys = options.key_count > 0 ? options.key_count : kStampedKeys;
  const int64_t operations = options.ops_per_key > 0 ? options.ops_per_key : kOpsOfStampedKey;
  Workload workload;
  workload.interface = "monotonic";
  workload.functions = {"add", "read"};
  const auto next = [=](int64_t n, Random& random) {
    const int64_t key = n / operations / keys * keys + random.Between(0, keys - 1);
    return MakeOp(random.Chance(0.75) ? "add" : "read", nullptr, KeyName(key));
  };
  workload.generator = gen::Fn(Random::For(options.seed, "monotonic").Next(), next);
  AddReadBack(options, {.live = keys, .read = ReadOfKey}, &workload);
  workload.write_again = [keys](int64_t n) {
    return std::vector{MakeOp("add", nullptr, KeyName(n + keys))};
  };
  WriteUsedKeys([](int64_t key, int64_t) { return MakeOp("add", {}, KeyName(key)); }, &workload);
  workload.checkers = {"monotonic", "stats", "availability", "vacuous"};
  workload.repeatable_reads = true;
  return workload;
}

Workload MakeUniqueIds(const WorkloadOptions&) {
  Workload workload;
  workload.interface = "ids";
  workload.functions = {"generate"};
  workload.generator = gen::Repeat(MakeOp("generate"));
  // A store that has forgotten an identifier shows that only when it is asked again.
  workload.final_generator = gen::EachThread(UntilOkWithin(MakeOp("generate")));
  workload.write_again = [](int64_t) { return std::vector{MakeOp("generate")}; };
  workload.checkers = {"unique-ids", "stats", "availability", "vacuous"};
  return workload;
}

}  // namespace cleave
