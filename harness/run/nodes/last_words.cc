// See last_words.h.
#include "harness/run/nodes/last_words.h"

#include <algorithm>
#include <fstream>

#include "harness/base/words.h"
#include "harness/record/logins/secrets.h"

namespace cleave {
namespace {

constexpr size_t kQuotedLines = 30, kLinesOfCause = 5;

/// Only a program that is ending prints these.
constexpr std::string_view kSignsOfCause[] = {
    "panic: ",           "panicked at",     "fatal error: ",     "Sanitizer: ",
    "Assertion ",        "ASSERTION",       "_assert(",          "Exception in thread",
    "terminate called",  "Fatal assertion", "Invariant failure", "Guru Meditation",
    "crashed by signal", " got signal "};

std::vector<std::string> LogLinesFrom(const std::filesystem::path& log, uint64_t from,
                                      size_t most) {
  std::ifstream in(log, std::ios::binary);
  in.seekg(static_cast<std::streamoff>(from));
  std::vector<std::string> lines;
  for (std::string line; lines.size() < most && std::getline(in, line);) lines.push_back(line);
  return lines;
}

std::string QuoteLogLines(std::vector<std::string> lines, size_t columns) {
  for (std::string& line : lines) line = Redact(WithoutColours(line)).substr(0, columns);
  return Join(lines, "\n");
}

/// The last line with a sign of a crash; behind the lines if there is none.
size_t PlaceOfSign(const std::vector<std::string>& lines) {
  for (size_t i = lines.size(); i-- > 0;) {
    // Go indents a further panic of the clean-up.
    if (i > 0 && lines[i].starts_with("\tpanic: ") &&
        lines[i - 1].contains("panic: "))
      continue;
    const auto in_line = [&](auto sign) { return lines[i].contains(sign); };
    if (std::ranges::any_of(kSignsOfCause, in_line)) return i;
  }
  return lines.size();
}

/// Go prints the panics of its clean-up directly below the first one, and indents them. If the line
/// at `from` is such a panic, this returns where the first one begins.
uint64_t BeginningOfFirstPanic(const std::filesystem::path& log, uint64_t from) {
  constexpr uint64_t kLongestPanics = 8192;
  const std::vector<std::string> line = LogLinesFrom(log, from, 1);
  if (line.empty() || !line[0].starts_with("\tpanic: ")) return from;
  uint64_t at = from - std::min(from, kLongestPanics), first = from;
  std::ifstream in(log, std::ios::binary);
  in.seekg(static_cast<std::streamoff>(at));
  for (std::string above; at < from && std::getline(in, above); at += above.size() + 1) {
    if (!above.starts_with("\tpanic: ")) first = above.starts_with("panic: ") ? at : from;
  }
  return first;
}

/// That line, or else the last one that is no part of a stack.
size_t PlaceOfCause(const std::vector<std::string>& lines) {
  const size_t sign = PlaceOfSign(lines);
  return sign < lines.size() ? sign : PlaceAboveStacks(lines);
}

/// Shortens the stacks before the line `end`, so that a quote reaches the errors above them. A
/// stack of frames "at …" keeps its innermost ones. Other stacks may have those at either end.
std::vector<std::string> WithShortStacks(const std::vector<std::string>& lines, size_t end) {
  constexpr size_t kKeptAtEnd = 5;
  const auto indented = [](const std::string& line) {
    return line.starts_with(' ') || line.starts_with('\t');
  };
  std::vector<std::string> kept;
  for (size_t first = 0, next = 0; first < lines.size(); first = next) {
    while (next < end && indented(lines[next])) ++next;
    next = std::max(next, first + 1);
    const size_t word = lines[first].find_first_not_of(" \t");
    const bool frames = word != std::string::npos && lines[first].compare(word, 3, "at ") == 0;
    const bool shortens = next - first > (frames ? kKeptAtEnd + 1 : kQuotedLines - kKeptAtEnd);
    for (size_t i = first; i < next; ++i) {
      if (!shortens || i < first + kKeptAtEnd || (!frames && i + kKeptAtEnd >= next)) {
        kept.push_back(lines[i]);
      } else if (i == first + kKeptAtEnd) {
        kept.emplace_back("\t…");
      }
    }
  }
  return kept;
}

}  // namespace

size_t PlaceAboveStacks(const std::vector<std::string>& lines) {
  for (size_t i = lines.size(); i-- > 0;) {
    const std::string& line = lines[i];
    const bool of_glog = line.starts_with("*** ") || line.starts_with("PC: @");
    // Go indents only the file of a frame, and not its function.
    const bool of_go = (line.starts_with("goroutine ") && line.ends_with("]:")) ||
                       (i + 1 < lines.size() && lines[i + 1].starts_with('\t') &&
                        lines[i + 1].contains(".go:"));
    if (line.find_first_not_of(" \t") == 0 && !of_glog && !of_go) return i;
  }
  return lines.size();
}

uint64_t SizeOfLog(const std::filesystem::path& log) {
  std::error_code error;
  const uint64_t size = std::filesystem::file_size(log, error);
  return error ? 0 : size;
}

std::vector<std::string> LastWords(const std::filesystem::path& log, uint64_t begin,
                                   uint64_t bytes) {
  const uint64_t size = SizeOfLog(log);
  if (size < begin) begin = 0;  // the log was rotated
  return LogLinesFrom(log, std::max(begin, size - std::min(size, bytes)), SIZE_MAX);
}

std::string QuoteLogFrom(const std::filesystem::path& log, uint64_t from, size_t columns) {
  return QuoteLogLines(LogLinesFrom(log, BeginningOfFirstPanic(log, from), kQuotedLines), columns);
}

std::string QuoteLastWords(const std::filesystem::path& log, uint64_t begin, size_t columns) {
  std::vector<std::string> lines = LastWords(log, begin, kLongestDump);
  if (lines.size() > kQuotedLines) lines = WithShortStacks(lines, PlaceOfCause(lines));
  const size_t cause = PlaceOfCause(lines);
  std::vector<std::string> quote;
  if (cause + kQuotedLines < lines.size()) {
    for (size_t i = 0; i < kLinesOfCause; ++i) quote.push_back(lines[cause + i]);
    quote.emplace_back("…");
  }
  const size_t last = std::min(lines.size(), kQuotedLines - quote.size());
  quote.insert(quote.end(), lines.end() - static_cast<ptrdiff_t>(last), lines.end());
  return QuoteLogLines(std::move(quote), columns);
}

std::vector<std::string> ReportOfCrash(const std::filesystem::path& log, uint64_t begin) {
  std::vector<std::string> lines = LastWords(log, begin, kLongestDump);
  size_t first = PlaceOfSign(lines);
  // A traceback is indented, and one line with the exception follows it.
  for (size_t i = lines.empty() ? 0 : lines.size() - 1; i-- > 0;) {
    if (lines[i].starts_with("Traceback (")) first = i;
    if (!lines[i].starts_with(' ')) break;
  }
  lines.erase(lines.begin(), lines.begin() + static_cast<ptrdiff_t>(first));
  return lines;
}

}  // namespace cleave
