// register-create and register-cas: the threads of a key race with one condition. A stage waits for
// the answers of the one before, so the condition is true when a race begins, and false after it.
// In the workload register, a slow store has moved on before most cas arrive.
#include <algorithm>

#include "harness/run/generators/generator_parts.h"
#include "workloads/built_in.h"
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

/// `plan` gets the number of races. It must leave a value for the final reads.
Workload WorkloadOfRaces(const WorkloadOptions& options,
                         const std::function<void(int64_t, StagesOfKey*)>& plan) {
  const int64_t races =
      options.ops_per_key > 0
          ? std::clamp<int64_t>(options.ops_per_key / kOpsPerRace, 1, kMostRacesPerKey)
          : kRacesPerKey;
  const int64_t keys = std::clamp<int64_t>(
      options.key_count > 0 ? options.key_count : options.concurrency / (kRivals + 1), 1,
      options.concurrency);
  const int threads = static_cast<int>((options.concurrency + keys - 1) / keys);
  const auto make = [plan, races](int64_t key) {
    StagesOfKey stages(key);
    plan(races, &stages);
    return stages.Play();
  };
  Workload workload;
  workload.interface = "register";
  workload.functions = {"read", "cas"};
  if (!options.Misses("delete")) workload.functions.emplace_back("delete");
  workload.generator = gen::Concurrent(threads, -1, make, KeyName);
  const auto read = [](int64_t key, int64_t) { return MakeOp("read", nullptr, KeyName(key)); };
  AddReadBack(options, {.live = keys, .read = read}, &workload);
  workload.checkers = {"conditions", "stats", "availability", "vacuous"};
  return workload;
}

}  // namespace

Workload MakeRegisterCreate(const WorkloadOptions& options) {
  const bool deletes = !options.Misses("delete");
  Workload workload = WorkloadOfRaces(options, [deletes](int64_t races, StagesOfKey* key) {
    key->Race(nullptr);
    while (deletes && --races > 0) {
      key->Delete();
      key->Race(nullptr);
    }
  });
  workload.functions.emplace_back("create");
  workload.write_used_keys = [](int64_t) { return std::vector<Op>(); };  // They exist by then.
  workload.write_again = [](int64_t n) {
    return std::vector{MakeOp("cas", Json::array({nullptr, 1}), KeyName(n))};
  };
  return workload;
}

Workload MakeRegisterCas(const WorkloadOptions& options) {
  const bool deletes = !options.Misses("delete"), replaces = options.writes_replace;
  Workload workload = WorkloadOfRaces(options, [=](int64_t races, StagesOfKey* key) {
    if (deletes) {
      const int64_t last = key->Swap(key->Write());
      key->Delete();
      key->Swap(last);
    }
    for (int64_t n = replaces ? races : 1; n > 0; --n) key->Race(key->Write());
  });
  workload.functions.emplace_back("write");
  WriteUsedKeys([](int64_t key, int64_t n) { return MakeOp("write", n, KeyName(key)); }, &workload);
  workload.write_again = [](int64_t n) {
    return std::vector{MakeOp("write", 1, KeyName(n)),
                       MakeOp("cas", Json::array({1, 2}), KeyName(n))};
  };
  return workload;
}

}  // namespace cleave
