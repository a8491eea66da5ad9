// Each of these workloads is valid on a described store, and names the mistake of a faulty one.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/base/json.h"
#include "harness/cluster/machine_test.h"
#include "harness/tests/program_test.h"

namespace cleave {
namespace {

struct StoreMistake {
  const char *name, *options, *evidence;
};

class FaultyStoreEndToEnd : public testing::TestWithParam<StoreMistake> {
 protected:
  /// One client runs the same operations each time, so the verdict is certain.
  ProgramResult Run(const std::string& mistake) const {
    Json json = ParseJson(R"({"name": "mine", "nodes": 1, "start": ["sleep", "1000"],
      "ready": ["true"], "offers": {"register": ["read", "write", "delete"], "wr": ["txn"],
                                    "monotonic": ["add", "read"], "ids": ["generate"]}})");
    const std::string script = std::filesystem::path(__FILE__).parent_path() / "faulty_store.py";
    json["client"] = {"python3", script, mistake, "{interface}"};
    return RunCleave("test " + directory_.Write("mine.json", DumpJson(json)) +
                     " --quiet --nemesis none --concurrency 1 --rate 0 --ops 300 --op-timeout 60s" +
                     " --store " + directory_.path().string() + " " + GetParam().options);
  }
  TemporaryDirectory directory_;
};

TEST_P(FaultyStoreEndToEnd, OnlyTheMistakeIsInvalid) {
  if (!WhyNoNamespaces().empty()) GTEST_SKIP() << WhyNoNamespaces();
  const ProgramResult correct = Run("none");
  EXPECT_EQ(correct.exit_code, 0) << correct.output;
  EXPECT_LT(file_size(directory_ / "latest/history.jsonl"), 200'000u);
  const ProgramResult faulty = Run(GetParam().name);
  EXPECT_EQ(faulty.exit_code, 1) << faulty.output;
  EXPECT_THAT(faulty.output, testing::ContainsRegex(GetParam().evidence));
}

INSTANTIATE_TEST_SUITE_P(
    Workloads, FaultyStoreEndToEnd,
    testing::Values(StoreMistake{"drops-first", "--workload comments", "causal-reverse: "},
                    StoreMistake{"drops-first", "--workload sequential", "trailing-nil: "},
                    StoreMistake{"wraps", "--workload monotonic", "value-reorders: "},
                    StoreMistake{"wraps", "--workload unique-ids", "duplicated: "},
                    StoreMistake{"keeps", "--workload register", "delete \"k1\""},
                    StoreMistake{"tears", "--value-size 10000",
                                 "torn-value: [^\n]*bytes 512-9999 are of value"}),
    [](const auto& info) { return "Case" + std::to_string(info.index); });

}  // namespace
}  // namespace cleave
