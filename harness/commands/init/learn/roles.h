// Finds the nodes that are not there for clients, such as the storage behind a router.
#pragma once

#include "harness/commands/init/learn/evidence.h"
#include "harness/commands/init/store_layout.h"

namespace cleave {

/// Takes the clients from those nodes, and removes their calls. A node that merely refuses keeps
/// its clients, because it may be a follower that leads later.
void LearnRoles(std::vector<ObservedCall>* calls, StoreLayout* layout);

/// Tells the user which nodes the tests will not ask; "" if all have clients.
std::string NoteOnRoles(const StoreLayout& layout);

}  // namespace cleave
