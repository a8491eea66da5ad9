// See shell_line.h.
#include "harness/init/shell_line.h"

#include <re2/re2.h>

#include <cstdlib>
#include <filesystem>

#include "harness/base/environment.h"
#include "harness/base/suggest.h"
#include "harness/run/logins/secrets.h"

namespace cleave {
namespace {

class ShellSplitter {
 public:
  ShellSplitter(const std::string& line, std::set<std::string>* secrets)
      : line_(line), rest_(line), secrets_(secrets) {}

  std::vector<ShellCommand> Split() {
    static const RE2 kPrompt(R"(\s*\$\s)"), kBlanks(R"((?:\s|\\\r?\n)*)"),
        kEnd(R"(&?\s*(?:#.*)?$)");
    static const RE2 kOutput(R"([12&]?>>?\s*(?:&[12]|[^\s&|;]+))"), kVariable(R"(^[A-Za-z_]\w*=)");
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
    return commands;
  }

 private:
  [[noreturn]] void Refuse(const std::string& why) const {
    throw UsageError("in `" + WithoutSecrets(line_) + "`, " + why);
  }
  [[noreturn]] void RefuseSyntax(char c) const {
    Refuse(std::string("only a shell can do the ") + c +
           ": quote it, or put the line into a script");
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
    if (RE2::PartialMatch(rest_, kEndOfWord)) RefuseSyntax(Next());
    while (!RE2::PartialMatch(rest_, kEndOfWord)) {
      const bool home = (word.empty() || word.ends_with('=')) && RE2::PartialMatch(rest_, kHome);
      const char c = Next();
      if (std::string_view(";&<()`").find(c) != std::string::npos) RefuseSyntax(c);
      if (home) {
        word += EnvironmentVariable("HOME");
      } else if (c == '\'' || c == '"') {
        word += Quoted(c);
      } else if (c == '\\') {
        if (const char plain = Next(); plain != '\n') word += plain;
      } else {
        word += c == '$' ? Variable() : std::string(1, c);
      }
    }
    return word;
  }

  std::string Quoted(char quote) {
    static const RE2 kEscaped(R"((["\\$`]))");
    std::string text;
    for (char c = Next(); c != quote; c = Next()) {
      std::string part(1, c);
      if (quote == '"' && c == '`') RefuseSyntax(c);
      if (quote == '"' && c == '$') part = Variable();
      if (quote == '"' && c == '\\') RE2::Consume(&rest_, kEscaped, &part);
      text += part;
    }
    return text;
  }

  std::string Variable() {
    static const RE2 kPlain(R"(([A-Za-z_]\w*))"), kBraced(R"(\{(\w+)\})");
    std::string name;
    if (!RE2::Consume(&rest_, kPlain, &name) && !RE2::Consume(&rest_, kBraced, &name)) {
      if (rest_.starts_with("(") || rest_.starts_with("{")) RefuseSyntax('$');
      return "$";
    }
    const char* const value = std::getenv(name.c_str());
    if (value == nullptr) Refuse("the variable " + name + " is not set: export it");
    if (secrets_ == nullptr || (!IsSecretName(name) && !MayBeSecret(value))) return value;
    secrets_->insert(name);
    return "{" + name + "}";
  }

  const std::string& line_;
  re2::StringPiece rest_;
  std::set<std::string>* const secrets_;
};

}  // namespace

bool MayBeSecret(const std::string& value) {
  static const RE2 kPlain(
      R"(.{0,5}|\.{0,2}/[\w./-]*|(?:\d{1,5},)+\d{1,5}|)"
      R"((?:(?:\w+=)?(?:\w+://)?(?:localhost|127\.[\d.]+|0\.0\.0\.0)(?::\d+)?[\w/.-]*,?)+)");
  std::error_code none;
  return !RE2::FullMatch(value, kPlain) && !std::filesystem::exists(value, none);
}

std::vector<ShellCommand> SplitShellLine(const std::string& line, std::set<std::string>* secrets) {
  return ShellSplitter(line, secrets).Split();
}

}  // namespace cleave
