// See fit_verdict.h. The indentation of a line says what it is.
#include "harness/controller/screen/fit_verdict.h"

#include <sys/ioctl.h>
#include <unistd.h>

#include <algorithm>
#include <cstdint>
#include <cstdio>
#include <iostream>
#include <sstream>
#include <utility>
#include <vector>

#include "harness/base/environment.h"
#include "harness/base/words.h"
#include "harness/controller/screen/wrapped.h"

namespace cleave {
namespace {

using ScreenLines = std::vector<std::string>;

constexpr size_t kRowsBelowVerdict = 4;  // the note, the report's path on two rows, and the prompt

ScreenLines LinesOfSummary(const std::string& summary) {
  ScreenLines lines;
  std::istringstream text(summary);
  for (std::string line; std::getline(text, line);) lines.push_back(line);
  return lines;
}

bool IsEvidenceLine(const std::string& line) { return line.starts_with("      "); }

/// The rows of the screen. A line that needs more than `most` of them loses its end.
ScreenLines ScreenRows(const ScreenLines& lines, size_t columns, size_t most) {
  ScreenLines rows;
  for (const std::string& line : lines) {
    std::istringstream wrapped(Wrapped(line, 2, columns - 2));  // room for " …"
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
bool DropLaterEvidence(ScreenLines* lines) {
  const auto last = std::find_if(lines->rbegin(), lines->rend(), IsEvidenceLine);
  const auto anomaly = std::find_if_not(last, lines->rend(), IsEvidenceLine);
  if (std::none_of(anomaly, lines->rend(), IsEvidenceLine)) return false;
  lines->erase(anomaly.base(), last.base());
  return true;
}

/// Removes the last row of the table of failovers, if it has more than three.
bool DropLastFailover(ScreenLines* lines) {
  constexpr std::ptrdiff_t kHeadAndRows = 5;
  const auto head = std::ranges::find_if(
      *lines, [](const std::string& line) { return line.starts_with("    cause of  "); });
  const auto end = std::find_if(head, lines->end(), [](const std::string& line) {
    return line.find("  ", line.find_first_not_of(' ')) == std::string::npos;
  });
  if (end - head <= kHeadAndRows) return false;
  const bool counted = end != lines->end() && end->starts_with("    and ");
  lines->erase(end - 1, counted ? end + 1 : end);
  return true;
}

/// Replaces more of the middle of the first evidence by "…". Its two ends say the most: a log ends
/// with the crash, and a list of operations with the impossible one.
bool ThinFirstEvidence(ScreenLines* lines) {
  const auto begin = std::find_if(lines->begin(), lines->end(), IsEvidenceLine);
  const auto count = std::find_if_not(begin, lines->end(), IsEvidenceLine) - begin;
  if (count < 2) return false;
  *lines->erase(begin + (count - 2) / 2) = "      …";
  return true;
}

}  // namespace

std::string FitVerdict(const std::string& summary, const std::string& rest, size_t columns,
                       size_t rows) {
  ScreenLines lines = LinesOfSummary(summary);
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
    fitted += "  This is shortened to fit the screen; " + rest + " has the rest.\n";
  return fitted;
}

std::string FoldPassedChecks(const std::string& summary) {
  const ScreenLines lines = LinesOfSummary(summary);
  bool keep = summary.starts_with("VALID");
  std::string text;
  std::vector<std::string> passed;
  for (auto line = lines.begin(); line != lines.end(); ++line) {
    const size_t colon = line->find(": ");
    const bool valid = line->starts_with("  ") && !line->starts_with("   ") &&
                       colon != std::string::npos &&
                       (*line + " (").compare(colon, 9, ": valid (") == 0;
    const bool has_notes = line + 1 != lines.end() && line[1].starts_with("    ");
    const bool partial = line->find("not checked") != std::string::npos ||
                         line->find("nothing was") != std::string::npos;
    if (valid && !std::exchange(keep, false) && !has_notes && !partial) {
      passed.push_back(line->substr(2, colon - 2));
    } else {
      text += *line + "\n";
    }
  }
  return passed.size() < 2 ? summary : text + "  passed checks: " + Join(passed) + "\n";
}

void PrintVerdict(const std::string& summary, const std::string& rest, const std::string& prefix,
                  const std::string& commands) {
  winsize size{};
  if (ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) != 0 || size.ws_col < 40) {
    std::cout << prefix << summary << commands << std::flush;
    return;
  }
  // In a low window, scrolling is better than a verdict without evidence.
  size_t rows = std::max<size_t>(size.ws_row, 24);
  for (const std::string& line : LinesOfSummary(commands)) {
    rows -= std::min<size_t>(line.size() / size.ws_col + 1, 2);
  }
  const std::string text =
      FitVerdict(prefix + FoldPassedChecks(summary), rest, size.ws_col, rows) + commands;
  const std::string word = summary.substr(0, summary.find_first_of(" :\n"));
  // Wrapping only adds to the prefix, or takes single blanks from it.
  const size_t at = text.find(word, prefix.empty() ? 0 : prefix.size() - 2);
  if (at == std::string::npos || !EnvironmentVariable("NO_COLOR").empty() ||
      EnvironmentVariable("TERM") == "dumb") {
    std::cout << text << std::flush;
    return;
  }
  // std::cout escapes control characters, so the colour goes past it.
  const char* colour = word == "VALID" ? "32" : word == "INVALID" ? "31" : "33";
  std::cout << text.substr(0, at) << std::flush;
  std::printf("\033[1;%sm%s\033[0m", colour, word.c_str());
  std::cout << text.substr(at + word.size()) << std::flush;
}

}  // namespace cleave
