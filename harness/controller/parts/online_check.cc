// Judges the history so far with the workload's checker, while the run goes on.
#include <fcntl.h>
#include <sys/mman.h>

#include <algorithm>

#include "checkers/promise.h"
#include "harness/base/format.h"
#include "harness/base/scoped_fd.h"
#include "harness/controller/parts/parts.h"
#include "harness/controller/phases/write_record.h"
#include "harness/run/nodes/work_aside.h"
#include "harness/verdict/judge.h"
#include "harness/verdict/needs.h"

namespace cleave {
namespace {

/// The journal goes on writing behind these bytes.
History ReadBeginningOfHistory(const std::filesystem::path& path, uint64_t bytes) {
  const ScopedFd file(Checked(open(path.c_str(), O_RDONLY | O_CLOEXEC), path));
  void* const text = mmap(nullptr, bytes, PROT_READ, MAP_SHARED, file.get(), 0);
  if (text == MAP_FAILED) ThrowErrno(path);
  const auto unmap = [bytes](void* block) { munmap(block, bytes); };
  const std::unique_ptr<void, decltype(unmap)> mapping(text, unmap);
  return ReadHistoryText({static_cast<const char*>(text), bytes}, path.string());
}

VerdictSoFar VerdictOfPrefix(const History& history, const CheckResult& result) {
  if (result.verdict != Verdict::kInvalid || result.anomalies.empty())
    return {.valid = result.verdict == Verdict::kValid};
  const auto proven_at = [&](const Anomaly& one) { return TimeOfAnomaly(history, one).second; };
  const Anomaly& first = *std::ranges::min_element(result.anomalies, {}, proven_at);
  const Position event = std::min(proven_at(first), history.event_count() - 1);
  const std::string key =
      first.key == kNoKey
          ? ""
          : Format(" of key {}", history.values().ToShortText(history.keys()[first.key]));
  return {.violation = Format("{}{} at event {}", first.name, key, event),
          .early = {first.name, event}};
}

asio::awaitable<VerdictSoFar> JudgeOnline(const TestSetup* setup, uint64_t bytes,
                                          std::chrono::milliseconds timeout) {
  // The thread must not look at the setup, which the event loop changes.
  RecordedRun run = {.directory = setup->directory.path(),
                     .history = {},
                     .test = RecordOf(*setup, {}),
                     .schedule = nullptr,
                     .workload = setup->workload.file};
  const std::filesystem::path file = setup->directory.history();
  VerdictSoFar found;
  const std::function<Json()> judge = [&] {
    run.history = ReadBeginningOfHistory(file, bytes);
    CheckOptions options;
    options.timeout = timeout;
    found = VerdictOfPrefix(run.history, JudgePrefix(run, JudgesOf(run, options)));
    run.history = {};
    return Json();
  };
  co_await WorkAside(judge);
  co_return found;
}

}  // namespace

void SetUpOnlineCheck(const LiveRun& run) {
  const TestOptions& options = run.plan.options;
  const Workload& workload = run.plan.workload;
  run.setup.fresh_reads = FindConsistencyModel(options.consistency) != nullptr &&
                          ForbidsStaleReads({options.consistency});
  // A user's own check may need the whole history. A user's operations may also write a value
  // again, and without real time that write could explain an earlier read.
  const bool needs_end = workload.file && !(workload.follows_promise && run.setup.fresh_reads);
  if (options.online && !needs_end) run.setup.online = std::bind_front(JudgeOnline, &run.setup);
}

}  // namespace cleave
