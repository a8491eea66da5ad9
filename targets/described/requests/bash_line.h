// A command of a request that is a line for bash, and no list of words.
#pragma once

#include <string>
#include <vector>

#include "targets/described/requests/request_filler.h"

namespace cleave {

/// The words that run the line. Their exit code is that of the first command that fails, also in a
/// pipeline or in $(…). Throws a definite StoreError if bash could take a value for its own syntax.
std::vector<std::string> WordsOfBashLine(const std::string& line, const RequestFiller& filler);

}  // namespace cleave
