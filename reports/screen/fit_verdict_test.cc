// A verdict fits a screen, and loses the least important lines first.
#include "reports/screen/fit_verdict.h"

#include <gmock/gmock.h>

#include <algorithm>
#include <sstream>

#include "harness/history/notation.h"
#include "reports/screen/summary.h"

namespace cleave {
namespace {

std::string EvidenceLines(const std::string& word, int count) {
  std::string text;
  for (int i = 1; i <= count; ++i) text += "      " + word + " " + std::to_string(i) + "\n";
  return text;
}

/// Here six blanks mark the evidence.
std::string Fitted(const std::string& summary, const std::string& rest, size_t columns,
                   size_t rows) {
  SummaryLines lines;
  std::istringstream in(summary);
  for (std::string line; std::getline(in, line);) {
    lines.push_back(
        {line.starts_with("      ") ? SummaryLine::kEvidence : SummaryLine::kPlain, line});
  }
  return FitVerdict(lines, rest, columns, rows);
}

constexpr char kShortenedNote[] = "  This is shortened to fit the screen; X has the rest.\n";

TEST(FitVerdict, AShortVerdictIsOnlyWrapped) {
  EXPECT_EQ(Fitted("VALID\n  stats: valid (one two three)\n", "X", 26, 24),
            "VALID\n  stats: valid (one two\n    three)\n");
}

TEST(FoldPassedChecks, KeepsWhatWasShownAndWhatWasNotChecked) {
  Judgement judgement;
  for (const char* name : {"set", "audit", "a", "stats", "vacuous"}) {
    judgement.results.emplace_back().checker = name;
  }
  judgement.results[1].unchecked.push_back({CheckEnding::kDoesNotApply, "x", "y"});
  judgement.results[2].data["warning"] = "b";
  judgement.results[3].reason = "no word here counts: not checked";
  EXPECT_EQ(FitVerdict(FoldPassedChecks(LinesForScreen(judgement, History())), "X", 80, 24),
            "VALID\n  set: valid\n  audit: valid\n  a: valid\n    warning: b\n"
            "  passed checks: stats; the run tested enough\n");
}

TEST(LinesForScreen, AFailureHasOneAnomalyAndItsFaultAndATableOnlyOnRequest) {
  const History history = ParseNotation(R"(p0: w1 ok | nemesis: info start-kill {"nodes":["n1"]}
                                           p1@n2: r=nil | p1: r=7)");
  Judgement judgement{Verdict::kInvalid, {}, "linearizable"};
  judgement.results.resize(2);
  CheckResult &failed = judgement.results[0], &failovers = judgement.results[1];
  failed.verdict = Verdict::kInvalid;
  failed.anomalies = {{"stale-read", "It was stale.\nThe proof.", {0, 1}, kNoKey, nullptr},
                      {"other", "B.", {2}, kNoKey, nullptr}};
  failed.anomaly_count = 2;
  failovers.checker = "failovers";
  failovers.data = ParseJson(R"({"rows": [{"cause": "kill"}]})");
  const auto screen = [&] { return FitVerdict(LinesForScreen(judgement, history), "X", 80, 24); };
  EXPECT_EQ(screen(),
            "INVALID (promised: linearizable)\n"
            "  stale-read: It was stale.\n"
            "      event 0–1: process 0: write 1\n"
            "      event 3–4: process 1 on n2: read = null\n"
            "  meanwhile: kill: n1\n"
            "  also: 1 more anomaly\n");
  EXPECT_THAT(Summary(judgement, history),
              testing::AllOf(testing::HasSubstr("The proof."), testing::HasSubstr("cause of")));
  failovers.data["asked"] = 1;
  EXPECT_THAT(screen(), testing::HasSubstr("cause of"));
}

TEST(LinesForScreen, AFailureHasAtMostFiveOperationsAndThenItsAdvice) {
  const History history = ParseNotation(
      "p0@n1: w1 ok | p0@n1: w2 ok | p0@n1: w3 ok | p0@n1: w4 ok | p0@n1: w5 ok | p1@n2: r=1");
  Judgement judgement{Verdict::kInvalid, {}, "linearizable"};
  CheckResult& failed = judgement.results.emplace_back();
  failed.verdict = Verdict::kInvalid;
  const Json calm = ParseJson(R"({"needs": {"faults": []}})");
  failed.anomalies = {{"stale-read", "It was stale.", {0, 1, 2, 3, 4, 5}, kNoKey, calm}};
  failed.anomaly_count = 6;
  const auto screen = [&] { return FitVerdict(LinesForScreen(judgement, history), "X", 100, 50); };
  EXPECT_EQ(screen(),
            "INVALID (promised: linearizable)\n"
            "  stale-read: It was stale.\n"
            "      event 0–1: process 0 on n1: write 1\n"
            "      event 2–3: process 0 on n1: write 2\n"
            "      … 2 more lines\n"
            "      event 8–9: process 0 on n1: write 5\n"
            "      event 10–11: process 1 on n2: read = 1\n"
            "  also: 5 more anomalies\n"
            "  note: A read was stale without any fault. If followers serve reads by design, look "
            "beyond that\n"
            "    with --consistency eventual.\n");
  failed.anomalies[0].operations = {0, 1, 2, 3, 5};
  EXPECT_THAT(screen(), testing::HasSubstr("write 2\n      event 4–5: process 0 on n1: write 3\n"));
}

TEST(LinesForScreen, AFailureKeepsTheWarningOfInseparableServers) {
  Judgement judgement{Verdict::kInvalid, {}, "linearizable"};
  judgement.results.resize(2);
  CheckResult &failed = judgement.results[0], &servers = judgement.results[1];
  failed.verdict = Verdict::kInvalid;
  failed.anomalies = {{"stale-read", "It was stale.", {}, kNoKey, nullptr}};
  servers.checker = "servers";
  servers.data["warning"] = "one node has two ports";
  EXPECT_EQ(FitVerdict(LinesForScreen(judgement, History()), "X", 80, 24),
            "INVALID (promised: linearizable)\n"
            "  stale-read: It was stale.\n"
            "  warning: one node has two ports\n");
}

TEST(Summary, DoesNotCallAModelPromisedThatTheStoreBreaksByDesign) {
  Judgement judgement{Verdict::kInvalid, {}, "linearizable"};
  judgement.summary.emplace().anomaly = 1;
  KnownCause& cause = judgement.summary->known.emplace_back(KnownCause{.anomaly = 1});
  const auto first_line = [&] {
    const std::string text = Summary(judgement, History());
    return text.substr(0, text.find('\n'));
  };
  EXPECT_EQ(first_line(), "INVALID (promised: linearizable)");
  cause.by_design = "Accept a bounded loss.";
  EXPECT_EQ(first_line(), "INVALID (tested for: linearizable)");
  cause.anomaly = 2;
  EXPECT_EQ(first_line(), "INVALID (promised: linearizable)");
}

TEST(FitVerdict, LaterAnomaliesLoseTheirEvidenceFirst) {
  const std::string first = "INVALID\n    lost: A.\n" + EvidenceLines("a", 8) + "    stale: B.\n";
  EXPECT_EQ(Fitted(first + EvidenceLines("b", 12) + "  stats: valid\n", "X", 80, 24),
            first + "  stats: valid\n" + kShortenedNote);
}

TEST(FitVerdict, ALongLogKeepsItsTwoEnds) {
  EXPECT_EQ(Fitted("INVALID\n    crashed: A.\n" + EvidenceLines("log", 30), "X", 80, 11),
            "INVALID\n    crashed: A.\n      log 1\n      log 2\n      …\n      log 29\n"
            "      log 30\n" +
                std::string(kShortenedNote));
}

TEST(FitVerdict, EveryAnomalyIsNamedHoweverLongItsSentence) {
  std::string words, summary = "INVALID\n";
  for (int i = 0; i < 200; ++i) words += " word";
  for (int i = 0; i < 9; ++i) summary += "    name" + std::to_string(i) + ":" + words + "\n";
  const std::string fitted = Fitted(summary, "X", 80, 24);
  EXPECT_LE(std::ranges::count(fitted, '\n'), 21);
  EXPECT_THAT(fitted, testing::AllOf(testing::HasSubstr("name0:"), testing::HasSubstr("name8:")));
}

}  // namespace
}  // namespace cleave
