// See suite_values.h.
#include "harness/commands/suite/suite_values.h"

#include "harness/base/format.h"
#include "harness/base/shell_word.h"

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
  const auto split = SplitAsSh(row.Text(key));
  if (!split) row.Fail(Format("\"{}\" has a quote that is not closed", key));
  return *split;
}

}  // namespace cleave
