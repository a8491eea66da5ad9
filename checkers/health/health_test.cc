// Tests of the warnings, on runs of 10 s that have a fault in their third second.
#include "checkers/health/health.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <functional>
#include <sstream>

#include "harness/history/notation.h"

namespace cleave {
namespace {

/// One client alternates between the nodes, and between writes and reads. `latency` gives the
/// milliseconds of operation `n`, which is called at `ms`.
History RunWithLatency(const std::function<int(int ms, int n)>& latency) {
  std::string text;
  bool struck = false;
  for (int ms = 0, n = 0; ms < 10'000; ++n) {
    if (ms >= 2000 && !std::exchange(struck, true)) {
      text += "nemesis: info start-kill {} | nemesis: info stop-kill {} | ";
      ms += 2;
    }
    const int took = latency(ms, n);
    text += "p0@n" + std::to_string(1 + n % 2) + (n % 4 < 2 ? ": w1 | +" : ": r?1 | +") +
            std::to_string(took - 1) + "ms | p0: ok | +9ms | ";
    ms += took + 10;
  }
  return ParseNotation(text);
}

/// The warnings, each with its name. `change` alters the sample of a node that uses little.
std::string WarningsOfRun(const std::function<int(int, int)>& latency,
                          const std::function<void(ResourceSample&)>& change,
                          int64_t value_size = 0) {
  std::stringstream samples;
  samples << kResourcesHead << '\n';
  for (int64_t ms = 0; ms < 10'000; ms += 200) {
    ResourceSample sample = {ms, 50, "n1", ms < 2000 ? 1 : 2, 5'000'000, 9'000'000, 10, 2, 4096};
    change(sample);
    samples << sample << '\n';
  }
  const Json health = HealthOfRun(RunWithLatency(latency), samples, value_size);
  std::string text;
  for (const Json& warning : health.at("warnings")) {
    text += warning.at("name").get<std::string>() + ": " + warning.at("text").get<std::string>();
  }
  return text;
}

std::string SlowdownOf(const std::function<int(int, int)>& latency, int64_t load_after = 50) {
  return WarningsOfRun(latency, [&](ResourceSample& s) { s.load = s.ms < 2000 ? 50 : load_after; });
}

std::string GrowthOf(const std::function<void(ResourceSample&)>& change, int64_t value_size = 0) {
  return WarningsOfRun([](int, int) { return 4; }, change, value_size);
}

TEST(Health, AStoreANodeOrAFunctionThatStaysSlowIsNamed) {
  EXPECT_THAT(SlowdownOf([](int ms, int) { return ms < 2000 ? 4 : 1000; }),
              testing::ContainsRegex("^slow: The store stayed slow.* from 4[.0]* ms to 1[.0]* s"));
  EXPECT_THAT(SlowdownOf([](int ms, int n) { return ms < 2000 || n % 2 == 0 ? 4 : 200; }),
              testing::StartsWith("slow: Node n2 stayed"));
  EXPECT_THAT(SlowdownOf([](int ms, int n) { return ms < 2000 || n % 4 > 1 ? 4 : 200; }),
              testing::StartsWith("slow: Each write stayed"));
}

TEST(Health, NoOtherSlownessIsAWarning) {
  EXPECT_EQ(SlowdownOf([](int, int) { return 300; }), "");
  EXPECT_EQ(SlowdownOf([](int ms, int) { return ms < 2000 || ms > 9500 ? 4 : 500; }), "");
  EXPECT_EQ(SlowdownOf([](int ms, int) { return ms < 6000 ? 4 : 500; }), "");
  EXPECT_EQ(SlowdownOf([](int ms, int) { return ms < 2000 ? 4 : 9000; }), "");
  EXPECT_EQ(SlowdownOf([](int ms, int) { return ms < 2000 ? 2 : 40; }), "");
}

TEST(Health, AMachineThatBecomesBusyExcusesSomeSlownessButNotAny) {
  EXPECT_EQ(SlowdownOf([](int ms, int) { return ms < 2000 ? 4 : 200; }, 1000), "");
  EXPECT_NE(SlowdownOf([](int ms, int) { return ms < 2000 ? 4 : 1000; }, 1000), "");
}

void LeakMemory(ResourceSample& s) {
  s.memory = s.allocated += s.ms % 10'000 * 20'000 * (s.life - 1);
}

TEST(Health, SteadyGrowthIsAWarning) {
  EXPECT_THAT(
      GrowthOf(LeakMemory),
      testing::StartsWith("memory-growth: The memory of n1 grew steadily from 53 MB to 205 MB"));
  EXPECT_THAT(GrowthOf([](ResourceSample& s) { s.descriptors += s.ms / 20; }),
              testing::StartsWith("descriptor-growth: "));
  EXPECT_THAT(GrowthOf([](ResourceSample& s) { s.disk += s.ms * 20'000; }),
              testing::StartsWith("disk-growth: "));
  EXPECT_NE(
      GrowthOf([](ResourceSample& s) { s.disk += std::max<int64_t>(0, s.ms - 6000) * 40'000; }),
      "");
}

TEST(Health, TheFirstAnswerEndsTheStartAlthoughOperationsAlwaysOverlap) {
  std::string text = "p0@n1: w1 | ";
  std::stringstream samples;
  samples << kResourcesHead << '\n';
  for (int64_t n = 1; n <= 50; ++n) {
    text += n % 2 == 1 ? "p1@n1: w1 | +198ms | p0: ok | " : "p0@n1: w1 | +198ms | p1: ok | ";
    samples << ResourceSample{200 * n, 50, "n1", 1, 5'000'000, 9'000'000, 10 * n, 2, 4096} << '\n';
  }
  const Json warnings = HealthOfRun(ParseNotation(text), samples, 0).at("warnings");
  ASSERT_EQ(warnings.size(), 1U);
  EXPECT_EQ(warnings[0].at("name"), "descriptor-growth");
}

TEST(Health, GrowthThatHealthyStoresShowIsNone) {
  EXPECT_EQ(GrowthOf(LeakMemory, 100'000), "");
  EXPECT_EQ(GrowthOf([](ResourceSample& s) { s.memory += s.ms * 20'000; }), "");
  EXPECT_EQ(GrowthOf([](ResourceSample& s) { s.disk += s.ms / 4000 * 64'000'000; }), "");
  EXPECT_EQ(GrowthOf([](ResourceSample& s) { s.disk += s.ms % 3000 * 100'000; }), "");
  EXPECT_EQ(GrowthOf([](ResourceSample& s) { s.descriptors = 8 + (s.files += s.ms / 20); }), "");
}

TEST(Health, AMissingOrDamagedFileHasNoFigures) {
  for (const char* text :
       {"", "version 2\n9\t0\tn1\t1\t1\t1\t1\t1\t1\n", "version 1\nx\n9\t0\tn1\t1\t1",
        "version 1\n9\t0\tn1\t1\t-5\t1\t1\t1\t1\n"}) {
    std::istringstream samples(text);
    EXPECT_EQ(HealthOfRun(RunWithLatency([](int, int) { return 4; }), samples, 0), nullptr) << text;
  }
}

}  // namespace
}  // namespace cleave
