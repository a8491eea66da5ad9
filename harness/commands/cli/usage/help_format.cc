// See help_format.h.
#include "harness/commands/cli/usage/help_format.h"

#include "harness/base/format.h"
#include "harness/base/words.h"
#include "reports/screen/wrapped.h"

namespace cleave {

std::vector<std::string> ChoicesOfOption(const CLI::Option& option) {
  const std::string type = option.get_type_name();
  if (type.contains('|')) return CLI::detail::split(type, '|');
  const size_t at = type.find(":{");
  if (at == std::string::npos) return {};
  return CLI::detail::split(type.substr(at + 2, type.find('}') - at - 2), ',');
}

std::string HelpFormat::make_group(std::string group, bool positional,
                                   std::vector<const CLI::Option*> options) const {
  if (group == kUnlistedGroup) return "";
  if (group != kTargetFlagsGroup) {
    return Formatter::make_group(positional ? "Arguments" : group, positional, std::move(options));
  }
  std::vector<std::string> names;
  names.reserve(options.size());
  for (const CLI::Option* option : options) names.push_back(option->get_name());
  return Format("\n{} (`cleave help test TARGET` explains them):\n  {}\n", group, Join(names));
}

std::string HelpFormat::make_option_name(const CLI::Option* option, bool positional) const {
  if (positional) return option->get_name(true);
  std::vector<std::string> names;
  for (const std::string& name : option->get_snames()) names.push_back("-" + name);
  for (const std::string& name : option->get_lnames()) names.push_back("--" + name);
  return Join(names);
}

std::string HelpFormat::make_option_opts(const CLI::Option* option) const {
  if (option->get_items_expected_max() == 0 || !option->nonpositional()) return "";
  if (!ChoicesOfOption(*option).empty()) return " " + Join(ChoicesOfOption(*option), "|");
  const std::string type = option->get_type_name(), kind = type.substr(0, type.find(':'));
  return " " + (kind == "INT" || kind == "UINT" ? "N" : kind == "FLOAT" ? "NUMBER" : kind);
}

std::string HelpFormat::make_option_desc(const CLI::Option* option) const {
  const std::string usual = option->get_default_str();
  const bool shown = option->get_items_expected_max() > 0 && !usual.empty();
  return option->get_description() + (shown ? Format(" (default: {})", usual) : "");
}

std::string HelpFormat::make_subcommands(const CLI::App* app, CLI::AppFormatMode mode) const {
  if (app->get_parent() != nullptr) return Formatter::make_subcommands(app, mode);
  std::vector<std::pair<std::string, std::vector<std::string>>> groups = {
      {"Begin", {"demo", "init", "install", "doctor", "list"}},
      {"Test", {"test", "explore", "isolation", "check", "verify", "gallery", "heal"}},
      {"Understand a failure", {"report", "replay", "shrink", "restart", "compare"}},
      {"Run every night", {"suite", "trend"}},
      {"Develop Cleave", {"selftest", "package", "lint", "bench", "fuzz"}}};
  if (brief_) groups.pop_back();
  std::string text;
  for (const auto& [title, names] : groups) {
    text += Format("\n{}:\n", title);
    for (const std::string& name : names) text += make_subcommand(app->get_subcommand(name));
  }
  return text;
}

std::string TidyHelp(std::string help) {
  for (size_t at = 0; (at = help.find("\n\n\n", at)) != std::string::npos;) help.erase(at, 1);
  return Wrapped(help);
}

}  // namespace cleave
