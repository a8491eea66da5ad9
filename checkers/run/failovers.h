// What each failover cost: how long the store was down (RTO), and which acknowledged writes it lost
// (RPO). Everything comes from the history. Times are nanoseconds.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "checkers/run/write_times.h"
#include "harness/history/faults/fault_spans.h"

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

/// The "leader" events of a history, or the leaders that the store has named for its groups.
class Leaders {
 public:
  explicit Leaders(const History& history);

  struct Change {
    int64_t time;
    std::string node;
    std::string group = {};
  };
  /// The first leader of each group, and then each one that differs from the one before it.
  const std::vector<Change>& named() const { return named_; }
  size_t changes() const { return named_.size() - groups_.size(); }
  bool grouped() const { return !groups_.empty() && !groups_.contains(""); }
  /// False for the runs of versions that did not ask.
  bool recorded() const { return recorded_; }
  /// "" if none was named yet.
  std::string At(int64_t time, const std::string& group = "") const;
  /// Whether the node was the leader of some group.
  bool Led(const std::string& node, int64_t time) const;
  std::optional<int64_t> Rejoined(const std::string& node, int64_t from, int64_t until) const;

 private:
  void Add(Change change);

  std::vector<Change> named_, rejoined_;
  std::map<std::string, std::vector<Change>> groups_;  // the same as `named_`, by group
  bool recorded_ = false;
};

/// The index of the failover during which this time lies; 0 for an earlier time.
size_t FailoverAt(const std::vector<Failover>& all, int64_t time);

/// Divides the main phase among its faults and changes of leader. So most entries of an ordinary
/// run have no new leader. Lost writes are counted for sets and lists: see failover_losses.h. With
/// `nothing_lost`, a checker has shown that there are none. O(operations · log(faults)).
std::vector<Failover> FindFailovers(const History& history, const Leaders& leaders,
                                    bool nothing_lost);

}  // namespace cleave
