// The fields of a description that say what a server's end and the lines of its logs mean.
#pragma once

#include "targets/described/description.h"
#include "targets/described/description_reader.h"

namespace cleave {

/// Reads "exits", "failures" and "effects".
void ReadLogFields(const DescriptionReader& in, UserDescription* out);

}  // namespace cleave
