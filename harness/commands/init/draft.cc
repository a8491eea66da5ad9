// Writes a draft as a person would: a line for each key, command and part of a request.
#include "harness/commands/init/draft.h"

#include <algorithm>

#include "harness/base/format.h"
#include "harness/base/words.h"

namespace cleave {
namespace {

std::string JsonInALine(const Json& json) {
  if (!json.is_structured()) return DumpJson(json);
  std::vector<std::string> parts;
  for (const auto& [name, part] : json.items()) {
    parts.push_back((json.is_object() ? DumpJson(name) + ": " : "") + JsonInALine(part));
  }
  return json.is_object() ? "{" + Join(parts) + "}" : Format("[{}]", Join(parts));
}

std::string JsonInLines(const Json& json, const std::map<std::string, std::string>& comments,
                        const std::string& indent, bool of_files = false) {
  constexpr size_t kLongestValue = 80;
  std::string line = JsonInALine(json);
  const bool words = !of_files && json.is_array() && !json.empty() && json.front().is_string();
  if (!json.is_structured() || words || line.size() <= kLongestValue) return line;
  std::vector<std::string> parts;
  const std::string inner = indent + "  ";
  for (const auto& [name, part] : json.items()) {
    std::string& text = parts.emplace_back(inner);
    if (comments.contains(name)) text += Format("// {}\n{}", comments.at(name), inner);
    if (json.is_object()) text += DumpJson(name) + ": ";
    text += JsonInLines(part, comments, inner, of_files || name == "files");
  }
  return line.front() + (Format("\n{}\n{}", Join(parts, ",\n"), indent)) + line.back();
}

}  // namespace

void Draft::Note(const std::string& note) {
  if (!std::ranges::contains(notes, note)) notes.push_back(note);
}

std::string Draft::Text() const {
  std::string offered;
  for (const std::string& line : offers) offered += "\n  // " + line;
  return Format(
      "// How Cleave runs this store. docs/target-files.md explains each key.\n"
      "{}\n",
      JsonInLines(json, comments, "").insert(1, offered));
}

}  // namespace cleave
