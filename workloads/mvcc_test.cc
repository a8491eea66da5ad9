// Runs the workload mvcc against a store that only counts revisions.
#include <gtest/gtest.h>

#include "workloads/simulated_test.h"

namespace cleave {
namespace {

/// One operation every 10 ms. The polls of every seventh watch say that it has ended.
std::vector<Op> MvccOpsOf(const Workload& workload, int count) {
  std::vector<int32_t> threads = {0, 1, 2, 3, 4, 5, 6, 7, 8, 9};
  Context context = {.free = threads, .threads = threads, .processes = &threads};
  Random random(1);
  GeneratorPtr generator = workload.generator;
  std::vector<Op> ops;
  for (int revision = 1; std::ssize(ops) < count; context.time += 10 * kMillisecond) {
    context.chance = random.Next();
    Step step = generator->Next(context, generator);
    generator = step.next;
    const Op& op = step.op;
    GeneratorEvent event = {EventType::kInvoke, &op, step.thread, step.thread, context.time};
    generator->Update(context, event, generator);
    revision += op.f == "put" || op.f == "delete" || op.f == "transact";
    Json answer = {{"revision", revision}};
    if (op.f == "delete") answer["prev"].push_back({{"key", op.value["key"]}});
    if (op.f == "poll") answer["messages"].push_back({{"progress", revision}});
    if (op.f == "poll" && op.value["id"].get<int>() % 7 == 0) answer["ended"] = "connection-closed";
    workload.on_result(step.thread, op.f, nullptr, answer);
    event.type = EventType::kOk;
    generator->Update(context, event, generator);
    ops.push_back(op);
    ops.back().key = revision;
  }
  return ops;
}

TEST(MvccWorkload, EverySeedReachesEveryKindOfWatchAndAnIdleCompactionAtADelete) {
  for (uint64_t seed = 1; seed <= 3; ++seed) {
    const Workload workload = FindWorkload("mvcc")->make({.seed = seed, .nodes = 1});
    std::set<std::string> functions, seen;
    std::string last_write;
    for (const Op& op : MvccOpsOf(workload, 3000)) {
      functions.insert(op.f);
      if (op.f == "put" || op.f == "delete" || op.f == "transact") last_write = op.f;
      if (op.f == "compact" && last_write == "delete" && op.value["at"] == op.key) {
        seen.insert("compaction");
      }
      if (op.f != "watch") continue;
      const int from = op.value.value("from", 0);
      seen.insert(from == 0 ? "current" : from - 1 > op.key ? "future" : "old");
      if (op.value.contains("resumes")) seen.insert("resumed");
    }
    EXPECT_EQ(functions, std::set(workload.functions.begin(), workload.functions.end())) << seed;
    EXPECT_EQ(seen, (std::set<std::string>{"compaction", "current", "future", "old", "resumed"}));
  }
}

TEST(MvccWorkload, AStoreThatMayNotBeCompactedGetsNothingHarmful) {
  for (uint64_t seed = 1; seed <= 6; ++seed) {
    const Workload workload = FindWorkload("mvcc")->make({.seed = seed, .missing = {"compact"}});
    for (const Op& op : MvccOpsOf(workload, 1000)) {
      EXPECT_NE(op.f, "compact");
      EXPECT_FALSE(op.value.contains("crowd"));
      EXPECT_FALSE(op.f == "transact" && DumpJson(op.value).contains("\"at\""));
    }
  }
}

TEST(MvccWorkload, NoWatchOfARunningStoreNamesARevisionBeforeTheFirstAnswer) {
  int watches = 0;
  for (uint64_t seed = 1; seed <= 20; ++seed) {
    const Workload workload = FindWorkload("mvcc")->make({.seed = seed, .missing = {"compact"}});
    std::vector<int32_t> threads = {0};
    const Context context = {.free = threads, .threads = threads, .processes = &threads};
    GeneratorPtr generator = workload.generator;
    for (int i = 0; i < 50; ++i) {
      const Step step = generator->Next(context, generator);
      generator = step.next;
      generator->Update(context, {EventType::kInvoke, &step.op, 0, 0, 0}, generator);
      watches += step.op.f == "watch";
      EXPECT_FALSE(step.op.f == "watch" && step.op.value.contains("from")) << seed;
    }
  }
  EXPECT_GT(watches, 40);
}

TEST(MvccWorkload, EndsEvenWhenFinalReadsNeverSucceed) {
  EXPECT_LT(FinalInvocations(Make("mvcc"), Crashing(kSecond)).size(), 1000u);
}

}  // namespace
}  // namespace cleave
