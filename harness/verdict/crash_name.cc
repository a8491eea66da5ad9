// See crash_name.h.
#include "harness/verdict/crash_name.h"

#include <re2/re2.h>

#include <algorithm>

#include "harness/base/json_at.h"
#include "harness/base/split.h"
#include "harness/base/text.h"
#include "harness/base/words.h"
#include "harness/record/crash_words.h"

namespace cleave {
namespace {

using CrashLines = std::vector<std::string>;

constexpr size_t kFramesInName = 3;

/// The first group of each pattern is the message. The last match in a log counts.
constexpr const char* kFormsOfMessage[] = {
    R"(panicked at .*:\d+:\n(.+))",                                  // Rust since 1.73
    R"(panicked at '(.*)', \S+:\d+\n)",                              // Rust before
    R"((?m)^F\d{4,8} [\d:.]+ +\w+ \S+:\d+\] (.+))",                  // glog
    R"(terminate called after throwing .*\n +what\(\): +(.+))",      // C++
    R"(\n *\^+\n+(.+)\n(?:.*\n)*Node\.js v.*\n$)",                   // JavaScript
    R"(  File ".*", line \d+.*\n(?: .*\n)*(\w.*)\n(?:.*\n){0,3}$)",  // Python
};

/// What a runtime prints after every crash, or when a first panic has spread.
bool IsClosingLine(const std::string& line) {
  static const RE2 kClosing(
      R"(^(note: |Node\.js v|exit status \d+$|Aborted\b|\*\*\* (Check failure|Aborted at|SIG))|)"
      R"(PoisonError|function that cannot unwind|non-unwinding panic|^[^\pL\pN]*$)");
  return RE2::PartialMatch(line, kClosing);
}

bool IsRoutineLine(const std::string& line) {
  static const RE2 kRoutine(R"(^I\d{4}|\b(INFO|DEBUG|TRACE|NOTICE)\b|)"
                            R"((?i)(\[|<|level"?[=:] ?"?)(info|debug|trace|notice|note)\b)");
  return RE2::PartialMatch(line, kRoutine);
}

/// A headline that says only that the program is ending.
bool IsBannerOfCrash(const std::string& line) {
  static const RE2 kBanner(R"((?i:\b(panic|fatal|fatal error|assertion failed))\W*$|)"
                           R"([=*!#-]{3} ?[A-Z ]+[=*!#-]{3,}$)");
  return RE2::PartialMatch(line, kBanner);
}

std::string MessageOfRuntime(const std::string& log) {
  for (const char* form : kFormsOfMessage) {
    const RE2 pattern(form);
    re2::StringPiece rest(log);
    std::string message;
    for (std::string one; RE2::FindAndConsume(&rest, pattern, &one);) {
      if (!IsClosingLine(one)) message = one;
    }
    if (!message.empty()) return message;
  }
  return "";
}

/// The line with the best sign of a crash, or the message below it if that line is a banner.
std::string MessageBySign(CrashLines lines) {
  // A frame or a routine line may mention an exception.
  static const RE2 kFrame(R"(^\s+at )"), kSure("panic: |fatal error: ");
  // A server may quote the setting that has switched its checks on: "ETCD_VERIFY=assert".
  static const RE2 kSetting(R"(\b[A-Z]+(_[A-Z]+)+=(?i:assert|fatal|panic))");
  std::erase_if(lines, [](const std::string& line) {
    return RE2::PartialMatch(line, kFrame) || RE2::PartialMatch(line, kSetting) ||
           (IsRoutineLine(line) && !RE2::PartialMatch(line, kSure));
  });
  std::string message = LineOfCrash(Join(lines, "\n"));
  if (IsBannerOfCrash(message)) {
    const auto below = std::find(lines.rbegin(), lines.rend(), message).base();
    const auto next = std::find_if_not(below, lines.end(), IsBannerOfCrash);
    if (next != lines.end()) message = *next;
  }
  // In Java, the thread varies, and it and the package would use up the words of an id.
  static const RE2 kJava(R"(^(Exception in thread ".*?" |Caused by: )([a-z]\w*\.)*)");
  RE2::Replace(&message, kJava, "");
  return message;
}

/// Leaves the first frames of the store's own code.
CrashLines OwnFramesOf(CrashLines frames) {
  static const RE2 kOfLibrary(
      R"(^(<?(google|absl|spdlog|alloc|core|std|log|tracing)::|(log|log/slog|java|jdk|sun)\.|)"
      R"(_ZNK?(6google|4absl|6spdlog|St|10__cxxabiv1|9__gnu_cxx)|_ZSt|)"
      R"(org\.slf4j\.|org\.apache\.log|ch\.qos\.logback\.|go\.uber\.org/zap|k8s\.io/klog|)"
      R"(github\.com/(sirupsen/logrus|golang/glog|rs/zerolog|hashicorp/go-hclog)))");
  std::erase_if(frames, [](const auto& frame) { return RE2::PartialMatch(frame, kOfLibrary); });
  frames.resize(std::min(frames.size(), kFramesInName));
  return frames;
}

/// For a runtime whose report the watcher of the logs does not know.
CrashLines FramesBelow(const std::string& message, const CrashLines& lines) {
  static const RE2 kPlaceOfRust(R"(panicked at .*?(\w+\.rs)(:\d+))");
  CrashLines below, places;
  for (const std::string& line : lines) {
    const bool is_message = line.contains(message) && !line.starts_with(' ');
    if (is_message) below.clear();
    if ((is_message || !below.empty()) && !line.contains("node:")) {
      below.push_back(line);
    }
    // Every unwrap() has the same message, so only its line tells it from another one.
    std::string file, number;
    if (!places.empty() || !RE2::PartialMatch(line, kPlaceOfRust, &file, &number)) continue;
    places = {message.starts_with("called `") ? file + number : file};
  }
  CrashLines frames = OwnFramesOf(FramesOfReport(below));
  for (std::string& frame : frames) frame.resize(std::min(frame.size(), frame.find(' ')));
  return frames.empty() ? places : frames;
}

}  // namespace

CrashName NameOfCrash(const Json& exit) {
  const std::string log = TextAt(exit, "log") + "\n";
  CrashLines lines;
  for (const std::string& line : SplitLines(log)) {
    if (!IsClosingLine(line)) lines.push_back(line);
  }
  CrashName name = {.frames = OwnFramesOf(FramesOfExit(exit))};
  if (lines.empty()) return name;
  name.message = MessageOfRuntime(log);
  if (name.message.empty()) name.message = MessageBySign(lines);
  if (name.message.empty()) name.message = TextAt(exit, "failure");
  if (!name.message.empty()) {
    if (name.frames.empty()) name.frames = FramesBelow(name.message, lines);
    return name;
  }
  if (CountAt(exit, "code") == 0) return name;
  // Many programs print an error and exit, and nothing else tells two such crashes apart.
  name.last_line = WithoutLastBlanks(lines.back());
  if (!IsRoutineLine(name.last_line)) name.message = name.last_line;
  return name;
}

CrashName WithoutEntryPoint(CrashName name) {
  // A function of the store may have such a name too, but then the store has called it.
  static const RE2 kEntryPoint("_start|start_thread( clone3?)?");
  CrashLines& frames = name.frames;
  for (auto first = frames.begin(); first != frames.end(); ++first) {
    if (!RE2::FullMatch(Join(CrashLines(first, frames.end()), " "), kEntryPoint)) continue;
    frames.erase(first, frames.end());
    break;
  }
  return name;
}

CrashName WithFirstPanic(CrashName name, const Json& exit) {
  static const RE2 kFirstOfSeveral(R"((?m)^(panic: .*?)(?: \[recovered\])?\n\tpanic: )");
  RE2::PartialMatch(TextAt(exit, "log"), kFirstOfSeveral, &name.message);
  return name;
}

}  // namespace cleave
