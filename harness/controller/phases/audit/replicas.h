// Compares the dumps of a cluster's nodes, shard by shard. No I/O.
#pragma once

#include "harness/controller/phases/audit/dump.h"

namespace cleave {

using Dumps = std::map<std::string, Dump>;  // by node

std::vector<std::string> NodesIn(const Dumps& dumps);

/// What the record says of a restart that has changed none of so many objects.
std::string WordsOfSameData(const Dumps& after, size_t objects);

/// Compares each node that is in both with itself. Another node may have taken over a shard.
std::vector<CopyDifference> ChangesOfNodes(const Dumps& before, const Dumps& after,
                                           const Ignored& ignored);

/// Whether a node has not yet come back to its own earlier position.
bool SomeNodeIsBehind(const Dumps& before, const Dumps& after);

struct ReplicaView {
  std::vector<CopyDifference> differences;
  size_t objects = 0;                     // that were compared
  bool placed = true;                     // all copies that differ have a position
  std::map<std::string, double> lagging;  // how far these nodes are behind
};

/// `goals` keeps the furthest position of each shard from when the data last `changed`. Positions
/// may grow for ever with heartbeats, so a node lags only until it has come that far.
ReplicaView LookAtReplicas(const Dumps& dumps, const Ignored& ignored, bool changed,
                           std::map<std::string, double>* goals);

}  // namespace cleave
