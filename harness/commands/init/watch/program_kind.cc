// Contents are compared, because a script may give each node its own copy of a program.
#include "harness/commands/init/watch/program_kind.h"

#include <re2/re2.h>

#include <algorithm>

#include "harness/base/folders.h"
#include "harness/base/format.h"
#include "harness/base/read_file.h"

namespace cleave {
namespace {

namespace fs = std::filesystem;

/// The script that was executed, or else the first operand if the program has only read that.
fs::path ScriptOfServer(const SeenProgram& program) {
  if (program.RunsAsScript()) return program.file;
  // The user's own build is no interpreter.
  if (LiesIn(program.executable, fs::current_path().native()) || !exists(program.executable))
    return {};
  const auto operand = std::find_if(program.words.begin() + 1, program.words.end(),
                                    [](const std::string& word) { return !word.starts_with('-'); });
  if (operand == program.words.end()) return {};
  const fs::path path = (program.folder / *operand).lexically_normal();
  return program.opened.contains(path) && !program.written.contains(path) ? path : fs::path();
}

}  // namespace

ProgramKind KindOfServer(const SeenProgram& program, const std::set<int>& ports) {
  ProgramKind kind = {program.content};
  if (program.content == 0) kind = {std::hash<std::string>()(ContentOfFile(program.executable))};
  const fs::path script = ScriptOfServer(program);
  if (std::error_code none; is_regular_file(script, none)) kind.script = ContentOfFile(script);
  kind.names_own_port = std::ranges::any_of(
      ports, [&](int port) { return RE2::PartialMatch(kind.script, Format("\\b{}\\b", port)); });
  std::erase_if(kind.script, [](char c) { return c >= '0' && c <= '9'; });
  return kind;
}

bool AreOtherPrograms(const ProgramKind& one, const ProgramKind& other) {
  if (!one.executable || !other.executable) return false;
  if (one.executable != other.executable) return true;
  const auto has_script = [](const ProgramKind& kind) {
    return !kind.script.empty() && !kind.names_own_port;
  };
  return one.script != other.script && (has_script(one) || has_script(other));
}

}  // namespace cleave
