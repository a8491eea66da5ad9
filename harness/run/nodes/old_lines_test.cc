// Tests that no line of the user's old logs is published, whatever a server does with them.
#include "harness/run/nodes/old_lines.h"

#include <gmock/gmock.h>

#include <format>

#include "harness/base/random.h"
#include "harness/base/read_file.h"
#include "harness/base/temporary_directory_test.h"
#include "harness/base/write_file.h"
#include "harness/run/nodes/published_logs.h"

namespace cleave {
namespace {

namespace fs = std::filesystem;

std::string NumberedLines(const char* word, uint64_t count) {
  std::string lines;
  for (uint64_t i = 0; i < count; ++i) lines += std::format("{} {:040}\n", word, i);
  return lines;
}

enum HabitOfLogger : uint8_t { kAppends, kRotates, kTrims, kPrepends, kCopiesToData, kHabits };

TEST(OldLines, NoneIsPublishedAndEveryNewOneIs) {
  Random random(1);
  for (int trial = 0; trial < 40; ++trial) {
    const TemporaryDirectory run, project;
    const std::string old = NumberedLines("OLD", 1 + random.Below(trial % 2 == 0 ? 9 : 9000));
    const std::string fresh = NumberedLines("new", 1 + random.Below(100));
    const fs::path real = project.Write("log/app.log", old);
    PublishedLogs logs(run.path(), false, project.path());
    const fs::path disk = logs.home() / "nodes/n1/data",
                   seen = disk / "root" / real.relative_path();
    fs::create_directories(seen.parent_path());
    const int habit = trial % kHabits;
    if (habit == kAppends) WriteFile(seen, old + fresh);
    if (habit == kRotates) WriteFile(seen.parent_path() / "app.1.log", old);
    if (habit == kRotates) WriteFile(seen, fresh);
    if (habit == kTrims) WriteFile(seen, old.substr(old.find('\n', old.size() / 2) + 1) + fresh);
    if (habit == kPrepends) WriteFile(seen, fresh + old.substr(0, 90));
    if (habit == kCopiesToData) WriteFile(disk / "server.log", old + fresh);
    // The user's own server may write on during the run.
    if (random.Below(2) == 0) WriteFile(real, old + "OLD too\n");
    ASSERT_THAT(logs.Publish(), testing::IsEmpty());
    std::string published;
    for (const auto& entry : fs::recursive_directory_iterator(run / "nodes/n1")) {
      if (entry.is_regular_file()) published += ContentOfFile(entry);
    }
    EXPECT_FALSE(published.contains("OLD")) << trial;
    EXPECT_TRUE(published.contains(fresh)) << trial;
  }
}

TEST(OldLines, ALineThatIsAppendedAgainIsNew) {
  const TemporaryDirectory disk, project;
  const fs::path real = project.Write("app.log", "start\nfailed\n");
  const std::string text = "start\nfailed\nstart\nfailed\n";
  std::vector<EndOfDataLog> logs = {{disk.Write("root" / real.relative_path(), text), 0, text}};
  RemoveOldLines(disk.path(), {}, &logs);
  EXPECT_EQ(logs[0].text,
            "[Cleave has left out 13 bytes that your files had before the run.]\nstart\nfailed\n");
}

}  // namespace
}  // namespace cleave
