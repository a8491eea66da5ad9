// The target of a stack. It passes each call on to the target of the node's role.
#pragma once

#include "targets/stack/stack_file.h"

namespace cleave {

std::unique_ptr<Target> MakeStackRun(std::shared_ptr<const StackFile> stack,
                                     const TargetOptions& options);

/// Those of the `front`, with the leader of the leading role.
TargetTraits TraitsOfStack(const StackFile& stack, TargetTraits front);

}  // namespace cleave
