// See crash_files.h. The library comes from preload/backtrace.cc.
#include "harness/cluster/processes/crash_files.h"

#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <fstream>

#include "harness/base/format.h"
#include "harness/cluster/processes/preloaded.h"
#include "harness/run/nodes/crash_evidence.h"
#include "harness/run/nodes/disk_room.h"

namespace cleave {
namespace {

constexpr uint64_t kLargestCoreFile = uint64_t{2} << 30;

}  // namespace

void AskForCrashFiles(const std::filesystem::path& logs, bool backtraces, bool core_files,
                      std::vector<std::string>* environment) {
  if (backtraces) environment->push_back("CLEAVE_BACKTRACES=" + (logs / kBacktracesFile).string());
  if (!core_files) return;
  const std::filesystem::path folder = logs / kCoresFolder;
  std::filesystem::create_directory(folder);
  if (!std::filesystem::is_empty(folder)) return;
  // Several nodes may crash at once.
  const uint64_t bytes = std::min(kLargestCoreFile, RoomForEvidence(logs) / 4);
  environment->push_back("CLEAVE_CORES=" + folder.string());
  environment->push_back(Format("CLEAVE_CORE_BYTES={}", bytes));
}

void PrepareCrashFiles() {
  const char* bytes = getenv("CLEAVE_CORE_BYTES");
  rlimit core = {};
  getrlimit(RLIMIT_CORE, &core);
  core.rlim_cur = core.rlim_max =
      bytes == nullptr ? 0 : std::min<rlim_t>(core.rlim_max, strtoull(bytes, nullptr, 10));
  setrlimit(RLIMIT_CORE, &core);
  if (bytes == nullptr && getenv("CLEAVE_BACKTRACES") == nullptr) return;
  Preload(Preloaded::kBacktrace, "/dev/shm/.cleave-backtrace.so");
}

void NameFirstProcess() {
  if (getenv("CLEAVE_BACKTRACES") == nullptr) return;
  setenv("CLEAVE_FIRST_PROCESS", std::to_string(getpid()).c_str(), 1);
}

std::string WhyNoCoreFiles() {
  rlimit core = {};
  getrlimit(RLIMIT_CORE, &core);
  if (core.rlim_max == 0) return "this shell forbids core files (ulimit -Hc is 0)";
  std::string pattern;
  std::getline(std::ifstream("/proc/sys/kernel/core_pattern"), pattern);
  if (pattern.find_first_of("/|@") == std::string::npos) return "";
  return Format(
      "core files go where kernel.core_pattern sends them, which Cleave does not change: {}",
      pattern);
}

}  // namespace cleave
