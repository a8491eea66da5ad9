// The shape of a store: its replica groups, each with its members, and with a leader or none. All
// quorums are computed here. A store that is not known to have groups is one group of all nodes.
//
// The history of a store with groups has an event for each change of a group:
//
//   group  {"name": "g1", "members": ["n1", "n2", "n3"], "leader": "n2", "source": "declared"}
//
// The leader is null while none is known, and "guessed" marks one that only the traffic suggests.
// A group without members is gone.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "harness/base/json.h"

namespace cleave {

/// Names of nodes.
using NodeSet = std::set<std::string>;

constexpr int MajorityOf(int nodes) { return nodes / 2 + 1; }
/// The most nodes that can be missing while a majority is left.
constexpr int MinorityOf(int nodes) { return nodes - MajorityOf(nodes); }

struct ReplicaGroup {
  std::string name;
  NodeSet members;
  std::string leader = {};  // "": it has none, or none is known now
  bool guessed = false;     // Such a leader aims faults, and never proves anything.

  int size() const { return static_cast<int>(members.size()); }
  /// How many of these nodes are members.
  int Among(const NodeSet& nodes) const;
  bool KeepsMajorityWithout(const NodeSet& away) const { return Among(away) <= MinorityOf(size()); }

  bool operator==(const ReplicaGroup&) const = default;
};

struct StoreShape {
  enum Source : uint8_t {
    kAssumed,   // one group of all nodes
    kDeclared,  // by the target
    kLearnt,    // from the disks
  };

  std::vector<ReplicaGroup> groups;  // in the order of their names
  Source source = kAssumed;

  static StoreShape OneGroup(NodeSet nodes) { return {{{"", std::move(nodes)}}}; }

  bool grouped() const { return source != kAssumed; }
  /// nullptr if there is no such group.
  const ReplicaGroup* Find(const std::string& name) const;
  /// The first group that has no majority without these nodes; nullptr if each has one. A request
  /// may need any group, so a store owes service only then.
  const ReplicaGroup* LosesMajority(const NodeSet& away) const;
  /// How many nodes may be away, whichever they are.
  int Tolerates() const;
  /// The only group that has all these nodes, such as those whose disks have a key; or nullptr.
  const ReplicaGroup* GroupWith(const NodeSet& nodes) const;
  std::vector<std::string> Names() const;
};

inline constexpr char kGroupMark[] = "group";

/// The values of the events that lead from one shape to the other.
std::vector<Json> GroupEvents(const StoreShape& before, const StoreShape& after);

/// The shapes that a history has recorded.
class RecordedShape {
 public:
  struct Change {
    int64_t time;
    ReplicaGroup group;
    StoreShape::Source source;
  };

  /// Takes the value of the next event.
  const Change& Take(int64_t time, const Json& value);

  const std::vector<Change>& changes() const { return changes_; }
  /// It has no group before the first event, and so none if the store's were never known.
  /// O(changes).
  StoreShape At(int64_t time) const;
  StoreShape Last() const { return At(INT64_MAX); }

 private:
  std::vector<Change> changes_;
};

}  // namespace cleave
