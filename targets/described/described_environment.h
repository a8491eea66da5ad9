// Where the commands of a description find their programs and libraries.
#pragma once

#include <map>
#include <string>

namespace cleave {

/// Adds search paths to the `environment` of the store's file. Both have placeholders.
///
/// PATH has, in this order: the folder `bin` of --bin, what `cleave install` has fetched, the
/// caller's virtual environment unless the file sets PATH, and the system's folders. PYTHONPATH and
/// NODE_PATH end with the client modules.
std::map<std::string, std::string> DescribedEnvironment(
    std::map<std::string, std::string> environment, const std::string& store,
    const std::string& bin);

}  // namespace cleave
