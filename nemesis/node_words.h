// The words with which a fault's parameters name nodes. The selectors of --nemesis, the steps of a
// schedule and those of a sequence all end here. They differ only in how they order the nodes, and
// in when they choose the node of a name. A list is read from left to right:
//
//   n1, or a name  that node
//   one            one further node
//   minority       as many further nodes as leave each replica group its majority
//   majority       as many further nodes as make the list a majority of the group in turn
//   followers      the members of that group, except the leader
//   all            the store's nodes
//   others         what is left at the end, including coordinators
//
// No word takes a node that the fault names elsewhere, or that its list "except" has.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <vector>

#include "harness/history/store_shape.h"
#include "harness/run/fault.h"

namespace cleave {

inline constexpr char kFollowerNodes[] = "followers", kOtherNodes[] = "others";
inline constexpr char kExceptNodes[] = "except";

/// Whether the word is one of those above that choose among the store's nodes: all but "others".
bool IsSelector(const std::string& word);

/// Calls `change` with each word of "nodes", "groups", "links" and "except". Leaves other types
/// alone: the fault reports them.
void ForEachWord(Json* parameters, const std::function<void(std::string* word)>& change);

/// Replaces each word that is a key of `names` by its node.
void PutNames(const std::map<std::string, std::string>& names, Json* parameters);

/// The nodes from which the words choose.
struct NodePool {
  /// The store is one group, whose nodes are taken in this order.
  static NodePool InOrder(const std::vector<std::string>& nodes);
  /// The order is random. It begins with the node `first`, or, if that is negative, with the nodes
  /// on which something runs.
  static NodePool Shuffled(FaultContext& context, int first = -1);

  std::vector<std::string> order = {};   // the store's nodes; a selector takes the first that fit
  std::vector<std::string> others = {};  // the nodes that "others" may take
  StoreShape shape = {};
  NodeSet group = {};  // the members of the group in turn
  std::string leader = {};
};

/// Replaces the selectors and "others" in "nodes" and "groups", and removes "except". The names
/// must have been replaced.
void PutSelectors(const NodePool& pool, Json* parameters);

}  // namespace cleave
