// The traits that a target file declares.
#pragma once

#include "harness/run/target_traits.h"
#include "targets/common/user/description.h"

namespace cleave {

TargetTraits DescribedTraits(const UserDescription& file);

}  // namespace cleave
