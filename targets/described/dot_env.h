// Reads a file of variables as the runners of Procfiles do. Nothing in it is executed.
#pragma once

#include <map>
#include <string>

namespace cleave {

/// A line is `NAME=VALUE`, perhaps after `export`. A value ends before ` #` unless it has quotes,
/// in which it may have several lines. Outside single quotes, $NAME and ${NAME} stand for an
/// earlier variable, or for one of this process. Other lines are skipped.
std::map<std::string, std::string> ParseDotEnv(const std::string& text);

/// The variables of the file .env in the working directory, if there is one.
std::map<std::string, std::string> DotEnvOfProject();

}  // namespace cleave
