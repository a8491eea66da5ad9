// See accepted.h.
#include "harness/record/findings/accepted.h"

#include <algorithm>
#include <sstream>

#include "harness/base/format.h"
#include "harness/base/suggest.h"
#include "harness/base/text.h"
#include "harness/base/user_text.h"
#include "harness/record/crash_words.h"
#include "harness/record/findings/causes.h"
#include "harness/record/findings/known_bugs.h"

namespace cleave {

std::vector<std::string> KnownPatterns(const std::vector<std::string>& words) {
  std::vector<std::string> patterns;
  for (const std::string& word : words) {
    const bool may_be_a_file = word.contains('/') || word.ends_with(".txt");
    const bool only_a_file = word.ends_with(".txt") && !word.contains('@');
    std::error_code none;
    if (!only_a_file && !(may_be_a_file && std::filesystem::exists(word, none))) {
      patterns.push_back(word);
      continue;
    }
    std::istringstream file;
    try {
      file.str(ReadUserText(word));
    } catch (const std::runtime_error& error) {
      throw UsageError(Format("--known: {}", error.what()));
    }
    for (std::string line; std::getline(file, line);) {
      const std::string_view pattern = WithoutBlanksAround(line);
      if (!pattern.empty() && !pattern.starts_with('#')) patterns.emplace_back(pattern);
    }
  }
  for (const std::string& pattern : patterns) {
    if (!pattern.empty() && !pattern.starts_with('@')) continue;
    throw UsageError("--known needs an anomaly, as in --known crashed or --known lost@power-loss");
  }
  return patterns;
}

std::string IdOfCrash(const CrashFinding& finding) {
  return kIdMark + AsId(Format("{} {}", finding.name, finding.cause));
}

bool IsAccepted(const CrashFinding& finding, const std::vector<std::string>& patterns) {
  return !finding.cause.empty() && std::ranges::any_of(patterns, [&](const std::string& pattern) {
    const size_t at = pattern.find('@');
    const std::string anomaly = pattern.substr(0, at);
    return (at == std::string::npos || finding.cause.contains(pattern.substr(at + 1))) &&
           (NamesAnomaly(anomaly, finding.name) || NamesAnomaly(anomaly, IdOfCrash(finding)));
  });
}

std::string MessageOfAnomaly(const SeenAnomaly& seen) {
  return seen.check == kStatesCheck ? seen.log_line : LogTemplate(seen.log_line);
}

}  // namespace cleave
