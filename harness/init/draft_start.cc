// Turns the commands that start a store's nodes into "start".
#include <re2/re2.h>

#include <algorithm>
#include <fstream>

#include "harness/base/suggest.h"
#include "harness/init/draft.h"
#include "harness/init/shell_line.h"
#include "harness/init/user_paths.h"
#include "targets/common/user/requests/response_value.h"

namespace cleave {
namespace {

/// These tools build in the user's folder, or start the server somewhere else than in the node.
void RefuseLaunchers(const std::vector<std::string>& words) {
  const std::pair<const char*, const char*> launchers[] = {
      {"go", "build it with `go build -o server`, and give ./server"},
      {"cargo", "build it with `cargo build`, and give the program in ./target/debug"},
      {"npm|npx|yarn|pnpm",
       "give the command of its script in package.json, such as node server.js"},
      {"mvnw?|gradlew?|sbt", "build it, and give the java command"},
      {"make|just|uv|poetry|sudo|cd", "give the server's own command"},
      {"goreman|foreman|honcho", "use --procfile"},
      {"docker|docker-compose|podman", "give the server's own command, or see docs/clusters.md"}};
  const std::string program = std::filesystem::path(words.front()).filename();
  for (const auto& [names, advice] : launchers) {
    if (RE2::FullMatch(program, names))
      throw UsageError("a node cannot start by " + program + ": " + advice);
  }
  if (program.ends_with("sh") && std::ranges::count(words, "-c") > 0) {
    throw UsageError("Cleave cannot see the folders behind " + program +
                     " -c: give the server's own command");
  }
}

/// How many words from `at` on found a cluster or join one: 0, 1, or 2 with a value.
size_t WordsOfFirstStart(const std::vector<std::string>& words, size_t at, bool* joins) {
  static const RE2 kFounds(R"((?i)--?(raft.?)?bootstrap(=true)?)"),
      kJoins(R"((?i)--?join(.?addr\w*)?(=.*)?)");
  const bool has_next = at + 1 < words.size() && words[at].find('=') == std::string::npos;
  const bool value = has_next && RE2::PartialMatch(words[at + 1], R"(^true$|^[^-]*\d$|^\w.*:\d)") &&
                     words[at + 1].find("{data}") == std::string::npos;
  *joins = RE2::FullMatch(words[at], kJoins);
  if (!*joins && !RE2::FullMatch(words[at], kFounds)) return 0;
  *joins = *joins || (value && words[at + 1] != "true");
  return value ? 2 : 1;
}

Json StartOfNode(const std::string& line, bool joins_once, Draft* draft) {
  const std::vector<ShellCommand> pipeline = SplitShellLine(line, {{"PORT", "{port}"}});
  if (pipeline.size() > 1)
    throw UsageError("leave out the | of `" + line + "`: Cleave keeps the log");
  const ShellCommand& command = pipeline.front();
  RefuseLaunchers(command.words);

  std::vector<std::string> words = {ProgramOfUser(command.words.front(), *draft)};
  for (size_t i = 1; i < command.words.size(); ++i) {
    const std::string& before = command.words[i - 1];
    const bool is_option = before.starts_with('-') && before.find('=') == std::string::npos;
    const bool interpreter = i == 1 && before.find('/') == std::string::npos;
    words.push_back(
        ArgumentForNode(is_option || interpreter ? before : "", command.words[i], draft));
  }
  // These look for their modules in the working directory.
  const std::string program = std::filesystem::path(words.front()).filename();
  const bool module = program.starts_with("python") && std::ranges::count(words, "-m") > 0;
  if (module || program.ends_with("corn")) draft->json["environment"]["PYTHONPATH"] = "{dir}";
  if (program == "java") draft->json["environment"]["CLASSPATH"] = "{dir}";

  Json start = Json::array();
  if (!command.variables.empty()) {
    start.push_back("env");
    for (const std::string& one : command.variables)
      start.push_back(ArgumentForNode("", one, draft));
    const std::filesystem::path path = words.front();
    if (path.is_relative() && path.has_parent_path())
      words.front() = "{dir}" / path.lexically_normal();
  }
  for (size_t i = 0; i < words.size();) {
    bool joins = false;
    const size_t once = WordsOfFirstStart(words, i, &joins);
    if (once == 0 || (joins && !joins_once)) {
      start.push_back(words[i++]);
      continue;
    }
    Json& first = start.emplace_back()["first"];
    while (first.size() < once) first.push_back(words[i++]);
    draft->comments["start"] = R"(The words under "first" are left out when a node starts again.)";
  }
  return start;
}

/// A README may leave one node in the server's default folder, which would outlive the run.
void GiveEachNodeItsData(Json* starts, Draft* draft) {
  static const RE2 kOption(R"((?i)(--?[\w.-]*(?:data|dir|stor|db|wal)[\w.-]*)(=.*)?)");
  for (const Json& model : Json(*starts)) {
    for (size_t i = 1; i < model.size(); ++i) {
      std::string option, value;
      if (!RE2::FullMatch(PlainText(model[i]), kOption, &option, &value)) continue;
      Json words = Json::array({model[i]});
      if (value.empty() && i + 1 < model.size()) words.push_back(model[i + 1]);
      if (!RE2::PartialMatch(PlainText(words.back()), R"((^|=)\{data\})")) continue;
      for (Json& start : *starts) {
        const std::string text = DumpJson(start);
        if (start[0] != model[0] || text.find('"' + option) != text.npos) continue;
        start.insert(start.end(), words.begin(), words.end());
        draft->Note("each node gets " + option + ", so that none uses its default folder.");
      }
    }
  }
}

}  // namespace

std::vector<std::string> LinesOfProcfile(const std::filesystem::path& file) {
  std::ifstream in(file);
  if (!in) throw UsageError("cannot read the Procfile " + file.string());
  std::vector<std::string> commands;
  int number = 0;
  for (std::string line; std::getline(in, line);) {
    if (++number == 1 && line.starts_with("\xEF\xBB\xBF")) line.erase(0, 3);
    if (RE2::FullMatch(line, R"(\s*(#.*)?)")) continue;
    if (RE2::FullMatch(line, R"(\s*[\w.-]+\s*:\s*(.*?)\s*)", &commands.emplace_back())) continue;
    throw UsageError(file.string() + ": line " + std::to_string(number) + " must be NAME: COMMAND");
  }
  return commands;
}

void DraftStart(const std::vector<std::string>& lines, bool joins_once, Draft* draft) {
  const bool for_all =
      lines.size() == 1 && RE2::PartialMatch(lines[0], R"(\{(port|id|node)\}|\$\{?PORT)");
  if (lines.size() != draft->ports.size() && !for_all) {
    throw UsageError("--ports must have one port for each command that starts a node: there are " +
                     std::to_string(draft->ports.size()) + " for " + std::to_string(lines.size()));
  }
  Json starts = Json::array();
  for (const std::string& line : lines) starts.push_back(StartOfNode(line, joins_once, draft));
  GiveEachNodeItsData(&starts, draft);
  CopyUsualConfiguration(draft);
  draft->json["start"] = lines.size() == 1 ? starts.front() : starts;
  if (!RE2::PartialMatch(DumpJson(starts), "(?i)join|bootstrap|seed")) return;
  draft->json["start_in_order"] = "3s";
  draft->comments["start_in_order"] = "The first node needs a moment to found the cluster.";
}

}  // namespace cleave
