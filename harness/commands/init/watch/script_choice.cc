// A run without the servers' data is preferred. It also tests the first start, and it suits a store
// that keeps nothing on disk.
#include "harness/commands/init/watch/script_choice.h"

#include <re2/re2.h>

#include <algorithm>

#include "harness/base/folders.h"
#include "harness/base/format.h"
#include "harness/base/suggest.h"
#include "harness/project/script/script_calls.h"
#include "harness/project/script/script_secrets.h"

namespace cleave {
namespace {

/// As `env` and `nohup` do.
bool OnlyRunsItsArguments(const SeenStart& seen, int place) {
  const SeenProgram& program = seen.programs[place];
  return std::ranges::any_of(seen.servers, [&](const SeenServer& server) {
    return seen.Descends(server.program, place) && SourcesOfProgram(program).empty() &&
           !std::ranges::search(program.words, seen.programs[server.program].words).empty();
  });
}

/// Any other program may build the server, if not now, then after the user's next edit.
bool OnlyStartsServers(const SeenStart& seen) {
  for (int i = 0; i < std::ssize(seen.programs); ++i) {
    const SeenProgram& program = seen.programs[i];
    const auto is_prepared = [&](const auto& file) { return !seen.InServer(file.second.writer); };
    if (seen.InServer(i)) {
      if (std::ranges::any_of(program.handed, is_prepared) || !program.input.empty()) return false;
    } else if (program.parent >= 0 && !program.in_shim && !OnlyRunsItsArguments(seen, i)) {
      return false;
    }
  }
  return true;
}

/// Servers that find each other through such a file may start without it, each as its own cluster.
/// Elsewhere, runtimes read each other's files. "" if there is none.
std::string FileThatServersShare(const SeenStart& seen) {
  const std::filesystem::path project = std::filesystem::current_path();
  for (int i = 0; i < std::ssize(seen.programs); ++i) {
    if (!seen.InServer(i)) continue;
    for (const std::filesystem::path& file : seen.FilesFromOtherServers(i)) {
      if (LiesIn(file, project.native())) return file.lexically_relative(project);
    }
  }
  return "";
}

/// A long token that the user has written nowhere is probably an id that a server has invented.
bool HasUnknownToken(const SeenProgram& program, const std::string& known) {
  static const RE2 kToken("([[:alnum:]]{8,})");
  const std::string text = Join({program.words.begin() + 1, program.words.end()}) + program.input;
  re2::StringPiece rest(text);
  for (std::string token; RE2::FindAndConsume(&rest, kToken, &token);) {
    if (RE2::PartialMatch(token, R"(\d.*\D|\d{8})") && !known.contains(token)) return true;
  }
  return false;
}

bool CallsDependOnData(const SeenStart& seen, const WatchedLines& watched,
                       const ScriptCalls& found) {
  std::string known = Join(watched.lines);
  for (const auto& [name, value] : seen.programs.front().variables) known += " " + value;
  for (int i = 0; i < std::ssize(seen.programs); ++i) {
    if (seen.StartsServer(i)) known += SourcesOfProgram(seen.programs[i]);
  }
  return found.incomplete || std::ranges::any_of(found.calls, [&](const ScriptCall& call) {
           return !seen.FilesFromOtherServers(call.program).empty() ||
                  HasUnknownToken(seen.programs[call.program], known);
         });
}

}  // namespace

std::vector<std::optional<StartScript>> WaysToStart(const SeenStart& seen,
                                                    const WatchedLines& watched,
                                                    bool repeats_calls) {
  if (!watched.can_serve) return {std::nullopt};
  std::optional<StartScript> fresh = StartScript{watched.lines, false, repeats_calls};
  if (OnlyStartsServers(seen)) fresh.reset();
  const StartScript kept = {watched.lines, true, repeats_calls};
  const ScriptCalls found = CallsOfScript(seen);
  if (repeats_calls && CallsDependOnData(seen, watched, found)) return {kept, fresh};
  if (!FileThatServersShare(seen).empty()) return {kept, fresh};
  bool may_need_data = found.incomplete || !found.calls.empty();
  for (int i = 0; i < std::ssize(seen.programs); ++i)
    may_need_data |= !seen.FilesFromOtherServers(i).empty();
  // Such an edit cannot be undone, or is one of old data, without which a script may do more.
  for (const FileEdit& edit : seen.edits) {
    may_need_data |=
        fresh && edit.found != FileEdit::kNothing && !edit.content && seen.InServer(edit.program);
  }
  if (!may_need_data) return {fresh};
  return {fresh, kept};
}

std::string NoteOnSharedFile(const SeenStart& seen) {
  const std::string file = FileThatServersShare(seen);
  if (file.empty()) return "";
  return "a server has read " + file + ", which another one had written. In a run, each node has " +
         R"(its own. If they must share it, move it from "data_paths" to "shared_paths".)";
}

std::string NoteOnScript(const SeenStart& seen, const StartScript& script) {
  const bool incomplete = script.repeats_calls && CallsOfScript(seen).incomplete;
  const std::string unrepeated =
      " A run cannot repeat the calls of a program that also starts servers or writes their "
      "files. ";
  if (script.keeps_data) {
    return Format(
        "each run restarts the servers from the data that your command has left.{}",
        incomplete ? unrepeated + "If those set something only in memory, give them with --setup."
                   : "");
  }
  if (!incomplete) return "";
  return Format(
      "each run starts the servers without data.{}If those form the cluster, give them with "
      "--setup.",
      unrepeated);
}

}  // namespace cleave
