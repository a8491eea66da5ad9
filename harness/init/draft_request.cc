// Turns the command line of a client into a request that can go to any node.
#include <pwd.h>
#include <re2/re2.h>
#include <unistd.h>

#include <algorithm>

#include "harness/base/suggest.h"
#include "harness/base/unprivileged.h"
#include "harness/base/words.h"
#include "harness/init/draft.h"
#include "harness/init/shell_line.h"

namespace cleave {
namespace {

std::string NameOfProgram(const ShellCommand& command) {
  return std::filesystem::path(command.words.front()).filename();
}

std::string NameOfUser() {
  const uid_t outside = IdsOutside().user;
  const passwd* const account = getpwuid(outside != 0 ? outside : getuid());
  return account != nullptr ? account->pw_name : "postgres";
}

/// The lines that `echo` or `printf` prints.
std::string PrintedLines(const ShellCommand& command) {
  std::vector<std::string> words(command.words.begin() + 1, command.words.end());
  if (!words.empty() && RE2::FullMatch(words.front(), "-[en]+")) words.erase(words.begin());
  std::string text = Join(words, " ");
  if (NameOfProgram(command) == "printf" && words.size() != 1) {
    throw UsageError("give printf its whole text as one word");
  }
  RE2::GlobalReplace(&text, R"(\\r)", "\r");
  RE2::GlobalReplace(&text, R"(\\n)", "\n");
  return text;
}

/// A client that knows all nodes keeps them. One that names a single node gets each in turn.
Json CommandForAnyNode(const ShellCommand& command, Draft* draft, std::string* input = nullptr) {
  std::vector<std::string> words = command.words;
  words.front() = ProgramOfUser(words.front(), *draft);
  if (!command.variables.empty()) {
    words.insert(words.begin(), command.variables.begin(), command.variables.end());
    words.insert(words.begin(), "env");
  }
  const std::string all = Join(words) + " " + (input != nullptr ? *input : "");
  std::set<std::string> named;
  for (const int port : draft->ports) {
    const std::string pattern = "\\b" + std::to_string(port) + "\\b";
    if (RE2::PartialMatch(all, pattern)) named.insert(pattern);
  }
  if (named.size() != 1 && all.find("{port}") == std::string::npos) {
    draft->Note(command.words.front() +
                " chooses its node itself, so a report cannot tell which one answered.");
  }
  if (named.size() != 1) return words;
  const auto generalise = [&](std::string* text) {
    RE2::GlobalReplace(text, *named.begin(), "{port}");
    RE2::GlobalReplace(text, R"(\b(localhost|127\.0\.0\.1)\b)", "{ip}");
  };
  for (std::string& word : words) generalise(&word);
  if (input != nullptr) generalise(input);
  return words;
}

}  // namespace

void DraftClient(const std::string& url_or_command, Draft* draft) {
  static const RE2 kUrl(R"((\w+://(?:[^@/]*@)?)([^/?]*)(.*))");
  static const RE2 kLocal(R"((?:localhost|127\.[\d.]+|0\.0\.0\.0|\[::1\]|\{ip\}):(\d+|\{port\}))");
  std::set<std::string> secrets;
  const bool is_url = RE2::PartialMatch(url_or_command, R"(^\w+://)");
  const std::vector<ShellCommand> commands =
      SplitShellLine(is_url ? '"' + url_or_command + '"' : url_or_command, &secrets);
  if (commands.size() > 1) throw UsageError("--client must be a URL or one program, and no pipe");
  for (const std::string& name : secrets) draft->json["environment"][name]["from"] = name;
  if (!is_url) {
    draft->json["offers"]["register"] = {"read", "write"};
    draft->comments["offers"] = "Add what else your client does: see docs/reference/clients.md.";
    draft->json["client"] = CommandForAnyNode(commands[0], draft);
    return;
  }
  std::string start, address, rest, port;
  RE2::FullMatch(commands[0].words[0], kUrl, &start, &address, &rest);
  if (!RE2::FullMatch(address, kLocal, &port)) {
    throw UsageError("the URL of --client must name a port on localhost, and has '" + address +
                     "'. For a store that runs already, use `cleave test --connect`");
  }
  const auto is_named = [&port](int one) { return std::to_string(one) == port; };
  if (port != "{port}" && std::ranges::none_of(draft->ports, is_named)) {
    throw UsageError("--client names port " + port + ", which is not among --ports");
  }
  // A PostgreSQL client logs in as the user, unless the URL names another one.
  if (start.starts_with("postgres") && !start.ends_with('@')) start += NameOfUser() + "@";
  draft->json["client"] = start + "{ip}:{port}" + rest;
}

Json DraftRequest(const std::string& line, Draft* draft) {
  std::set<std::string> secrets;
  std::vector<ShellCommand> commands = SplitShellLine(line, &secrets);
  for (const std::string& name : secrets) draft->json["environment"][name]["from"] = name;
  // Cleave finds the value in the response itself.
  if (commands.size() > 1 && NameOfProgram(commands.back()) == "jq") commands.pop_back();

  const std::string first = NameOfProgram(commands.front()), last = NameOfProgram(commands.back());
  if (commands.size() == 1 && first == "curl") {
    if (Json request = RequestOfCurl(commands[0].words, draft); !request.is_null()) return request;
    draft->Note("Cleave does not know all of these options of curl, so it runs curl itself.");
  }
  if (commands.size() == 1 && first == "grpcurl") return RequestOfGrpcurl(commands[0].words, draft);
  if (commands.size() == 1) return {{"command", CommandForAnyNode(commands[0], draft)}};
  if (commands.size() > 2 || (first != "echo" && first != "printf")) {
    throw UsageError("in `" + line + "`, only echo or printf may stand before the |");
  }
  // Anything counts as a success, until the rehearsal has shown how one looks.
  std::string lines = PrintedLines(commands[0]);
  if (last == "nc" || last == "netcat" || last == "ncat" || last == "telnet") {
    return {{"url", "tcp://{ip}:{port}"}, {"send", lines}, {"expect", "^"}};
  }
  const Json command = CommandForAnyNode(commands[1], draft, &lines);
  return {{"command", command}, {"input", lines}, {"expect", "^"}};
}

}  // namespace cleave
