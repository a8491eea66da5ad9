// What is quoted from the logs of a node.
#include "harness/run/nodes/nodes.h"

#include <gtest/gtest.h>

#include "harness/base/temporary_directory_test.h"

namespace cleave {
namespace {

std::string Quoted(const std::string& log) {
  TemporaryDirectory directory;
  const std::string text = EndOfLog(directory.Write("a.log", log));
  return text.substr(text.find(":\n") + 2);
}

TEST(EndOfLog, WhatEveryStartSaysAgainIsQuotedOnce) {
  std::string log;
  for (int i = 0; i < 9; ++i) log += "Traceback:\n  line 2\nno module\n";
  EXPECT_EQ(Quoted(log), "  Traceback:\n    line 2\n  no module");
}

TEST(EndOfLog, AnErrorBeforeRepeatedLinesIsKept) {
  EXPECT_EQ(Quoted("error\nagain\nagain\n"), "  error\n  again\n  again");
}

}  // namespace
}  // namespace cleave
