// Says what a held system call is about to do: to which file of the data directory, or on which
// socket. It reads /proc and the caller's memory, and never asks the node's disk.
#pragma once

#include <chrono>
#include <filesystem>
#include <string>
#include <unordered_map>
#include <unordered_set>

#include "harness/base/format.h"
#include "harness/cluster/calls/node_calls.h"
#include "harness/run/nodes/private_files.h"

namespace cleave {

struct SeenCall {
  std::string_view kind = {};  // one of kFileCalls and kSocketCalls
  std::string path = {};       // below the data directory; or "tcp:2379"
  std::string to = {};         // the new name of a rename or a link
  std::string file = {};       // `path`, masked
  bool socket = false;
  pid_t process = 0;

  std::string Masked() const { return Format("{} {}", kind, file); }
  std::string Real() const {
    return Format("{} {}{}", kind, path, to.empty() ? "" : Format(" to {}", to));
  }
};

/// A copy of a descriptor of another process; -1 if that fails.
ScopedFd DescriptorOfProcess(pid_t process, int descriptor);

/// Each held call costs two switches of context, so a run holds no more than its faults need.
enum class WatchedCalls {
  kAll,
  kLogs,    // those that may write a line of a log
  kOutput,  // the same, but only to standard output and standard error
};

/// For one thread.
class CallReader {
 public:
  /// Adds the rules that hold the calls.
  CallReader(const std::filesystem::path& data_directory, NodeCalls& calls, WatchedCalls watched);

  /// Nothing for a call on anything else. Notes uses that hide later calls. Without
  /// `exact_sockets`, a send may get the port of a socket that had its descriptor a moment ago.
  std::optional<SeenCall> Read(const HeldCall& call, bool exact_sockets);
  /// The same call as one of the kind kLogCall, if it writes lines of a log. Its `path` has them.
  std::optional<SeenCall> AsLogLine(const HeldCall& call, const std::optional<SeenCall>& seen);
  /// For when AsLogLine has not seen all calls.
  void ForgetBegunLines() { begun_.clear(); }

 private:
  /// A descriptor that is no file of the data directory. Most writes go to such a one, and to ask
  /// /proc about it costs more than to hold the call.
  struct Elsewhere {
    std::chrono::steady_clock::time_point until;
    std::optional<SeenCall> seen;
  };

  std::optional<SeenCall> OnDescriptor(const HeldCall& call, int descriptor, SeenCall seen,
                                       bool exact_sockets);
  std::optional<SeenCall> OnFile(const HeldCall& call, SeenCall seen);
  std::string Link(const HeldCall& call, int descriptor) const;
  std::string PathIn(const HeldCall& call, int folder, int argument) const;
  std::string MappedAt(const HeldCall& call) const;
  /// "" if the path is not on the node's disk.
  std::string Below(std::string path) const;
  std::optional<SeenCall> OnSocket(const HeldCall& call, const std::string& link);
  pid_t ProcessOf(pid_t thread);

  NodeCalls& calls_;
  std::vector<std::string> roots_;  // the data directory as it was named, and without links
  std::optional<ViewRecord> view_;
  std::unordered_map<pid_t, pid_t> processes_;            // of threads
  std::unordered_map<std::string, std::string> sockets_;  // by their links; "": not of the network
  std::unordered_map<uint64_t, Elsewhere> elsewhere_;     // by process and descriptor
  std::unordered_map<uint64_t, std::string> begun_;       // lines, by thread and descriptor
  std::unordered_set<pid_t> opening_;                     // threads whose last call was an open
};

}  // namespace cleave
