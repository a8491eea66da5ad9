// What a target file does to a store that is running, and where. Cleave cannot know what the file's
// commands write. So it refuses a run unless the client gets {prefix}, or all keys pass through it.
#pragma once

#include <string>
#include <vector>

#include "harness/base/status.h"
#include "harness/record/logins/store_url.h"
#include "targets/described/description.h"

namespace cleave {

bool UsesPlaceholder(const Command& texts, const std::string& name);

/// Leaves out what is meant for servers that Cleave starts, and the other data types of a table.
UserDescription ForRunningStore(UserDescription description, const std::string& interface);

bool ClientGetsPrefix(const UserDescription& description, const std::string& interface);

/// Fails if a run could touch the user's own data.
Status CheckSparesUserData(const UserDescription& description, const std::string& interface);

/// "\"client\" gets {url}"; "" if no command has the password among its arguments.
std::string PasswordAsArgument(const UserDescription& description, const StoreUrl& url);

}  // namespace cleave
