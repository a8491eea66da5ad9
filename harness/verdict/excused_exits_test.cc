// Tests which of the exits that a fault excuses get a warning.
#include "harness/verdict/excused_exits.h"

#include <gmock/gmock.h>

#include <csignal>

namespace cleave {
namespace {

TEST(ExcusedExits, AreQuotedUnlessTheyNameAnErrorOfTheirFault) {
  struct Row {
    std::string fault, log, ending;  // of the warning; "": there is none
    int code = 2;
  };
  const std::vector<Row> rows = {
      {"disk-full", "panic: write wal: no space left on device", ""},
      {"disk-full", "cannot write: ENOSPC\nshutting down", ""},
      {"disk-full", "panic: cannot save\ncaused by: No space left on device", ""},
      {"disk-full", "panic: log not found", ": panic: log not found"},
      {"disk-full", "retrying: no space left\npanic: log not found", ": panic: log not found"},
      {"disk-full", "panic: bad checksum", ": panic: bad checksum"},
      {"disk-full", "", "gave no reason for it."},
      {"disk-errors", "", "", 128 + SIGBUS},
      {"disk-errors", "panic: sync: input/output error", ""},
      {"disk-errors", "panic: no space left", ": panic: no space left"},
      {"error-point", "panic: no space left", ""},
      {"damage", "panic: bad checksum", ""},
      {"damage", "panic: two leaders", ": panic: two leaders"},
      {"oom-kill", "", "", 128 + SIGKILL},
      {"replace", "the member has been permanently removed", ""},
      {"command", "bye", ""}};
  for (const Row& row : rows) {
    Json exit = {{"cause", "fault"}, {"fault", row.fault}, {"code", row.code}, {"log", row.log}};
    const std::string warning = WarningOfExcusedExit(exit);
    EXPECT_EQ(warning.empty(), row.ending.empty()) << row.fault << ": " << row.log;
    EXPECT_THAT(warning, testing::EndsWith(row.ending));
    exit["cause"] = "crash";
    EXPECT_EQ(WarningOfExcusedExit(exit), "");
  }
}

TEST(ExcusedExits, AreJudgedOnTheWholeLine) {
  const std::string quote = "panic: write /" + std::string(286, 'x');
  Json exit = {{"cause", "fault"}, {"fault", "disk-full"}, {"code", 2}, {"log", quote}};
  EXPECT_NE(WarningOfExcusedExit(exit), "");
  exit["whole-log"] = quote + "/wal: no space left on device";
  EXPECT_EQ(WarningOfExcusedExit(exit), "");
}

}  // namespace
}  // namespace cleave
