// Turns the commands that start a store's nodes into "start".
#include <re2/re2.h>
#include <unistd.h>

#include <algorithm>
#include <fstream>

#include "harness/base/child_process.h"
#include "harness/base/environment.h"
#include "harness/base/suggest.h"
#include "harness/init/draft.h"
#include "harness/init/shell_line.h"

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
}

/// How many words from `at` on found a cluster or join one: 0, 1, or 2 with a value.
size_t WordsOfFirstStart(const std::vector<std::string>& words, size_t at, bool* joins) {
  static const RE2 kFounds(R"((?i)--?(raft.?)?bootstrap(=true)?)"),
      kJoins(R"((?i)--?join(.?addr\w*)?(=.*)?)");
  const bool has_next = at + 1 < words.size() && words[at].find('=') == std::string::npos;
  const bool value = has_next && RE2::PartialMatch(words[at + 1], R"(^true$|^[^-]*\d$|^\w.*:\d)") &&
                     !RE2::PartialMatch(words[at + 1], "^[^:]*/");  // a folder, and no address
  *joins = RE2::FullMatch(words[at], kJoins);
  if (!*joins && !RE2::FullMatch(words[at], kFounds)) return 0;
  *joins = *joins || (value && words[at + 1] != "true");
  return value ? 2 : 1;
}

Json StartOfNode(const std::string& line, bool joins_once, Draft* draft) {
  std::set<std::string> secrets;
  const std::vector<ShellCommand> pipeline = SplitShellLine(line, {{"PORT", "{port}"}}, &secrets);
  for (const std::string& name : secrets) draft->json["environment"][name]["from"] = name;
  if (pipeline.size() > 1)
    throw UsageError("leave out the | of `" + line + "`: Cleave keeps the log");
  const ShellCommand& command = pipeline.front();
  RefuseLaunchers(command.words);

  std::vector<std::string> words = command.words;
  words.front() = ProgramOfUser(words.front(), *draft);

  Json start = Json::array();
  if (!command.variables.empty()) {
    start.push_back("env");
    for (const std::string& one : command.variables) start.push_back(one);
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

}  // namespace

std::string ProgramOfUser(const std::string& word, const Draft& draft) {
  const bool is_path = word.find('/') != std::string::npos;
  const std::filesystem::path found =
      is_path ? draft.folder / word : std::filesystem::path(FindUserProgram(word));
  if (access(found.c_str(), X_OK) != 0 || is_directory(found)) {
    throw UsageError("there is no executable program " + word +
                     (is_path ? " in " + draft.folder.string() : " in your PATH") +
                     ": build it first, and run `cleave init` where you would start it");
  }
  if (is_path) return word;
  const std::string usual = ":" + MinimalEnvironment({}).at("PATH") + ":";
  const bool known = usual.find(":" + found.parent_path().string() + ":") != std::string::npos;
  return known ? word : absolute(found).string();
}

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
  draft->json["start"] = lines.size() == 1 ? starts.front() : starts;
  if (!RE2::PartialMatch(DumpJson(starts), "(?i)join|bootstrap|seed")) return;
  draft->json["start_in_order"] = "3s";
  draft->comments["start_in_order"] = "The first node needs a moment to found the cluster.";
}

}  // namespace cleave
