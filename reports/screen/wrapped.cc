// See wrapped.h.
#include "reports/screen/wrapped.h"

#include "harness/base/split.h"
#include "harness/base/text.h"

namespace cleave {
namespace {

constexpr size_t kLastTableColumn = 32;

/// The length in bytes of as much of the line as fits.
size_t FittingBytes(const std::string& line, size_t width) {
  size_t columns = 0;
  for (size_t at = 0; at < line.size(); ++at) {
    if (BeginsCharacter(line[at]) && ++columns > width) return at;
  }
  return line.size();
}

}  // namespace

std::string Wrapped(const std::string& text, size_t hang, size_t width) {
  std::string wrapped;
  for (std::string& line : SplitLines(text)) {
    const size_t gap = line.rfind("  ", kLastTableColumn);
    const size_t indent = (gap == std::string::npos ? 0 : gap + 2) + hang;
    for (size_t fits; (fits = FittingBytes(line, width)) < line.size();) {
      size_t end = line.rfind(' ', fits);
      // One word may be a long list of choices.
      if (end == std::string::npos || end <= indent) end = line.find_last_of("|,", fits - 1) + 1;
      if (end <= indent) break;
      wrapped.append(line, 0, end).append("\n");
      line.replace(0, line.find_first_not_of(' ', end), indent, ' ');
    }
    wrapped.append(line).append("\n");
  }
  return wrapped;
}

}  // namespace cleave
