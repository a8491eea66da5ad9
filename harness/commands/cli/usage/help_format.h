// Formats the help of all commands, without the parser's notation for types and ranges.
#pragma once

#include <CLI/CLI.hpp>
#include <string>
#include <vector>

#include "targets/option_parser.h"

namespace cleave {

/// The group of options that the help of another command has. Options without a group are hidden
/// too, but CLI11 then leaves their names out of its errors.
inline constexpr char kUnlistedGroup[] = "Unlisted";

/// The only values that the option takes; none if it takes others too.
std::vector<std::string> ChoicesOfOption(const CLI::Option& option);

class HelpFormat : public CLI::Formatter {
 public:
  /// A brief help leaves out what few people need, and says that --help-all has it.
  explicit HelpFormat(bool brief = false) : brief_(brief) {}
  bool brief() const { return brief_; }

  std::string make_group(std::string group, bool positional,
                         std::vector<const CLI::Option*> options) const override;
  std::string make_option_name(const CLI::Option* option, bool positional) const override;
  std::string make_option_opts(const CLI::Option* option) const override;
  std::string make_option_desc(const CLI::Option* option) const override;
  std::string make_subcommands(const CLI::App* app, CLI::AppFormatMode mode) const override;

 private:
  bool brief_;
};

/// The help as it is printed: wrapped, and with one empty line between its parts.
std::string TidyHelp(std::string help);

}  // namespace cleave
