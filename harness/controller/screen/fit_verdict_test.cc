// A verdict fits a screen, and loses the least important lines first.
#include "harness/controller/screen/fit_verdict.h"

#include <gmock/gmock.h>

#include <algorithm>

namespace cleave {
namespace {

std::string EvidenceLines(const std::string& word, int count) {
  std::string text;
  for (int i = 1; i <= count; ++i) text += "      " + word + " " + std::to_string(i) + "\n";
  return text;
}

constexpr char kShortenedNote[] = "  This is shortened to fit the screen; X has the rest.\n";

TEST(FitVerdict, AShortVerdictIsOnlyWrapped) {
  EXPECT_EQ(FitVerdict("VALID\n  stats: valid (one two three)\n", "X", 26, 24),
            "VALID\n  stats: valid (one two\n    three)\n");
}

TEST(FoldPassedChecks, KeepsWhatWasShownAndWhatWasNotChecked) {
  const std::string kept =
      "VALID\n  set: valid (all)\n  audit: valid (not checked: x)\n  a: valid\n    note: b\n";
  EXPECT_EQ(FoldPassedChecks(kept + "  stats: valid (3)\n  vacuous: valid\n"),
            kept + "  passed checks: stats, vacuous\n");
}

TEST(FitVerdict, LaterAnomaliesLoseTheirEvidenceFirst) {
  const std::string first = "INVALID\n    lost: A.\n" + EvidenceLines("a", 8) + "    stale: B.\n";
  EXPECT_EQ(FitVerdict(first + EvidenceLines("b", 12) + "  stats: valid\n", "X", 80, 24),
            first + "  stats: valid\n" + kShortenedNote);
}

TEST(FitVerdict, ALongLogKeepsItsTwoEnds) {
  EXPECT_EQ(FitVerdict("INVALID\n    crashed: A.\n" + EvidenceLines("log", 30), "X", 80, 11),
            "INVALID\n    crashed: A.\n      log 1\n      log 2\n      …\n      log 29\n"
            "      log 30\n" +
                std::string(kShortenedNote));
}

TEST(FitVerdict, EveryAnomalyIsNamedHoweverLongItsSentence) {
  std::string words, summary = "INVALID\n";
  for (int i = 0; i < 200; ++i) words += " word";
  for (int i = 0; i < 9; ++i) summary += "    name" + std::to_string(i) + ":" + words + "\n";
  const std::string fitted = FitVerdict(summary, "X", 80, 24);
  EXPECT_LE(std::ranges::count(fitted, '\n'), 21);
  EXPECT_THAT(fitted, testing::AllOf(testing::HasSubstr("name0:"), testing::HasSubstr("name8:")));
}

}  // namespace
}  // namespace cleave
