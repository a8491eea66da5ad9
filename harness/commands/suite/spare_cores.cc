// See spare_cores.h.
#include "harness/commands/suite/spare_cores.h"

#include <sched.h>
#include <unistd.h>

#include <algorithm>
#include <cmath>
#include <fstream>
#include <sstream>
#include <string>

namespace cleave {
namespace {

/// The number after the first word that is `name`, or the file's first. Infinite if there is none.
double FigureInFile(const char* file, const std::string& name = "") {
  std::ifstream in(file);
  std::string word;
  while (!name.empty() && word != name && in) in >> word;
  double figure = 0;
  return in >> figure ? figure : HUGE_VAL;
}

cpu_set_t AllowedCores() {
  cpu_set_t cores{};
  sched_getaffinity(0, sizeof cores, &cores);
  return cores;
}

double IdleSecondsOfCores() {
  const cpu_set_t cores = AllowedCores();
  std::ifstream in("/proc/stat");
  double ticks = 0;
  for (std::string line; std::getline(in, line) && line.starts_with("cpu");) {
    size_t core = 0;
    double user = 0, nice = 0, system = 0, idle = 0, awaits_disk = 0;
    std::istringstream(line.substr(3)) >> core >> user >> nice >> system >> idle >> awaits_disk;
    if (line[3] != ' ' && CPU_ISSET(core, &cores)) ticks += idle + awaits_disk;
  }
  return ticks / static_cast<double>(sysconf(_SC_CLK_TCK));
}

double SecondsOfGroup() { return FigureInFile("/sys/fs/cgroup/cpu.stat", "usage_usec") / 1e6; }

double FreeBytes() {
  const double available = 1024 * FigureInFile("/proc/meminfo", "MemAvailable:");
  const double limit = FigureInFile("/sys/fs/cgroup/memory.max");
  if (!std::isfinite(limit)) return available;
  return std::min(available, limit - FigureInFile("/sys/fs/cgroup/memory.stat", "anon"));
}

size_t CountOfCores() {
  const cpu_set_t cores = AllowedCores();
  return CPU_COUNT(&cores);
}

/// A run that waits for a timeout looks idle, and all of them may wake up together.
constexpr size_t kRunsPerCore = 8;

}  // namespace

size_t WorkingJobs(std::span<const RunningJob> jobs) {
  constexpr int kLongestUsualEnd = 12;  // seconds
  return std::ranges::count_if(
      jobs, [](const RunningJob& job) { return job.seconds_after < kLongestUsualEnd; });
}

bool IsReserved(std::span<const RunningJob> jobs) {
  return std::ranges::any_of(jobs, &RunningJob::alone) && WorkingJobs(jobs) > 0;
}

void JobLevel::TakeIdleCores(double cores, size_t running) {
  constexpr double kRoomForRun = 0.4, kNoRoom = 0.05;
  constexpr int kLongestBusy = 4;
  // A run mostly waits for timers, so a single one would leave its share of a busy machine unused.
  constexpr size_t kFewestRuns = 2;
  resting_ = std::max(0, resting_ - 1);
  busy_seconds_ = cores < kNoRoom ? busy_seconds_ + 1 : 0;
  // While the runs differ from the level, the idle time says nothing about that level.
  if ((cores >= kRoomForRun || jobs_ < kFewestRuns) && running >= jobs_ && resting_ == 0) {
    jobs_ = std::min(most_, jobs_ + 1);
  } else if (busy_seconds_ >= kLongestBusy && running <= jobs_ && jobs_ > kFewestRuns) {
    --jobs_;
    busy_seconds_ = 0;
  }
}

bool WasSlow(const NightRun& run) {
  constexpr double kSlowMedianMs = 50;
  const auto slows = [](const std::string& covered) {
    return covered == "fault=storm" || covered == "fault=disk-slow" ||
           covered == "fault=stall-point";
  };
  return run.first.p50 > kSlowMedianMs && std::ranges::none_of(run.explored.covered, slows);
}

void JobLevel::Take(const NightRun& run) {
  constexpr int kRestSeconds = 10;
  const bool suffered = WasSlow(run) || run.first.judgement.verdict == Verdict::kVacuous;
  if (!suffered || resting_ > 0) return;
  jobs_ = std::max<size_t>(1, jobs_ * 3 / 4);
  resting_ = kRestSeconds;
}

SpareCores::SpareCores()
    : level_(kRunsPerCore * CountOfCores()), idle_(IdleSecondsOfCores()), used_(SecondsOfGroup()) {}

double SpareCores::IdleCores() {
  const double seconds = since_.seconds(), idle = IdleSecondsOfCores(), used = SecondsOfGroup();
  double cores = (idle - idle_) / seconds;
  double quota = 0, period = 0;
  if (std::ifstream("/sys/fs/cgroup/cpu.max") >> quota >> period && std::isfinite(used))
    cores = std::min(cores, quota / period - (used - used_) / seconds);
  idle_ = idle;
  used_ = used;
  since_ = Stopwatch();
  return cores;
}

bool SpareCores::AllowStart(size_t starting) {
  return starting < std::max<size_t>(2, CountOfCores());
}

bool SpareCores::AllowAnother(size_t running) {
  constexpr double kMemoryOfRun = 2e9;
  if (since_.seconds() >= 1) {
    level_.TakeIdleCores(IdleCores(), running);
    has_memory_ = FreeBytes() >= kMemoryOfRun;
  }
  return has_memory_ && running < level_.jobs();
}

}  // namespace cleave
