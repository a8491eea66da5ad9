// Tests that a record survives the way into test.json and back, and what is read from other files.
#include "harness/record/test_record.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace cleave {
namespace {

TestRecord Unusual() {
  TestRecord record;
  TestOptions& o = record.options;
  o.target = "etcd";
  o.workload = "append";
  o.consistency = "snapshot-isolation";
  o.nemesis = {"partition:halves", "kill"};
  o.nemesis_overlap = "any";
  o.during = "load";
  o.bug = "stale-read";
  o.target_flags = {{"serializable", "true"}};
  o.upgrade_flags = {{"bin", "/opt/etcd"}};
  o.seed = UINT64_MAX;
  o.nodes = 3;
  o.concurrency = 7;
  o.value_size = 4096;
  o.ballast = 300;
  o.burst = 200;
  o.rate = 12.5;
  o.time_limit = 60'000'000'000;
  o.ops = 5;
  o.time_rate = 4;
  o.nemesis_interval = 6;
  o.calm = 11;
  o.op_timeout = 7;
  o.recovery_time = 8;
  o.key_count = 9;
  o.ops_per_key = 10;
  o.max_txn_length = 8;
  o.key_skew = 0;
  o.store = "/somewhere else";
  o.schedule = "schedule.json";
  o.online = false;
  o.keep_going = true;
  o.packages = {"disk"};
  o.capture = true;
  o.save_data = 7;
  o.share = {"db.sock"};
  o.backtraces = false;
  o.core_files = o.audit = o.no_audit = o.facts = o.no_facts = true;
  o.once = o.endless = true;
  o.dump = "cat {data}/f";
  o.sector_size = 4096;
  o.known = {"missing-sync"};
  o.beside = "api";
  o.requests = "requests.jsonl";
  o.skip_requests = {"compact"};
  record.audit = {{"steps", 1}};
  o.quiet = true;
  o.command = {"cleave", "test", "etcd"};
  o.sequences = {"one"};
  o.rounds = 2;
  o.storm_without = {"tail"};
  o.avoid = {"clock"};
  o.failovers = 3;
  o.failover_timeout = 13;
  o.max_rto = 14;
  o.max_lag = 15;
  o.max_rpo = "5s";
  o.keep_asking = true;
  o.fault_inject = "inject";
  o.fault_heal = "heal";
  o.fault_prove = "prove";
  o.fault_timeout = 12;
  o.cluster = "hosts.json";
  o.connect = "http://a:2379";
  o.running = true;
  o.scope = "cleave_1";
  o.run = "./load";
  o.setup = "./tables";
  o.check = "./sums";
  o.folder = "/project";
  record.machines = {{"n1", {{"cores", 4}}}};
  record.target = "mine";
  record.target_version = "3.4";
  record.target_description = {{"name", "mine"}};
  record.nodes = {"n1", "n2"};
  record.roles = {{"monitor", {"n1"}}, {"data", {"n2"}}};
  record.cleave = "0.1.0";
  record.started = "2026-01-31T09:30:00Z";
  record.kernel = "Linux 6.1";
  record.cores = 2;
  record.memory = uint64_t{1} << 40;
  record.functions = {"read", "write"};
  record.violation = "stale-read";
  record.error = "the disk is full";
  record.error_cause = kEnvironmentFailed;
  record.interrupted = true;
  record.recovery = {5,      {{"n1", "n1 exited with 1."}}, {"kill was not healed"}, {"n2"}, 9, 8,
                     "1 key"};
  record.recovery.unwritable = "another key";
  record.recovery.untested = "no read has worked";
  record.recovery.sees_nodes = false;
  record.recovery.LeaveOut({CheckEnding::kDoesNotApply, "writes", "it makes none"});
  record.early = {"stale-read", 7};
  record.origin = 1'800'000'000'000'000'000;
  record.missing = "store";
  record.warnings = {"clock is left out"};
  return record;
}

TEST(TestRecord, EveryMemberSurvivesTheWayThroughText) {
  const Json written = ToJson(Unusual()).flatten(), usual = ToJson(TestRecord{}).flatten();
  const auto read = TestRecordFromJson(ParseJson(DumpJson(ToJson(Unusual()))));
  ASSERT_TRUE(read);
  EXPECT_EQ(ToJson(*read).flatten(), written);
  for (const auto& [name, value] : usual.items()) {
    EXPECT_TRUE(!written.contains(name) || written[name] != value) << name;
  }
}

TEST(TestRecord, AMemberOfAnotherTypeIsNamed) {
  for (const auto& mistake : std::map<std::string, std::string>{
           {R"("nodes": "5"})", R"("options.nodes" is not the number)"},
           {R"("nodes": 5000000000})", "options.nodes"},
           {R"("nodes": true})", "options.nodes"},
           {R"("seed": -1})", "options.seed"},
           {R"("concurrency": 1e300})", "options.concurrency"},
           {R"("workload": null})", R"("options.workload" is not the string)"},
           {R"("nemesis": [1]})", "options.nemesis"},
           {R"("seed": 1}, "machine": 3)", R"("machine" is not the object)"},
           {R"("seed": 1}, "violation": {"stopped": true})", R"("violation")"}}) {
    const Json json = ParseJson(R"({"options": {"target": "etcd", )" + mistake.first + "}");
    EXPECT_THAT([&json] { TestRecordFromJson(json); },
                testing::ThrowsMessage<std::runtime_error>(testing::HasSubstr(mistake.second)));
  }
}

TEST(TestRecord, AMemberThatIsMissingGetsItsDefault) {
  const auto read = TestRecordFromJson(
      ParseJson(R"({"options": {"target": "etcd", "seed": 7, "of_a_later_version": 1}})"));
  ASSERT_TRUE(read);
  TestRecord expected;
  expected.target = expected.options.target = "etcd";
  expected.options.seed = 7;
  EXPECT_EQ(ToJson(*read), ToJson(expected));
}

TEST(TestRecord, AFileThatNamesNoTargetIsNotCleaves) {
  for (const char* text : {"null", "7", "[1]", "{}", R"({"options": 3})",
                           R"({"options": {"target": 5}})", R"({"target": "etcd"})"}) {
    EXPECT_FALSE(TestRecordFromJson(ParseJson(text))) << text;
  }
}

TEST(TestRecord, ANewOneKnowsTheMachine) {
  const TestRecord record = NewTestRecord(Unusual().options);
  EXPECT_EQ(record.target, "etcd");
  EXPECT_TRUE(record.kernel.starts_with("Linux ")) << record.kernel;
  EXPECT_GT(record.cores, 0u);
  EXPECT_GT(record.memory, 0u);
}

}  // namespace
}  // namespace cleave
