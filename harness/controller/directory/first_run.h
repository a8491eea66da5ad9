// The steps of a test before its first crash: --setup, the recorded run, and the controls that tell
// whether the check can judge that run at all.
#pragma once

#include "harness/controller/directory/explorer.h"

namespace cleave {

struct PreparedSearch {
  Explorer::FirstRun run;
  StateCheck::Setup check;
};

class FirstRunRecorder {
 public:
  /// It fills in what `record` says about the run.
  FirstRunRecorder(Workspace* workspace, const TestOptions& options,
                   const std::atomic<bool>& interrupted, DirectoryRecord* record)
      : workspace_(*workspace), options_(options), interrupted_(interrupted), record_(*record) {}

  /// Both throw std::runtime_error if a command cannot work.
  FileTree SetUp();
  /// Has no result if there is nothing to crash.
  std::optional<PreparedSearch> Prepare(const FileTree& start,
                                        StateCheck::Clock::time_point deadline);

  const std::vector<std::string>& warnings() const { return warnings_; }

 private:
  void Require(const RecordedCommand& command, const std::string& when);
  Workspace::Outcome RecordRun(const FileTree& start);
  /// Each returns whether crashes are worth trying.
  bool TryCheck(PreparedSearch* search);
  bool TryDump(const std::string& at_end, PreparedSearch* search);
  bool LinesCameInTime(const Recording& run);
  bool DumpChanges(const Recording& life, const std::string& at_start);

  Workspace& workspace_;
  const TestOptions& options_;
  const std::atomic<bool>& interrupted_;
  DirectoryRecord& record_;
  Workspace::Enough enough_;
  std::vector<std::string> warnings_;
};

}  // namespace cleave
