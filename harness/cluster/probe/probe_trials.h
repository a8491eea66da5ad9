// The trials of `cleave doctor`: each uses one mechanism once, in the smallest way that shows it
// works. A trial returns what was seen, and throws std::exception when the mechanism does not work.
// It may leave its process in any state, so each trial runs in a child of its own. Those in the
// second group run inside EnterPrivateNamespaces.
#pragma once

#include <string>

namespace cleave::trials {

std::string UserNamespace();
std::string StopAndContinue();
std::string Ptrace();
std::string SeccompNotification();
std::string LentDescriptor();

// Inside private namespaces.
std::string PrivateNamespaces();
std::string NodeNamespaces();
std::string VethAndBridge();
std::string NftablesBridge();
std::string PacketSockets();
std::string SharedLocalhost();
std::string GateOfConnections();
std::string Fuse();
std::string ClocksOfNodes();

}  // namespace cleave::trials
