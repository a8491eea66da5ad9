// Functions that several faults share: they find nodes by name, and choose the nodes to kill or
// pause.
#pragma once

#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

#include "harness/history/store_shape.h"
#include "harness/run/fault.h"

namespace cleave {

/// Ends the shapes of a power loss that keeps a new name only if its directory was synced.
inline constexpr std::string_view kStrictShape = "-strict";

/// Thrown for impossible parameters and for a fault that failed. The text is for people.
class FaultError : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

/// The index of a node. Throws FaultError, which lists all names, if no node has this name.
int NodeIndex(const Cluster& cluster, const std::string& name);
Node& FindNode(const Cluster& cluster, const std::string& name);
Json NodeNames(const Cluster& cluster, const std::vector<int>& nodes);

/// Converts `names`, the parameter called `member`, to node indices. Throws FaultError if it is not
/// a list of different node names.
std::vector<int> NodesFromJson(const Cluster& cluster, const Json& names, std::string_view member);

/// 0 … n-1 in random order, with `first` at the front unless it is negative.
std::vector<int> ShuffledNodes(FaultContext& context, int first = -1);

/// The store's shape as far as it is known now. Outside a test, all nodes are one group.
StoreShape ShapeOfStore(const FaultContext& context);
/// The replica group whose turn it is: see ShapeWatch.
ReplicaGroup GroupInTurn(const FaultContext& context);
/// Removes the nodes that are no members of that group.
void KeepGroupInTurn(const FaultContext& context, std::vector<int>* nodes);

/// The index of that group's leader, or -1 if it is unknown.
asio::awaitable<int> LeaderIndex(FaultContext& context);

/// The shapes of faults that affect whole nodes: "one", "minority", "majority", "all", "leader".
const std::vector<std::string>& NodeShapes();
/// A further shape of the fault upgrade: all nodes, which keep the new options when it ends.
inline constexpr char kForGood[] = "for-good";

/// Partitions whose shape ends with this drop packets in one direction only.
inline constexpr std::string_view kOneWay = "-one-way";

/// The most nodes that can be missing while a majority is left; 1 if there are only one or two.
int LargestMinority(int nodes);

/// Whether the nodes are at most the LargestMinority of each group.
bool FitsEachGroup(const StoreShape& shape, const NodeSet& nodes);

/// How many nodes a fault of this shape takes away from the others, at most. Shapes such as
/// "bridge" leave a majority, but no node of it may be missing. They count as the largest minority,
/// and so does an unknown shape.
int NodesTaken(std::string_view shape, int nodes);

/// Chooses "nodes" according to "shape", as node_words.h describes, and prefers nodes on which
/// something runs. If the leader is unknown, "leader" becomes "one", with "instead-of": "leader".
/// If "nodes" is given, it stays. Throws FaultError.
asio::awaitable<Json> ChooseNodes(FaultContext& context, Json parameters);

/// Throws FaultError if there is a parameter with another name. Otherwise a misspelt parameter
/// would be ignored.
void RequireMembers(const Json& parameters, const std::vector<std::string_view>& known);

/// Takes a parameter away and returns it; null if there is none.
Json TakeMember(std::string_view name, Json* parameters);

/// A whole number among a fault's parameters.
struct Number {
  const char* name;
  int64_t low, high;  // a random choice is between them
  int64_t most;       // that a schedule may ask for
};

inline constexpr Number kSeedNumber = {"seed", 0, INT32_MAX, INT64_MAX};

/// Chooses the number if it is open, and checks it otherwise.
void CompleteNumber(const Number& number, Random& random, Json* parameters);

/// How long a server may take to end before it is killed.
inline constexpr std::chrono::seconds kGrace{5};

/// Waits until the node serves, its server ends or the time is up. Returns whether it serves.
asio::awaitable<bool> AwaitReady(Target& target, Node& node, std::chrono::milliseconds patience);

/// The node's processes without those that have ended, such as zombies.
std::vector<ProcessState> LiveProcesses(const Node& node);
/// Whether the process is stopped (state T).
bool IsStopped(const ProcessState& process);
/// Whether a process of the node is stopped, and not only by a limit of its processor.
bool HasStoppedProcess(const Node& node);

}  // namespace cleave
