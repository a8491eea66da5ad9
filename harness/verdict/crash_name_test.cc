// The frames that name a crash. harness/tests/findings has the crashes of real programs.
#include "harness/verdict/crash_name.h"

#include <gtest/gtest.h>

namespace cleave {
namespace {

TEST(CrashFrames, EndBeforeTheEntryPoint) {
  using Frames = std::vector<std::string>;
  const std::pair<Frames, Frames> cases[] = {
      {{"Vote", "main", "_start"}, {"Vote", "main"}},
      {{"Vote", "start_thread", "clone3"}, {"Vote"}},
      {{"Vote", "Work", "start_thread"}, {"Vote", "Work"}},
      {{"_start"}, {}},
      {{"vote", "_start", "serve"}, {"vote", "_start", "serve"}},
      {{"copy", "clone"}, {"copy", "clone"}},
  };
  for (const auto& [stack, expected] : cases) {
    EXPECT_EQ(WithoutEntryPoint({.frames = stack}).frames, expected);
  }
}

TEST(FirstPanics, NameACrashWhoseCleanUpPanicsToo) {
  const Json exit = {{"log", "panic: no backend\n\tpanic: nil pointer\n\ngoroutine 1:"}};
  EXPECT_EQ(WithFirstPanic(NameOfCrash(exit), exit).message, "panic: no backend");
}

}  // namespace
}  // namespace cleave
