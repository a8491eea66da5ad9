// Turns the command line of a client into a request that can go to any node.
#include <pwd.h>
#include <re2/re2.h>
#include <unistd.h>

#include <algorithm>

#include "harness/base/child_process.h"
#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/base/suggest.h"
#include "harness/base/unprivileged.h"
#include "harness/base/words.h"
#include "harness/commands/init/draft.h"
#include "harness/commands/init/shell_line.h"
#include "targets/described/description.h"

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

/// What `echo` or `printf` prints. Nothing for another command, or if only bash can tell.
std::optional<std::string> PrintedText(const ShellCommand& command) {
  std::vector<std::string> words(command.words.begin() + 1, command.words.end());
  const bool echoes = NameOfProgram(command) == "echo";
  std::string options = echoes ? "" : "-en";
  for (; echoes && !words.empty() && RE2::FullMatch(words[0], "-[en]+"); words.erase(words.begin()))
    options += words[0];
  std::string text = Join(words, " ");
  const bool plain = words.size() == 1 && !text.contains('%');
  if (text.starts_with('-') || !(echoes || (NameOfProgram(command) == "printf" && plain)))
    return std::nullopt;
  // A text that ends with an escape was written for the echo of sh or zsh, which needs no -e.
  if (options.contains('e') || RE2::PartialMatch(text, R"(\\[rn]$)")) {
    RE2::GlobalReplace(&text, R"(\\r)", "\r");
    RE2::GlobalReplace(&text, R"(\\n)", "\n");
    if (text.contains('\\')) return std::nullopt;
  }
  return !options.contains('n') ? text + "\n" : text;
}

/// A client that knows all nodes keeps them. One that names a single node gets each in turn.
Json CommandForAnyNode(const ShellCommand& command, Draft* draft, std::string* input = nullptr) {
  std::vector<std::string> words = command.words;
  words.front() = ProgramOfUser(words.front(), *draft);
  if (!command.variables.empty()) {
    words.insert(words.begin(), command.variables.begin(), command.variables.end());
    words.insert(words.begin(), "env");
  }
  const std::string all = Format("{} {}", Join(words), input != nullptr ? *input : "");
  std::set<std::string> named;
  for (const int port : draft->ports) {
    const std::string pattern = Format("\\b{}\\b", port);
    if (RE2::PartialMatch(all, pattern)) named.insert(pattern);
  }
  if (named.size() != 1 && !all.contains("{port}")) {
    draft->Note(
        "the client's command chooses its node itself, so a report cannot tell which one "
        "answered.");
  }
  if (named.size() != 1) return words;
  // The host stays, because a server may accept only the name that it advertises.
  for (std::string& word : words) RE2::GlobalReplace(&word, *named.begin(), "{port}");
  if (input != nullptr) RE2::GlobalReplace(input, *named.begin(), "{port}");
  return words;
}

Json BashForAnyNode(const std::string& line, Draft* draft) {
  return CommandForAnyNode({{}, {"bash", "-c", LineForBash(line, draft)}}, draft);
}

/// Anything counts as a success, until the rehearsal has shown how one looks.
Json RequestWithInput(std::string text, const ShellCommand& client, Draft* draft) {
  const bool whole = text.ends_with('\n'), has_empty_line = text.ends_with("\n\n");
  if (whole && !has_empty_line && !text.ends_with("\r\n")) text.pop_back();
  if (!RE2::FullMatch(NameOfProgram(client), "nc|netcat|ncat|telnet")) {
    if (!whole) return nullptr;
    const Json command = CommandForAnyNode(client, draft, &text);
    return {{"command", command}, {"input", text}, {"expect", "^"}};
  }
  // These options decide when the exchange ends, which matters only if no newline does.
  static const RE2 kEnding(R"( -(?:[vn4N]*[wq] ?\d+|[vn4N]+)\b)");
  std::string words = Join(client.words, " ");
  if (whole) RE2::GlobalReplace(&words, kEnding, "");
  if (words.contains(" -") || (!whole && NameOfProgram(client) == "ncat")) return nullptr;
  Json request = {{"url", "tcp://{ip}:{port}"}, {"send", text}, {"expect", "^"}};
  if (!whole) request["newline"] = "";
  // On one connection, such requests would run together, or get a second response.
  if (!whole || has_empty_line) draft->json["lines"]["closes"] = true;
  if (!draft->has_rules) draft->json["lines"]["may_close"] = true;
  return request;
}

/// Cleave finds the value itself, and needs the rest of the response to tell errors from absence.
bool OnlySelectsField(const ShellCommand& command) {
  return RE2::FullMatch(Join(command.words, " "), R"((\S*/)?jq( -[rcMC]+| \.[\w.\[\]]*)*)");
}

/// Null if bash must run the pipeline.
Json TranslatedRequest(std::vector<ShellCommand> commands, Draft* draft) {
  if (commands.size() > 1 && OnlySelectsField(commands.back())) commands.pop_back();
  if (commands.empty() || commands.size() > 2) return nullptr;
  ShellCommand& client = commands.back();
  const bool alone = commands.size() == 1 && client.variables.empty();
  if (NameOfProgram(client) == "curl") return alone ? RequestOfCurl(client.words, draft) : Json();
  try {
    if (alone && NameOfProgram(client) == "grpcurl") return RequestOfGrpcurl(client.words, draft);
  } catch (const UsageError&) {
    if (FindUserProgram(client.words.front()).empty()) throw;
  }
  for (ShellCommand& command : commands) {
    for (std::string& word : command.words)
      word = AroundPlaceholders(word, *draft, WithoutPlaceholders);
  }
  if (commands.size() == 1) return {{"command", CommandForAnyNode(client, draft)}};
  const std::optional<std::string> text = PrintedText(commands.front());
  return text ? RequestWithInput(*text, client, draft) : Json();
}

}  // namespace

std::string AroundPlaceholders(const std::string& text, const Draft& draft,
                               const std::function<std::string(const std::string&)>& change) {
  static const RE2 kBraces(R"((?s)(.*?)(\{\{\w+\}\}|\{(\w+)(?::\w+)?\}))");
  std::set<std::string> known = {"key",   "value",  "port",        "index",
                                 "nodes", "prefix", kClientNumber, kRequestNumber};
  known.insert(UserPlaceholders().begin(), UserPlaceholders().end());
  known.insert(draft.placeholders.begin(), draft.placeholders.end());
  re2::StringPiece rest(text);
  std::string changed;
  for (std::string before, braces, name; RE2::Consume(&rest, kBraces, &before, &braces, &name);) {
    const bool stays = known.contains(name) || At(draft.json, "environment").contains(name);
    if (name.empty()) braces = braces.substr(1, braces.size() - 2);  // The user has doubled them.
    changed += change(before) + (stays ? braces : change(braces));
  }
  return changed + change(std::string(rest));
}

void DraftClient(const std::string& url_or_command, Draft* draft) {
  static const RE2 kUrl(R"((\w+://(?:[^@/]*@)?)([^/?]*)(.*))");
  static const RE2 kLocal(R"((?:localhost|127\.[\d.]+|0\.0\.0\.0|\[::1\]|\{ip\}):(\d+|\{port\}))");
  std::set<std::string> secrets;
  const bool is_url = RE2::PartialMatch(url_or_command, R"(^\w+://)");
  const std::vector<ShellCommand> commands =
      SplitShellLine(is_url ? '"' + url_or_command + '"' : url_or_command, &secrets, draft->ports);
  if (is_url && commands.empty())
    throw UsageError("the URL of --client cannot have a command in it");
  for (const std::string& name : secrets) draft->json["environment"][name]["from"] = name;
  if (!is_url) {
    draft->json["offers"]["register"] = {"read", "write"};
    draft->comments["offers"] = "Add what else your client does: see docs/reference/clients.md.";
    draft->json["client"] = commands.size() == 1 ? CommandForAnyNode(commands[0], draft)
                                                 : BashForAnyNode(url_or_command, draft);
    return;
  }
  std::string start, address, rest, port;
  RE2::FullMatch(commands[0].words[0], kUrl, &start, &address, &rest);
  if (!RE2::FullMatch(address, kLocal, &port)) {
    throw UsageError(
        Format("the URL of --client must name a port on localhost, and has '{}'. For a store that "
               "runs already, use `cleave test --connect`",
               address));
  }
  const auto is_named = [&port](int one) { return std::to_string(one) == port; };
  if (port != "{port}" && std::ranges::none_of(draft->ports, is_named)) {
    throw UsageError(Format("--client names port {}, which is not among --ports", port));
  }
  // A PostgreSQL client logs in as the user, unless the URL names another one.
  if (start.starts_with("postgres") && !start.ends_with('@')) start += NameOfUser() + "@";
  draft->json["client"] = start + "{ip}:{port}" + rest;
}

Json DraftRequest(const std::string& line, Draft* draft) {
  if (RE2::PartialMatch(line, R"((?s)\bcurl\b.*\s['"]?--retry)"))
    throw UsageError("with curl's --retry, a write may take effect twice: leave it out");
  std::set<std::string> secrets;
  const std::vector<ShellCommand> commands = SplitShellLine(line, &secrets, draft->ports);
  for (const std::string& name : secrets) draft->json["environment"][name]["from"] = name;
  if (Json request = TranslatedRequest(commands, draft); !request.is_null()) return request;
  draft->Note("Cleave cannot translate a command exactly, so bash runs it for each request.");
  return {{"command", BashForAnyNode(line, draft).back()}};
}

}  // namespace cleave
