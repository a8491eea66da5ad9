// Phrases that the explanations of all checkers share.
#pragma once

#include <string>
#include <vector>

#include "harness/history/history.h"

namespace cleave {

/// The text with a capital first letter, if that is an ASCII letter.
inline std::string Capital(std::string text) {
  if (!text.empty() && text[0] >= 'a' && text[0] <= 'z') text[0] = static_cast<char>(text[0] - 32);
  return text;
}

/// "1 key", "2 keys".
inline std::string NumberOf(const std::string& thing, uint64_t number) {
  return std::to_string(number) + " " + thing + (number == 1 ? "" : "s");
}

/// "process 3's ".
inline std::string ProcessOf(const History& history, const Operation& op) {
  return "process " + history.ProcessName(op.process) + "'s ";
}

inline std::string CalledAt(Position call) { return "called at event " + std::to_string(call); }
inline std::string ReturnedAt(Position ret) { return "returned at event " + std::to_string(ret); }

/// " (event 7)".
inline std::string AtEvent(Position position) {
  return " (event " + std::to_string(position) + ")";
}

/// " [events 3–7]", or " [events 3–]" if the operation has no return.
inline std::string AtEvents(Position call, Position ret) {
  return " [events " + std::to_string(call) + "–" + (ret == kNever ? "" : std::to_string(ret)) +
         "]";
}

/// "1, 2 or 3", if `last` is " or ".
inline std::string Listed(const std::vector<std::string>& texts, const char* last) {
  std::string text;
  for (size_t i = 0; i < texts.size(); ++i) {
    text += (i == 0 ? "" : i + 1 == texts.size() ? last : ", ") + texts[i];
  }
  return text;
}
inline std::string Alternatives(const std::vector<std::string>& texts) {
  return Listed(texts, " or ");
}

/// Says where a search was stuck. `Result` is FrontierResult or SearchResult; `what` was searched.
template <class Result>
std::string UndecidedWords(const std::string& what, const Result& found) {
  return what + " is undecided: the search ran out of " +
         (found.decision == Result::Decision::kOutOfTime ? "time" : "memory") + " in events " +
         std::to_string(found.hardest_from) + " to " + std::to_string(found.hardest_to) +
         ", where " + std::to_string(found.hardest_open) + " operations were open at once (" +
         std::to_string(found.most_configurations) + " configurations)";
}

}  // namespace cleave
