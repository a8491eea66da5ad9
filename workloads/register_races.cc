// register-create and register-cas: the threads of a key race with one condition. A stage waits for
// the answers of the one before, so the condition is true when a race begins, and false after it.
// In the workload register, a slow store has moved on before most cas arrive.
#include <algorithm>

#include "harness/run/generators/generator_parts.h"
#include "workloads/built_in.h"
#include "workloads/key_groups.h"
#include "workloads/read_back.h"
#include "workloads/recent_keys.h"

namespace cleave {
namespace {

constexpr int kRivals = 4;
constexpr int64_t kRacesPerKey = 3, kMostRacesPerKey = 100, kOpsPerRace = kRivals + 3;

class StagesOfKey {
 public:
  /// Neighbouring keys have other values, so that a value in the wrong key shows.
  explicit StagesOfKey(int64_t key) : value_(key % 100 * 1000) {}

  /// These two return the value that they store.
  int64_t Write() {
    stages_.push_back(gen::Once(MakeOp("write", ++value_)));
    return value_;
  }
  int64_t Swap(int64_t expected) {
    stages_.push_back(Cas(expected));
    return value_;
  }
  void Delete() { stages_.push_back(gen::Once(MakeOp("delete"))); }

  void Race(const Json& expected) {
    std::vector<GeneratorPtr> rivals(kRivals);
    std::ranges::generate(rivals, [&] { return Cas(expected); });
    stages_.push_back(gen::Sequence(std::move(rivals)));
    stages_.push_back(gen::Sequence({gen::Once(MakeOp("read")), Cas(expected)}));
  }

  GeneratorPtr Play() const { return gen::Phases(stages_); }

 private:
  GeneratorPtr Cas(const Json& expected) {
    return gen::Once(MakeOp("cas", Json::array({expected, ++value_})));
  }

  int64_t value_;
  std::vector<GeneratorPtr> stages_;
};

/// It must leave a value for the final reads.
using PlanOfKey = std::function<void(int64_t races, bool deletes, StagesOfKey* key)>;

/// `last_writes` show that a node serves each function again.
Workload WorkloadOfRaces(const WorkloadOptions& options, const PlanOfKey& plan,
                         std::vector<Op> last_writes) {
  const bool deletes = !options.Misses("delete");
  const int64_t races =
      options.ops_per_key > 0
          ? std::clamp<int64_t>(options.ops_per_key / kOpsPerRace, 1, kMostRacesPerKey)
          : kRacesPerKey;
  const auto [keys, threads] = GroupsOfKeys(options, kRivals + 1);
  const auto make = [plan, races, deletes](int64_t key) {
    StagesOfKey stages(key);
    // Only a key without deletes proves a loss by its absence.
    plan(races, deletes && key % 2 == 1, &stages);
    return stages.Play();
  };
  Workload workload;
  workload.interface = "register";
  workload.functions = {"read", "cas"};
  if (deletes) {
    workload.functions.emplace_back("delete");
    last_writes.push_back(MakeOp("delete"));
  }
  workload.write_again = [last_writes](int64_t n) {
    std::vector<Op> ops = last_writes;
    for (Op& op : ops) op.key = KeyName(n);
    return ops;
  };
  workload.generator = gen::Concurrent(threads, -1, make, KeyName);
  const auto read = [](int64_t key, int64_t) { return MakeOp("read", nullptr, KeyName(key)); };
  AddReadBack(options, {.live = keys, .read = read}, &workload);
  workload.checkers = {"conditions", "stats", "availability", "vacuous"};
  workload.repeatable_reads = true;
  return workload;
}

}  // namespace

Workload MakeRegisterCreate(const WorkloadOptions& options) {
  const auto plan = [](int64_t races, bool deletes, StagesOfKey* key) {
    key->Race(nullptr);
    while (deletes && --races > 0) {
      key->Delete();
      key->Race(nullptr);
    }
  };
  Workload workload = WorkloadOfRaces(options, plan, {MakeOp("cas", Json::array({nullptr, 1}))});
  workload.functions.emplace_back("create");
  workload.write_used_keys = [](int64_t) { return std::vector<Op>(); };  // They exist by then.
  return workload;
}

Workload MakeRegisterCas(const WorkloadOptions& options) {
  const bool replaces = options.writes_replace;
  const auto plan = [replaces](int64_t races, bool deletes, StagesOfKey* key) {
    if (deletes) {
      const int64_t last = key->Swap(key->Write());
      key->Delete();
      key->Swap(last);
    }
    for (int64_t n = replaces ? races : 1; n > 0; --n) key->Race(key->Write());
  };
  Workload workload =
      WorkloadOfRaces(options, plan, {MakeOp("write", 1), MakeOp("cas", Json::array({1, 2}))});
  workload.functions.emplace_back("write");
  WriteUsedKeys([](int64_t key, int64_t n) { return MakeOp("write", n, KeyName(key)); }, &workload);
  return workload;
}

}  // namespace cleave
