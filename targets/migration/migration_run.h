// One run of a migration. The nodes are those of the source, those of the destination, and one for
// each program that moves data. So every fault can strike each of them.
#pragma once

#include "targets/migration/migration.h"

namespace cleave {

std::unique_ptr<Target> MakeMigrationRun(std::shared_ptr<const Migration> migration,
                                         const TargetOptions& options);

}  // namespace cleave
