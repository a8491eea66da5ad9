// See target_arguments.h.
#include "harness/cli/target_arguments.h"

#include <filesystem>

#include "harness/base/suggest.h"
#include "harness/cli/target_help.h"
#include "harness/controller/plan.h"
#include "targets/registry.h"

namespace cleave {
namespace {

constexpr int kMostOfAFlag = 1'000'000;

/// A run may be repeated from elsewhere, so its command names folders from the root.
/// With --cluster the folder is on the nodes, and the target looks for it there.
CLI::Validator AbsoluteFolder(const CLI::App& command, const TestArguments& arguments) {
  const auto complete = [&command, &arguments](std::string& folder) {
    const CLI::Option* cluster = command.get_option_no_throw("--cluster");
    if (cluster != nullptr ? cluster->count() > 0 : !arguments.options.cluster.empty()) {
      if (!folder.starts_with('/')) return "give the whole path of " + folder + " on the nodes";
      folder = (std::filesystem::path(folder) / "").parent_path();
      return std::string();
    }
    std::error_code error;
    const auto path = std::filesystem::canonical(folder, error);
    if (error || !std::filesystem::is_directory(path)) return "there is no folder " + folder;
    folder = path;
    return std::string();
  };
  return {complete, ""};
}

/// Adds the option for a target's flag. Targets that share a flag share one option, whose help
/// names the meaning for each. plan.cc checks whether the chosen target accepts the value.
void AddTargetFlag(CLI::App& command, const std::string& target, const TargetFlag& flag,
                   TestArguments& arguments) {
  const std::string name = "--" + flag.name;
  std::string meaning = ": " + flag.summary;
  if (!flag.values.empty()) meaning += ": " + Join(flag.values);
  if (arguments.flags.contains(flag.name)) {
    CLI::Option* known = command.get_option(name);
    std::string help = known->get_description();
    const bool same = help.ends_with(meaning);
    if (same) help.resize(help.size() - meaning.size());
    known->description(help + (same ? ", " : "; ") + target + meaning);
    return;
  }
  std::string& value = arguments.flags[flag.name];
  if (!flag.values.empty()) {
    command.add_option(name, value, target + meaning);
  } else if (!flag.number.empty()) {
    command.add_option(name, value, target + meaning)
        ->type_name(flag.number)
        ->check(CLI::Range(1, kMostOfAFlag).description(""));
  } else if (!flag.folder.empty()) {
    command.add_option(name, value, target + meaning)
        ->type_name(flag.folder)
        ->transform(AbsoluteFolder(command, arguments));
  } else {
    command.add_flag(name, value, target + meaning);
  }
}

}  // namespace

void AddTargetOptions(CLI::App* command, TestArguments* a) {
  command
      ->add_option("--set", a->settings,
                   "a setting of a target described by a file: see `cleave list targets`; may be "
                   "repeated")
      ->type_name("NAME=VALUE")
      ->allow_extra_args(false);
  command->option_defaults()->group(kTargetFlagsGroup);
  for (const TargetInfo& target : Targets()) {
    if (!target.file.empty()) continue;  // its settings are given by --set
    for (const TargetFlag& flag : target.flags) AddTargetFlag(*command, target.name, flag, *a);
  }
}

std::map<std::string, std::string> TargetFlagsOf(const TestArguments& arguments) {
  std::map<std::string, std::string> flags;
  for (const auto& [name, value] : arguments.flags) {
    if (!value.empty() && value != "false") flags[name] = value;
  }
  for (const std::string& setting : arguments.settings) {
    const size_t equals = setting.find('=');
    if (equals == 0 || equals == std::string::npos) {
      throw UsageError("--set takes NAME=VALUE, not '" + setting + "'");
    }
    flags[setting.substr(0, equals)] = setting.substr(equals + 1);
  }
  return flags;
}

std::map<std::string, std::string> UpgradeFlagsOf(const TestArguments& given) {
  const std::string& options = given.upgrade;
  if (options.empty()) return {};
  CLI::App command;
  command.set_help_flag();
  TestArguments arguments;
  arguments.options.cluster = given.options.cluster;
  AddTargetOptions(&command, &arguments);
  try {
    command.parse(options);
  } catch (const CLI::ParseError& error) {
    throw UsageError("--upgrade \"" + options + "\": " + error.what());
  }
  return TargetFlagsOf(arguments);
}

}  // namespace cleave
