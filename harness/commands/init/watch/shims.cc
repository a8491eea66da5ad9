// A restart runs the shim again, so a wrapper that removes files or starts more servers is none.
#include "harness/commands/init/watch/shims.h"

#include <re2/re2.h>

#include <algorithm>

#include "harness/base/read_file.h"
#include "targets/common/programs.h"

namespace cleave {
namespace {

/// The program's name and arguments. The kernel puts the interpreter of a script before them.
std::vector<std::string> CallOf(const SeenProgram& program) {
  const auto is_file = [&](const std::string& word) {
    return (program.folder / word).lexically_normal() == program.file;
  };
  const auto script = std::ranges::find_if(program.words, is_file);
  const bool skips = script != program.words.end() && program.RunsAsScript();
  std::vector<std::string> call(skips ? script : program.words.begin(), program.words.end());
  call.front() = program.file.filename();
  return call;
}

bool IsShimOf(const SeenStart& seen, int shim, int real) {
  const SeenProgram &outer = seen.programs[shim], &inner = seen.programs[real];
  const auto path = outer.variables.find("PATH");
  if (path == outer.variables.end() || outer.file.filename() != inner.file.filename()) return false;
  if (outer.folder != inner.folder || CallOf(outer) != CallOf(inner)) return false;
  const auto places = PlacesOfProgram(outer.file.filename(), {}, path->second);
  if (!std::ranges::contains(places, outer.file)) return false;
  for (int i = shim; i < std::ssize(seen.programs); ++i) {
    if (!seen.Descends(i, shim) || seen.Descends(i, real)) continue;
    if (seen.programs[i].removes || seen.InServer(i)) return false;
  }
  return true;
}

/// The user may choose the release by a variable. Those that the shim itself sets do not count.
std::set<std::string> VariablesOfShim(const SeenStart& seen, int shim, int real) {
  std::string scripts;
  for (int i = shim; i < real; ++i) {
    const SeenProgram& part = seen.programs[i];
    if (seen.Descends(i, shim) && part.RunsAsScript()) scripts += ContentOfFile(part.file);
  }
  std::set<std::string> names;
  if (scripts.empty()) return names;
  const std::string own = ContentOfFile(seen.programs[shim].file);
  for (const auto& [name, value] : seen.programs[shim].variables) {
    const std::string quoted = RE2::QuoteMeta(name);
    if (RE2::PartialMatch(scripts, R"(\$\{?)" + quoted + R"(\b)") &&
        !RE2::PartialMatch(own, R"(\b)" + quoted + "="))
      names.insert(name);
  }
  return names;
}

}  // namespace

void FoldShims(SeenStart* seen) {
  std::vector<SeenProgram>& programs = seen->programs;
  // From the last one on, so that each is compared with ancestors that are still as they were seen.
  for (int real = static_cast<int>(programs.size()) - 1; real >= 0; --real) {
    int shim = -1;
    for (int at = programs[real].parent; at >= 0; at = programs[at].parent) {
      if (IsShimOf(*seen, at, real)) shim = at;
    }
    if (shim < 0) continue;
    for (int i = shim; i < std::ssize(programs); ++i)
      programs[i].in_shim |= seen->Descends(i, shim) && !seen->Descends(i, real);
    programs[real].read_by_shim = VariablesOfShim(*seen, shim, real);
    programs[real].words = CallOf(programs[shim]);
    programs[real].words.front() = programs[shim].file;
    programs[real].variables = programs[shim].variables;
  }
}

}  // namespace cleave
