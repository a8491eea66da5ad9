// The key "groups" of a target file: a list of the replica groups, or a probe that lists them.
// docs/target-files.md describes it.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "harness/history/store_shape.h"
#include "targets/described/requests/probe.h"
#include "targets/described/requests/response_value.h"

namespace cleave {

inline constexpr char kFieldOfGroups[] = "groups.ask";
/// Of a command. A store may have thousands of groups, and a page that is cut cannot be read.
inline constexpr size_t kLongestPageOfGroups = 8 << 20;

struct DescribedGroups {
  std::vector<ReplicaGroup> fixed;  // in the order of their names
  NodeProbe ask;                    // instead of `fixed`
  /// Where the answer has the groups, and where each group has the other values.
  ResponseValue list, name, members, leader, term;
};

/// `nodes` is the only number of nodes that the file allows, or 0. Throws UsageError.
DescribedGroups ReadGroups(const JsonReader& in, const ProbeReader& probes, int nodes);

/// The node behind each word that a store may use for it: a name, an id, an address, or ":PORT".
using NodeSpellings = std::map<std::string, std::string>;

/// Makes one picture of the answers that the nodes give to the probe.
class GroupPages {
 public:
  /// `file` must outlive this.
  explicit GroupPages(const DescribedGroups& file) : file_(file) {}

  /// `answers` are by node. A node may tell what it has last heard of another group. So the highest
  /// term decides, then the word of a member, and then the number of nodes that agree.
  std::vector<ReplicaGroup> Take(const std::map<std::string, ProbeAnswer>& answers,
                                 const NodeSpellings& nodes);
  /// Why the probe was of no use; "" if it was, or if nobody has asked.
  std::string Warning() const;

 private:
  struct Told {
    ReplicaGroup group;
    uint64_t term = 0;
  };

  /// Throws std::runtime_error if the answer does not fit the file.
  std::vector<Told> Read(const ProbeAnswer& answer, const NodeSpellings& nodes) const;

  const DescribedGroups& file_;
  std::map<std::string, ReplicaGroup> known_;
  std::string failure_;  // the last one
};

}  // namespace cleave
