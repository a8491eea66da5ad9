// The traits that a target file declares.
#pragma once

#include "harness/run/target.h"
#include "targets/described/description.h"

namespace cleave {

TargetTraits DescribedTraits(const UserDescription& file);
Leadership DescribedLeadership(const UserDescription& file);

}  // namespace cleave
