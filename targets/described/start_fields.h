// The fields of a description that prepare a server and follow its start.
#pragma once

#include <string>
#include <vector>

#include "targets/described/description.h"
#include "targets/described/description_reader.h"

namespace cleave {

/// Reads "files", "from_setup", "after_start", "private_tmp", "copy", "localhost", "start_in_order"
/// and the time limits. The commands "start" and "setup" must have been read.
void ReadStartFields(const DescriptionReader& in, UserDescription* out);

/// Throws if a template has a placeholder that is not `known`, or if a command needs a value of
/// "setup" before there can be one.
void RequireStartPlaceholders(const DescriptionReader& in, const UserDescription& description,
                              const std::vector<std::string>& known);

/// A value of "setup" that the texts use, themselves or through a file; "" if there is none.
std::string SetupValueIn(const UserDescription& description, const std::vector<std::string>& texts);
/// Whether no server can start without a value of "setup", which therefore runs first.
bool SetupComesFirst(const UserDescription& description);

/// The values that "setup" has given so far, by paths or as lines NAME=VALUE. Makes the secrets
/// known.
Placeholders SetupValuesIn(const UserDescription& description, const ProbeAnswer& answer);

}  // namespace cleave
