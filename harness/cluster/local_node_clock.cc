// The wall clock of a local node: sets it, and reads it with a program on the node.
#include <algorithm>

#include "harness/cluster/local_node.h"
#include "harness/cluster/processes/node_run.h"

namespace cleave {

using std::chrono::milliseconds;

static constexpr milliseconds kReadLimit(10'000);

void LocalNode::SetClock(const ClockShift& shift) {
  if (!clock_) return Node::SetClock(shift);
  clock_->Set(shift);
}

asio::awaitable<ClockReport> LocalNode::ReadClock(std::chrono::nanoseconds span) {
  if (!clock_) co_return co_await Node::ReadClock(span);
  const std::filesystem::path log = log_directory_ / "clock.log";
  std::filesystem::remove(log);
  Program reader;
  reader.argv = {"/proc/self/exe", kReadClockCommand, std::to_string(span.count())};
  reader.log = log.filename();
  reader.server = false;
  const std::shared_ptr<NodeRun> run = Launch(reader);
  if (!co_await run->Ended(kReadLimit + std::chrono::ceil<milliseconds>(span))) run->KillBlocking();
  ClockReport report;
  report.readings = ReadClockLog(log);
  report.unaffected = Unaffected();
  // A process that begins a program gets the clock a moment later.
  asio::steady_timer timer(io_);
  for (int i = 0; i < 10 && !report.unaffected.empty(); ++i) {
    timer.expires_after(milliseconds(20));
    co_await timer.async_wait(asio::use_awaitable);
    const std::vector<int> still = Unaffected();
    std::erase_if(report.unaffected, [&](int pid) {
      return std::find(still.begin(), still.end(), pid) == still.end();
    });
  }
  co_return report;
}

std::vector<int> LocalNode::Unaffected() const {
  std::vector<int> pids;
  for (const ProcessState& process : Processes()) {
    const bool ended = process.state == 'Z' || process.state == 'X';
    if (!ended && !clock_->IsSeenBy(process.pid)) pids.push_back(process.pid);
  }
  return pids;
}

}  // namespace cleave
