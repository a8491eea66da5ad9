// A role of a stack that is a store: {"target": "postgres --topology standby"}.
#pragma once

#include "targets/described/description_reader.h"

namespace cleave {

/// Leaves the role's name and its first node open. The text may have the placeholders of the
/// file's `settings`. The plan checks the values of the flags. Throws DescriptionError.
StackRole ReadStoreRole(const DescriptionReader& file, const JsonReader& role,
                        const std::map<std::string, std::string>& settings);

}  // namespace cleave
