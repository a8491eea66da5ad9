// See fit_verdict.h.
#include "reports/screen/fit_verdict.h"

#include <unistd.h>

#include <algorithm>
#include <cstdint>
#include <cstdio>
#include <iostream>
#include <sstream>
#include <utility>
#include <vector>

#include "harness/base/environment.h"
#include "harness/base/format.h"
#include "harness/base/screen_size.h"
#include "harness/base/split.h"
#include "harness/base/words.h"
#include "harness/history/checks.h"
#include "reports/screen/summary.h"
#include "reports/screen/wrapped.h"

namespace cleave {
namespace {

using ScreenLines = std::vector<std::string>;

constexpr size_t kRowsBelowVerdict = 4;  // the note, the next command, the report and the prompt

bool IsEvidenceLine(const SummaryLine& line) { return line.role == SummaryLine::kEvidence; }

/// The rows of the screen. A line that needs more than `most` of them loses its end.
ScreenLines ScreenRows(const SummaryLines& lines, size_t columns, size_t most) {
  ScreenLines rows;
  for (const SummaryLine& line : lines) {
    std::istringstream wrapped(Wrapped(line.text, 2, columns - 2));  // room for " …"
    size_t count = 0;
    for (std::string row; std::getline(wrapped, row);) {
      if (count++ == most) {
        rows.back() += " …";
        break;
      }
      rows.push_back(row);
    }
  }
  return rows;
}

/// Removes the evidence of the last anomaly that has any, unless that is the first one.
bool DropLaterEvidence(SummaryLines* lines) {
  const auto last = std::find_if(lines->rbegin(), lines->rend(), IsEvidenceLine);
  const auto anomaly = std::find_if_not(last, lines->rend(), IsEvidenceLine);
  if (std::none_of(anomaly, lines->rend(), IsEvidenceLine)) return false;
  lines->erase(anomaly.base(), last.base());
  return true;
}

/// Removes the last row of the table of failovers, if it has more than three.
bool DropLastFailover(SummaryLines* lines) {
  constexpr std::ptrdiff_t kFewestRows = 3;
  const auto rows = std::ranges::count(*lines, SummaryLine::kFailover, &SummaryLine::role);
  if (rows <= kFewestRows) return false;
  lines->erase(std::ranges::find(*lines, SummaryLine::kFailover, &SummaryLine::role) + rows - 1);
  std::erase_if(*lines, [](const auto& line) { return line.role == SummaryLine::kMoreFailovers; });
  return true;
}

/// Replaces more of the middle of the first evidence by "…". Its two ends say the most: a log ends
/// with the crash, and a list of operations with the impossible one.
bool ThinFirstEvidence(SummaryLines* lines) {
  const auto begin = std::find_if(lines->begin(), lines->end(), IsEvidenceLine);
  const auto count = std::find_if_not(begin, lines->end(), IsEvidenceLine) - begin;
  if (count < 2) return false;
  lines->erase(begin + (count - 2) / 2)->text = "      …";
  return true;
}

}  // namespace

std::string FitVerdict(SummaryLines lines, const std::string& rest, size_t columns, size_t rows) {
  const ScreenLines whole = ScreenRows(lines, columns, SIZE_MAX);
  ScreenLines shown = whole;
  for (size_t most = SIZE_MAX; shown.size() + kRowsBelowVerdict > rows && most > 1;) {
    if (!DropLaterEvidence(&lines) && !DropLastFailover(&lines) &&
        (most > 3 || !ThinFirstEvidence(&lines))) {
      most = std::min<size_t>(most - 1, 3);
    }
    shown = ScreenRows(lines, columns, most);
  }
  std::string fitted;
  for (const std::string& row : shown) fitted += row + "\n";
  if (shown != whole)
    fitted += Format("  This is shortened to fit the screen; {} has the rest.\n", rest);
  return fitted;
}

SummaryLines FoldPassedChecks(SummaryLines lines) {
  const auto passed = [](const SummaryLine& line) {
    return line.role == SummaryLine::kPassedCheck;
  };
  if (std::ranges::count_if(lines, passed) < 2) return lines;
  std::vector<std::string> names;
  for (const SummaryLine& line : lines) {
    if (passed(line)) names.push_back(line.check);
  }
  // In this list, the check's name would read as the verdict of that name.
  const bool enough = std::erase_if(names, IsVacuityCheck) > 0;
  std::erase_if(lines, passed);
  lines.push_back({SummaryLine::kPlain, Format("  passed checks: {}{}", Join(names),
                                               enough ? "; the run tested enough" : "")});
  return lines;
}

bool PrintsToScreen() { return SizeOfScreen(STDOUT_FILENO).ws_col >= kNarrowestScreen; }

void PrintWrapped(const std::string& text) {
  for (const std::string& line : SplitLines(text)) {
    const bool whole = line.empty() || line.contains("cleave ");
    std::cout << (whole ? line + "\n" : Wrapped(line, 2, SizeOfScreen(STDOUT_FILENO).ws_col));
  }
  std::cout << std::flush;
}

void PrintVerdict(const Judgement& judgement, const History& history, const std::string& rest,
                  const std::string& prefix) {
  if (!PrintsToScreen()) {
    std::cout << prefix << Summary(judgement, history) << std::flush;
    return;
  }
  const winsize size = SizeOfScreen(STDOUT_FILENO);
  // In a low window, scrolling is better than a verdict without evidence.
  const size_t rows = std::max<size_t>(size.ws_row, 24);
  SummaryLines lines = FoldPassedChecks(LinesForScreen(judgement, history));
  lines.front().text.insert(0, prefix);
  const std::string text = FitVerdict(std::move(lines), rest, size.ws_col, rows);
  const std::string word = WordOfVerdict(judgement.verdict);
  // Wrapping only adds to the prefix, or takes single blanks from it.
  const size_t at = text.find(word, prefix.empty() ? 0 : prefix.size() - 2);
  if (at == std::string::npos || !EnvironmentVariable("NO_COLOR").empty() ||
      EnvironmentVariable("TERM") == "dumb") {
    std::cout << text << std::flush;
    return;
  }
  // std::cout escapes control characters, so the colour goes past it.
  const char* colour = judgement.verdict == Verdict::kValid     ? "32"
                       : judgement.verdict == Verdict::kInvalid ? "31"
                                                                : "33";
  std::cout << text.substr(0, at) << std::flush;
  std::printf("\033[1;%sm%s\033[0m", colour, word.c_str());
  std::cout << text.substr(at + word.size()) << std::flush;
}

}  // namespace cleave
