// See script_calls.h.
#include "harness/project/script/script_calls.h"

#include <sys/wait.h>

#include <algorithm>

namespace cleave {
namespace {

/// When the caller's script ran the first program that led to the server, such as `go run`.
WatchClock::time_point TimeOfLaunch(const SeenStart& seen, int server, int caller) {
  while (seen.programs[server].parent >= 0 && !seen.Descends(caller, seen.programs[server].parent))
    server = seen.programs[server].parent;
  return seen.programs[server].began;
}

/// An earlier call went to a server that the script has stopped again, or looked for an old one.
bool CallsSeenServer(const SeenStart& seen, int place) {
  const SeenProgram& program = seen.programs[place];
  return std::ranges::any_of(seen.servers, [&](const SeenServer& server) {
    return std::ranges::find_first_of(server.ports, program.called) != server.ports.end() &&
           program.last_call > (program.status.value_or(0) == 0
                                    ? seen.programs[server.program].began
                                    : TimeOfLaunch(seen, server.program, place));
  });
}

bool CameTooEarly(const SeenStart& seen, const SeenProgram& program) {
  return std::ranges::any_of(seen.servers, [&](const SeenServer& server) {
    return std::ranges::find_first_of(server.ports, program.called) != server.ports.end() &&
           program.last_call < seen.programs[server.program].listened;
  });
}

/// Whether the script has made the same call before or after, as it does when it polls.
bool HasTwin(const SeenStart& seen, int place, int begin, int end) {
  const SeenProgram& program = seen.programs[place];
  return std::any_of(seen.programs.begin() + begin, seen.programs.begin() + end,
                     [&](const SeenProgram& other) {
                       return other.words == program.words && other.input == program.input;
                     });
}

/// A script may go on after a failed call without knowing, as behind a pipe. One that asks in a
/// loop knows, and has got its answer elsewhere.
bool IsLostCall(const SeenStart& seen, int place) {
  const SeenProgram& program = seen.programs[place];
  if (!program.status || !WIFEXITED(*program.status)) return false;
  if (HasTwin(seen, place, place + 1, static_cast<int>(seen.programs.size()))) return false;
  return CameTooEarly(seen, program) || !HasTwin(seen, place, 0, place);
}

}  // namespace

ScriptCalls CallsOfScript(const SeenStart& seen) {
  ScriptCalls found;
  std::set<int> suppliers;
  for (int i = 0; i < std::ssize(seen.programs); ++i) {
    if (!seen.InServer(i)) continue;
    for (const auto& [path, file] : seen.programs[i].handed) suppliers.insert(file.writer);
  }
  std::vector<ScriptCall>& calls = found.calls;
  for (int i = 0; i < std::ssize(seen.programs); ++i) {
    const bool copies =
        suppliers.contains(i) && !seen.StartsServer(i) && !seen.FilesFromOtherServers(i).empty();
    if (seen.InServer(i) || !(copies || CallsSeenServer(seen, i))) continue;
    // `go run` removes the program that it has built.
    int caller = i;
    while (seen.programs[caller].is_gone && seen.programs[caller].parent >= 0)
      caller = seen.programs[caller].parent;
    const SeenProgram& program = seen.programs[caller];
    if (seen.StartsServer(caller) || suppliers.contains(i)) {
      found.incomplete = true;
      if (!seen.StartsServer(caller)) found.copier = caller;
    } else if (program.status == 0) {
      if (!calls.empty() && seen.Descends(caller, calls.back().program)) continue;
      const SeenProgram* const last =
          calls.empty() ? nullptr : &seen.programs[calls.back().program];
      const bool polls = last != nullptr && last->words == program.words &&
                         last->input == program.input && last->called == program.called;
      if (polls) calls.pop_back();
      calls.push_back({caller});
    } else if (caller == i && IsLostCall(seen, i)) {
      if (!calls.empty() && seen.Descends(i, calls.back().program)) continue;
      const bool early = CameTooEarly(seen, program);
      calls.push_back({i, 0, early ? ScriptCall::kRefused : ScriptCall::kFailed});
    }
  }
  if (calls.empty()) return found;
  // A longer time was that of a build.
  constexpr int64_t kLongestPause = 12;
  const SeenProgram& first = seen.programs[seen.servers.front().program];
  WatchClock::time_point before = std::max(first.began, first.listened);
  for (ScriptCall& call : calls) {
    const WatchClock::time_point began = seen.programs[call.program].began;
    const int64_t pause = std::chrono::round<std::chrono::seconds>(began - before).count();
    call.pause = std::clamp<int64_t>(pause, 0, kLongestPause);
    before = began;
  }
  return found;
}

}  // namespace cleave
