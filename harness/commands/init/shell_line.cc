// See shell_line.h.
#include "harness/commands/init/shell_line.h"

#include <glob.h>
#include <re2/re2.h>

#include <cstdlib>
#include <filesystem>

#include "harness/base/environment.h"
#include "harness/base/format.h"
#include "harness/base/suggest.h"
#include "harness/project/script/script_secrets.h"
#include "harness/record/logins/secrets.h"

namespace cleave {
namespace {

struct NeedsShell : std::exception {};

/// Whether a shell would make other words of this one, which still has its quotes.
bool ExpandsInShell(std::string word) {
  RE2::GlobalReplace(&word, R"('[^']*'|"(?:[^"\\]|\\.)*"|\\.)", "_");
  if (RE2::PartialMatch(word, R"(\{(?:[^{}]|\{[\w:]+\})*(,|\.\.).*\})")) return true;
  if (word.find_first_of("*?[") == std::string::npos) return false;
  glob_t files = {};
  const bool matches = glob(word.c_str(), 0, nullptr, &files) == 0;
  globfree(&files);
  return matches;
}

class ShellSplitter {
 public:
  ShellSplitter(const std::string& line, std::set<std::string>* secrets, std::set<int> ports)
      : line_(line), rest_(line), secrets_(secrets), ports_(std::move(ports)) {}

  std::vector<ShellCommand> Split() {
    static const RE2 kPrompt(R"(\s*\$\s)"), kBlanks(R"((?:[ \t]|\\\r?\n)*)"),
        kEnd(R"(&?\s*(?:#.*)?$)");
    static const RE2 kOutput(R"([12&]?>>?\s*(?:&[12]|[^\s&|;()]+))"),
        kVariable(R"(^[A-Za-z_]\w*=)");
    std::vector<ShellCommand> commands(1);
    RE2::Consume(&rest_, kPrompt);
    while (RE2::Consume(&rest_, kBlanks) && !RE2::Consume(&rest_, kEnd)) {
      ShellCommand& command = commands.back();
      if (RE2::Consume(&rest_, kOutput)) continue;
      if (rest_.starts_with("|") && !command.words.empty()) {
        Next();
        commands.emplace_back();
      } else if (command.words.empty() && RE2::PartialMatch(rest_, kVariable)) {
        command.variables.push_back(Word());
      } else {
        command.words.push_back(Word());
        const bool only_prefix = command.words[0] == "env" || command.words[0] == "nohup";
        if (only_prefix) command.words.clear();
      }
    }
    if (commands.back().words.empty()) Refuse("the program is missing");
    static const RE2 kOfShell(R"(time|exec|command|builtin|eval|source|[.!]|-.*)");
    for (const ShellCommand& command : commands) {
      if (RE2::FullMatch(command.words.front(), kOfShell)) throw NeedsShell();
    }
    return commands;
  }

 private:
  [[noreturn]] void Refuse(const std::string& why) const {
    throw UsageError(Format("in `{}`, {}", WithoutSecrets(line_), why));
  }

  char Next() {
    if (rest_.empty()) Refuse("a quote is not closed");
    const char c = rest_[0];
    rest_.remove_prefix(1);
    return c;
  }

  std::string Word() {
    static const RE2 kEndOfWord(R"(^(?:$|[\s|>]|&\s*$))"), kHome(R"(^~(?:$|[\s/]))");
    std::string word;
    if (RE2::PartialMatch(rest_, kEndOfWord)) throw NeedsShell();
    const char* const begin = rest_.data();
    while (!RE2::PartialMatch(rest_, kEndOfWord)) {
      const bool home = (word.empty() || word.ends_with('=')) && RE2::PartialMatch(rest_, kHome);
      const char c = Next();
      if (std::string_view(";&<()`").contains(c)) throw NeedsShell();
      if (home) {
        word += EnvironmentVariable("HOME");
      } else if (c == '\'' || c == '"') {
        word += Quoted(c);
      } else if (c == '\\') {
        if (const char plain = Next(); plain != '\n') word += plain;
      } else {
        word += c == '$' ? Variable(false) : std::string(1, c);
      }
    }
    if (ExpandsInShell({begin, rest_.data()})) throw NeedsShell();
    return word;
  }

  std::string Quoted(char quote) {
    static const RE2 kEscaped(R"((["\\$`]))");
    std::string text;
    for (char c = Next(); c != quote; c = Next()) {
      std::string part(1, c);
      if (quote == '"' && c == '`') throw NeedsShell();
      if (quote == '"' && c == '$') part = Variable(true);
      if (quote == '"' && c == '\\') RE2::Consume(&rest_, kEscaped, &part);
      text += part;
    }
    return text;
  }

  std::string Variable(bool quoted) {
    static const RE2 kPlain(R"(([A-Za-z_]\w*))"), kBraced(R"(\{(\w+)\})");
    std::string name;
    if (!RE2::Consume(&rest_, kPlain, &name) && !RE2::Consume(&rest_, kBraced, &name)) {
      if (RE2::PartialMatch(rest_, quoted ? R"(^[({\d$?#@*!])" : R"(^\S)")) throw NeedsShell();
      return "$";
    }
    const char* const value = std::getenv(name.c_str());
    static const RE2 kOfBash(R"(S?RANDOM|E?UID|PPID|HOSTNAME|SECONDS|EPOCH\w+|BASH\w*)");
    if (RE2::FullMatch(name, kOfBash)) throw NeedsShell();
    if (value == nullptr) Refuse(Format("the variable {} is not set: export it", name));
    if (!quoted && RE2::PartialMatch(value, R"(^$|\s)")) throw NeedsShell();
    if (secrets_ == nullptr || !MayBeSecret(value, ports_)) return value;
    secrets_->insert(name);
    return "{" + name + "}";
  }

  const std::string& line_;
  re2::StringPiece rest_;
  std::set<std::string>* const secrets_;
  const std::set<int> ports_;
};

}  // namespace

std::vector<ShellCommand> SplitShellLine(const std::string& line, std::set<std::string>* secrets,
                                         const std::vector<int>& ports) {
  try {
    return ShellSplitter(line, secrets, {std::from_range, ports}).Split();
  } catch (const NeedsShell&) {
    return {};
  }
}

}  // namespace cleave
