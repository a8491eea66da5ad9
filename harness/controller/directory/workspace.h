// Runs the user's commands on directories that it lays out, one at a time. Each thread has its own.
//
// A small state is written into memory and removed again. A large one stays, and only the files
// that the check has opened for writing are removed. If those are large too, the check runs on the
// recording disk, whose log tells which pages it has changed.
#pragma once

#include <chrono>

#include "harness/cluster/disk/disk_recorder.h"
#include "harness/cluster/states/recording.h"
#include "harness/controller/directory/fork_server.h"
#include "harness/controller/directory/private_place.h"
#include "harness/controller/directory/state_watch.h"
#include "harness/controller/own_command/assertion_files.h"
#include "harness/controller/own_command/own_command.h"

namespace cleave {

/// The limit for the size of a directory, and for what a command writes. Both are kept in memory.
inline constexpr uint64_t kLargestDirectory = uint64_t{1} << 30;
inline constexpr size_t kMostRecordedCalls = 200'000;

struct WorkspaceOptions {
  const TestOptions& test;
  std::map<std::string, std::string> variables;
  std::filesystem::path mount_point;
  /// Any thread calls it when a command has ended.
  std::function<void(RecordedCommand::Role)> after_command = [](RecordedCommand::Role) {};
};

class Workspace {
 public:
  /// Asked about every 20 ms, with the command's age. If it says yes, the command is killed.
  using Enough = std::function<bool(std::chrono::nanoseconds age)>;

  struct Outcome {
    RecordedCommand command;
    std::chrono::nanoseconds took = {};
    uint64_t traces = 0;  // a hash of the changes by their masked paths; 0: no change
    std::shared_ptr<const Recording> recording = nullptr;
    bool too_long = false;  // it was stopped, because its record was full
    bool left_processes = false;
    std::string dump = {};  // what --dump has printed
  };
  struct RecordOptions {
    size_t life = 1;  // of --run
    DiskFault fault = {};
    std::chrono::nanoseconds after_fault = std::chrono::nanoseconds::max();  // then it is stopped
    /// Begins on the same disk, where nothing has become durable meanwhile; 0: the check.
    std::optional<size_t> next_life = {};
    size_t most_calls = kMostRecordedCalls;
  };

  /// See PrivatePlace.
  explicit Workspace(const WorkspaceOptions& options);

  /// Runs --setup, if there is one, in an empty directory.
  Outcome SetUp(const Enough& enough);
  Outcome Check(const FileTree& state, std::string_view lines, const Enough& enough);
  /// Runs --run, or --check with `lines`, on the recording disk.
  Outcome Record(RecordedCommand::Role role, const FileTree& state, std::string_view lines,
                 const Enough& enough, RecordOptions options);

  /// Runs --run in an ordinary directory of the machine.
  Outcome RunElsewhere(const FileTree& state, const Enough& enough);

  /// What the last SetUp or Record has really left. Throws std::runtime_error if it is too large.
  FileTree Read();
  /// The next state is then written from scratch.
  void Clear();

 private:
  void LoadCheck();
  void Lay(const FileTree& state, std::string_view lines);
  void LayLines(std::string_view lines);
  /// Lets TMPDIR lead to an empty folder there.
  void MoveTemporaryFolder(const std::filesystem::path& folder);
  OwnCommand& CommandOf(RecordedCommand::Role role, size_t life);
  /// `terminal` gets the output of --run. `started` learns the group of its processes.
  Outcome Run(RecordedCommand::Role role, size_t life, const Enough& enough, int terminal = -1,
              const std::function<void(pid_t)>& started = nullptr);
  std::string TakeOutput();
  /// Removes the names that a check has changed. Returns the hash for Outcome::traces.
  uint64_t RemoveChanges(const std::optional<StateWatch::Changes>& changes);

  const WorkspaceOptions& options_;
  const std::filesystem::path data_, lines_, temporary_;
  const PrivatePlace place_;
  AssertionFiles assertions_;
  std::map<std::string, std::string> variables_;
  ScopedFd from_commands_, to_workspace_;
  ScopedFd dumps_;  // a file in memory, if the test has --dump
  std::map<std::pair<RecordedCommand::Role, size_t>, OwnCommand> commands_;  // with the life
  /// Set by the first check, because --setup may have built its program. Null: there is none.
  std::optional<std::unique_ptr<ForkServer>> checks_;
  std::optional<StateWatch> watch_;
  bool checks_on_disk_ = false;
  FileTree present_;  // null: there is no directory
};

}  // namespace cleave
