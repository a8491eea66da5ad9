// Python's SDK declares the assertions that are never reached only if it is given a catalog. It has
// a scanner that makes one, which Cleave runs for a user's commands.
#pragma once

#include <filesystem>
#include <set>
#include <string>

#include "harness/record/request/test_options.h"
#include "harness/run/asio.h"

namespace cleave {

/// Scans those of `sources` that are Python, and the Python files that the commands name. The rest
/// of their folder may belong to other tests. Writes nothing if the SDK has no scanner.
asio::awaitable<void> WritePythonCatalog(const TestOptions& options, std::set<std::string> sources,
                                         std::filesystem::path output);

}  // namespace cleave
