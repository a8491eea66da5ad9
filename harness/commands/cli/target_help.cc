// See target_help.h.
#include "harness/commands/cli/target_help.h"

#include "harness/base/format.h"
#include "harness/base/split.h"
#include "harness/base/suggest.h"
#include "harness/plan/plan.h"
#include "targets/registry.h"

namespace cleave {
namespace {

constexpr char kCommonGroup[] = "Common options";

/// Null if no target is named or it cannot be read: somebody who asks for help should get it.
std::shared_ptr<const TargetInfo> TargetAskedAbout(const CLI::App& command) {
  const CLI::Option* option = command.get_option_no_throw("--target");
  if (option == nullptr || option->results().empty()) return nullptr;
  try {
    return RequireTarget(option->results().front());
  } catch (const UsageError&) {
    return nullptr;
  }
}

std::string ChoicesOfFlag(const TargetFlag& flag) {
  return Format("{} (default: {})", flag.any.empty() ? Join(flag.values, "|") : flag.any,
                flag.values.front());
}

void ShowOnlyOptionsOf(const TargetInfo& target, CLI::App* command) {
  const std::string own = Format("Options of {}", target.name);
  // CLI11 hides an option without a group.
  for (CLI::Option* option : command->get_options()) {
    if (option->get_group() == kTargetFlagsGroup) option->group("");
  }
  std::vector<std::string> settings, bugs;
  for (const TargetFlag& flag : target.flags) {
    if (IsSetting(target, flag.name)) {
      settings.push_back(
          Format("{}={}", flag.name,
                 flag.summary.empty() ? ChoicesOfFlag(flag) : "VALUE: " + flag.summary));
    } else if (CLI::Option* option = command->get_option_no_throw("--" + flag.name)) {
      option->group(own)->description(flag.summary +
                                      (flag.values.empty() ? "" : ": " + ChoicesOfFlag(flag)));
    }
  }
  bugs.reserve(target.bugs.size());
  for (const TargetBug& bug : target.bugs) bugs.push_back(Format("{}: {}", bug.name, bug.summary));
  const auto offer = [&](const char* name, const std::string& meaning,
                         const std::vector<std::string>& choices) {
    CLI::Option* option = command->get_option(name);
    option->group(choices.empty() ? "" : own);
    option->description(Format("{}:\n  {}", meaning, Join(choices, "\n  ")));
  };
  offer("--set", "change a setting; may be repeated", settings);
  offer("--bug", "switch on a seeded bug", bugs);
  offer("--during", "faults start only during this step", target.steps);
  CLI::Option* nemesis = command->get_option("--nemesis");
  std::string faults = nemesis->get_description();
  if (!target.actions.empty()) faults += "\nits admin operations, or all of them as `actions`:";
  for (const StoreAction& action : target.actions) {
    faults.append("\n  ").append(action.name).append(": ").append(action.summary);
  }
  nemesis->description(faults);
  command->description(
      Format("Test {}{}{}", target.name, target.summary.empty() ? "" : ": ", target.summary));
}

/// The help prints the group of --help first. A target's own options stay under its name.
void PutCommonOptionsFirst(CLI::App* command) {
  for (const char* name :
       {"--help", "--time-limit", "--nodes", "--seed", "--connect", "--workload", "--run",
        "--concurrency", "--rate", "--nemesis", "--consistency", "--set", "--bin", "--json"}) {
    CLI::Option* option = command->get_option(name);
    if (option->get_group() == kTargetFlagsGroup) {
      option->description("run your build of the store: its folder, or the program of \"start\"");
    } else if (option->get_group().empty() || option->get_group().starts_with("Options of ")) {
      continue;
    }
    option->group(kCommonGroup);
  }
  command->get_option("--target")->group(kUnlistedGroup);
}

/// Leaves the common options and those of the named target, and the first examples.
void ShowOnlyCommonOptions(CLI::App* command) {
  constexpr int kMostExamples = 3;
  for (CLI::Option* option : command->get_options()) {
    const std::string& group = option->get_group();
    const bool own = group.starts_with("Options of ") && group != kTargetFlagsGroup;
    if (!option->get_positional() && !own && group != kCommonGroup) option->group("");
  }
  std::string footer = "`cleave test --help-all` has all options.\n";
  std::istringstream lines(command->get_footer());
  int examples = 0;
  for (std::string line; std::getline(lines, line) && examples < kMostExamples;) {
    examples += line.starts_with("  cleave test ");
    footer += "\n" + line;
  }
  command->footer(footer);
}

/// Keeps the examples that test this target, because the others use options that it lacks.
std::string FooterFor(const std::string& footer, const std::string& target) {
  const std::string plain = Format("  cleave test {}", target);
  std::string text, examples = plain;
  for (const std::string& line : SplitLines(footer)) {
    if (!line.starts_with("  cleave test ")) text.append(line).append("\n");
    if (line.starts_with(plain + " ")) examples.append("\n").append(line);
  }
  return text + examples;
}

}  // namespace

void NarrowHelpToTarget(CLI::App* command) {
  const auto format = std::dynamic_pointer_cast<HelpFormat>(command->get_formatter());
  const bool brief = format != nullptr && format->brief();
  command->formatter_fn([command, brief](const CLI::App*, std::string name,
                                         CLI::AppFormatMode mode) {
    if (const auto target = TargetAskedAbout(*command)) {
      ShowOnlyOptionsOf(*target, command);
      command->footer(
          FooterFor(command->get_footer(), command->get_option("--target")->results().front()));
    }
    if (command->get_name() == "test") {
      PutCommonOptionsFirst(command);
      if (brief) ShowOnlyCommonOptions(command);
    }
    return HelpFormat().make_help(command, std::move(name), mode);
  });
}

}  // namespace cleave
