// See processor_limit.h. How long processes may run follows from how long they could run until now,
// so a thread that wakes up late changes the share only for a moment.
#include "harness/cluster/processes/processor_limit.h"

#include <fcntl.h>
#include <signal.h>
#include <sys/stat.h>

#include <algorithm>
#include <cmath>
#include <set>

#include "harness/cluster/processes/namespace_processes.h"

namespace cleave {
namespace {

using std::chrono::nanoseconds;

constexpr nanoseconds kRound = std::chrono::milliseconds(100);
/// Each look comes later in its round than the one before by this part of a round. So the looks are
/// spread evenly, and never fall into step with the rhythm.
constexpr double kGoldenRatio = 0.6180339887;

nanoseconds Part(double share, nanoseconds whole) {
  return nanoseconds(std::llround(share * static_cast<double>(whole.count())));
}

}  // namespace

ProcessorLimit::ProcessorLimit(double share) : share_(share), thread_([this] { Run(); }) {}

ProcessorLimit::~ProcessorLimit() {
  {
    const std::lock_guard lock(mutex_);
    ended_ = true;
  }
  ended_changed_.notify_all();
  thread_.join();
  Send(SIGCONT);
}

void ProcessorLimit::Follow(pid_t init) {
  const std::string path = "/proc/" + std::to_string(init) + "/ns/pid";
  ScopedFd opened(open(path.c_str(), O_RDONLY | O_CLOEXEC));
  struct stat status {};
  const std::lock_guard lock(mutex_);
  const bool lives = opened.get() >= 0 && fstat(opened.get(), &status) == 0;
  number_ = lives ? status.st_ino : 0;
  init_ = init;
  namespace_ = std::move(opened);
  NoteUse();
}

void ProcessorLimit::Follow(std::function<std::vector<pid_t>()> list) {
  const std::lock_guard lock(mutex_);
  list_ = std::move(list);
  NoteUse();
}

void ProcessorLimit::NoteUse() {
  used_before_.clear();
  for (const pid_t pid : Processes()) {
    if (const auto process = StatOf(pid)) used_before_[pid] = process->used;
  }
}

void ProcessorLimit::Hold(bool held) {
  const std::lock_guard lock(mutex_);
  held_ = held;
}

ProcessorUse ProcessorLimit::Measure() const {
  const std::lock_guard lock(mutex_);
  ProcessorUse use;
  use.time = Clock::now() - begin_;
  for (const pid_t pid : Processes()) {
    const auto process = StatOf(pid);
    if (!process) continue;
    const auto before = used_before_.find(pid);
    use.used += process->used - (before == used_before_.end() ? nanoseconds(0) : before->second);
  }
  use.looks = looks_;
  if (looks_ > 0) use.could_run = static_cast<double>(could_run_) / looks_;
  return use;
}

void ProcessorLimit::Run() {
  nanoseconds ran{0};
  double look = 0;
  for (auto round = begin_;; round = Clock::now()) {
    look = std::fmod(look + kGoldenRatio, 1.0);
    next_look_ = round + Part(look, kRound);
    const nanoseconds owed = Part(share_, round - begin_) - ran, fair = Part(share_, kRound);
    const auto began = Send(SIGCONT);
    if (!Wait(began + std::clamp(fair + owed, fair / 2, fair * 3 / 2))) return;
    ran += Send(SIGSTOP) - began;
    if (!Wait(round + kRound)) return;
  }
}

ProcessorLimit::Clock::time_point ProcessorLimit::Send(int signal) {
  const std::lock_guard lock(mutex_);
  const auto begin = Clock::now();
  if (held_) return begin;
  std::set<pid_t> reached;
  for (bool more = true; more;) {  // a process may fork before it stops
    more = false;
    for (const pid_t pid : Processes()) {
      if (!reached.insert(pid).second) continue;
      kill(pid, signal);
      more = signal == SIGSTOP;
    }
  }
  return begin + (Clock::now() - begin) / 2;
}

bool ProcessorLimit::Wait(Clock::time_point until) {
  std::unique_lock lock(mutex_);
  const auto ended = [this] { return ended_; };
  if (next_look_ < until) {
    if (ended_changed_.wait_until(lock, next_look_, ended)) return false;
    Look();
    next_look_ = Clock::time_point::max();
  }
  return !ended_changed_.wait_until(lock, until, ended);
}

void ProcessorLimit::Look() {
  int running = 0, stopped = 0;
  for (const pid_t pid : Processes()) {
    const auto process = StatOf(pid);
    if (!process || process->state == 'Z' || process->state == 'X') continue;
    ++(process->state == 'T' ? stopped : running);
  }
  if (running + stopped == 0) return;
  ++looks_;
  could_run_ += running > 0;
}

std::vector<pid_t> ProcessorLimit::Processes() const {
  if (list_) return list_();
  if (number_ == 0) return {};
  std::vector<pid_t> pids = ProcessesIn(number_);
  std::erase(pids, init_);
  return pids;
}

}  // namespace cleave
