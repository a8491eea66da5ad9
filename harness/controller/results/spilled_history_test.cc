// Tests that spilling changes nothing but the place of a history. The limits are tiny, so nearly
// every column is spilled, and its pages are unmapped while it is in use.
#include <fcntl.h>
#include <gtest/gtest.h>
#include <linux/magic.h>
#include <sys/vfs.h>

#include <map>

#include "harness/base/random.h"
#include "harness/base/scoped_fd.h"
#include "harness/base/temporary_directory_test.h"
#include "harness/history/columns/spill.h"
#include "harness/history/journal.h"
#include "harness/verdict/judge.h"
#include "reports/report.h"

namespace cleave {
namespace {

constexpr SpillLimits kSpillEverything{.column = 4096, .resident = 0, .free_disk = 0};

class SpilledHistory : public ::testing::Test {
 protected:
  void SetUp() override {
    const ScopedFd file(open("/var/tmp", O_TMPFILE | O_RDWR, 0600));
    struct statfs disk {};
    if (fstatfs(file.get(), &disk) != 0 || disk.f_type == TMPFS_MAGIC) {
      GTEST_SKIP() << "/var/tmp is not a writable disk with O_TMPFILE";
    }
  }

  TemporaryDirectory directory_;
};

/// Registers whose old keys are visited again. A read is stale with the probability `stale`.
std::string RevisitedRegisters(uint64_t seed, double stale) {
  Random random(seed);
  std::map<int64_t, Json> state;
  std::string text;
  Event event;
  const auto record = [&](EventType type) {
    event.type = type;
    event.time += random.Between(1, 1'000'000);
    AppendJsonLine(event, &text);
    ++event.index;
  };
  for (int64_t i = 0; i < 3000; ++i) {
    const int64_t key = random.Chance(0.1) ? random.Between(0, i / 50) : i / 50;
    const bool writes = random.Chance(0.5), crashes = random.Chance(0.01);
    event.key = key;
    event.node = "n" + std::to_string(i % 3);
    event.f = writes ? "write" : "read";
    event.value = writes ? Json(i) : Json();
    record(EventType::kInvoke);
    if (writes) state[key] = i;
    if (!random.Chance(stale)) event.value = state[key];
    record(crashes ? EventType::kInfo : EventType::kOk);
    event.process += crashes;
  }
  return text;
}

TEST_F(SpilledHistory, HasTheSameResultsAndReport) {
  const Judges judges = JudgesOf({"linearizable", "stats", "availability", "vacuous"}, {});
  for (uint64_t seed = 0; seed < 4; ++seed) {
    const bool valid = seed % 2 == 0;
    const std::string text = RevisitedRegisters(seed, valid ? 0 : 0.01);
    const auto judge = [&](bool spilled) {
      const History history = ReadHistoryText(text, "history");
      EXPECT_EQ(IsSpilled(history.operations().data()), spilled);
      Judgement judgement = Judge(history, judges);
      EXPECT_EQ(judgement.verdict, valid ? Verdict::kValid : Verdict::kInvalid);
      if (!valid) {  // the search for weaker levels has a time limit
        judgement.results[0].data.erase("holds");
        judgement.results[0].reason.clear();
      }
      const Json results = ResultsJson(judgement, history);
      return DumpJson(results) +
             RenderReport({"", history, {}, {}, JudgementFromJson(results, history)});
    };
    const std::string expected = judge(false);
    const SpillScope scope(directory_, kSpillEverything);
    EXPECT_TRUE(judge(true) == expected) << "seed " << seed;
  }
}

TEST_F(SpilledHistory, AColumnMovesBackToMemoryWhenTheDiskIsFull) {
  Column<uint32_t> column;
  {
    const SpillScope scope(directory_, kSpillEverything);
    for (uint32_t i = 0; i < 1'000'000; ++i) column.push_back(i);
  }
  EXPECT_TRUE(IsSpilled(column.data()));
  EXPECT_TRUE(std::filesystem::is_empty(directory_));
  const SpillScope full(directory_, {.column = 4096, .free_disk = SIZE_MAX});
  for (uint32_t i = 1'000'000; i < 3'000'000; ++i) column.push_back(i);
  EXPECT_FALSE(IsSpilled(column.data()));
  for (uint32_t i = 0; i < column.size(); ++i) ASSERT_EQ(column[i], i);
}

TEST_F(SpilledHistory, NeedsNoWritableRunDirectoryAndEndsWithItsScope) {
  {
    const SpillScope scope(directory_ / "missing", kSpillEverything);
    EXPECT_TRUE(IsSpilled(Column<char>(4096).data()));
    EXPECT_FALSE(IsSpilled(Column<char>(4095).data()));
  }
  EXPECT_FALSE(IsSpilled(Column<char>(4096).data()));
}

}  // namespace
}  // namespace cleave
