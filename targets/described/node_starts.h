// The fields by which the nodes of a described store differ: lists in "start" and "ports".
#pragma once

#include "targets/described/description.h"
#include "targets/described/description_reader.h"

namespace cleave {

/// Reads "start" and "ports". A list with an entry for each node sets `nodes`, or must agree.
void ReadStartsAndPorts(const DescriptionReader& in, int most_nodes, UserDescription* out);

}  // namespace cleave
