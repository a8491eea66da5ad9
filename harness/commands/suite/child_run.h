// Runs one `cleave test` as a child process with a deadline, so that a hang or a crash costs only
// this run. The child dies with the thread that started it.
#pragma once

#include <atomic>
#include <map>
#include <optional>
#include <string>

#include "harness/commands/suite/night_directory.h"
#include "harness/commands/suite/suite.h"

namespace cleave {

/// The exit code by which a child tells its suite that a signal has killed its controller.
inline constexpr int kCrashedChild = 253;

/// What a child must know beside the options of its test. It gets this after kOrderOption, which
/// the help does not show.
struct RunOrder {
  std::optional<double> search_seconds = {};  // that are left, if the run belongs to a search
  int64_t haste = 0;                          // see HasteOfAudits; 0: none
  std::vector<std::string> ends_at = {};      // see Plan, also for the next three
  std::map<std::string, std::string> replaced_files = {};
  bool accepts_failures = false, ends_if_slow = false;
  int parent = 0;  // RunChild sets it: see DieWithSuite

  std::string ToText() const;
  /// Throws UsageError.
  static RunOrder FromText(const std::string& text);
};
/// Its values are the child's store and the order. JSON cannot hold every path.
inline constexpr char kOrderOption[] = "--suite-order";

struct ChildRun {
  const SuiteTest* test = nullptr;
  uint64_t seed = 0;
  std::string directory;  // where its files end up, relative to the night
  Redactor redact;
  std::vector<std::string> explored = {};  // see ExploredRun::words
  std::string anomaly = {};                // the one to shrink; "": the run's worst
  size_t number = 0;                       // of `anomaly`: see SeenAnomaly
  RunOrder order = {};
};

/// The folder of the only run in a child's store; empty if it has none.
std::filesystem::path RunInStore(const std::filesystem::path& store);

/// Blocks until the run is over; several threads may call it. If an earlier call was killed after
/// the run had its verdict, returns this verdict without a new run, or an error if it cannot be
/// read. Returns nothing if `stop` ended the run before it found a violation. Throws if the disk is
/// full. In these two cases the run's files are removed.
std::optional<RunAttempt> RunChild(const ChildRun& run, const NightDirectory& night,
                                   const std::atomic<bool>& stop);

/// Words that follow "1 run", for the child with this ChildRun::directory: "whose store has not
/// recovered yet".
std::string WhatChildDoes(const std::string& directory, const NightDirectory& night);
/// " (waits for n2: see --recovery-time)" once that child has said so, and otherwise "".
std::string NoteOnRecovery(const std::string& directory, const NightDirectory& night);
bool StartsStore(const std::string& directory, const NightDirectory& night);
/// Whether that child has healed its faults, and waits for the store to recover or to agree.
bool AwaitsStore(const std::string& directory, const NightDirectory& night);

/// Runs `cleave shrink` on a finished run. Returns its shrink.json, or only a "summary" of what
/// went wrong; null if `stop` ended it without a result.
Json ShrinkChild(const ChildRun& run, double budget, int jobs, const NightDirectory& night,
                 const std::atomic<bool>& stop);

/// The child's side: asks the kernel to kill this process when the suite dies.
void DieWithSuite(int suite_pid);

}  // namespace cleave
