// See run_on_directory.h.
#include "harness/controller/run_on_directory.h"

#include <iostream>

#include "harness/base/format.h"
#include "harness/base/version.h"
#include "harness/controller/directory/crash_search.h"
#include "harness/controller/directory/outward_links.h"
#include "harness/controller/phases/write_record.h"
#include "harness/history/verdict_words.h"
#include "harness/project/build/build.h"
#include "harness/project/build/command_files.h"
#include "harness/project/recorded_variables.h"
#include "harness/record/data_folder.h"
#include "harness/record/hidden_parts.h"
#include "harness/record/logins/secrets.h"
#include "workloads/own/workload_file.h"

namespace cleave {
namespace {

WorkspaceOptions WorkspaceOptionsOf(const TestOptions& options,
                                    const std::filesystem::path& mount_point) {
  return {options, CallersVariables(), mount_point};
}

/// A command may have failed only because Cleave has refused its write.
void AccountForOutwardLink(CrashSearch* search) {
  const std::string link = FirstOutwardLink();
  if (link.empty()) return;
  const std::string words = Format(
      "{}. Cleave lets no command write there, because it could not crash those files. Put a copy "
      "in place of the link, as `cp -aL` does",
      link);
  const DirectoryRecord& record = search->record;
  if (search->error.empty() && !record.failed_run && record.findings.empty())
    return search->warnings.push_back(words);
  search->error = words + (search->error.empty() ? "" : "\n  " + search->error);
  search->record = {};
}

/// A terminal gets one line that changes. A log gets a new one every ten seconds.
class StatesProgress {
 public:
  explicit StatesProgress(bool quiet) : quiet_(quiet) {}
  ~StatesProgress() {
    if (on_terminal_ && calls_ > 0) std::fputs("\r\033[K", stderr);
  }

  void Show(const DirectoryRecord& record) {
    constexpr int kCallsForALine = 50;
    if (quiet_ || (++calls_ % kCallsForALine != 0 && !on_terminal_)) return;
    uint64_t points = 0, tried = 0;
    for (const DirectoryRecord::Coverage& one : record.coverage) {
      points += one.points;
      tried += one.tried;
    }
    const std::string text =
        record.calls == 0
            ? "recording the run"
            : Format("{} s: {}, {} of {}, {}", record.milliseconds / 1000,
                     CountOf(record.states, "state"), Grouped(tried),
                     CountOf(points, "crash point"),
                     CountOf(record.failed_syncs + record.failed_writes, "failed call"));
    std::fprintf(stderr, on_terminal_ ? "\r%s\033[K" : "cleave: %s\n", text.c_str());
  }

 private:
  const bool quiet_, on_terminal_ = isatty(STDERR_FILENO) != 0;
  int calls_ = 0;
};

}  // namespace

TestOutcome RunOnDirectory(const Plan& plan, const std::filesystem::path& mount_point,
                           RunDirectory& directory) {
  TestOutcome outcome;
  CommandFiles files(plan.options);
  const auto write_test = [&] {
    TestRecord record = NewTestRecord(plan.options);
    record.cleave = CleaveVersion();
    record.started = UtcText(directory.started());
    record.warnings = outcome.warnings;
    NoteOutcome(outcome, &record);
    HideSecretsOfRun(directory.path(), &record);
    Json test = ToJson(record);
    if (!outcome.interrupted) files.RecordBuild(plan.build->checkout, &test);
    directory.WriteFile("test.json", DumpJson(test, 2) + "\n");
  };
  outcome.interrupted = true;  // until the end says otherwise: this process may be killed
  write_test();
  // A history is what makes a folder a run. This one has no operations.
  directory.WriteFile(directory.history().filename(),
                      R"({"type":"info","process":"nemesis","f":"phase","value":{"phase":"main"}})"
                      "\n");
  MakeDataFolder(directory.path());
  RecordVariables(plan.options, directory.path());

  StatesProgress progress(plan.options.quiet || plan.brief);
  WorkspaceOptions options = WorkspaceOptionsOf(plan.options, mount_point);
  options.after_command = std::bind_front(&CommandFiles::After, &files);
  CrashSearch search = SearchCrashes(options, directory.path(),
                                     [&](const DirectoryRecord& so_far) { progress.Show(so_far); });
  AccountForOutwardLink(&search);
  outcome.interrupted = search.interrupted;
  outcome.warnings = search.warnings;
  outcome.error = Redact(search.error);
  if (!outcome.error.empty()) {
    outcome.error_cause = search.record.states == 0 ? kSetupFailed : kEnvironmentFailed;
  }
  Json states = ToJson(search.record);
  RedactStrings(&states, {"name", "kind", "selector", "option", "moment"});
  directory.WriteFile(kStatesFile, DumpJson(states, 1) + "\n");
  write_test();
  return outcome;
}

std::vector<CheckedState> CheckStatesAgain(const TestOptions& options,
                                           const std::filesystem::path& mount_point,
                                           const std::vector<std::filesystem::path>& folders) {
  return CheckSavedStates(WorkspaceOptionsOf(options, mount_point), folders);
}

}  // namespace cleave
