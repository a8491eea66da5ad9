// All that an action does between one start and its stop. It runs in a coroutine of its own, which
// shares it with the fault.
#pragma once

#include <memory>
#include <optional>

#include "harness/base/status.h"
#include "nemesis/actions/action.h"

namespace cleave {

using ActionClock = std::chrono::steady_clock;

inline constexpr std::chrono::milliseconds kActionPoll{5};

class ActionWork {
 public:
  struct Result {
    bool succeeded = false;
    int64_t milliseconds = 0;
    std::string output = {};
  };

  /// `parameters` are complete.
  ActionWork(FaultContext& context, const StoreAction& action, const Json& parameters);
  virtual ~ActionWork() = default;

  /// Does the action, and later undoes it. A second call only undoes it.
  static asio::awaitable<void> Run(std::shared_ptr<ActionWork> self);
  /// Fails if a stop should not wait for the work any longer, although it goes on.
  virtual Status CheckWorthAwaiting() const { return {}; }
  virtual void AddEvidence(Evidence*) const {}
  /// Writes a kActionEvent, with the members of `more`.
  void Record(const std::string& step, const Node& on, const Result& result,
              const Json& more = Json::object()) const;

  FaultContext& context;
  const StoreAction& action;
  ActionBoard::Progress& progress;
  Node* node;
  const int64_t every;  // milliseconds
  std::optional<ActionClock::time_point> stopped;
  int runs = 0, succeeded = 0;
  Result done, undone;  // the last success, or else the last failure

 protected:
  static constexpr std::chrono::milliseconds kFirstRest{200}, kLongestRest{2000};

  virtual asio::awaitable<void> Do();
  virtual asio::awaitable<void> Undo();

  void BeginRun();
  /// Runs a command within the action's timeout. Never throws.
  asio::awaitable<Result> Attempt(asio::awaitable<std::string> command) const;
  /// A stop ends the rest.
  asio::awaitable<void> Rest(std::chrono::milliseconds time) const;
  /// Whether the stop has waited long enough for an undo that has been failing since then.
  bool GivesUp(ActionClock::time_point failing_since);

  Random random_;

 private:
  asio::awaitable<Result> RunOnce(bool undo);

  const std::chrono::milliseconds undo_after_;
  Json move_;  // the parameters of the last run, which say what it moves
  bool hopeless_ = false;  // the undo has failed for a whole timeout, and no fault was to blame
};

}  // namespace cleave
