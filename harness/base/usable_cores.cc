// See usable_cores.h.
#include "harness/base/usable_cores.h"

#include <sched.h>

#include <algorithm>
#include <cmath>
#include <fstream>

namespace cleave {
namespace {

/// In cores, by the files of either version of control groups. It is infinite if there is none.
double QuotaOfGroup(const std::filesystem::path& group) {
  double quota = 0, period = 0;
  if (!(std::ifstream(group / "cpu.max") >> quota >> period)) {
    std::ifstream(group / "cpu.cfs_quota_us") >> quota;
    std::ifstream(group / "cpu.cfs_period_us") >> period;
  }
  return quota > 0 && period > 0 ? quota / period : HUGE_VAL;
}

}  // namespace

int UsableCores(const std::filesystem::path& root) {
  cpu_set_t allowed;
  double cores = sched_getaffinity(0, sizeof allowed, &allowed) == 0 ? CPU_COUNT(&allowed) : 1;
  std::ifstream groups(root / "proc/self/cgroup");
  // A line is "NUMBER:CONTROLLERS:PATH", and each group on that path limits those below it.
  for (std::string controllers, path; std::getline(groups, path, ':') &&
                                      std::getline(groups, controllers, ':') &&
                                      std::getline(groups, path);) {
    std::filesystem::path group = root / "sys/fs/cgroup" / controllers;
    cores = std::min(cores, QuotaOfGroup(group));
    for (const auto& name : std::filesystem::path(path).relative_path()) {
      cores = std::min(cores, QuotaOfGroup(group /= name));
    }
  }
  return static_cast<int>(std::ceil(cores));
}

}  // namespace cleave
