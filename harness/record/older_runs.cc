// See older_runs.h.
#include "harness/record/older_runs.h"

#include <algorithm>
#include <charconv>
#include <fstream>

#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/record/crash_words.h"

namespace cleave {
namespace {

/// From the line break before the line with this number, counted from 0; "" if there is none.
std::string FromOlderLine(const std::string& text, int number) {
  size_t at = text.find('\n');
  while (--number > 0 && at != std::string::npos) at = text.find('\n', at + 1);
  return at == std::string::npos ? "" : text.substr(at);
}

/// The store's own words follow one line of ours.
std::string WordsOfOlderCorruption(const std::string& explanation) {
  const std::string rest = FromOlderLine(explanation, 1);
  return rest.empty() ? "" : rest.substr(1, rest.find('\n', 1) - 1);
}

/// "stale-read of key k at event 3"
EarlyViolation OlderViolation(const std::string& words) {
  constexpr std::string_view kBefore = " at event ";
  EarlyViolation early = {words.substr(0, words.find(' '))};
  if (const size_t at = words.rfind(kBefore); at != std::string::npos) {
    std::from_chars(words.data() + at + kBefore.size(), words.data() + words.size(), early.event);
  }
  return early;
}

/// "writes, because …", or "the data of n3 (…)".
Unchecked OlderUnchecked(CheckEnding ending, const std::string& words) {
  constexpr std::string_view kBecause = ", because ";
  const size_t bracket = words.find(" ("), because = words.find(kBecause);
  if (bracket < because && words.ends_with(')')) {
    return {ending, words.substr(0, bracket),
            words.substr(bracket + 2, words.size() - bracket - 3)};
  }
  if (because == std::string::npos) return {ending, words, ""};
  return {ending, words.substr(0, because), words.substr(because + kBecause.size())};
}

void CompleteOlderAudit(Json* audit) {
  Json unchecked = Json::array();
  for (const auto& [list, ending] : {std::pair("failed", CheckEnding::kUnfinished),
                                     std::pair("not_offered", CheckEnding::kDoesNotApply)}) {
    for (const Json& words : ListAt(*audit, list)) {
      if (words.is_string()) unchecked.push_back(ToJson(OlderUnchecked(ending, words)));
    }
  }
  if (!unchecked.empty() && !audit->contains("unchecked")) (*audit)["unchecked"] = unchecked;
  if (!ListAt(*audit, "passed").empty() && !audit->contains("judged_data")) {
    const auto is_empty = [](const Json& words) {
      return words.is_string() && words.get<std::string>().find(" 0 objects") != std::string::npos;
    };
    const bool judged = std::ranges::none_of(ListAt(*audit, "passed"), is_empty);
    (*audit)["judged_data"] = judged;
  }
  if (ListAt(*audit, "findings").empty()) return;
  for (Json& finding : (*audit)["findings"]) {
    if (TextAt(finding, "name") != "corrupt" || finding.contains("log_line")) continue;
    finding["log_line"] = WordsOfOlderCorruption(TextAt(finding, "explanation"));
  }
}

}  // namespace

void CompleteOlderRecord(const Json& json, TestRecord* record) {
  if (record->error_cause.empty() && !record->error.empty()) {
    const bool lost = record->error.starts_with("lost the agent of ");
    record->error_cause = lost ? kMachineLost : kEnvironmentFailed;
  }
  if (record->early.name.empty()) record->early = OlderViolation(record->violation);
  Recovery& recovery = record->recovery;
  if (recovery.left_out.empty()) {
    for (const Json& words : ListAt(At(json, "recovery"), "unchecked")) {
      if (words.is_string())
        recovery.left_out.push_back(OlderUnchecked(CheckEnding::kDoesNotApply, words));
    }
  }
  CompleteOlderAudit(&record->audit);
}

Json CompleteOlderResult(Json checker) {
  if (checker.contains("ending") || ListAt(checker, "anomalies").empty()) return checker;
  bool logged = false;
  for (Json& anomaly : checker["anomalies"]) {
    if (!anomaly.is_object()) continue;
    std::string text = TextAt(anomaly, "explanation");
    text.resize(
        std::min({text.size(), text.rfind("\nBacktrace:\n  #0 "), text.rfind("\nCore file: ")}));
    const Json detail = At(anomaly, "detail");
    // The server's log follows two lines of ours.
    const std::string log = FromOlderLine(text, 2);
    if (TextAt(checker, "checker") == "crashes" && !log.empty()) {
      anomaly["log-line"] = MessageOfExit(logged ? Json() : detail, log);
    }
    if (TextAt(anomaly, "name") == "corrupt") anomaly["log-line"] = WordsOfOlderCorruption(text);
    logged = logged || detail.contains("failure");
    if (!anomaly.contains("kind")) anomaly["kind"] = KindOfOlderAnomaly(anomaly);
  }
  return checker;
}

std::string RestOfOlderReason(const Json& checker) {
  return TextAt(At(checker, "data"), "reason-continued");
}

std::string KindOfOlderAnomaly(const Json& anomaly) {
  for (const char* kind : {"write skew", "read-only anomaly"}) {
    const std::string said = Format("This is a {}", kind);
    if (TextAt(anomaly, "explanation").contains(said)) return kind;
  }
  return KindOfName(TextAt(anomaly, "name"), At(anomaly, "detail"));
}

std::string FirstLineOfOlderRun(const std::filesystem::path& run) {
  std::ifstream in(run / "harness.log");
  for (std::string line; std::getline(in, line);) {
    if (line.ends_with(" phase setup")) return line;
  }
  return "";
}

}  // namespace cleave
