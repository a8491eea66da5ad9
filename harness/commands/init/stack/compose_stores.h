// The shipped targets that stand in for the images of a Compose file.
#pragma once

#include "harness/commands/init/stack/compose_shell.h"

namespace cleave {

/// The store's role, or null if Cleave does not know the image. It adds to `setup` the lines that
/// do what the image does at its first start, and to `next` the variables that those need.
Json RoleOfStore(ComposeService service, ComposeShell* shell, std::vector<std::string>* setup,
                 Json* next);

}  // namespace cleave
