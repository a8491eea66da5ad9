// See user_json.h. Comments are overwritten with spaces, so that errors keep their positions.
#include "harness/base/user_json.h"

#include <algorithm>
#include <stdexcept>

#include "harness/base/format.h"
#include "harness/base/text.h"

namespace cleave {
namespace {

/// Columns count characters, as editors do.
[[noreturn]] void RefuseUserJson(const std::string& name, std::string_view text, size_t at,
                                 const std::string& cause) {
  size_t line = 1, column = 1;
  for (size_t i = 0; i < std::min(at, text.size()); ++i) {
    if (text[i] == '\n' || (text[i] == '\r' && text.substr(i + 1, 1) != "\n")) {
      ++line;
      column = 1;
    } else if (BeginsCharacter(text[i])) {
      ++column;
    }
  }
  throw std::runtime_error(Format("{}: line {}, column {}: {}", name, line, column, cause));
}

std::string WithoutJsonComments(std::string_view text, const std::string& name) {
  std::string plain(text);
  bool quoted = false;
  for (size_t at = 0; at < text.size(); ++at) {
    size_t end = at;
    // The library would take it for the end of the text, and drop the rest.
    if (text[at] == '\0') RefuseUserJson(name, text, at, "a zero byte: this is not a text file");
    if (text[at] == '"' || text[at] == '\n') {
      quoted = text[at] == '"' && !quoted;
    } else if (quoted) {
      if (text[at] == '\\') ++at;
    } else if (text[at] == '#' || text.substr(at, 2) == "//") {
      end = std::min(text.find_first_of("\r\n", at), text.size());
    } else if (text.substr(at, 2) == "/*") {
      end = text.find("*/", at + 2);
      if (end == text.npos) RefuseUserJson(name, text, at, "this comment is not closed with */");
      end += 2;
    }
    if (end <= at) continue;
    plain.replace(at, end - at, end - at, ' ');
    at = end - 1;
  }
  return plain;
}

}  // namespace

std::string JsonErrorCause(const Json::exception& error) {
  std::string cause = error.what();
  cause.erase(0, cause.find("] ") + 2);
  if (cause.starts_with("parse error")) cause.erase(0, cause.find(": ") + 2);
  if (cause.starts_with("syntax error")) cause.erase(0, cause.find("- ") + 2);
  // What follows is the input, of any length.
  cause.resize(std::min({cause.find("; last read"), cause.size(), size_t{200}}));
  // Newer versions of the library give advice to programmers here.
  if (cause.starts_with("attempting to parse an empty input")) return "unexpected end of input";
  if (cause == "invalid literal") cause += " (names and strings need double quotes)";
  return cause;
}

Json ParseUserJson(const std::string& text, const std::string& name) {
  const std::string plain = WithoutJsonComments(text, name);
  try {
    return ParseJson(plain);
  } catch (const Json::parse_error& error) {
    const size_t at = std::clamp<size_t>(error.byte, 1, plain.size() + 1) - 1;
    const size_t before = std::string_view(plain).substr(0, at).find_last_not_of(" \t\r\n");
    if (before != plain.npos && plain[before] == ',' && (plain[at] == '}' || plain[at] == ']')) {
      RefuseUserJson(name, text, before, Format("JSON allows no comma before {}", plain[at]));
    }
    RefuseUserJson(name, text, at, JsonErrorCause(error));
  } catch (const Json::out_of_range& error) {
    // "number overflow parsing '1e999'" comes without a position.
    const std::string cause = JsonErrorCause(error), number = cause.substr(cause.find('\'') + 1);
    RefuseUserJson(name, text, plain.find(number.substr(0, number.find('\''))), cause);
  }
}

}  // namespace cleave
