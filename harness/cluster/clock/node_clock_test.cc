// Tests that ordinary programs on a node see the clock that was set for them.
#include "harness/cluster/clock/node_clock.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/auxv.h>

#include <fstream>

#include "harness/base/temporary_directory_test.h"
#include "harness/cluster/clock/elf_image.h"
#include "harness/cluster/cluster_test_main.h"
#include "harness/cluster/local_cluster.h"
#include "harness/cluster/machine_test.h"
#include "harness/run/eventually_test.h"
#include "harness/run/run_until_done.h"

#ifndef CLEAVE_STATIC_CLOCK
#define CLEAVE_STATIC_CLOCK "date +%s"  // built with sanitizers
#endif

namespace cleave {
namespace {

using std::chrono::nanoseconds;
using testing::Each;
using testing::IsEmpty;
using namespace std::chrono_literals;

constexpr int64_t kMillisecond = 1'000'000, kSecond = 1000 * kMillisecond;

int64_t Now() { return nanoseconds(std::chrono::system_clock::now().time_since_epoch()).count(); }

/// One node with a clock of its own.
class NodeClockTest : public testing::Test {
 protected:
  void SetUp() override {
    if (!WhyNoCluster().empty()) GTEST_SKIP() << WhyNoCluster();
    if (!WhyNoClocks().empty()) GTEST_SKIP() << WhyNoClocks();
    cluster_ = MakeLocalCluster(io_, {.nodes = 1, .run_directory = directory_, .clocks = true});
  }

  Node& node() { return *cluster_->nodes()[0]; }

  void Run(asio::awaitable<void> work) { RunUntilDone(io_, std::move(work)); }

  void Start(const std::string& script, bool not_root = false) {
    Program program;
    program.argv = {"/bin/bash", "-c", script};
    program.not_root = not_root;
    Run(node().Start(program));
  }

  ClockReport Read(nanoseconds span = 0ns) {
    ClockReport report;
    Run(ReadInto(span, &report));
    return report;
  }
  asio::awaitable<void> ReadInto(nanoseconds span, ClockReport* report) {
    *report = co_await node().ReadClock(span);
  }

  std::vector<std::string> Log() {
    std::vector<std::string> lines;
    std::ifstream file(node().log_directory() / "stdout.log");
    for (std::string line; std::getline(file, line);) lines.push_back(line);
    return lines;
  }

  asio::io_context io_;
  TemporaryDirectory directory_;
  std::unique_ptr<Cluster> cluster_;
};

// Each line is a name and the time in seconds that this program saw.
constexpr const char* kPrograms =
    "echo bash $EPOCHSECONDS\n"
    "echo date $(date +%s)\n"
    "echo perl $(perl -e 'print time')\n"
    "echo python3 $(python3 -c 'import time; print(int(time.time()))')\n"
    "echo static $(" CLEAVE_STATIC_CLOCK
    ")\n"
    "echo grandchild $(sh -c 'sh -c \"date +%s\"; true')\n"
    "echo thread $(python3 -c 'import os, threading\n"
    "t = threading.Thread(target=lambda: os.execlp(\"date\", \"date\", \"+%s\"))\n"
    "t.start(); t.join()')\n"
    "echo daemon $(setsid -w date +%s)\n"
    "echo unknown $(/nowhere/date 2>&1 || date +%s)\n"
    "echo end; sleep 100";

TEST_F(NodeClockTest, EveryProgramSeesTheClock) {
  for (const bool not_root : {false, true}) {
    std::filesystem::remove(node().log_directory() / "stdout.log");
    const int64_t begin = Now() / kSecond;
    node().SetClock({.offset = 1000 * kSecond});
    Start(kPrograms, not_root);
    Eventually(io_, [&] { return !Log().empty() && Log().back() == "end"; });
    const int64_t end = Now() / kSecond;
    EXPECT_EQ(Log().size(), 10u);
    for (const std::string& line : Log()) {
      if (line == "end") continue;
      const int64_t time = atol(line.substr(line.rfind(' ') + 1).c_str());
      EXPECT_GE(time, begin + 1000) << line;
      EXPECT_LE(time, end + 1000) << line;
    }
    EXPECT_THAT(Read().unaffected, IsEmpty());
    Run(node().Kill());
  }
}

TEST_F(NodeClockTest, ARunningProgramSeesEachChange) {
  Start("while :; do echo $EPOCHREALTIME; sleep 0.01; done");
  for (const int64_t seconds : {0, 5000, -5000, 0}) {
    node().SetClock({.offset = seconds * kSecond});
    Eventually(io_, [&] {
      const auto lines = Log();
      if (lines.empty()) return false;
      const double offset = atof(lines.back().c_str()) - static_cast<double>(Now()) / 1e9;
      return std::abs(offset - static_cast<double>(seconds)) < 100;
    });
  }
}

TEST_F(NodeClockTest, TheOffsetIsExactToAFractionOfAMillisecond) {
  for (const int64_t milliseconds : {500, -500, 4, 0}) {
    node().SetClock({.offset = milliseconds * kMillisecond});
    const std::vector<ClockReading> readings = Read().readings;
    ASSERT_EQ(readings.size(), 1u);
    EXPECT_NEAR(readings[0].offset, milliseconds * kMillisecond, kMillisecond / 10);
    printf("asked %ld ms, measured %.4f ms\n", milliseconds, readings[0].offset / 1e6);
  }
}

TEST_F(NodeClockTest, DriftAndStrobeGoOnByThemselves) {
  for (const ClockShift& shift :
       {ClockShift{.begin = Now(), .drift = 100'000}, ClockShift{.begin = Now(), .drift = -100'000},
        ClockShift{.begin = Now(), .offset = kSecond, .period = 50 * kMillisecond}}) {
    node().SetClock(shift);
    std::set<int64_t> offsets;
    for (const ClockReading& reading : Read(200ms).readings) {
      const int64_t asked = OffsetAt(shift, reading.true_time);
      EXPECT_NEAR(reading.offset, asked, kMillisecond / 10);
      offsets.insert(asked);
    }
    EXPECT_GE(offsets.size(), 2u);
  }
}

TEST_F(NodeClockTest, ProcessesAreNotTracedWhileTheyRun) {
  Start("sleep 100 & sleep 100 & wait");
  Eventually(io_, [&] { return node().Processes().size() == 3; });
  node().Pause();
  for (const ProcessState& process : node().Processes()) EXPECT_EQ(process.state, 'T');
  node().Resume();
  for (const ProcessState& process : node().Processes()) EXPECT_NE(process.state, 'T');
}

TEST_F(NodeClockTest, AProgramThatDoesNotExistIsReported) {
  Program program;
  program.argv = {"/nowhere/server"};
  EXPECT_THROW(Run(node().Start(program)), std::system_error);
}

TEST(ElfImage, FindsTheFunctionsOfTheKernelsVdso) {
  const auto* vdso = reinterpret_cast<const char*>(getauxval(AT_SYSINFO_EHDR));
  if (vdso == nullptr) GTEST_SKIP() << "this process has no vDSO";
  const std::string_view image(vdso, ElfSize({vdso, 4096}));
  EXPECT_GT(image.size(), 0u);
  EXPECT_EQ(ElfSymbol(image, "no_such_function"), 0u);
#ifdef __x86_64__
  EXPECT_GT(ElfSymbol(image, "__vdso_clock_gettime"), 0u);
#endif
  EXPECT_EQ(ElfSize("no image"), 0u);
  EXPECT_EQ(ElfSymbol("no image", "time"), 0u);
}

TEST_F(NodeClockTest, AProgramSeesItWhereAMountHidesTheRunsDirectory) {
  node().SetClock({.offset = 1000 * kSecond});
  Start("mount -t tmpfs private " + directory_.path().string() +
        " && date +%s && ls /proc/self/fd | wc -l && exec sleep 100");
  Eventually(io_, [&] { return Log().size() == 2 || !node().Running(); });
  ASSERT_EQ(Log().size(), 2u);
  EXPECT_GT(std::stoll(Log()[0]), Now() / kSecond + 900);
  EXPECT_EQ(Log()[1], "4") << "only the standard streams and the listed folder are open";
  EXPECT_THAT(Read().unaffected, IsEmpty());
}

}  // namespace
}  // namespace cleave
