// A mark is a variable's name in a role, between two control characters. YAML allows none of these
// in a file, and no other step of `init` changes them.
#include "harness/commands/init/stack/variable_marks.h"

#include <re2/re2.h>

#include <functional>

#include "harness/base/words.h"
#include "reports/facts.h"

namespace cleave {
namespace {

constexpr char kMarkOfWord = '\1', kMarkOfWords = '\2', kMarkInShell = '\3', kEndOfMark = '\4';

using MarkSpelling = std::function<std::string(char kind, const std::string& key)>;

std::string WithMarksSpelled(
    const std::string& text, const MarkSpelling& mark,
    const std::function<std::string(std::string)>& plain = std::identity()) {
  static const RE2 kMark("(?s)(.*?)([\\x01-\\x03])(\\w+)\\x04", RE2::Latin1);
  std::string spelled;
  re2::StringPiece rest = text;
  for (std::string before, kind, key; RE2::Consume(&rest, kMark, &before, &kind, &key);)
    spelled += (before.empty() ? "" : plain(before)) + mark(kind[0], key);
  return rest.empty() && !text.empty() ? spelled : spelled + plain(std::string(rest));
}

void ChangeTextsOfRole(const std::function<std::string(const std::string&)>& change, Json* json) {
  if (json->is_string()) *json = change(*json);
  if (!json->is_structured()) return;
  for (Json& part : *json) ChangeTextsOfRole(change, &part);
}

}  // namespace

std::string VariableMarks::Mark(const std::string& name, const std::string& value,
                                const std::filesystem::path& file) {
  if (value.empty()) return "";
  // Two files may give one name different values.
  std::string key = "VALUE_OF_" + name;
  while (variables_.contains(key) && variables_.at(key).value != value) key += '_';
  variables_.insert({key, {name, value, file}});
  return kMarkOfWord + key + kEndOfMark;
}

std::string VariableMarks::Unquoted(const std::string& text) const {
  return WithMarksSpelled(text, [this](char, const std::string& key) {
    const bool splits = variables_.at(key).value.find_first_of(" \t\n") != std::string::npos;
    return (splits ? kMarkOfWords : kMarkOfWord) + key + kEndOfMark;
  });
}

bool VariableMarks::HasUnquoted(const std::string& text) { return text.contains(kMarkOfWords); }

std::string VariableMarks::WithValues(const std::string& text) const {
  return WithMarksSpelled(
      text, [this](char, const std::string& key) { return variables_.at(key).value; });
}

std::string VariableMarks::WithNames(const std::string& text) const {
  return WithMarksSpelled(
      text, [this](char, const std::string& key) { return "${" + variables_.at(key).name + "}"; });
}

std::string VariableMarks::ShellWords(const std::vector<std::string>& words) {
  const auto variable = [](char kind, const std::string& key) {
    const std::string name = std::string("$") + kMarkInShell + key + kEndOfMark;
    // The empty quotes end the name.
    return kind == kMarkOfWords ? name + "''" : '"' + name + '"';
  };
  const auto quoted = [](const std::string& text) { return CommandLine({text}); };
  std::vector<std::string> spelled;
  for (const std::string& word : words) spelled.push_back(WithMarksSpelled(word, variable, quoted));
  return Join(spelled, " ");
}

Json VariableMarks::ReferenceOrText(const std::string& text,
                                    const std::filesystem::path& folder) const {
  std::string key;
  if (!RE2::FullMatch(text, "\\x01(\\w+)\\x04", &key)) return text;
  const Variable& variable = variables_.at(key);
  Json reference = {{"from", variable.name}};
  if (!variable.file.empty()) reference["file"] = variable.file.lexically_relative(folder);
  return reference;
}

void VariableMarks::Resolve(Json* role, const std::filesystem::path& folder) const {
  Json needed = Json::object();
  const auto name = [&](char kind, const std::string& key) {
    needed[key] = ReferenceOrText(kMarkOfWord + key + kEndOfMark, folder);
    return kind == kMarkInShell ? key : "{" + key + "}";
  };
  ChangeTextsOfRole([&name](const std::string& text) { return WithMarksSpelled(text, name); },
                    role);
  if (!needed.empty()) (*role)["environment"].update(needed);
}

}  // namespace cleave
