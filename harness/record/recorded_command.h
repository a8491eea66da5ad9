// What a run records of a user's commands: see docs/reference/own-commands.md.
#pragma once

#include <string>
#include <vector>

#include "harness/history/exchanges.h"
#include "harness/history/faults/fault_spans.h"
#include "harness/history/history.h"
#include "harness/record/met_request.h"
#include "harness/record/request/test_options.h"

namespace cleave {

inline constexpr char kCommandsLog[] = "commands.log";
inline constexpr char kCommandFailed[] = "command-failed", kCheckFailed[] = "check-failed";

struct RecordedCommand {
  enum Role : uint8_t { kSetup, kRun, kCheck };
  /// Of its start.
  enum Moment : uint8_t { kBeforeFaults, kDuringFaults, kAfterFaults, kAfterRestart };
  /// Why Cleave has stopped it: as --endless allows, after --recovery-time, or with the whole run.
  enum Stop : uint8_t { kPlanned, kOverdue, kCutShort };

  Role role = kRun;
  Moment moment = kDuringFaults;
  std::string line = {};  // its beginning, without secrets
  int64_t began = 0;      // nanoseconds on the history's clock
  int code = -1;          // -1: a signal ended it
  int signal = 0;
  bool stopped = false;  // by Cleave, so that its code says nothing
  Stop stop = kPlanned;
  uint64_t answers = 0;        // that it got from the store
  int64_t connected = 0;       // when it opened the newest connection on which it got any
  std::string said = {};       // its last lines, unless all went well
  std::string assertion = {};  // the first one that has failed in it
  std::string doubt = {};      // why the code 0 would be no pass
  uint64_t met = 0;            // how many of its requests faults have met
  std::vector<MetRequest> requests = {};  // the last ones of them; with texts only if it has failed

  /// The one classification of an end, for every role and target.
  enum End : uint8_t {
    kPassed,
    kUnclear,  // It has exited with 0, but there is a doubt.
    kStopped,
    kMissing,   // by the codes of the shell
    kTryAgain,  // the code 75, which is EX_TEMPFAIL
    kKilled,    // by a signal from elsewhere
    kError,     // any other code
    kCrashed,   // an abort, a memory error or the like
    kAssertionFailed,
  };
  End HowItEnded() const;

  bool Succeeded() const { return HowItEnded() == kPassed; }
  bool Failed() const { return HowItEnded() > kStopped; }
  bool IsMissing() const { return HowItEnded() == kMissing; }
  /// It has failed in a way that no fault excuses.
  bool Inexcusable() const { return HowItEnded() >= kCrashed; }
  /// Whether a check has said no. Most programs also fail if they cannot connect, so one that
  /// usually `asks_store` must have had an answer.
  bool Refutes(bool asks_store) const;
  /// The signal that ended it, also if a shell reports that as a code; otherwise 0.
  int Signal() const;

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

/// About how often the store has answered --run, until this time.
uint64_t AnswersInHistory(const History& history, int64_t until = INT64_MAX);

}  // namespace cleave
