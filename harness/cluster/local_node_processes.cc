// What a local node can do to some of its processes, or to all of them for some of the time.
#include <signal.h>

#include <algorithm>

#include "harness/cluster/local_node.h"
#include "harness/cluster/processes/node_run.h"

namespace cleave {

pid_t LocalNode::Init() const { return Running() ? run_->init() : 0; }

void LocalNode::KillProcess(int pid) {
  const std::vector<ProcessState> processes = Processes();
  const auto has_pid = [pid](const ProcessState& process) { return process.pid == pid; };
  if (std::none_of(processes.begin(), processes.end(), has_pid)) return;  // it has ended
  if (kill(pid, SIGKILL) != 0 && errno != ESRCH) ThrowErrno(name_ + ": killing a process");
}

void LocalNode::LimitProcessor(double share) {
  limit_.reset();
  if (share >= 1) return;
  limit_ = std::make_unique<ProcessorLimit>(share);
  limit_->Hold(paused_);
  if (Running()) limit_->Follow(run_->init());
}

ProcessorUse LocalNode::MeasureProcessor() const {
  return limit_ ? limit_->Measure() : ProcessorUse{};
}

}  // namespace cleave
