// What each failover cost: how long the store was down (RTO), and which acknowledged writes it lost
// (RPO). Everything comes from the history. Times are nanoseconds.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "checkers/run/write_times.h"
#include "harness/history/faults/fault_spans.h"
#include "harness/history/run_course.h"

namespace cleave {

/// The time from one fault to the next one that does not overlap it, or to the next change of the
/// leader. A figure that is not set is unknown.
struct Failover {
  int64_t begin = 0;
  std::string cause = {};
  std::string from = {}, to = {};   // the old leader, "": unknown; the new one, "": none
  std::string group = {};           // whose leader has changed, if the store has replica groups
  bool aimed = false;               // the fault was meant for the leader
  bool planned = false;             // by --failovers
  int64_t changed = 0;              // when `to` was first seen to lead
  int64_t stopped = 0, healed = 0;  // when its first fault was stopped, and its last one healed
  bool old_gone = false;            // a fault ended the old leader's server
  /// Of the whole store, or of its worst key. An acknowledged write also ends an outage of reads.
  Outage writes = {}, reads = {};
  /// False if the history does not show which of several faults the figures belong to.
  bool isolated = true;
  /// The entry only holds the lost writes that no fault and no change of leader explains.
  bool unexplained = false;
  /// Set if the longest outage of writes began only after the healing: the longest one before it.
  std::optional<int64_t> before_healing = {};
  std::optional<uint64_t> lost = {};
  int64_t first_lost = 0, last_lost = 0;    // when these were acknowledged
  std::optional<int64_t> two_leaders = {};  // for how long both acknowledged writes
  std::optional<int64_t> back = {};         // from the healing until the old leader followed
};

/// The index of the failover during which this time lies; 0 for an earlier time.
size_t FailoverAt(const std::vector<Failover>& all, int64_t time);

/// Divides the main phase among its faults and changes of leader. So most entries of an ordinary
/// run have no new leader. Lost writes are counted for sets and lists: see failover_losses.h. With
/// `nothing_lost`, a checker has shown that there are none. O(operations · log(faults)).
std::vector<Failover> FindFailovers(const History& history, const Leaders& leaders,
                                    bool nothing_lost);

}  // namespace cleave
