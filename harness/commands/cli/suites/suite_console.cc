// See suite_console.h.
#include "harness/commands/cli/suites/suite_console.h"

#include <atomic>
#include <cmath>
#include <csignal>
#include <cstdio>
#include <iostream>
#include <map>

#include "harness/base/format.h"
#include "harness/base/screen_size.h"
#include "harness/base/visible_text.h"
#include "harness/base/words.h"
#include "reports/html.h"

namespace cleave {
namespace {

std::atomic<int> suite_signal = 0;

void NoteSuiteSignal(int signal) { suite_signal = signal; }

/// Not through std::cerr, which would escape the control characters: see GuardTerminal.
void ReplaceProgressLine(const std::string& line) {
  std::fputs(("\r\033[K" + VisibleText(line)).c_str(), stderr);
}

std::string RoughTime(double seconds) {
  const int64_t minutes = std::lround(seconds / 60);
  if (seconds < 100) return Format("{} s", std::lround(seconds));
  return Format("{}{} min", minutes < 60 ? "" : Format("{} h ", minutes / 60), minutes % 60);
}

/// "2 runs of etcd, 1 run of raft"
std::string CountedRuns(const std::vector<std::string>& texts, const std::string& joint) {
  std::map<std::string, size_t> counts;
  for (const std::string& text : texts) ++counts[text];
  std::vector<std::string> parts;
  parts.reserve(counts.size());
  for (const auto& [text, n] : counts) parts.push_back(CountOf(n, "run").append(joint + text));
  return Join(parts);
}

}  // namespace

SuiteConsole::SuiteConsole(bool quiet, NightOptions* options)
    : terminal_(isatty(STDERR_FILENO) != 0) {
  std::signal(SIGINT, NoteSuiteSignal);
  std::signal(SIGTERM, NoteSuiteSignal);
  if (std::signal(SIGHUP, NoteSuiteSignal) == SIG_IGN) std::signal(SIGHUP, SIG_IGN);  // nohup
  std::signal(SIGPIPE, SIG_IGN);  // the night goes on if nobody reads its output
  std::signal(SIGCHLD, SIG_DFL);  // if it were ignored, children could not be waited for
  options->should_stop = Interrupted;
  if (!quiet) options->on_progress = [this](const NightProgress& progress) { Show(progress); };
}

void SuiteConsole::Show(const NightProgress& progress) {
  const std::string count =
      Format("{}{} done", Grouped(progress.finished),
             progress.planned > 0 ? Format(" of {}", Grouped(progress.planned)) : "");
  std::vector<std::string> names = progress.running;
  for (size_t i = 0; terminal_ && i < progress.trials.size(); ++i) {
    if (!progress.trials[i].empty()) names[i] += Format(" ({})", progress.trials[i]);
  }
  const bool waits = !progress.awaited.empty() && !Interrupted();
  const std::string running =
      waits ? Format("; waiting for {}", CountedRuns(progress.awaited, " "))
            : (Interrupted() ? "; stopping: " : "; running: ") +
                  Printable(terminal_ ? Join(names) : CountedRuns(names, " of "));
  const std::string line =
      count + (waits ? "" : Format(", about {} left", RoughTime(progress.seconds_left))) + running;
  // A log gets a line only when more than the time has changed, and not often.
  constexpr double kSecondsBetweenLines = 10;
  if (!terminal_ && !shown_.empty() && since_shown_.seconds() < kSecondsBetweenLines) return;
  const std::string state = terminal_ ? line : count + running;
  if (std::exchange(shown_, state) == state) return;
  since_shown_ = Stopwatch();
  if (!terminal_) {
    std::cerr << line + "\n";
    return;
  }
  const winsize size = SizeOfScreen(STDERR_FILENO);
  ReplaceProgressLine(Shorten(line, size.ws_col > 2 ? size.ws_col - 2 : 78));
}

void SuiteConsole::Print(const std::string& text) {
  if (terminal_ && !std::exchange(shown_, "").empty()) ReplaceProgressLine("");
  std::cout << text << std::flush;
}

bool SuiteConsole::Interrupted() { return suite_signal != 0; }

int SuiteConsole::Finish(int code) {
  if (!Interrupted()) return code;
  std::cout.flush();
  std::signal(suite_signal, SIG_DFL);
  std::raise(suite_signal);
  return 128 + suite_signal;  // pid 1 of a container survives it
}

}  // namespace cleave
