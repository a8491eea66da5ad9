// Finds out whether the commands of a migration use files of another node than their own.
#pragma once

#include <string>

#include "targets/migration/description.h"

namespace cleave {

/// Why the migration cannot run on machines that share no files; "" if nothing says so. It looks
/// for the variables of shared folders in the description and in the scripts beside it.
/// `command_nodes` is the number of nodes that run its commands.
std::string WhyItNeedsSharedFiles(const MigrationDescription& description, size_t command_nodes);

}  // namespace cleave
