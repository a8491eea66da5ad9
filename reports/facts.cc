// See facts.h.
#include "reports/facts.h"

#include "harness/base/shell_word.h"
#include "harness/base/visible_text.h"
#include "harness/base/words.h"
#include "reports/html.h"

namespace cleave {
namespace {

/// The $'…' of bash, zsh and POSIX 2024. It keeps a command on one line and its control characters
/// visible, so that it survives a terminal, a table and a report.
std::string QuotedWithEscapes(const std::string& word) {
  std::string quoted = "$'";
  for (const unsigned char c : word) {
    if (c == '\n' || c == '\t') {
      quoted += c == '\n' ? "\\n" : "\\t";
    } else if (c < ' ' || c > '~') {
      quoted += "\\" + std::to_string(c >> 6) + std::to_string(c >> 3 & 7) + std::to_string(c & 7);
    } else {
      if (c == '\'' || c == '\\') quoted += '\\';
      quoted += static_cast<char>(c);
    }
  }
  return quoted + "'";
}

std::string Quoted(const std::string& word) {
  const bool plain = !word.empty() && std::all_of(word.begin(), word.end(), [](unsigned char c) {
    return std::isalnum(c) || std::string_view("-_./:=,@+").find(c) != std::string_view::npos;
  });
  if (plain) return word;
  return VisibleText(word) == word ? QuotedForSh(word) : QuotedWithEscapes(word);
}

}  // namespace

std::string WithoutBackticks(std::string text) {
  std::erase(text, '`');
  return text;
}

std::string Kind(const std::string& fault) {
  for (const char* known : {"partition", "kill", "pause"}) {
    if (fault == known) return "kind-" + fault;
  }
  return "kind-other";
}

std::string LinkToMoment(const Clock& clock, int64_t time) {
  return "<a href=\"#timeline\" data-time=\"" + std::to_string(time) + "\">" +
         Escape(clock.Text(time)) + "</a>";
}

uint64_t CountMismatches(const History& history) {
  const ValueTable& values = history.values();
  const auto ops = history.operations();
  uint64_t count = 0;
  for (size_t i = 0; i < ops.size(); ++i) {
    ValueId error = history.errors()[i];
    if (ops[i].outcome != Outcome::kFail || error == kNoValue) continue;
    if (values.IsList(error) && !values.Elements(error).empty()) error = values.Elements(error)[0];
    count += values.kind(error) == ValueKind::kString && values.AsText(error) == "mismatch";
  }
  return count;
}

std::string CommandLine(const std::vector<std::string>& words) {
  std::string line;
  for (const std::string& word : words) line += (line.empty() ? "" : " ") + Quoted(word);
  return line;
}

}  // namespace cleave
