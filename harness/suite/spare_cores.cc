// See spare_cores.h.
#include "harness/suite/spare_cores.h"

#include <sched.h>
#include <unistd.h>

#include <algorithm>
#include <cmath>
#include <fstream>
#include <sstream>
#include <string>
#include <utility>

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
    double user = 0, nice = 0, system = 0, idle = 0;
    std::istringstream(line.substr(3)) >> core >> user >> nice >> system >> idle;
    if (line[3] != ' ' && CPU_ISSET(core, &cores)) ticks += idle;
  }
  return ticks / static_cast<double>(sysconf(_SC_CLK_TCK));
}

double SecondsOfGroup() { return FigureInFile("/sys/fs/cgroup/cpu.stat", "usage_usec") / 1e6; }

}  // namespace

SpareCores::SpareCores() : idle_(IdleSecondsOfCores()), used_(SecondsOfGroup()) {}

bool SpareCores::AllowAnother(size_t running) {
  constexpr double kWindow = 3, kCoresOfRun = 0.75, kMemoryOfRun = 2e9;
  // A run that waits for a timeout looks idle, and all of them may wake up together.
  constexpr size_t kRunsPerCore = 2, kMostRuns = 16;
  const double seconds = since_.seconds();
  if (seconds < kWindow) return false;
  const SpareCores before = std::exchange(*this, SpareCores());
  double spare = (idle_ - before.idle_) / seconds;
  double quota = 0, period = 0;
  if (std::ifstream("/sys/fs/cgroup/cpu.max") >> quota >> period && std::isfinite(used_))
    spare = std::min(spare, quota / period - (used_ - before.used_) / seconds);
  double memory = 1024 * FigureInFile("/proc/meminfo", "MemAvailable:");
  if (const double limit = FigureInFile("/sys/fs/cgroup/memory.max"); std::isfinite(limit))
    memory = std::min(memory, limit - FigureInFile("/sys/fs/cgroup/memory.stat", "anon"));
  const cpu_set_t cores = AllowedCores();
  return spare >= kCoresOfRun && memory >= kMemoryOfRun &&
         running < std::min(kMostRuns, kRunsPerCore * static_cast<size_t>(CPU_COUNT(&cores)));
}

}  // namespace cleave
