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

TEST(EndOfLog, TheFatalLineAboveLongStacksIsKept) {
  for (const char* frame : {"main.(*Server).start(0xc0)\n\t/src/server.go:12 +0x1d\n",
                            "\tat org.store.Log.append(Log.java:7)\n"}) {
    std::string log = "F0104 master.go:88] the port is taken\n";
    for (int i = 0; i < 500; ++i) {
      log +=
          (i % 5 == 0 && *frame != '\t' ? "\ngoroutine 1 [running]:\n" : "") + std::string(frame);
    }
    EXPECT_TRUE(Quoted(log).starts_with("  F0104 master.go:88] the port is taken\n  …\n"))
        << Quoted(log);
  }
}

TEST(EndOfLog, AnErrorBeforeRepeatedLinesIsKept) {
  EXPECT_EQ(Quoted("error\nagain\nagain\n"), "  error\n  again\n  again");
}

}  // namespace
}  // namespace cleave
