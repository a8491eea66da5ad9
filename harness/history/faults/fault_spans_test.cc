// Tests of when a fault was active: which stop belongs to which start, and what counts as healed.
#include "harness/history/faults/fault_spans.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/history/faults/requested_fault.h"
#include "harness/history/notation.h"

namespace cleave {
namespace {

using ::testing::ElementsAre;

std::vector<FaultSpan> Spans(const char* notation) { return FaultSpans(ParseNotation(notation)); }

TEST(FaultSpans, HoldBothEndsAndTheirEvidence) {
  const auto spans = Spans(R"(
      nemesis: invoke start-partition {"shape":"halves"}
      nemesis: info start-partition {"nodes":["n1"],"evidence":{"dropped":0}}
      nemesis: invoke stop-partition null
      nemesis: info stop-partition {"evidence":{"effective":true,"healed":true}})");
  ASSERT_EQ(spans.size(), 1u);
  const FaultSpan& span = spans[0];
  EXPECT_THAT((std::vector{span.asked.position, span.begun.position, span.stopped.position,
                           span.healed.position}),
              ElementsAre(0, 1, 2, 3));
  EXPECT_EQ(span.healed.time, 3'000'000);
  EXPECT_EQ(span.parameters["shape"], "halves");
  EXPECT_THAT(span.nodes, ElementsAre("n1"));
  EXPECT_EQ(span.effective, true);
}

TEST(FaultSpans, OverlappingPausesHaveTheirOwnEnds) {
  const auto spans = Spans(R"(
      nemesis: info start-pause {"nodes":["n1"]}
      nemesis: info start-pause#2 {"nodes":["n2"]}
      nemesis: info stop-pause null
      nemesis: info stop-pause#2 null)");
  ASSERT_EQ(spans.size(), 2u);
  EXPECT_EQ(spans[0].healed.position, 2u);
  EXPECT_EQ(spans[1].healed.position, 3u);
  EXPECT_EQ(spans[1].fault, "pause");
}

// The report of a Jepsen run drew its partitions, but neither its kills nor its pauses.
TEST(FaultSpans, JepsensNamesOfFaultsAreKnown) {
  const auto killed = Spans(R"(
      nemesis: info kill "one"
      nemesis: info kill {"n1":"killed"}
      nemesis: info pause "all"
      nemesis: info start "all"
      nemesis: info start {"n1":"started"}
      nemesis: info resume "all")");
  ASSERT_EQ(killed.size(), 2u);
  EXPECT_EQ(killed[0].fault, "kill");
  EXPECT_EQ(killed[0].healed.position, 3u);
  EXPECT_EQ(killed[1].fault, "pause");
  EXPECT_EQ(killed[1].healed.position, 5u);
  const auto unnamed = Spans("nemesis: info start null | nemesis: info stop null");
  ASSERT_EQ(unnamed.size(), 1u);
  EXPECT_EQ(unnamed[0].fault, "fault");
  EXPECT_EQ(unnamed[0].healed.position, 1u);
}

TEST(FaultSpans, AFaultLastsUntilAStopThatHeals) {
  const auto spans = Spans(R"(
      nemesis: info start-kill {"nodes":["n1"]}
      nemesis: invoke stop-kill null
      nemesis: info stop-kill {"evidence":{"healed":false}}
      nemesis: invoke stop-kill null
      nemesis: info stop-kill {"evidence":{"healed":true}})");
  ASSERT_EQ(spans.size(), 1u);
  EXPECT_EQ(spans[0].stopped.position, 3u);
  EXPECT_EQ(spans[0].healed.position, 4u);
}

TEST(FaultSpans, AFaultThatWasNeverHealedHasNoEnd) {
  const auto spans = Spans(R"(
      nemesis: info start-kill {"nodes":["n1"]}
      nemesis: invoke stop-kill null
      nemesis: info stop-kill {"evidence":{"healed":false}})");
  ASSERT_EQ(spans.size(), 1u);
  EXPECT_FALSE(spans[0].stopped);
  EXPECT_EQ(spans[0].last(), kNever);
}

TEST(FaultSpans, AFaultWhoseInjectionNeverReturnedHasNotBegun) {
  const auto spans = Spans("nemesis: invoke start-kill null");
  ASSERT_EQ(spans.size(), 1u);
  EXPECT_FALSE(spans[0].begun);
  EXPECT_EQ(spans[0].last(), kNever);
}

TEST(FaultSpans, ARefusedStartIsNeverActiveAndTakesNoStop) {
  const auto spans = Spans(R"(
      nemesis: info start-kill {"nodes":["n1"]}
      nemesis: invoke start-kill null
      nemesis: info start-kill {"error":"kill is active already"}
      nemesis: invoke stop-kill null
      nemesis: info stop-kill {"evidence":{"healed":true}})");
  ASSERT_EQ(spans.size(), 2u);
  EXPECT_EQ(spans[0].healed.position, 4u);
  EXPECT_FALSE(spans[1].healed);
  EXPECT_EQ(spans[1].last(), 2u);
}

// The injection failed halfway, e.g. on the second of two nodes. So there is something to heal.
TEST(FaultSpans, AStopHealsAFailedFaultRatherThanALaterStartThatWasRefused) {
  const auto spans = Spans(R"(
      nemesis: info start-kill {"error":"no such process","evidence":{"effective":true}}
      nemesis: info start-kill {"error":"kill is active already"}
      nemesis: info stop-kill {"evidence":{"healed":true}})");
  ASSERT_EQ(spans.size(), 2u);
  EXPECT_TRUE(spans[0].failed);
  EXPECT_TRUE(spans[0].healed);
  EXPECT_FALSE(spans[1].healed);
}

TEST(FaultSpans, TwoInfosOfJepsenAreOneStart) {
  const auto spans = Spans(R"(
      nemesis: info start-kill null
      nemesis: info start-kill ["n1"]
      nemesis: info stop-kill null
      nemesis: info stop-kill ["n1"])");
  ASSERT_EQ(spans.size(), 1u);
  EXPECT_EQ(spans[0].begun.position, 1u);
  EXPECT_EQ(spans[0].healed.position, 2u);
}

TEST(FaultOperation, ReadsTheNamesThatItWritesAndNoOthers) {
  for (const char* name : {"start-partition", "stop-kill"}) {
    EXPECT_EQ(FaultOperation::Parse(name).value().name(), name);
  }
  for (const char* other : {"start", "phase", "restart-kill"}) {
    EXPECT_FALSE(FaultOperation::Parse(other)) << other;
  }
}

}  // namespace
}  // namespace cleave
