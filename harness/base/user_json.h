// Reads JSON that a person wrote: descriptions of stores, schedules and suites.
#pragma once

#include <filesystem>
#include <string>

#include "harness/base/json.h"

namespace cleave {

/// Reads a file or a pipe with ReadUserText.
/// The text may have comments: `//` or `#` to the end of the line, and `/* … */`.
/// "$schema" is for editors, and is left out.
/// Throws std::runtime_error: "store.json: line 3, column 14: unexpected '}'; expected ':'".
Json ReadUserJson(const std::filesystem::path& path);

/// The same for UTF-8 in memory. Messages call them `name`.
Json ParseUserJson(const std::string& text, const std::string& name);

/// Why the JSON library refused a text, without its error number and position.
std::string JsonErrorCause(const Json::exception& error);

}  // namespace cleave
