// See procfile.h.
#include "harness/commands/init/stack/procfile.h"

#include <re2/re2.h>

#include <fstream>

#include "harness/base/format.h"
#include "harness/base/split.h"
#include "harness/base/suggest.h"
#include "harness/base/user_text.h"

namespace cleave {

Procfile ReadProcfile(const std::filesystem::path& file) {
  if (!std::ifstream(file)) throw UsageError(Format("cannot read the Procfile {}", file.string()));
  std::string text = ReadUserText(file);
  RE2::GlobalReplace(&text, R"(\r\n?)", "\n");
  Procfile lines;
  int number = 0;
  for (const std::string& line : SplitLines(text)) {
    ++number;
    if (RE2::FullMatch(line, R"(\s*(#.*)?)")) continue;
    if (RE2::FullMatch(line, R"(\s*([\w.-]+)\s*:\s*(.*?)\s*)", &lines.names.emplace_back(),
                       &lines.commands.emplace_back())) {
      continue;
    }
    throw UsageError(Format("{}: line {} must be NAME: COMMAND", file.string(), number));
  }
  if (lines.names.empty()) throw UsageError(Format("{} has no command", file.string()));
  return lines;
}

}  // namespace cleave
