// Tests that only clean logs leave a run's data folder.
#include "harness/run/nodes/published_logs.h"

#include <gmock/gmock.h>

#include <fstream>

#include "harness/base/random.h"
#include "harness/base/read_file.h"
#include "harness/base/temporary_directory_test.h"
#include "harness/base/write_file.h"
#include "harness/record/logins/secrets.h"

namespace cleave {
namespace {

namespace fs = std::filesystem;

TEST(PublishedLogs, ASecretIsHiddenWhereverItLiesAndTheDataStaysBehind) {
  AddSecret("open%20sesame");
  Random random(1);
  const TemporaryDirectory run;
  PublishedLogs logs(run.path(), false);
  const fs::path node = logs.home() / "nodes/n1";
  for (const char* folder : {"data/log", "cores", "sub", "before-damage"})
    fs::create_directories(node / folder);
  std::map<std::string, std::string> expected;
  for (const char* name : {"a.log", "b.log.1", "sub/c.txt", "packets.pcap"}) {
    const std::string filler((1 << 20) - random.Below(12), '.');
    WriteFile(node / name, filler + "open sesame!");
    expected[name] = filler + "***********!";
  }
  for (const char* name :
       {"data/table", "cores/core", "before-damage/table", "old.log.gz", "data/log/text.log"}) {
    WriteFile(node / name, "open sesame");
  }
  expected["data-logs/log/text.log"] = "***********";
  WriteFile(node / "data/journal.log", std::string("\0\1", 2));
  fs::create_symlink(run.Write("outside", "mine"), node / "link.log");
  EXPECT_THAT(logs.Publish(), testing::IsEmpty());
  std::map<std::string, std::string> published;
  for (const auto& entry : fs::recursive_directory_iterator(run / "nodes/n1")) {
    if (entry.is_directory()) continue;
    published[entry.path().lexically_relative(run / "nodes/n1")] = ContentOfFile(entry);
  }
  EXPECT_TRUE(published == expected);
}

TEST(PublishedLogs, DuringTheRunOnlyWholeCleanLinesArrive) {
  AddSecret("abracadabra");
  const TemporaryDirectory run;
  PublishedLogs logs(run.path(), false);
  fs::create_directory(logs.home() / "nodes/n1");
  std::ofstream log(logs.home() / "nodes/n1/server.log");
  const auto published_after = [&](const char* more) {
    const std::string before = ContentOfFile(run / "nodes/n1/server.log");
    log << more << std::flush;
    for (int i = 0; i < 6000 && ContentOfFile(run / "nodes/n1/server.log") == before; ++i) {
      std::this_thread::sleep_for(std::chrono::milliseconds(10));
    }
    return ContentOfFile(run / "nodes/n1/server.log");
  };
  EXPECT_EQ(published_after("ready\nlogin abraca"), "ready\n");
  EXPECT_EQ(published_after("dabra\n"), "ready\nlogin ***********\n");
}

}  // namespace
}  // namespace cleave
