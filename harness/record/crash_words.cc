// See crash_words.h.
#include "harness/record/crash_words.h"

#include <algorithm>
#include <cstring>
#include <sstream>

#include "harness/base/json_at.h"
#include "harness/base/split.h"
#include "harness/base/text.h"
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

/// Enough to get past the frames of a logging library.
constexpr size_t kFramesOfCrash = 12;

bool ReportsCrash(const std::string& function) {
  constexpr std::string_view kBeginnings[] = {"__",
                                              "runtime.",
                                              "runtime/",
                                              "std::",
                                              "core::",
                                              "rust_",
                                              "_server",
                                              "logStackTrace",
                                              "printCrashReport",
                                              "sigsegvHandler",
                                              "my_print_stacktrace",
                                              "handle_fatal_signal",
                                              "pthread_kill",
                                              "??"};
  const auto begins = [&function](std::string_view text) { return function.starts_with(text); };
  return function == "panic" || function == "abort" || function == "raise" ||
         function == "gsignal" || std::ranges::any_of(kBeginnings, begins);
}

void AddFrame(const std::string& function, std::vector<std::string>* frames) {
  if (function.empty() || ReportsCrash(function) || frames->size() == kFramesOfCrash) return;
  if (!std::ranges::contains(*frames, function)) frames->push_back(function);
}

/// From `at` up to the first of these characters.
std::string TextUpTo(const std::string& line, size_t at, const char* ends) {
  return line.substr(at, line.find_first_of(ends, at) - at);
}

/// "" unless the line is a frame. `next` is the line below it.
std::string FunctionOfFrame(const std::string& line, const std::string& next) {
  const size_t begin = line.find_first_not_of(" \t");
  if (begin == std::string::npos) return "";
  // A sanitizer: "#0 0x4f1a in Apply(Entry*) store.cc:12"
  if (const size_t in = line.find(" in "); line[begin] == '#' && in != std::string::npos) {
    return TextUpTo(line, in + 4, "( ");
  }
  // Java: "at org.store.Log.append(Log.java:7)"
  if (begin > 0 && line.compare(begin, 3, "at ") == 0 && line.ends_with(')')) {
    return TextUpTo(line, begin + 3, "(");
  }
  // Rust: "3: store::log::append"
  const size_t colon = line.find_first_not_of("0123456789", begin);
  if (begin > 0 && colon > begin && colon < line.size() && line.compare(colon, 2, ": ") == 0) {
    return line.substr(colon + 2);
  }
  // glibc: "redis-server(setCommand+0x3c)[0x55d1]"
  if (const size_t open = line.find('(');
      line.ends_with(']') && line.find("[0x") > open && line.contains("[0x")) {
    return TextUpTo(line, open + 1, "+()");
  }
  // Go: "main.(*Log).Append(0xc0)", above its file.
  const bool of_go =
      line.ends_with(')') && next.starts_with('\t') && next.contains(".go:");
  return of_go ? line.substr(0, line.rfind('(')) : "";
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
       {"Guru Meditation", "panic:", "panicked at", "fatal error:", "Sanitizer", "Fatal assertion",
        "Invariant failure", "' is not true", "assert", "Exception", "[ERROR]", "fatal", "panic"}) {
    std::string last;  // earlier ones may be errors that it has got over
    for (const std::string& line : SplitLines(log)) {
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
  const std::string words = WithoutLastBlanks(log);
  return words.substr(words.rfind('\n') + 1);
}

std::vector<std::string> FramesOfReport(const std::vector<std::string>& report) {
  std::vector<std::string> frames;
  // Python prints the innermost frame last: `File "store.py", line 7, in append`.
  for (size_t i = report.size(); i-- > 0;) {
    const std::string& line = report[i];
    const size_t in = line.rfind(", in ");
    const bool of_python = line.starts_with("  File \"") && in != std::string::npos;
    if (of_python && line.compare(in + 5, 1, "<") != 0) AddFrame(line.substr(in + 5), &frames);
  }
  for (size_t i = 0; i < report.size(); ++i) {
    AddFrame(FunctionOfFrame(report[i], i + 1 < report.size() ? report[i + 1] : ""), &frames);
  }
  return frames;
}

std::vector<std::string> FramesOfExit(const Json& exit) {
  std::vector<std::string> frames;
  for (const Json& frame : ListAt(exit, "frames")) {
    if (frame.is_string()) frames.push_back(frame);
  }
  if (!frames.empty()) return frames;
  // "Apply(Entry*) at store.cc:12", or "Apply in store+0x4f1a"
  for (const Json& frame : ListAt(exit, "backtrace")) {
    if (frame.is_string()) AddFrame(TextUpTo(frame, 0, "( "), &frames);
  }
  return frames;
}

}  // namespace cleave
