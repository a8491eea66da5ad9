// See suite_values.h. No message quotes a value, because it may be a password.
#include "harness/suite/suite_values.h"

#include <algorithm>
#include <cctype>

#include "harness/base/suggest.h"
#include "reports/html.h"

namespace cleave {
namespace {

std::string RequireText(const Json& value, const std::string& key) {
  std::string text = value.is_string() ? value.get<std::string>() : "";
  if (text.empty() || text.find('\0') != std::string::npos) {
    throw UsageError("\"" + key + "\" must be a string that is not empty");
  }
  return text;
}

}  // namespace

void RequireKeys(const Json& json, const std::string& what,
                 const std::vector<std::string>& required,
                 const std::vector<std::string>& optional) {
  if (!json.is_object())
    throw UsageError(what + " must be an object with " +
                     Join(required.empty() ? optional : required));
  std::vector<std::string> keys = required;
  keys.insert(keys.end(), optional.begin(), optional.end());
  for (const auto& item : json.items()) {
    if (std::find(keys.begin(), keys.end(), item.key()) == keys.end()) {
      throw UsageError(UnknownWord("key", item.key(), keys));
    }
  }
  const auto missing =
      std::find_if(required.begin(), required.end(),
                   [&json](const std::string& key) { return !json.contains(key); });
  if (missing != required.end()) throw UsageError(what + " needs \"" + *missing + "\"");
}

std::string SuiteText(const Json& object, const std::string& key) {
  return object.contains(key) ? RequireText(object.at(key), key) : "";
}

std::vector<std::string> SuiteTexts(const Json& object, const std::string& key) {
  if (!object.contains(key)) return {};
  if (!object.at(key).is_array()) return {SuiteText(object, key)};
  std::vector<std::string> texts;
  for (const Json& value : object.at(key)) texts.push_back(RequireText(value, key));
  return texts;
}

std::vector<std::string> SuiteWords(const Json& object, const std::string& key) {
  if (At(object, key).is_array()) return SuiteTexts(object, key);
  const std::string line = SuiteText(object, key);
  std::vector<std::string> words;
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
  if (quote != 0) throw UsageError("\"" + key + "\" has a quote that is not closed");
  return words;
}

}  // namespace cleave
