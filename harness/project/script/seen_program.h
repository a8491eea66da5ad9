// What the programs of a start command have done. A process belongs to the program that it has
// executed last, or else to that of its parent.
#pragma once

#include <chrono>
#include <filesystem>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/base/runtime_files.h"

namespace cleave {

using WatchClock = std::chrono::steady_clock;
using VariableValues = std::map<std::string, std::string>;

/// The exit code of a shell, and of wrappers such as env(1), for a program that is missing.
inline constexpr int kCommandNotFound = 127;

/// A file that another program had written, as its reader found it.
struct HandedFile {
  int writer = 0;
  std::optional<std::string> text = {};  // nothing if it is large or binary
  bool is_read = false;                  // and not only written again, as a common log is
};

/// A program was about to make, change or remove a file or a folder.
struct FileEdit {
  enum Found : uint8_t { kNothing, kOfUser, kOfCommand };

  int program = 0;
  std::filesystem::path path = {};  // without links on the way
  Found found = kNothing;
  /// Of kOfCommand, if it is an empty folder or a file that is not too large.
  std::optional<std::string> content = {};
  uint32_t mode = 0;  // of stat(2)
};

struct SeenProgram {
  int parent = -1;  // its place among the programs; -1 for the shell of a line
  size_t line = 0;
  std::vector<std::string> words = {};
  VariableValues variables = {};
  std::filesystem::path folder = {}, executable = {};
  std::filesystem::path file = {};  // that execve(2) got, which may be a script or a link
  WatchClock::time_point began = {}, listened = {}, last_call = {};
  std::optional<int> status = {};  // of wait(2), once its first process has ended
  std::filesystem::path errors = {};  // to which its standard error leads
  std::string input = {};          // the beginning of what it has read from its standard input
  std::set<int> called = {};       // the ports to which it has tried to connect
  std::set<std::filesystem::path> opened = {}, written = {}, made_folders = {};
  std::map<std::filesystem::path, HandedFile> handed = {};
  bool removes = false;                     // it has tried to remove a file that it has not written
  bool is_gone = false;                     // its executable, at the end of the watch
  size_t content = 0;                       // a hash of a server's executable
  bool printed = false;                     // it has written to its standard output or error
  bool in_shim = false;
  std::set<std::string> read_by_shim = {};  // names of variables; see shims.h

  bool RunsAsScript() const {
    std::error_code none;
    return file != executable && !equivalent(file, executable, none);
  }
};

struct SeenServer {
  int program = 0;
  std::set<int> ports = {};      // of TCP, with those of its workers
  std::set<int> processes = {};  // the first one that listens on each port
};

struct SeenStart {
  std::vector<SeenProgram> programs = {};
  std::vector<SeenServer> servers = {};
  std::set<int> unfinished = {};  // programs that are no servers, and may yet have done more
  std::vector<FileEdit> edits = {};  // in order
  std::string output = {};
  std::set<int> chosen_ports = {};  // that a program has asked for; the kernel chose all others
  std::set<int> past_ports = {};    // on which a server has listened at any time
  std::chrono::seconds waited{0};   // in vain, for a port that a program might still have opened
  bool lacked_command = false;  // a child of a shell has found no program to execute

  /// A program also descends from itself.
  bool Descends(int program, int ancestor) const {
    while (program > ancestor) program = programs[program].parent;
    return program == ancestor;
  }
  /// The place among the servers of the one to which the program belongs.
  std::optional<size_t> ServerOf(int program) const {
    for (size_t i = 0; i < servers.size(); ++i) {
      if (Descends(program, servers[i].program)) return i;
    }
    return std::nullopt;
  }
  bool InServer(int program) const { return ServerOf(program).has_value(); }
  /// The files that it has read, and that a server other than its own had written.
  std::set<std::filesystem::path> FilesFromOtherServers(int program) const {
    std::set<std::filesystem::path> files;
    for (const auto& [path, file] : programs[program].handed) {
      if (IsFileOfRuntime(path.native())) continue;
      if (file.is_read && InServer(file.writer) && ServerOf(file.writer) != ServerOf(program))
        files.insert(path);
    }
    return files;
  }
  bool StartsServer(int program) const {
    for (const SeenServer& server : servers) {
      if (Descends(server.program, program)) return true;
    }
    return false;
  }
};

}  // namespace cleave
