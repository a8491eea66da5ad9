// See trial_news.h.
#include "harness/commands/init/trial_news.h"

#include <re2/re2.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include <array>
#include <iostream>

#include "harness/base/consent.h"
#include "harness/base/format.h"
#include "harness/history/verdict_words.h"
#include "reports/screen/wrapped.h"

namespace cleave {

void TellProblem(const Rehearsal& seen) {
  constexpr size_t kShownOfEachEnd = 150;
  const auto problem =
      std::ranges::find(seen.findings, Rehearsal::kProblem, &Rehearsal::Finding::mark);
  if (problem == seen.findings.end()) return;
  std::string words = problem->words;
  RE2::GlobalReplace(&words, R"(\s+)", " ");
  // The end is often that of a log, with the cause.
  if (words.size() > 2 * kShownOfEachEnd) {
    const size_t from = words.find(' ', kShownOfEachEnd);
    const size_t to = words.rfind(' ', words.size() - kShownOfEachEnd);
    if (to != std::string::npos && from < to) words.replace(from, to - from, " …");
  }
  std::cout << Wrapped(Format("  {}: {}\n", problem->subject, words)) << std::flush;
}

void TellComeback(Comeback seen, std::vector<ResponseKind> kinds) {
  constexpr std::array kWords = {
      "The store did not work before the restart.", "A server refused to start again.",
      "After it, the nodes took no write, or did not share it.", "The store lost a write.",
      "The last node could not start while the first one was down."};
  if (seen == Comeback::kWhole) return;
  std::cout << "  " << kWords.at(static_cast<size_t>(seen)) << "\n";
  std::erase_if(kinds, [](const ResponseKind& kind) {
    return !kind.of_client || kind.understood.grade <= Understanding::kExplained;
  });
  std::cout << ScreenOfResponses(std::move(kinds)) << std::flush;
}

std::optional<bool> EarlyConsent(bool yes) {
  if (yes) return true;
  const pid_t foreground = tcgetpgrp(STDIN_FILENO);
  if (foreground > 0 && foreground != getpgrp()) return false;  // The input is for the shell.
  return std::nullopt;
}

bool TrialBudget::AllowsMore() {
  if (consent_ == true) return true;
  const auto spent = std::chrono::steady_clock::now() - began_;
  const auto each = spent / std::max(1, trials_);
  if (agreed_ || spent + each < limit_) return agreed_.value_or(true);
  std::cout << Wrapped(
                   Format("Cleave can try restarts without further options, at about {} each.\n",
                          Duration(std::chrono::nanoseconds(each).count())))
            << std::flush;
  // The trials run outside the terminal's foreground group, where a read of the controlling
  // terminal would stop the process for good.
  ioctl(STDIN_FILENO, TIOCNOTTY);
  agreed_ = consent_ != false && UserAgrees();
  if (!*agreed_) {
    std::cout << Wrapped(
        "It leaves these trials out. Give --yes for them, or move an option that only a first "
        "start may have under \"first\".\n");
  }
  return *agreed_;
}

}  // namespace cleave
