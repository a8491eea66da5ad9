// Tells a user that a consistency model does not exist, and which one may be meant.
#pragma once

#include <string>

#include "harness/run/target.h"

namespace cleave {

/// The message for an unknown model, with the nearest names; "" if the model exists. `where`
/// follows the words "consistency model".
std::string WhyUnknownModel(const std::string& model, const std::string& where = "");

/// The same for the first unknown model that the target promises for any data type.
std::string WhyUnknownPromise(const TargetInfo& target);

}  // namespace cleave
