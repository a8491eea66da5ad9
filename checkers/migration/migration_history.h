// What the history of a migration tells beside its rows: the scans that count, and what the events
// of the procedure say.
#pragma once

#include <string>
#include <vector>

#include "checkers/migration/steps.h"
#include "checkers/no_index.h"
#include "harness/history/faults/fault_spans.h"
#include "harness/history/history.h"

namespace cleave {

enum Store : size_t { kSource, kDestination };
/// As the operation "scan" calls them.
inline constexpr const char* kStoreNames[] = {"source", "destination"};

struct MigrationHistory {
  explicit MigrationHistory(const History& the_history);

  const Operation& op(uint32_t i) const { return history.operations()[i]; }

  /// When the write was acknowledged, if the scan must show it. kNever if the scan may lack it: its
  /// outcome is unknown, the scan did not wait for it, or it went only to the other store.
  Position Acknowledged(uint32_t write, uint32_t scan) const;
  /// Whether the scan can show the write at all.
  bool MayShow(uint32_t write, uint32_t scan) const {
    return op(write).outcome != Outcome::kFail && op(write).call < op(scan).ret;
  }
  /// Whether the write went to the destination, which only happens after the cutover.
  bool AfterCutover(uint32_t write) const;

  const History& history;
  uint32_t scans[2] = {kNone, kNone};  // of each store the last one that shows its tables
  std::vector<uint32_t> watches;       // those that show the destination, in call order

  /// The first step of the procedure while clients write; null if there is none.
  const FaultMoment* began = nullptr;
  const FaultMoment* moved = nullptr;  // clients went on at the destination; null if they never did
  /// The return of the last acknowledged write before the clients moved.
  Position last_before_move = 0;
  /// An application writes to both stores at once, so the clients never move.
  bool application = false;
  ProcedureSteps steps;
  bool succeeded = false;  // every step said so in the end
  /// "the procedure gave up: load exited with 1", or "".
  std::string gave_up;
  /// Why the clients stayed on the source although they should have moved; "" otherwise.
  std::string stayed;

 private:
  void FindScans();
  void FollowProcedure();
  void FindLastBeforeMove();
};

}  // namespace cleave
