// Starts a user's shell line on the store, follows it to its end, and records how it ended.
#pragma once

#include <functional>
#include <optional>

#include "harness/base/kept_process.h"
#include "harness/controller/driver/command_output.h"
#include "harness/controller/driver/store_traffic.h"
#include "harness/controller/own_command/own_command.h"
#include "harness/run/test.h"
#include "workloads/own/commands/command_record.h"

namespace cleave {

class AssertionWatch;

class CommandStarter {
 public:
  /// `variables` are those of the store on a node: see StoreVariables.
  using Variables = std::function<std::map<std::string, std::string>(const Node&)>;
  using MayStop = std::optional<RecordedCommand::Stop>;
  /// Gets the nanoseconds since the command's start.
  using Enough = std::function<MayStop(int64_t age)>;

  CommandStarter(const TestSetup& setup, StoreTraffic* traffic, AssertionWatch* assertions,
                 Variables variables);

  /// Ties the clock to that of the history.
  void SetTime(int64_t now);
  int64_t Now() const;

  /// Runs the line of this role until it ends, or until `enough` gives a reason to stop it. Then it
  /// gets SIGTERM, and SIGKILL two seconds later. One command runs at a time.
  asio::awaitable<RecordedCommand> Run(RecordedCommand::Role role, RecordedCommand::Moment moment,
                                       Enough enough);
  /// Kills the present command, and all later ones at their start.
  void Close();
  bool closed() const { return closed_; }
  /// "--check", or "" if no command runs.
  std::string Running() const { return process_ ? option_ : ""; }
  std::vector<std::string> Warnings() const;

 private:
  asio::awaitable<const Node*> ChooseNode();
  asio::awaitable<void> FindPlaces(const Node& chosen, RecordedCommand::Role role);
  asio::awaitable<MayStop> Follow(OwnCommand* command, ScopedFd output, Enough enough);
  void NoteMetRequests(RecordedCommand* end);

  const TestSetup& setup_;
  StoreTraffic& traffic_;
  AssertionWatch& assertions_;
  const Variables variables_;
  CommandOutput output_;
  std::chrono::steady_clock::time_point epoch_;
  std::optional<KeptProcess> process_;
  std::string option_;
  std::map<std::string, int> left_;  // processes that outlived their commands, by option
  bool closed_ = false, killed_ = false;
};

}  // namespace cleave
