// Tests of the fault "clock" on a recording cluster.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "nemesis/clock/clock_change.h"
#include "nemesis/fault_test_fixture.h"

namespace cleave {
namespace {

using ::testing::HasSubstr;

constexpr int64_t kMillion = 1'000'000;

std::string Refusal(const std::string& parameters) {
  Harm harm(3);
  const Completion completion = harm.Do("start-clock", parameters);
  EXPECT_EQ(completion.error, "choose");
  return completion.text;
}

TEST(Clock, ShowsWhatWasAskedAndWhatIsMeasured) {
  Harm harm(3);
  EXPECT_EQ(DumpJson(harm.Evidence("start-clock", R"({"nodes":["n2"],"change":"jump","ms":500})")),
            R"({"asked-ms":{"n2":500.0},"measured-ms":{"n2":500.0},"effective":true,)"
            R"("clocks":true})");
  const Json healed = harm.Evidence("stop-clock");
  EXPECT_EQ(healed["healed"], true);
  EXPECT_EQ(DumpJson(healed["left-ms"]), R"({"n2":0.0})");
}

TEST(Clock, EveryChangeSetsTheClockAsItSays) {
  const std::map<std::string, int64_t> after_one_second = {
      {R"("change":"jump","ms":500)", 500 * kMillion},
      {R"("change":"jump","ms":0.5)", kMillion / 2},
      {R"("change":"backwards","ms":500)", -500 * kMillion},
      {R"("change":"drift","ppm":50000)", 50 * kMillion},
      {R"("change":"drift","ppm":-50000)", -50 * kMillion},
      {R"("change":"strobe","ms":200,"period-ms":400)", 200 * kMillion},
      {R"("change":"strobe","ms":200,"period-ms":600)", 0}};
  for (const auto& [change, offset] : after_one_second) {
    Harm harm(1);
    const Json evidence = harm.Evidence("start-clock", R"({"nodes":["n1"],)" + change + "}");
    EXPECT_EQ(evidence["effective"], true) << change << evidence;
    const ClockShift& clock = harm.cluster.node(0).clock;
    EXPECT_EQ(OffsetAt(clock, clock.begin + 1000 * kMillion), offset) << change;
  }
}

TEST(Clock, ADriftIsExactAfterAYear) {
  const int64_t milliseconds = 365 * 86'400'000l;
  const ClockShift shift = {.begin = 7, .drift = -3};
  EXPECT_EQ(OffsetAt(shift, 7 + milliseconds * kMillion), -3 * milliseconds);
}

TEST(Clock, ThatTheServerDoesNotSeeIsNotEffective) {
  Harm harm(3);
  harm.cluster.node(0).unaffected = {17};
  const Json evidence = harm.Evidence("start-clock", R"({"nodes":["n1"],"change":"jump","ms":5})");
  EXPECT_EQ(evidence["effective"], false);
  EXPECT_EQ(DumpJson(evidence["unaffected"]), R"({"n1":[17]})");
}

TEST(Clock, OfANodeThatIsDownIsNotEffective) {
  Harm harm(3);
  harm.cluster.node(0).processes.clear();
  const Json evidence = harm.Evidence("start-clock", R"({"nodes":["n1"],"change":"jump","ms":5})");
  EXPECT_EQ(evidence["effective"], false);
  EXPECT_EQ(DumpJson(evidence["already-down"]), R"(["n1"])");
}

TEST(Clock, ThatDiffersFromWhatWasAskedIsNeitherEffectiveNorHealed) {
  Harm harm(3);
  harm.cluster.node(0).clock_error = kMillion;
  const std::string jump = R"({"nodes":["n1"],"change":"jump","ms":500})";
  EXPECT_EQ(harm.Evidence("start-clock", jump)["effective"], false);
  EXPECT_EQ(harm.Evidence("stop-clock")["healed"], false);
}

TEST(Clock, RecordedParametersAreCompleteSoThatAReplayDoesTheSame) {
  for (const char* shape : {"null", R"({"shape":"strobe"})", R"({"shape":"leader"})",
                            R"({"shape":"one","change":"drift"})", R"({"change":"backwards"})"}) {
    for (uint64_t seed = 1; seed <= 20; ++seed) {
      Harm harm(5, seed), replay(5, seed + 100);
      harm.Do("start-clock", shape);
      const Json recorded = harm.nemesis.schedule().faults.at(0).value;
      replay.Do("start-clock", DumpJson(recorded));
      EXPECT_EQ(replay.nemesis.schedule().faults.at(0).value, recorded);
      for (int node = 0; node < 5; ++node) {
        const ClockShift &first = harm.cluster.node(node).clock,
                         &second = replay.cluster.node(node).clock;
        EXPECT_EQ(first.offset, second.offset) << recorded;
        EXPECT_EQ(first.drift, second.drift) << recorded;
        EXPECT_EQ(first.period, second.period) << recorded;
      }
    }
  }
}

TEST(Clock, MistakesAreRefusedInWords) {
  EXPECT_THAT(Refusal(R"({"change":"sprint"})"),
              HasSubstr(R"(no change "sprint" of a clock: jump, backwards, strobe, drift)"));
  EXPECT_THAT(Refusal(R"({"change":"jump","ppm":3})"),
              HasSubstr(R"(the change jump has no "ppm", only ms)"));
  EXPECT_THAT(Refusal(R"({"change":"jump","ms":"3"})"), HasSubstr(R"("ms" must be a number from)"));
  EXPECT_THAT(Refusal(R"({"change":"drift","ppm":-1000000})"),
              HasSubstr("from -999999 to 10000000"));
  EXPECT_THAT(Refusal(R"({"seconds":3})"), HasSubstr(R"(there is no parameter "seconds")"));
}

}  // namespace
}  // namespace cleave
