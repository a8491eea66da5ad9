// See procfile.h.
#include "harness/commands/init/stack/procfile.h"

#include <re2/re2.h>

#include <fstream>
#include <sstream>

#include "harness/base/suggest.h"
#include "harness/base/user_text.h"

namespace cleave {

Procfile ReadProcfile(const std::filesystem::path& file) {
  if (!std::ifstream(file)) throw UsageError("cannot read the Procfile " + file.string());
  std::string text = ReadUserText(file);
  RE2::GlobalReplace(&text, R"(\r\n?)", "\n");
  std::istringstream in(text);
  Procfile lines;
  int number = 0;
  for (std::string line; std::getline(in, line);) {
    ++number;
    if (RE2::FullMatch(line, R"(\s*(#.*)?)")) continue;
    if (RE2::FullMatch(line, R"(\s*([\w.-]+)\s*:\s*(.*?)\s*)", &lines.names.emplace_back(),
                       &lines.commands.emplace_back())) {
      continue;
    }
    throw UsageError(file.string() + ": line " + std::to_string(number) + " must be NAME: COMMAND");
  }
  if (lines.names.empty()) throw UsageError(file.string() + " has no command");
  return lines;
}

}  // namespace cleave
