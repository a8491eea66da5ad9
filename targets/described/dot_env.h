// Reads a file of variables as the libraries called dotenv do, or as foreman does. Nothing in it
// is executed.
#pragma once

#include <map>
#include <string>

namespace cleave {

/// A line is `NAME=VALUE`, perhaps after `export`. A value ends before ` #` unless it has quotes,
/// in which it may have several lines. Outside single quotes, $NAME and ${NAME} stand for an
/// earlier variable, or for one of this process. Other lines are skipped.
std::map<std::string, std::string> ParseDotEnv(const std::string& text);

/// A line is `NAME=VALUE`, and nothing in it is a comment or a variable. Quotes around the whole
/// value are taken away, and double ones allow escapes. Other lines are skipped.
std::map<std::string, std::string> ParseForemanEnv(const std::string& text);

/// The variables of the file .env in the working directory, if there is one.
std::map<std::string, std::string> DotEnvOfProject();

}  // namespace cleave
