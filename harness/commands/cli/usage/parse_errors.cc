// See parse_errors.h. CLI11 gives the parts of an error only as a sentence.
#include "harness/commands/cli/usage/parse_errors.h"

#include "harness/base/suggest.h"
#include "harness/commands/cli/usage/jepsen_words.h"
#include "harness/record/logins/secrets.h"

namespace cleave {
namespace {

/// The texts before, between and after the marks; none if a mark is missing.
std::vector<std::string> SplitAtMarks(std::string text, const std::vector<std::string>& marks) {
  std::vector<std::string> parts;
  for (const std::string& mark : marks) {
    const size_t at = text.find(mark);
    if (at == std::string::npos) return {};
    parts.push_back(text.substr(0, at));
    text.erase(0, at + mark.size());
  }
  parts.push_back(text);
  return parts;
}

}  // namespace

std::vector<std::string> SubcommandNames(const CLI::App& command) {
  std::vector<std::string> names;
  for (const CLI::App* sub : command.get_subcommands([](const CLI::App*) { return true; })) {
    if (!sub->get_group().empty()) names.push_back(sub->get_name());
  }
  return names;
}

std::vector<std::string> OptionNames(const CLI::App& command) {
  std::vector<std::string> names;
  for (const CLI::Option* option : command.get_options()) {
    if (option->get_description().empty()) continue;  // not for users
    for (const std::string& name : option->get_lnames()) names.push_back("--" + name);
  }
  return names;
}

std::string UnknownOption(const CLI::App& command, const std::string& word) {
  const std::string unknown = "unknown option '" + word + "'";
  const std::string advice = AdviceForJepsenOption(word);
  if (!advice.empty() && command.get_option_no_throw("--nemesis") != nullptr) {
    return unknown + ": " + advice;
  }
  const std::string nearest = Nearest(word, OptionNames(command));
  return nearest.empty() ? unknown : unknown + ": did you mean '" + nearest + "'?";
}

std::string InOwnWords(const CLI::ParseError& error) {
  std::vector<std::string> p;
  const auto is = [&](const std::vector<std::string>& marks) {
    p = SplitAtMarks(error.what(), marks);
    return !p.empty();
  };
  if (is({": 1 required ", " missing"})) return p[0] + " needs a value";
  if (is({": At Most "}) || is({": At most "})) return p[0] + " is given more than once";
  if (is({": Value ", " not in range "})) {
    std::erase_if(p[2], [](char c) { return c == '[' || c == ']'; });
    if (const size_t dash = p[2].find(" - "); dash != std::string::npos) {
      p[2].replace(dash, 3, " to ");  // Later releases of CLI11 write a dash.
    }
    return p[0] + " takes a whole number from " + p[2] + ", not '" + p[1] + "'";
  }
  if (is({": ", " not in {", "}"})) {
    return UnknownWord("value of " + p[0], p[1], CLI::detail::split(p[2], ','));
  }
  if (is({"Could not convert: ", " = "})) return p[1] + " cannot take the value '" + p[2] + "'";
  return error.what();
}

std::string ExplainParseError(const CLI::App& command, const CLI::ParseError& error) {
  const std::vector<std::string> subcommands = SubcommandNames(command);
  for (const std::string& extra : command.remaining()) {
    const std::string word = extra.substr(0, extra.find('='));
    if (word == "--") continue;
    if (word.starts_with("-")) return UnknownOption(command, word);
    if (!subcommands.empty()) return UnknownWord("command", extra, subcommands);
    return "unexpected argument '" + WithoutSecrets(extra) + "'";
  }
  if (dynamic_cast<const CLI::RequiredError*>(&error) == nullptr) return InOwnWords(error);
  for (const CLI::Option* option : command.get_options()) {
    if (option->get_required() && option->count() == 0) {
      return option->get_name(option->get_positional()) +
             " is missing: " + option->get_description();
    }
  }
  return "the command is missing: " + Join(subcommands);
}

}  // namespace cleave
