// See terminal_lines.h.
#include "harness/commands/shrink/terminal_lines.h"

#include <vector>

#include "harness/base/format.h"
#include "harness/base/screen_size.h"
#include "harness/base/split.h"
#include "harness/base/text.h"
#include "reports/screen/wrapped.h"

namespace cleave {
namespace {

/// The words keep their quotes.
std::vector<std::string> QuotedWords(const std::string& command) {
  std::vector<std::string> words = {""};
  bool quoted = false, escaped = false;
  for (const char c : command) {
    if (c == ' ' && !quoted && !escaped) {
      words.emplace_back();
      continue;
    }
    words.back() += c;
    if (c == '\'' && !escaped) quoted = !quoted;
    escaped = c == '\\' && !quoted && !escaped;
  }
  return words;
}

std::string ContinuedCommand(const std::string& command, size_t width) {
  std::string text, line;
  for (const std::string& word : QuotedWords(command)) {
    if (line.empty()) {
      line = kCommandLabel + word;
    } else if (CountCharacters(line) + CountCharacters(word) + sizeof " \\" <= width) {
      line += " " + word;
    } else {
      text += line + " \\\n";
      line = "    " + word;
    }
  }
  return Format("{}{}\n", text, line);
}

}  // namespace

std::string LinesOfWidth(const std::string& text, size_t width) {
  std::string fitted;
  for (const std::string& line : SplitLines(text)) {
    fitted += line.starts_with(kCommandLabel)
                  ? ContinuedCommand(line.substr(sizeof kCommandLabel - 1), width)
                  : Wrapped(line + "\n", 2, width);
  }
  return fitted;
}

std::string LinesForTerminal(const std::string& text, int descriptor) {
  const int columns = SizeOfScreen(descriptor).ws_col;
  return columns >= kNarrowestScreen ? LinesOfWidth(text, columns) : text;
}

}  // namespace cleave
