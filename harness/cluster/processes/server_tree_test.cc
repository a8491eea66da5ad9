// Tests the rule of a clean stop with real shells, each on a node of its own.
#include <gtest/gtest.h>
#include <signal.h>

#include "harness/base/read_file.h"
#include "harness/base/temporary_directory_test.h"
#include "harness/cluster/cluster_test_main.h"
#include "harness/cluster/local_cluster.h"
#include "harness/run/eventually_test.h"
#include "harness/run/nodes/nodes.h"
#include "harness/run/run_until_done.h"

namespace cleave {
namespace {

using namespace std::chrono_literals;

/// Its arguments are the seconds that it needs to save, and whether it blocks the signals in place
/// of catching them. As in Redis, a second signal skips the save.
constexpr const char* kSavingServer = R"(
import os, signal, sys, time
signals, got = {signal.SIGTERM, signal.SIGINT, signal.SIGUSR1}, []
def stop(*_):
    os.write(1, b"signal ")
    if not got:
        got.append(1)
        time.sleep(float(sys.argv[1]))
        os.write(1, b"saved")
    os._exit(0)
if sys.argv[2:]: signal.pthread_sigmask(signal.SIG_BLOCK, signals)
else: [signal.signal(one, stop) for one in signals]
os.write(1, b"up ")
if sys.argv[2:]: stop(signal.sigwait(signals))
while True: time.sleep(0.02))";

TEST(ServerTree, AServerGetsOneSignalAndItsWholeTimeBehindAnyScript) {
  if (!WhyNoCluster().empty()) GTEST_SKIP() << WhyNoCluster();
  const struct {
    const char *shell, *script;
    int signal;
    std::chrono::seconds grace = 1h;  // The test would time out if it had to pass.
    const char* log = "up signal saved";
  } cases[] = {
      {"sh", R"(exec "$@" .3)", SIGTERM},
      {"sh", R"(exec "$@" .3 blocks)", SIGTERM},
      // The script dies of the signal.
      {"sh", R"("$@" .3; exit)", SIGTERM},
      {"bash", R"("$@" .3 | cat; exit)", SIGTERM},
      {"sh", R"(while :; do "$@" .3; done)", SIGUSR1},
      // It passes the signal on.
      {"sh", R"(trap 'kill $!' TERM; "$@" .3 & wait)", SIGTERM},
      {"bash", R"(trap 'kill $!' EXIT; "$@" .3 & wait)", SIGTERM},
      {"sh", R"(trap 'kill -2 $!' 2; "$@" .3 & wait; wait)", SIGINT},
      // The server needs more than half of its time.
      {"sh", R"(trap 'kill $!; wait; exit' TERM; "$@" 4.2 & wait)", SIGTERM, 8s},
      {"sh", R"(trap 'kill $!' TERM; "$@" 4.2 & wait)", SIGTERM, 8s},
      // The script keeps the signal, so the server gets it after the time, and the time again.
      {"bash", R"("$@" .3; exit)", SIGINT, 4s},
      {"sh", R"(trap exit TERM; "$@" .3 & wait)", SIGTERM, 4s},
      {"sh", R"(trap '' TERM; "$@" .3; exit)", SIGTERM, 4s},
      // A server that has had the signal from Cleave gets no second time.
      {"sh", R"(exec "$@" 7)", SIGTERM, 4s, "up signal "},
      {"sh", R"("$@" 7; exit)", SIGTERM, 4s, "up signal "}};
  const int count = std::size(cases);
  asio::io_context io;
  const TemporaryDirectory directory;
  const auto cluster = MakeLocalCluster(io, {.nodes = count, .run_directory = directory});
  const auto node = [&](int i) -> Node& { return *cluster->nodes()[i]; };
  const auto log = [&](int i) { return ContentOfFile(node(i).log_directory() / "stdout.log"); };
  for (int i = 0; i < count; ++i) {
    Program program;
    program.argv = {cases[i].shell, "-c", cases[i].script, "-", "python3", "-c", kSavingServer};
    program.stop_signal = cases[i].signal;
    RunUntilDone(io, node(i).Start(program));
    Eventually(io, [&] { return !log(i).empty(); });
  }
  int next = 0;
  const std::function<asio::awaitable<void>(Node&)> stop = [&](Node&) {
    const int i = next++;
    return node(i).Stop(cases[i].grace);
  };
  RunUntilDone(io, ForEachNode(*cluster, stop));
  for (int i = 0; i < count; ++i) EXPECT_EQ(log(i), cases[i].log) << cases[i].script;
  EXPECT_EQ(node(count - 1).Exit().signal, SIGKILL);
}

}  // namespace
}  // namespace cleave
