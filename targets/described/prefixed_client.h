// Keeps a client that knows nothing of prefixes away from the user's keys. The history has the keys
// without the prefix.
#pragma once

#include <memory>
#include <string>

#include "harness/run/client.h"

namespace cleave {

/// Whether every request of this data type names its keys, and these may be any text.
bool CanPrefixKeys(const std::string& interface);

/// `inner` gets each key as a text that begins with the prefix, also the keys in a transaction.
std::unique_ptr<Client> WithPrefixedKeys(std::string prefix, std::unique_ptr<Client> inner);

}  // namespace cleave
