// See crash_words.h.
#include "harness/run/nodes/crash_words.h"

#include <algorithm>
#include <cstring>
#include <sstream>

#include "harness/base/json_at.h"
#include "harness/base/words.h"

namespace cleave {
namespace {

/// Where the month of a line's time stamp ends, or 0. An id must not change with the date.
size_t EndOfMonth(const std::string& line) {
  constexpr size_t kLastColumnOfMonth = 24;
  for (const char* month :
       {"Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"}) {
    const size_t at = line.find(month);
    if (at > kLastColumnOfMonth) continue;
    const size_t next = line.find_first_not_of(" -/", at + 3);
    if (next < line.size() && line[next] >= '0' && line[next] <= '9') return next;
  }
  return 0;
}

}  // namespace

std::string LogTemplate(const std::string& line) {
  constexpr size_t kMostWords = 10, kLongestWord = 30;
  std::string plain = line;
  std::ranges::replace_if(
      plain, [](unsigned char c) { return std::isalnum(c) == 0 && c != '-' && c != '/'; }, ' ');
  std::vector<std::string> words;
  std::istringstream in(plain.substr(EndOfMonth(plain)));
  for (std::string word; words.size() < kMostWords && in >> word;) {
    if (word.size() <= kLongestWord && word.find_first_of("0123456789/") == std::string::npos)
      words.push_back(word);
  }
  return Join(words, " ");
}

std::string LineOfCrash(const std::string& log) {
  for (const char* sign :
       {"panic:", "panicked at", "fatal error:", "Sanitizer", "Fatal assertion",
        "Invariant failure", "' is not true", "assert", "Exception", "[ERROR]", "fatal", "panic"}) {
    std::istringstream in(log);
    std::string last;  // earlier ones may be errors that it has got over
    for (std::string line; std::getline(in, line);) {
      if (strcasestr(line.c_str(), sign) == nullptr) continue;
      if (*sign == '[') return line;  // the later errors only tell how it gave up
      last = line;
    }
    if (!last.empty()) return last;
  }
  return "";
}

std::string MessageOfExit(const Json& exit, const std::string& log) {
  std::string line = LineOfCrash(log);
  if (line.empty()) line = TextAt(exit, "failure");
  if (!line.empty() || CountAt(exit, "code") == 0) return line;
  const std::string words = log.substr(0, log.find_last_not_of(" \r\n") + 1);
  return words.substr(words.rfind('\n') + 1);
}

}  // namespace cleave
