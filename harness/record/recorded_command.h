// What a run records of a user's commands: see docs/reference/own-commands.md.
#pragma once

#include <string>
#include <vector>

#include "harness/history/faults/fault_spans.h"
#include "harness/history/history.h"
#include "harness/record/request/test_options.h"

namespace cleave {

/// The function of the operations, which return how often a node has answered.
inline constexpr char kExchange[] = "exchange";
/// The mark at the end of each start of a command.
inline constexpr char kCommandMark[] = "command";
inline constexpr char kCommandsLog[] = "commands.log";
inline constexpr char kCommandFailed[] = "command-failed", kCheckFailed[] = "check-failed";

struct RecordedCommand {
  enum Role : uint8_t { kSetup, kRun, kCheck };
  /// Of its start.
  enum Moment : uint8_t { kBeforeFaults, kDuringFaults, kAfterFaults, kAfterRestart };

  Role role = kRun;
  Moment moment = kDuringFaults;
  std::string line = {};  // its beginning, without secrets
  int64_t began = 0;      // nanoseconds on the history's clock
  int code = -1;          // -1: a signal ended it
  int signal = 0;
  bool stopped = false;   // by Cleave, so that its code says nothing
  uint64_t answers = 0;   // that it got from the store
  std::string said = {};  // its last lines, unless all went well

  bool Succeeded() const { return !stopped && code == 0; }
  bool Failed() const { return !stopped && code != 0; }
  /// By the codes of the shell.
  bool IsMissing() const { return !stopped && (code == 126 || code == 127); }
  /// The signal that ended it, also if a shell reports that as a code; otherwise 0 or less.
  int Signal() const;
  /// No fault explains that. An abort is different, because some programs end so on any error.
  bool HadMemoryError() const;
  /// Whether a check has said no. Most programs also exit with 1 if they cannot connect, so one
  /// that usually `asks_store` must have had an answer.
  bool Refutes(bool asks_store) const;

  std::string Option() const;   // "--run"
  std::string Subject() const;  // "--run `pgbench -T 60`"
  std::string Ending() const;   // "exited with 1"
  /// ":\n" and what it said, or "".
  std::string Quote() const { return said.empty() ? "" : ":\n" + said; }

  Json ToJson() const;
  static RecordedCommand FromJson(const Json& json);
};

const std::string& LineOf(RecordedCommand::Role role, const TestOptions& options);

/// A start of a command, with the moment of the mark at its end.
struct MarkedCommand : RecordedCommand {
  FaultMoment at;
};
/// In their order. Empty unless the workload was a user's commands.
std::vector<MarkedCommand> CommandsOf(const History& history);

/// Whether the operations are looks at the traffic of commands. Then their durations are no
/// latencies, and their number is no throughput.
bool HasExchanges(const History& history);
/// About how often the store has answered --run, until this time.
uint64_t AnswersInHistory(const History& history, int64_t until = INT64_MAX);

}  // namespace cleave
