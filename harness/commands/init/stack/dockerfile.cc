// See dockerfile.h.
#include "harness/commands/init/stack/dockerfile.h"

#include <re2/re2.h>

#include <ranges>
#include <sstream>

#include "harness/base/folders.h"
#include "harness/base/format.h"
#include "harness/base/json.h"
#include "harness/base/suggest.h"
#include "harness/base/text.h"
#include "harness/base/words.h"

namespace cleave {
namespace {

namespace fs = std::filesystem;
using DockerVariables = std::map<std::string, std::string>;

fs::path NormalPath(const fs::path& path) { return (path / "").lexically_normal().parent_path(); }

/// Takes the quotes and the escapes away, and fills in the variables.
std::string ExpandedByDocker(re2::StringPiece rest, const DockerVariables& variables,
                             bool quoted = false) {
  static const RE2 kVariable(R"(\$(?:(\w+)|\{(\w+)(?:(:?)([-+])((?:[^{}]|\{[^{}]*\})*))?\}))"),
      kSingle("'([^']*)'"), kDouble(R"re("((?:[^"\\]|\\.)*)")re"), kInQuotes(R"(\\(["\\$])|(\C))"),
      kOutside(R"(\\(\C)|(\C))");
  std::string text;
  for (std::string one, two, colon, sign, word; !rest.empty();) {
    if (RE2::Consume(&rest, kVariable, &one, &two, &colon, &sign, &word)) {
      const auto found = variables.find(one + two);
      const bool set = found != variables.end() && (colon.empty() || !found->second.empty());
      if (sign == (set ? "+" : "-")) text += ExpandedByDocker(word, variables, quoted);
      if (set && sign != "+") text += found->second;
    } else if (!quoted && RE2::Consume(&rest, kSingle, &one)) {
      text += one;
    } else if (!quoted && RE2::Consume(&rest, kDouble, &one)) {
      text += ExpandedByDocker(one, variables, true);
    } else if (RE2::Consume(&rest, quoted ? kInQuotes : kOutside, &one, &two)) {
      text += one + two;
    }
  }
  return text;
}

struct DockerReader {
  const fs::path& context;
  const DockerVariables& given;
  std::vector<std::pair<std::string, DockerStage>> stages = {};
  DockerVariables global = {}, arguments = {};
  bool has_command = false;  // in this stage

  const DockerStage* Find(const std::string& name) const {
    for (const auto& [number, stage] : std::views::enumerate(stages)) {
      if (stage.first == Lowercase(name) || std::to_string(number) == name) return &stage.second;
    }
    return nullptr;
  }

  void Follow(const std::string& verb, const std::string& rest) {
    static const RE2 kWord(R"re(\s*((?:"(?:[^"\\]|\\.)*"|'[^']*'|\$\{[^}]*\}|\\.|\S)+))re");
    DockerVariables known = verb == "FROM" || stages.empty() ? global : arguments;
    if (verb != "FROM" && !stages.empty()) {
      for (const auto& [name, value] : stages.back().second.environment) known[name] = value;
    }
    std::vector<std::string> words;
    std::string from;
    re2::StringPiece left = rest, operands = rest;
    for (std::string word; RE2::Consume(&left, kWord, &word);) {
      word = ExpandedByDocker(word, known);
      if (!words.empty() || !word.starts_with("--")) words.push_back(word);
      if (words.empty()) operands = left;
      if (words.empty() && word.starts_with("--from=")) from = word.substr(word.find('=') + 1);
    }
    const Json list = TryParseJson(std::string(operands));
    const bool is_list = list.is_array() && std::ranges::all_of(list, &Json::is_string);
    if (is_list) words = list;
    if (verb == "ARG") Declare(words);
    if (verb == "FROM" && !words.empty()) {
      DockerStage stage = Find(words[0]) ? *Find(words[0]) : DockerStage{words[0]};
      if (!Find(words[0])) arguments.clear();
      stages.emplace_back(words.size() > 2 ? Lowercase(words[2]) : "", std::move(stage));
      has_command = false;
    }
    if (stages.empty()) return;
    DockerStage& stage = stages.back().second;
    if (verb == "CMD" || verb == "ENTRYPOINT") {
      if (!is_list) (words = stage.shell).push_back(rest);
      if (!has_command) stage.command.clear();
      (verb == "CMD" ? stage.command : stage.entry_point) = words;
      has_command = has_command || verb == "CMD";
    }
    if (words.empty()) return;
    if (verb == "SHELL") stage.shell = words;
    if (verb == "WORKDIR") stage.folder = NormalPath(stage.folder / Join(words, " "));
    if (verb == "COPY" || verb == "ADD") Copy(words, from, &stage);
    if (verb != "ENV") return;
    if (std::string name, value; RE2::FullMatch(rest, R"(([^\s=]+)\s+(.*))", &name, &value))
      words = {Format("{}={}", name, ExpandedByDocker(value, known))};
    for (const std::string& pair : words)
      stage.environment[pair.substr(0, pair.find('='))] = pair.substr(pair.find('=') + 1);
  }

  void Declare(const std::vector<std::string>& pairs) {
    for (const std::string& pair : pairs) {
      const std::string name = pair.substr(0, pair.find('='));
      DockerVariables& scope = stages.empty() ? global : arguments;
      if (global.contains(name)) scope[name] = global.at(name);
      if (name != pair) scope[name] = pair.substr(name.size() + 1);
      if (given.contains(name)) scope[name] = given.at(name);
    }
  }

  void Copy(const std::vector<std::string>& words, const std::string& from, DockerStage* stage) {
    const fs::path place = NormalPath(stage->folder / words.back());
    const bool into = words.back().ends_with('/') || place == stage->folder;
    for (const fs::path name : words | std::views::take(words.size() - 1)) {
      fs::path source = NormalPath(context / name.relative_path());
      if (!from.empty()) source = Find(from) ? PathBehind(Find(from)->copies, "/" / name) : "";
      std::error_code none;
      if (!exists(source, none)) continue;
      const bool whole = is_directory(source) || !into;
      stage->copies[whole ? place : place / source.filename()] = source;
    }
  }
};

}  // namespace

DockerStage ReadDockerStage(std::string text, const std::string& target, const fs::path& context,
                            const DockerVariables& arguments) {
  RE2::GlobalReplace(&text, R"(\r\n?)", "\n");
  RE2::GlobalReplace(&text, R"((?m)^[ \t]*(#.*)?\n)", "");
  RE2::GlobalReplace(&text, R"(\\[ \t]*\n)", "");
  DockerReader reader = {context, arguments};
  std::istringstream lines(text);
  for (std::string line, verb, rest, end; std::getline(lines, line);) {
    if (!RE2::FullMatch(line, R"(\s*(\w+)\s+(.*?)\s*)", &verb, &rest)) continue;
    reader.Follow(Uppercase(verb), rest);
    if (!RE2::PartialMatch(rest, R"((?:^|\s)<<-?["']?([A-Za-z_]\w*))", &end)) continue;
    while (std::getline(lines, line) && WithoutBlanksAround(line) != end) continue;
  }
  const DockerStage* const stage =
      reader.Find(target.empty() ? std::to_string(reader.stages.size() - 1) : target);
  if (stage == nullptr) throw UsageError(Format("its Dockerfile has no stage {}", target));
  return *stage;
}

fs::path PathBehind(const std::map<fs::path, fs::path>& places, const fs::path& path) {
  for (const auto& [there, here] : std::views::reverse(places)) {
    if (LiesIn(path, there.native())) return NormalPath(here / path.lexically_relative(there));
  }
  return {};
}

}  // namespace cleave
