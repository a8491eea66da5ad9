// Connects a running night to the terminal: its progress, and the signals that stop it.
#pragma once

#include <string>

#include "harness/commands/suite/run_night.h"
#include "harness/commands/suite/stopwatch.h"

namespace cleave {

/// At most one may exist.
class SuiteConsole {
 public:
  /// Catches SIGINT, SIGTERM and SIGHUP, and sets `should_stop` and `on_progress`.
  SuiteConsole(bool quiet, NightOptions* options);
  SuiteConsole(const SuiteConsole&) = delete;
  SuiteConsole& operator=(const SuiteConsole&) = delete;

  /// Writes to standard output, above the line of progress.
  void Print(const std::string& text);
  static bool Interrupted();
  /// After a signal, ends the program by it, as an interrupted run does. Otherwise returns `code`.
  static int Finish(int code);

 private:
  void Show(const NightProgress& progress);

  bool terminal_;
  std::string shown_;
  Stopwatch since_shown_;
};

}  // namespace cleave
