// The trial of clocks that can be changed: see probe_trials.h. It runs a program on a node.
#include <fcntl.h>
#include <sys/mount.h>

#include <stdexcept>

#include "harness/base/scoped_fd.h"
#include "harness/cluster/clock/replace_vdso.h"
#include "harness/cluster/local_node.h"
#include "harness/cluster/probe/probe_trials.h"
#include "harness/run/run_until_done.h"

namespace cleave::trials {
namespace {

constexpr int64_t kOffset = 1'000'000'000'000;
constexpr int64_t kPrecision = 1'000'000;

asio::awaitable<void> Read(Node& node, ClockReport* report) {
  *report = co_await node.ReadClock(std::chrono::nanoseconds(0));
}

}  // namespace

std::string ClocksOfNodes() {
  if (!HasVdso()) throw std::runtime_error("this machine is not an x86-64 one");
  // A folder on the disk would stay if the trial is killed at its deadline.
  Checked(mount("tmpfs", "/tmp", "tmpfs", 0, "size=16m"), "mounting a tmpfs");
  const ScopedFd network(Checked(open("/proc/self/ns/net", O_RDONLY | O_CLOEXEC), "/proc"));
  asio::io_context io;
  LocalNode node(io, "n1", "", "/tmp", network.get(), {.clocks = true});
  node.SetClock({.offset = kOffset});
  ClockReport report;
  RunUntilDone(io, Read(node, &report));
  if (report.readings.empty()) throw std::runtime_error("a program did not run");
  if (std::abs(report.readings[0].offset - kOffset) > kPrecision) {
    throw std::runtime_error("a program did not see the clock that was set for it");
  }
  return "a program's clock was 1000 s ahead";
}

}  // namespace cleave::trials
