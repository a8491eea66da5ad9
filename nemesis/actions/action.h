// The actions of a target, as faults: see docs/reference/admin-operations.md. An action works in
// the background, so that the nemesis can start and stop other faults meanwhile.
#pragma once

#include <chrono>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "harness/run/fault.h"

namespace cleave {

/// In --nemesis and "avoid", it stands for all actions of the target.
inline constexpr char kAllActions[] = "actions";
/// In a step of a sequence, it stands for any action of --nemesis.
inline constexpr char kAnyAction[] = "action";
/// The history has one event of this kind for each run of an action's "do" or "undo".
inline constexpr char kActionEvent[] = "action";

/// Parameters. The action runs again and again until its stop, with such a mean rest between two
/// runs. It is undone this long after it was done, without waiting for its stop.
inline constexpr char kEveryMs[] = "every-ms";
inline constexpr char kUndoAfterMs[] = "undo-after-ms";
inline constexpr int64_t kLongestActionRest = 24 * 3600 * 1000;  // milliseconds

inline bool IsAction(const FaultInfo& fault) { return fault.package == kAllActions; }

/// From now on, FindFault knows the name, and the functions for faults accept it. Its row is the
/// same for every target, so plans for several targets may be made in any order. Throws UsageError
/// if the name has another meaning.
void DeclareAction(const std::string& name);
/// Faults() and the rows of the declared actions.
std::vector<FaultInfo> FaultsAndActions();
/// Returns nullptr if no action of this name was declared.
const FaultInfo* FindDeclaredAction(std::string_view name);
/// Returns nullptr if none has this name.
const StoreAction* FindAction(std::span<const StoreAction> actions, std::string_view name);

/// The actions of one run, and what they are doing. Schedules and generators follow them here.
class ActionBoard {
 public:
  struct Progress {
    bool busy = false;                                 // a stop would have to wait
    int runs = 0;                                      // that have begun
    std::chrono::steady_clock::time_point began = {};  // the last of them
  };

  /// Lets an action kill and start servers in the background. Other faults wait while it exists.
  class ServerClaim {
   public:
    /// Throws FaultError if a fault is in the way.
    ServerClaim(ActionBoard& board, const std::vector<std::string>& nodes);
    ServerClaim(const ServerClaim&) = delete;
    ServerClaim& operator=(const ServerClaim&) = delete;
    ~ServerClaim() { board_.servers_claimed = false; }

   private:
    ActionBoard& board_;
  };

  Progress Of(const std::string& name) const {
    const auto found = progress.find(name);
    return found == progress.end() ? Progress() : found->second;
  }

  std::vector<StoreAction> actions = {};
  std::vector<NodeRole> roles = {};       // of each node
  std::function<void(Json)> record = {};  // gets each kActionEvent; may be empty
  std::map<std::string, Progress> progress = {};
  bool servers_claimed = false;
  bool hurry = false;       // the run has failed, and its local nodes are about to be thrown away
  bool scene_held = false;  // the user looks at a failure, so only a stop may change the members

  // The nemesis tells what the faults do that are no actions.
  bool fault_at_work = false;         // one is being injected or healed
  int active_faults = 0;              // between their start and their stop
  bool nodes_away = false;            // one strikes nodes or cuts links
  std::set<std::string> struck = {};  // the nodes whose processes or disks they have
};

/// FaultContext::actions must have the action, and must outlive the executor's run.
std::unique_ptr<Fault> MakeAction(const std::string& name);

}  // namespace cleave
