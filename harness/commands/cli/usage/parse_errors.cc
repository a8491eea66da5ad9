// See parse_errors.h.
#include "harness/commands/cli/usage/parse_errors.h"

#include "harness/base/format.h"
#include "harness/base/suggest.h"
#include "harness/commands/cli/usage/jepsen_words.h"
#include "harness/record/logins/secrets.h"
#include "targets/option_parser.h"

namespace cleave {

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
  const std::string unknown = Format("unknown option '{}'", word);
  const std::string advice = AdviceForJepsenOption(word);
  if (!advice.empty() && command.get_option_no_throw("--nemesis") != nullptr) {
    return Format("{}: {}", unknown, advice);
  }
  const std::string nearest = Nearest(word, OptionNames(command));
  return nearest.empty() ? unknown : Format("{}: did you mean '{}'?", unknown, nearest);
}

std::string ExplainParseError(const CLI::App& command, const CLI::ParseError& error) {
  const std::vector<std::string> subcommands = SubcommandNames(command);
  for (const std::string& extra : command.remaining()) {
    const std::string word = extra.substr(0, extra.find('='));
    if (word == "--") continue;
    if (word.starts_with("-")) return UnknownOption(command, word);
    if (!subcommands.empty()) return UnknownWord("command", extra, subcommands);
    return Format("unexpected argument '{}'", WithoutSecrets(extra));
  }
  if (dynamic_cast<const CLI::RequiredError*>(&error) == nullptr) return InOwnWords(error);
  for (const CLI::Option* option : command.get_options()) {
    if (option->get_required() && option->count() == 0) {
      return Format("{} is missing: {}", option->get_name(option->get_positional()),
                    option->get_description());
    }
  }
  return Format("the command is missing: {}", Join(subcommands));
}

}  // namespace cleave
