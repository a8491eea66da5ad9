// See launchers.h.
#include "harness/project/script/launchers.h"

#include <re2/re2.h>

#include "harness/base/format.h"
#include "reports/facts.h"

namespace cleave {
namespace {

std::vector<std::string> WithoutFirstOptions(const std::vector<std::string>& words,
                                             const FirstOptions& first) {
  std::vector<std::string> later;
  for (size_t i = 0; i < words.size();) {
    const size_t left_out = WordsOfFirstOption(first, words, i);
    if (left_out == 0) later.push_back(words[i]);
    i += std::max<size_t>(left_out, 1);
  }
  return later;
}

/// Lines after which the shell has become the program. `wrapper` is a command that runs another.
std::string LinesOfProgram(const ScriptProgram& program, const FirstOptions& left_out,
                           std::vector<std::string> wrapper = {}) {
  static const RE2 kOfShell("_|PWD|OLDPWD|SHLVL|SHELLOPTS|BASHOPTS|BASH_FUNC_.*|E?UID|PPID");
  static const RE2 kExportable(R"([A-Za-z_]\w*)");
  std::string lines = CommandLine({"cd", program.folder}) + " || exit\n";
  // `ps` shows arguments to every user, so `env` gets only the variables that bash cannot set.
  for (const std::string& variable : WithoutFirstOptions(program.variables, left_out)) {
    if (RE2::FullMatch(NameOfOption(variable), kOfShell)) continue;
    if (RE2::FullMatch(NameOfOption(variable), kExportable)) {
      lines += CommandLine({"export", variable}) + "\n";
    } else {
      wrapper.insert(wrapper.end(), {"/usr/bin/env", variable});
    }
  }
  const std::vector<std::string> arguments(program.words.begin() + 1, program.words.end());
  if (wrapper.empty()) wrapper = {"-a", program.words.front()};
  lines += Format("exec {} {} {}", CommandLine(wrapper), CommandLine({program.file}),
                  CommandLine(WithoutFirstOptions(arguments, left_out)));
  if (!program.input.empty())
    lines += Format(" < <({})", CommandLine({"printf", "%s", program.input}));
  return lines + "\n";
}

/// For a call that may fail or hang. The pauses and the limit of each try are seconds.
std::string ThreeTries(const ScriptProgram& call, const std::string& pauses,
                       const std::string& limit, const std::string& excuse) {
  return Format("for pause in {}; do sleep $pause; ({}) >&2 && break; done || {} >&2\n", pauses,
                LinesOfProgram(call, {}, {"/usr/bin/timeout", "-k", "1", limit}),
                CommandLine({"echo", excuse}));
}

}  // namespace

std::string LauncherOfServer(const ScriptProgram& server, const FirstOptions& first) {
  const std::string start = Format("if [ \"$1\" ]; then\n{}else\n{}fi\n",
                                   LinesOfProgram(server, {}), LinesOfProgram(server, first));
  return server.detaches ? Format("({}){}\n", start, kAwaitDetached) : start;
}

std::string LauncherOfCalls(const std::vector<ScriptProgram>& calls, bool keeps_data) {
  std::string lines;
  for (const ScriptProgram& call : calls) {
    if (keeps_data) {
      // The call restores what a server keeps only in memory. It may fail if the rest is there.
      lines += ThreeTries(call, "0 0.3 1", "5",
                          "That failure is harmless if the kept data has the effect of the call.");
    } else if (call.failed) {
      // It may start a JVM, but all tries must fit into the time of a start.
      lines += Format("sleep {}; {}", call.pause,
                      ThreeTries(call, "0 1 1", "20", "That call has failed in the script too."));
    } else {
      // A call that comes too early may be refused and yet exit with 0, so the pauses are kept.
      lines += Format("sleep {}; until ({}) >&2; do sleep 1; done\n", call.pause,
                      LinesOfProgram(call, {}));
    }
  }
  return lines + "exec \"$@\"\n";
}

}  // namespace cleave
