// Runs the commands of a migration in their order while clients write, and moves the clients over.
// Everything that it does is in the history.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>

#include "harness/run/nodes/command.h"
#include "targets/migration/command_node.h"
#include "targets/migration/description.h"
#include "targets/migration/moving_client.h"

namespace cleave {

/// The log of all commands, in the directory of their node.
inline constexpr const char* kProcedureLog = "procedure.log";

/// What the procedure needs of the migration around it.
struct ProcedureContext {
  RunNotes notes;
  std::shared_ptr<Traffic> traffic;
  /// nullptr if the file has no such commands.
  CommandNode* steps = nullptr;
  CommandNode* sync = nullptr;
  /// A command's program, and what it needs to know beyond the stores.
  std::function<Program(const CommandNode& on, const std::string& field,
                        const std::vector<std::string>& command,
                        std::map<std::string, std::string> environment)>
      program;
  /// Asks for the progress. Empty if the file has no "status".
  std::function<asio::awaitable<std::string>()> status;
  /// Waits until both stores serve, but not for ever.
  std::function<asio::awaitable<void>()> stores_ready;
  /// Kills the source for good, before a backup is restored.
  std::function<asio::awaitable<void>()> lose_source;
  /// Starts the destination on the restored data. Returns whether it serves.
  std::function<asio::awaitable<bool>()> start_destination;
};

/// Lets `work` go on beside the run. If it throws, `step` has failed, and the main phase ends.
void SpawnStep(const asio::any_io_executor& executor, asio::awaitable<void> work,
               const std::string& step, const RunNotes& notes);

class Procedure {
 public:
  Procedure(std::shared_ptr<const MigrationDescription> description, ProcedureContext context)
      : description_(std::move(description)), context_(std::move(context)) {}

  /// Runs "prepare". Throws std::runtime_error if it fails.
  asio::awaitable<void> Prepare();
  /// Everything else. Ends the main phase once clients have worked at the destination for a while.
  asio::awaitable<void> Move();

  /// Whether Move has done its work or given up.
  bool finished() const { return finished_; }
  /// The step that runs now; "" between steps.
  const std::string& step() const { return step_; }
  /// Why it gave up, in words; "" if it did not.
  const std::string& failure() const { return failure_; }

 private:
  asio::awaitable<void> RunSteps();
  asio::awaitable<void> MoveClients();
  asio::awaitable<void> EndSync();
  asio::awaitable<void> GiveUp();
  asio::awaitable<bool> Do(const MigrationStep& step);
  asio::awaitable<void> BeginSync();
  void MoveTo(Traffic::Place place);
  void Record(const std::string& what, Json value) const { context_.notes.record(what, value); }

  const std::shared_ptr<const MigrationDescription> description_;
  const ProcedureContext context_;
  bool syncing_ = false, finished_ = false;
  std::string failure_, step_;
};

}  // namespace cleave
