// Which addresses belong to which node. Clients use a node's main address, and faults strike all.
// Invariant: Machine::addresses of two machines have nothing in common, so a packet has one sender.
#pragma once

#include <string>
#include <vector>

#include "harness/cluster/remote/cluster_file.h"

namespace cleave {

/// The source address of this machine's route; "" if it has none. No packet is sent.
std::string SourceTowards(const std::string& address);

/// Sets `address`, unless the cluster file has it, and `addresses` from the agent's greeting.
/// Throws if the machine has not that address, or if there is no telling which is the main one.
void TakeAddresses(const Json& greeting, Machine* machine);

/// For a machine that has started again: its main address becomes the one that is nearest to the
/// old one. One of the `others` whose address it has got is down, and so is left without any.
void TakeNewAddresses(const Json& greeting, Machine* machine, const std::vector<Machine*>& others);

/// Leaves alone the further addresses that several machines have, or that are among `spared`.
void SpareSharedAddresses(const std::vector<Machine*>& machines,
                          const std::vector<std::string>& spared);

}  // namespace cleave
