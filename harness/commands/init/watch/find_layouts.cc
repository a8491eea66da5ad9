// Each server that listens becomes a node. If the user has given a line for each port, the lines'
// own programs are a second choice, because a server may work only on a node or behind its script.
#include "harness/commands/init/watch/find_layouts.h"

#include <re2/re2.h>

#include <algorithm>
#include <fstream>
#include <iostream>

#include "harness/base/folders.h"
#include "harness/base/format.h"
#include "harness/base/read_file.h"
#include "harness/base/suggest.h"
#include "harness/base/user_text.h"
#include "harness/base/words.h"
#include "harness/commands/init/stack/procfile.h"
#include "harness/commands/init/watch/script_choice.h"
#include "harness/commands/init/watch/shims.h"
#include "harness/commands/init/watch/transcript.h"
#include "harness/project/build/code_files.h"
#include "harness/project/script/script_calls.h"
#include "targets/described/dot_env.h"
#include "targets/described/private_fields.h"

namespace cleave {
namespace {

/// These names only choose the advice for a command that gives Cleave no server.
constexpr const char* kContainerTools = R"((?:docker|podman|nerdctl)(?:-compose)?(?:[\s:]|$))";
constexpr const char* kAboutContainers =
    "`init` cannot watch servers in containers. Give --start the server's own command, or start "
    "the containers yourself and test them with --cluster: see docs/clusters.md";

/// Only servers become nodes. A test without the workers of an application would pass too easily.
void RequireNoWorkers(const SeenStart& seen, const std::filesystem::path& procfile) {
  std::set<size_t> workers;
  for (const SeenProgram& program : seen.programs) {
    if (program.parent >= 0 && !program.status) workers.insert(program.line);
  }
  for (const SeenServer& server : seen.servers) workers.erase(seen.programs[server.program].line);
  if (workers.empty()) return;
  throw UsageError(
      Format("{}: {} keeps running but listens on no port, so it is no server of a store. Leave "
             "out --write, --read and --client, and `init` gives each line a role",
             procfile.string(), ReadProcfile(procfile).names.at(*workers.begin())));
}

/// A run keeps a server's output in a log of its own, so a single command needs no such folder.
void DropOutputToMissingFolder(std::string* line) {
  static const RE2 kOutput(R"(\s[12&]?>>?\s*([\w./-]+)/[^\s&/]+)");
  std::string folder;
  std::error_code none;
  if (RE2::PartialMatch(*line, R"([;\n|]|&\s*[^>\d\s])")) return;
  while (RE2::PartialMatch(*line, kOutput, &folder) && !std::filesystem::exists(folder, none)) {
    RE2::Replace(line, kOutput, "");
  }
}

std::vector<int> PortsInAddresses(const std::string& line) {
  static const RE2 kAddress(
      R"((?:(?:localhost|127\.[\d.]+|0\.0\.0\.0|\[::1\])[: ]| :)(\d{2,5})\b)");
  std::vector<int> ports;
  re2::StringPiece rest(line);
  for (int port = 0; RE2::FindAndConsume(&rest, kAddress, &port);) ports.push_back(port);
  return ports;
}

bool NamesPort(const std::string& text, int port) {
  return RE2::PartialMatch(text, Format("(^|\\D){}($|\\D)", port));
}

/// The ports of a server that the user has named.
std::vector<int> NamedPorts(const SeenServer& server, const ReadmeCommands& commands) {
  std::vector<int> named;
  for (const int port : server.ports) {
    const bool given = std::ranges::contains(commands.ports, port);
    const std::string clients =
        Format("{}, {}, {}", commands.write, commands.read, commands.client);
    if (commands.ports.empty() ? NamesPort(clients, port) : given) named.push_back(port);
  }
  return named;
}

/// Servers of one kind number their ports alike. The experiment with clients tests this choice.
int PortOfClients(const SeenServer& server, const SeenStart& seen, const ReadmeCommands& commands) {
  if (const auto own = NamedPorts(server, commands); !own.empty()) return own.front();
  for (const SeenServer& other : seen.servers) {
    const std::vector<int> named = NamedPorts(other, commands);
    if (named.empty() || other.ports.size() != server.ports.size()) continue;
    return *std::next(server.ports.begin(),
                      std::distance(other.ports.begin(), other.ports.find(named.front())));
  }
  return *server.ports.begin();
}

/// Its arguments, and the small files of the user's that it has read, such as a list of peers.
std::string WhatServerWasTold(const SeenProgram& program) {
  constexpr uintmax_t kLargestConfiguration = 64 << 10;
  std::string text = Join(program.words);
  for (const std::filesystem::path& path : program.opened) {
    if (program.handed.contains(path)) {
      text += "\n" + program.handed.at(path).text.value_or("");
    } else if (std::error_code none; !program.written.contains(path) && !HasEndingOfCode(path) &&
                                     is_regular_file(path, none) &&
                                     file_size(path, none) <= kLargestConfiguration &&
                                     LiesIn(path, std::filesystem::current_path().native())) {
      text += "\n" + ContentOfFile(path);
    }
  }
  return text;
}

/// Whether a later server turns to the first one, which has not been told of it. A trial without
/// an order could then succeed by luck.
bool JoinsFirstServer(const SeenStart& seen) {
  const SeenProgram& first = seen.programs[seen.servers.front().program];
  std::string told = WhatServerWasTold(first);
  // A call to several servers introduces them to each other.
  for (const ScriptCall& call : CallsOfScript(seen).calls) {
    const std::set<int>& called = seen.programs[call.program].called;
    if (called.size() >= seen.servers.size()) told += DumpJson(called);
  }
  return std::any_of(seen.servers.begin() + 1, seen.servers.end(), [&](const SeenServer& server) {
    const SeenProgram& later = seen.programs[server.program];
    // Peers whose commands are alike, and that start together, call each other.
    const bool are_peers = later.words.size() == first.words.size() &&
                           later.variables.size() == first.variables.size() &&
                           later.began < first.listened;
    const auto is_known = [&](int port) {
      return NamesPort(told, port) || (are_peers && first.called.contains(port));
    };
    const auto is_asked = [&](int port) {
      return later.called.contains(port) ||
             (later.words.size() != first.words.size() && NamesPort(Join(later.words), port));
    };
    return std::ranges::none_of(server.ports, is_known) &&
           std::ranges::any_of(seen.servers.front().ports, is_asked);
  });
}

bool AwaitsEachServer(const SeenStart& seen) {
  const auto overlap = [&](const SeenServer& one, const SeenServer& next) {
    return seen.programs[next.program].began < seen.programs[one.program].listened;
  };
  return seen.servers.size() > 1 &&
         std::ranges::adjacent_find(seen.servers, overlap) == seen.servers.end();
}

std::set<int> InseparablePorts(const SeenStart& seen, const ReadmeCommands& commands) {
  for (const SeenServer& server : seen.servers) {
    const bool several = seen.servers.size() == 1 || server.processes.size() > 1 ||
                         NamedPorts(server, commands).size() > 1;
    if (several && server.ports.size() > 1) return server.ports;
  }
  return {};
}

StoreLayout LayoutOfServers(const SeenStart& seen, const ReadmeCommands& commands,
                            const WatchedLines& watched, const std::optional<StartScript>& script) {
  std::vector<ChosenProgram> nodes;
  for (const SeenServer& server : seen.servers) {
    nodes.push_back({server.program, PortOfClients(server, seen, commands)});
  }
  StoreLayout layout =
      TranscribeStart(seen, nodes, watched.lines, commands.setup, script.has_value());
  // One port may stand for all servers of its kind, but a list of ports is complete.
  const auto is_listed = [&](const NodeLayout& node) {
    return std::ranges::contains(commands.ports, node.port);
  };
  if (std::ranges::count_if(layout.nodes, is_listed) > 1) {
    for (NodeLayout& node : layout.nodes) node.has_clients = is_listed(node);
    GroupNodesWithClients(&layout.nodes);
  }
  layout.in_order = JoinsFirstServer(seen) || watched.lead.count() > 0;
  layout.inseparable = InseparablePorts(seen, commands);
  if (const std::string note = NoteOnSharedFile(seen); !note.empty()) layout.notes.push_back(note);
  if (!script) return layout;
  layout.script = script;
  if (script->keeps_data) layout.in_order = AwaitsEachServer(seen);
  layout.needs_dot_env = !watched.variables.empty();
  for (const FileEdit& edit : seen.edits) {
    if (!seen.InServer(edit.program)) layout.made.insert(edit.path);
  }
  if (const std::string note = NoteOnScript(seen, *script); !note.empty())
    layout.notes.push_back(note);
  return layout;
}

/// The program that each line has run for its port. Empty if the lines do not match the ports.
std::vector<ChosenProgram> ProgramsOfLines(const SeenStart& seen, const std::vector<int>& ports,
                                           size_t lines) {
  if (ports.size() != lines) return {};
  std::map<size_t, int> chosen;
  std::set<size_t> serving;
  for (int i = 0; i < std::ssize(seen.programs); ++i) {
    const SeenProgram& program = seen.programs[i];
    if (program.parent < 0 || seen.programs[program.parent].parent >= 0) continue;
    if (!serving.contains(program.line)) chosen[program.line] = i;
    for (const SeenServer& server : seen.servers) {
      if (seen.Descends(server.program, i) && !serving.insert(program.line).second) return {};
    }
  }
  std::vector<ChosenProgram> nodes;
  if (chosen.size() != lines) return nodes;
  for (const auto& [line, program] : chosen) nodes.push_back({program, ports[line]});
  return nodes;
}

/// A line may prepare something for its program. Then the node runs all of it, unless it removes.
void UseWholeLines(const SeenStart& seen, const std::vector<ChosenProgram>& chosen,
                   const WatchedLines& watched, StoreLayout* layout) {
  for (size_t line = 0; line < chosen.size(); ++line) {
    bool prepares = false, removes = false;
    for (int i = 0; i < chosen[line].program; ++i) {
      const SeenProgram& program = seen.programs[i];
      prepares |= program.line == line && program.parent >= 0;
      removes |= program.line == line && program.removes;
    }
    if (!prepares || removes) continue;
    std::string text = watched.lines[line];
    RE2::GlobalReplace(&text, R"(\$(\{\w+\}))", "${\\1}");
    NodeLayout& node = layout->nodes[line];
    node.words = {"bash", "-c", text + "\nwait"};
    node.folder.clear();
  }
}

}  // namespace

WatchedLines LinesToWatch(const ReadmeCommands& commands) {
  const bool listed = commands.procfile.empty();
  WatchedLines watched = {listed ? commands.starts : ReadProcfile(commands.procfile).commands,
                          commands.ports};
  watched.files = {std::filesystem::current_path(), HomeOfUser()};
  if (!listed) watched.variables = DotEnvOfProject();
  std::vector<std::string>& lines = watched.lines;
  if (watched.ports.empty())
    watched.ports = PortsInAddresses(Format("{}, {}, {}, {}, {}", commands.write, commands.read,
                                            commands.remove, commands.status, commands.client));
  if (lines.size() == 1 && !commands.ports.empty() &&
      RE2::PartialMatch(lines[0], R"((^|[^$])\{(port|id|node)\}|\$\{?PORT\b)")) {
    lines.resize(commands.ports.size(), std::string(lines[0]));
  }
  const bool has_ports = lines.size() == commands.ports.size();
  for (size_t i = 0; i < lines.size(); ++i) {
    std::string& line = lines[i];
    RE2::Replace(&line, R"(^\s*\$\s)", "");  // the prompt in a README
    if (RE2::PartialMatch(line, std::string(R"(^\s*(sudo\s+)?)") + kContainerTools))
      throw UsageError(kAboutContainers);
    if (!has_ports && RE2::PartialMatch(line, R"((^|[^${])\{(port|id|node)\})"))
      throw UsageError(
          "a command with {port}, {id} or {node} needs --ports, with one for each node");
    // The runners of Procfiles count from 5000 in steps of 100.
    const std::string port = std::to_string(has_ports ? commands.ports[i] : 5000 + 100 * i);
    const std::string id = std::to_string(i + 1);
    for (const auto& [name, value] :
         VariableValues{{"port", port}, {"id", id}, {"node", "n" + id}}) {
      RE2::GlobalReplace(&line, R"((^|[^${])\{)" + name + R"(\})", "\\1" + value);
    }
    if (has_ports && RE2::PartialMatch(line, R"((^|[^${])\{[a-z][\w.]*\})"))
      watched.can_serve = false;
    DropOutputToMissingFolder(&line);
    RE2::GlobalReplace(&line, R"(^\{dir\}/)", "./");
    RE2::GlobalReplace(&line, R"(^\{home\}/)", "~/");
    if (!listed || (has_ports && RE2::PartialMatch(line, R"(\$\{?PORT\b)")))
      line.insert(0, Format("export PORT={}; ", port));
  }
  return watched;
}

std::vector<StoreLayout> FindLayouts(const ReadmeCommands& commands, WatchedLines watched,
                                     const std::filesystem::path& scratch) {
  std::cout << "Running your command, to see which servers it starts." << std::endl;
  SeenStart seen = WatchStart(&watched, scratch);
  FoldShims(&seen);
  const auto of_lines = ProgramsOfLines(seen, commands.ports, watched.lines.size());
  const auto is_of_line = [&](int program) {
    return std::ranges::contains(of_lines, program, &ChosenProgram::program);
  };
  if (seen.servers.empty()) {
    std::string named = seen.output;
    for (const SeenProgram& program : seen.programs) named += " " + program.words.front();
    if (RE2::PartialMatch(named, kContainerTools)) throw UsageError(kAboutContainers);
  }
  const auto is_open = [&seen](int port) { return seen.past_ports.contains(port); };
  const bool serves = !seen.servers.empty() && std::ranges::all_of(watched.ports, is_open);
  if (serves && !commands.procfile.empty() && of_lines.empty())
    RequireNoWorkers(seen, commands.procfile);

  std::vector<StoreLayout> layouts;
  if (CheckStarted(seen, watched)) {
    for (const auto& script : WaysToStart(seen, watched, commands.setup.empty()))
      layouts.push_back(LayoutOfServers(seen, commands, watched, script));
    const bool direct = std::ranges::all_of(seen.servers, is_of_line, &SeenServer::program);
    if (of_lines.empty() || (direct && watched.can_serve)) return layouts;
  }
  StoreLayout typed = TranscribeStart(seen, of_lines, watched.lines, commands.setup);
  UseWholeLines(seen, of_lines, watched, &typed);
  typed.in_order = watched.lead.count() > 0 || (!seen.servers.empty() && JoinsFirstServer(seen));
  typed.inseparable = InseparablePorts(seen, commands);
  typed.notes.emplace_back(
      "each node runs its command as you gave it, also at a restart. So that command must start "
      "only one server, and remove no data.");
  if (!of_lines.empty()) layouts.push_back(typed);
  if (!layouts.empty()) return layouts;
  throw UsageError(CheckStarted(seen, watched).error_or(""));
}

}  // namespace cleave
