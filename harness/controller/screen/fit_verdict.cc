// See fit_verdict.h. The indentation of a line says what it is.
#include "harness/controller/screen/fit_verdict.h"

#include <sys/ioctl.h>
#include <unistd.h>

#include <algorithm>
#include <cstdint>
#include <sstream>
#include <vector>

#include "harness/controller/screen/wrapped.h"

namespace cleave {
namespace {

using ScreenLines = std::vector<std::string>;

constexpr size_t kRowsBelowVerdict = 4;  // the note, the report's path on two rows, and the prompt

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
  ScreenLines lines;
  std::istringstream text(summary);
  for (std::string line; std::getline(text, line);) lines.push_back(line);
  const ScreenLines whole = ScreenRows(lines, columns, SIZE_MAX);
  ScreenLines shown = whole;
  for (size_t most = SIZE_MAX; shown.size() + kRowsBelowVerdict > rows && most > 1;) {
    if (!DropLaterEvidence(&lines) && (most > 3 || !ThinFirstEvidence(&lines))) {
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

std::string ForStandardOutput(const std::string& summary, const std::string& rest,
                              const std::string& commands) {
  winsize size{};
  if (ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) != 0 || size.ws_col < 40) return summary + commands;
  // In a low window, scrolling is better than a verdict without evidence.
  size_t rows = std::max<size_t>(size.ws_row, 24);
  std::istringstream lines(commands);
  for (std::string line; std::getline(lines, line);) {
    rows -= std::min<size_t>(line.size() / size.ws_col + 1, 2);
  }
  return FitVerdict(summary, rest, size.ws_col, rows) + commands;
}

}  // namespace cleave
