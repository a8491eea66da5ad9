// See suite_values.h.
#include "harness/commands/suite/suite_values.h"

#include <cctype>

namespace cleave {

std::vector<std::string> SuiteWords(const JsonReader& row, const std::string& key) {
  std::vector<std::string> words;
  if (const Json* list = row.Find(key); list != nullptr && list->is_array() && !list->empty()) {
    for (const Json& word : *list) {
      words.push_back(word.is_string() ? word.get<std::string>() : DumpJson(word));
      const bool usable = !words.back().empty() && !words.back().contains('\0');
      if (!usable || !(word.is_string() || word.is_number())) row.Expect(key, "a text", word);
    }
    return words;
  }
  const std::string line = row.Text(key);
  bool in_word = false;
  char quote = 0;
  for (size_t i = 0; i < line.size(); ++i) {
    const char c = line[i], next = line[i + 1];
    const bool space = quote == 0 && std::isspace(static_cast<unsigned char>(c)) != 0;
    if (!space && !in_word) words.emplace_back();
    in_word = !space;
    if (space) continue;
    const bool escapable = quote == 0 ? next != 0 : quote == '"' && (next == '"' || next == '\\');
    if (c == '\\' && escapable) {
      words.back() += line[++i];
    } else if (c == quote) {
      quote = 0;
    } else if (quote == 0 && (c == '\'' || c == '"')) {
      quote = c;
    } else {
      words.back() += c;
    }
  }
  if (quote != 0) row.Fail("\"" + key + "\" has a quote that is not closed");
  return words;
}

}  // namespace cleave
