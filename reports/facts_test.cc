// Tests of the facts that sections derive from a history: the names of faults, and cited
// operations.
#include "reports/facts.h"

#include <gtest/gtest.h>

#include "harness/history/notation.h"

namespace cleave {
namespace {

std::string FirstFault(const char* notation) {
  return Describe(FaultSpans(ParseNotation(notation)).at(0));
}

TEST(Describe, APartitionHasItsShapeAndItsGroups) {
  EXPECT_EQ(FirstFault(R"(nemesis: invoke start-partition {"shape":"halves"}
                          nemesis: info start-partition {"groups":[["n1"],["n2","n3"]]})"),
            "partition halves: n1 | n2 n3");
}

TEST(Describe, GroupsFromAScheduleHaveNoShapeName) {
  EXPECT_EQ(
      FirstFault(R"(nemesis: info start-partition {"shape":"groups","groups":[["n1"],["n2"]]})"),
      "partition: n1 | n2");
}

TEST(OperationAt, FindsACitedOperationByTheEventOfItsInvocation) {
  const History history = ParseNotation("p0: r=1 | p0: r=1");
  EXPECT_EQ(OperationAt(history, 2), 1u);
  EXPECT_EQ(OperationAt(history, 1), std::nullopt);
  EXPECT_EQ(OperationsOf({{"operations", {{{"index", 2}}, {{"index", 99}}, {{"index", "x"}}, 7}}},
                         history),
            std::vector<uint32_t>{1});
}

TEST(Clock, CountsEventsIfTheHistoryHasNoTimes) {
  HistoryBuilder builder;
  ASSERT_EQ(builder.Add({.value = kNull}), std::nullopt);
  ASSERT_EQ(builder.Add({.type = EventType::kOk, .value = kNull}), std::nullopt);
  const History history = builder.Finish();
  const Clock clock(history);
  EXPECT_FALSE(clock.has_times());
  EXPECT_EQ(clock.Return(0), 1);
}

TEST(CommandLine, QuotesWhatAShellWouldChange) {
  EXPECT_EQ(CommandLine({"cleave", "test", "a b", "it's", ""}), "cleave test 'a b' 'it'\\''s' ''");
}

TEST(Facts, ACommandWithControlCharactersStaysOnOneLineAndMeansTheSame) {
  EXPECT_EQ(CommandLine({"--set", "mode=one\ntwo"}), R"(--set $'mode=one\ntwo')");
  std::string word = "\\n";
  for (int c = 1; c < 256; ++c) word += {static_cast<char>(c), '1'};
  const std::string line = CommandLine({"printf", "%s", word});
  EXPECT_TRUE(std::ranges::all_of(line, [](char c) { return c >= ' ' && c <= '~'; })) << line;
  setenv("CLEAVE_TEST_LINE", line.c_str(), 1);
  FILE* const shell = popen("bash -c \"$CLEAVE_TEST_LINE\"", "r");
  std::string printed(1024, '\0');
  printed.resize(fread(printed.data(), 1, printed.size(), shell));
  pclose(shell);
  EXPECT_EQ(printed, word);
}

}  // namespace
}  // namespace cleave
