// The law of CheckOptions::prefix: if a prefix of a history is invalid, so is the whole history.
#include <gtest/gtest.h>

#include <map>
#include <sstream>

#include "checkers/promise.h"
#include "checkers/testing/asked_histories.h"
#include "checkers/testing/ordinary_histories.h"
#include "checkers/testing/plain_mvcc.h"
#include "checkers/testing/random_sql.h"
#include "checkers/testing/random_transactions.h"
#include "harness/history/notation.h"
#include "harness/history/reader.h"
#include "harness/history/reading/history_editor.h"

namespace cleave {
namespace {

CheckResult CheckOfPrefix(const std::string& checker, History history, Position end,
                          CheckOptions options) {
  HistoryEditor(&history).CutAt(end);
  options.prefix = true;
  return RunChecker(*FindChecker(checker), history, options);
}

/// Without a level, the checker asks its own question.
void ExpectLawOfPrefixes(std::string checker, const std::string& level, const History& history,
                         CheckOptions options = {}) {
  if (!level.empty()) {
    const PromisedCheck promised = FollowPromise(checker, {level});
    checker = promised.checker;
    options.consistency_models = promised.levels;
    options.promised = true;
  }
  const CheckResult whole = RunChecker(*FindChecker(checker), history, options);
  if (whole.verdict == Verdict::kInvalid) return;
  // Lists that contradict each other later leave a weak level undecided, whatever came before.
  if (whole.verdict == Verdict::kUnknown && checker == "append") return;
  const Position step = 1 + history.event_count() / 24;
  for (Position end = step; end <= history.event_count(); end += step) {
    const CheckResult part = CheckOfPrefix(checker, history, end, options);
    ASSERT_NE(part.verdict, Verdict::kInvalid)
        << checker << " " << level << " up to event " << end << ": " << part.anomalies[0].name
        << ": " << part.anomalies[0].explanation << "\nThe whole: " << whole.reason;
  }
}

std::string AnyLevelOf(const std::string& checker, TestRandom* random) {
  const NameSet levels = PromisesOf(checker);
  const uint32_t choice = random->Below(static_cast<uint32_t>(levels.size()) + 1);
  return choice == levels.size() ? "" : *std::next(levels.begin(), choice);
}

std::vector<Json> OrdinaryEvents(const OrdinaryHistory& row, const ordinary::Load& load) {
  std::stringstream text;
  ordinary::Clients clients(load, &text);
  row.store(&clients);
  std::vector<Json> events;
  for (std::string line; std::getline(text, line);) events.push_back(ParseJson(line));
  return events;
}

History HistoryOfEvents(std::vector<Json> events) {
  std::string text;
  for (size_t i = 0; i < events.size(); ++i) {
    events[i].update({{"index", i}, {"time", 1000 * i}});
    text += DumpJson(events[i]) + "\n";
  }
  return ReadHistoryText(text, "generated");
}

/// One process falls behind the others, so its reads are stale and its writes come late. Only real
/// time can tell the difference.
void DelayOneProcess(TestRandom* random, std::vector<Json>* events) {
  const auto from = events->begin() + random->Below(static_cast<uint32_t>(events->size()));
  const auto until = from + std::min<ptrdiff_t>(random->Below(40), events->end() - from);
  const Json process = (*from)["process"];
  std::stable_partition(from, until, [&](const Json& one) { return one["process"] != process; });
}

TEST(Prefix, OfAnOrdinaryHistoryIsInvalidOnlyIfTheWholeIs) {
  TestRandom random(1);
  for (const OrdinaryHistory& row : OrdinaryHistories()) {
    for (uint64_t seed = 0; row.CanBeViolated() && seed < 4 + Scaled(4); ++seed) {
      SCOPED_TRACE(row.Name() + ", seed " + std::to_string(seed));
      std::vector<Json> events = OrdinaryEvents(
          row, {.operations = 60, .clients = 4, .timeout_percent = 10, .seed = seed});
      for (uint64_t i = 0; i < seed % 4; ++i) DelayOneProcess(&random, &events);
      ExpectLawOfPrefixes(row.checker, AnyLevelOf(row.checker, &random), HistoryOfEvents(events),
                          row.Options());
    }
  }
}

TEST(Prefix, OfATinyHistoryWithWrongAnswersIsInvalidOnlyIfTheWholeIs) {
  TestRandom random(2);
  for (uint64_t i = 0; i < 100 + Scaled(100); ++i) {
    SCOPED_TRACE(i);
    std::vector<PlainMvccOp> ops = RandomMvccOps(&random, {.watched = i % 2 == 0});
    SpoilMvccOp(&random, &ops[random.Below(8)]);
    predicates::ModelCell cell = predicates::RandomModelCell(&random, {});
    if (i % 2 == 0) predicates::DamageModelCell(&random, &cell);
    HistoryBuilder tables;
    predicates::AddModelTable(1, {cell}, true, &tables);
    const std::pair<const char*, History> histories[] = {
        {"linearizable", RandomRegisterHistory(&random, {.unique = true})},
        {"set", RandomSetHistory(&random, {})},
        {"append", RandomAppendHistory(&random, {})},
        {"rw-register", RandomTransactionHistory(&random, {.spoilt = 1})},
        {"counter", RandomCounterHistory(&random, true)},
        {"total-queue", RandomQueueHistory(&random, true, true)},
        {"mvcc", ParseNotation(MvccNotation(ops))},
        {"sql", tables.Finish()}};
    for (const auto& [checker, history] : histories) {
      ExpectLawOfPrefixes(checker, AnyLevelOf(checker, &random), history);
    }
  }
}

}  // namespace
}  // namespace cleave
