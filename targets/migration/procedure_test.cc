// Tests that no error of a migration's background work is lost.
#include "targets/migration/procedure.h"

#include <gtest/gtest.h>

#include "harness/run/sleep.h"

namespace cleave {
namespace {

asio::awaitable<void> RestartThatFails() {
  co_await Sleep(std::chrono::milliseconds(0));
  throw std::runtime_error("cannot execute ./sync");
}

TEST(MigrationProcedure, AFailedRestartIsRecordedAndEndsTheMainPhase) {
  asio::io_context io;
  Json recorded;
  bool ended = false;
  const RunNotes notes{[&](const std::string& what, Json value) { recorded[what] = value; },
                       [&] { ended = true; }};
  SpawnStep(io.get_executor(), RestartThatFails(), "sync", notes);
  io.run();
  EXPECT_EQ(DumpJson(recorded),
            R"({"end-step":{"step":"sync","ended":"cannot execute ./sync","failed":true}})");
  EXPECT_TRUE(ended);
}

}  // namespace
}  // namespace cleave
