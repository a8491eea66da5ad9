// folder: each group of threads adds objects to its own folder, removes some of them again, and
// lists the folder. After ops_per_key operations it takes the next folder, so listings stay short.
#include "harness/base/format.h"
#include "harness/run/generators/generator_parts.h"
#include "workloads/built_in.h"
#include "workloads/key_groups.h"
#include "workloads/read_back.h"
#include "workloads/recent_keys.h"

namespace cleave {
namespace {

constexpr int64_t kOpsPerFolder = 50;
constexpr int kThreadsPerFolder = 5;

/// An object is named after the operation that adds it. Neighbouring folders have other names, so
/// that an object in the wrong folder shows.
GeneratorPtr OperationsOfFolder(uint64_t seed, int64_t first_name, int64_t operations) {
  const auto draw = [seed](int64_t n) { return Random(seed + static_cast<uint64_t>(n)).Below(10); };
  const auto adds = [draw](int64_t n) { return n == 0 || draw(n) < 4; };
  const auto nth = [=](int64_t n, Random& random) {
    if (adds(n)) return MakeOp("add", first_name + n);
    if (draw(n) < 8) return MakeOp("read");
    int64_t added = random.Between(0, n - 1);
    while (!adds(added)) --added;
    return MakeOp("remove", first_name + added);
  };
  return gen::Limit(operations, gen::Fn(seed, nth));
}

}  // namespace

Workload MakeFolder(const WorkloadOptions& options) {
  const int64_t operations = options.ops_per_key > 0 ? options.ops_per_key : kOpsPerFolder;
  const auto [folders, threads] = GroupsOfKeys(options, kThreadsPerFolder);
  Workload workload;
  workload.interface = "folder";
  workload.functions = {"add", "remove", "read"};
  const auto make = [seed = options.seed, operations](int64_t key) {
    constexpr int64_t kFoldersWithOtherNames = 10;
    return OperationsOfFolder(Random::For(seed, Format("folder {}", KeyName(key))).Next(),
                              key % kFoldersWithOtherNames * operations + 1, operations);
  };
  workload.generator = gen::Concurrent(threads, -1, make, KeyName);
  const auto list = [](int64_t key, int64_t) { return MakeOp("read", nullptr, KeyName(key)); };
  AddReadBack(options, {.live = folders, .read = list}, &workload);
  WriteUsedKeys([](int64_t key, int64_t n) { return MakeOp("add", n, KeyName(key)); }, &workload);
  workload.write_again = [](int64_t n) {
    return std::vector{MakeOp("add", 1, KeyName(n)), MakeOp("remove", 1, KeyName(n))};
  };
  workload.checkers = {"listing", "stats", "availability", "vacuous"};
  workload.repeatable_reads = true;
  return workload;
}

}  // namespace cleave
