// See node_calls.h.
#include "harness/cluster/calls/node_calls.h"

#include <sched.h>

#include <thread>

#include "harness/run/faults/call_traps.h"

namespace cleave {

static constexpr UnmodelledCall kNoListener = {
    "sync and syncfs", "without seccomp user notification they are not seen, and sync nothing",
    true};

void NodeCalls::On(CallRule rule, Answer answer) {
  rules_.push_back(std::move(rule));
  answers_.push_back(std::move(answer));
}

int NodeCalls::Hold(const std::filesystem::path& data_directory, const std::string& clock,
                    int board) {
  bool has_disk = false;
  try {
    AnswerDiskCalls(data_directory, *this);
    has_disk = !rules_.empty();
    NoteRenamesAcrossMounts(data_directory, *this);
    if (!clock.empty()) AnswerClockCalls(clock, *this);
    if (board >= 0) WatchPoints(data_directory, board, *this);
    if (rules_.empty()) return 0;
    proc_ = ScopedFd(Checked(open("/proc", O_PATH | O_CLOEXEC), "/proc"));
    unmodelled_ = std::make_unique<UnmodelledLog>(data_directory.parent_path());
  } catch (const std::system_error& error) {
    errno = error.code().value();
    return -1;
  }
  listener_ = ScopedFd(HoldCalls(rules_));
  if (listener_.get() >= 0) return 0;
  if (!clock.empty() || board >= 0) return -1;
  if (has_disk) Note(kNoListener);
  return 0;
}

int NodeCalls::Serve(int own_pid_namespace) {
  if (listener_.get() < 0) return 0;
  // The kernel refuses a thread to a process whose children get another pid namespace.
  if (setns(own_pid_namespace, CLONE_NEWPID) < 0) return -1;
  std::thread([this] { AnswerAll(); }).detach();
  for (const auto& work : threads_) std::thread(work).detach();
  return 0;
}

/// The filter holds this thread's calls, too. So an answer must not make one without a mark.
void NodeCalls::AnswerAll() const {
  for (bool noted = false;;) {
    const std::optional<HeldCall> call = HeldCall::Receive(listener_.get());
    // Before the next answer, because the server may be about to print its error and exit.
    if (!noted && HeldCall::AnyWasInterrupted()) {
      noted = unmodelled_->Append(kInterruptedCallsFile, "a signal interrupted a watched call\n");
    }
    if (call) first_ ? first_(*call) : Pass(*call);
  }
}

void NodeCalls::Pass(const HeldCall& call) const {
  size_t rule = 0;
  while (rules_[rule].number != call.number() || rules_[rule].foreign != call.foreign()) ++rule;
  answers_[rule](call);
}

}  // namespace cleave
