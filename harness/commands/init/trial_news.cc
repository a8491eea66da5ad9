// See trial_news.h.
#include "harness/commands/init/trial_news.h"

#include <re2/re2.h>

#include <array>
#include <iostream>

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
  std::cout << Wrapped("  " + problem->subject + ": " + words + "\n") << std::flush;
}

void TellComeback(Comeback seen) {
  constexpr std::array kWords = {
      "The store did not work before the restart.", "A server refused to start again.",
      "After it, the nodes took no write, or did not share it.", "The store lost a write.",
      "The last node could not start while the first one was down."};
  if (seen == Comeback::kWhole) return;
  std::cout << "  " << kWords.at(static_cast<size_t>(seen)) << std::endl;
}

}  // namespace cleave
