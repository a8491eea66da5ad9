// cleave complete -- WORD…: prints what may follow these words, for the completions of the shells.
// The word that is being typed comes in CLEAVE_WORD, because it may be empty.
#include <algorithm>
#include <iostream>
#include <set>

#include "checkers/checker_names.h"
#include "checkers/promise.h"
#include "checkers/transactions/consistency_models.h"
#include "harness/base/environment.h"
#include "harness/base/format.h"
#include "harness/base/suggest.h"
#include "harness/commands/cli/commands.h"
#include "harness/commands/cli/suites/gallery_entries.h"
#include "harness/commands/cli/usage/help_format.h"
#include "harness/commands/cli/usage/parse_errors.h"
#include "harness/history/format.h"
#include "harness/plan/plan.h"
#include "nemesis/package.h"
#include "nemesis/registry.h"
#include "nemesis/sequences/sequences.h"
#include "targets/registry.h"
#include "workloads/own/api/api_plan.h"
#include "workloads/own/own_plan.h"
#include "workloads/registry.h"

namespace cleave {
namespace {

using Completions = std::vector<std::string>;

template <class Rows>
Completions NamesAnd(const Rows& rows, Completions more = {}) {
  for (const auto& row : rows) more.emplace_back(row.name);
  return more;
}

/// An empty target if the words name none that can be read.
TargetInfo TargetAmong(const std::vector<std::string>& words) try {
  for (const std::string& word : words) {
    if (FindTarget(word) != nullptr) return *FindTarget(word);
    if (word.ends_with(".json")) return *RequireTarget(word);
  }
  return {};
} catch (const UsageError&) {
  return {};
}

Completions FaultCompletions(const TargetInfo& target, const std::string& typed) {
  const std::string name = typed.substr(0, typed.find(':'));
  Completions words;
  if (const FaultInfo* fault = FindFault(name); fault != nullptr && name != typed) {
    for (const std::string& shape : fault->shapes) words.push_back((name + ":").append(shape));
    return words;
  }
  words = NamesAnd(Faults(), NamesAnd(target.actions, Packages()));
  words.emplace_back("none");
  return words;
}

Completions ValuesOfOption(const CLI::Option& option, const TargetInfo& target,
                           const std::string& typed) {
  const std::string name = option.get_lnames().empty() ? "" : option.get_lnames()[0];
  if (name == "target") return NamesAnd(Targets());
  if (name == "workload") {
    Completions workloads = NamesAnd(Workloads(), ListedWorkloads(target));
    workloads.emplace_back(kApiWorkload);
    return workloads;
  }
  if (name == "nemesis") return FaultCompletions(target, typed);
  if (name == "sequences") {
    return NamesAnd(FaultSequences(), {kUsualSequences, kLeaderlessSequences, "all", "none"});
  }
  if (name == "consistency") return PromiseNames();
  if (name == "anomalies") return TransactionAnomalyNames();
  if (name == "model") return CheckerNames();
  if (name == "format") return NamesAnd(HistoryFormats());
  if (name == "bug") return NamesAnd(target.bugs);
  if (name == "during") return target.steps;
  const bool takes_setting = name == "set";
  Completions words = ChoicesOfOption(option);
  for (const TargetFlag& flag : target.flags) {
    if (flag.name == name) return flag.values;
    if (!takes_setting || !IsSetting(target, flag.name)) continue;
    for (const std::string& value : flag.values) words.push_back(Format("{}={}", flag.name, value));
  }
  return words;
}

/// `words` are those behind the command.
Completions ArgumentsOfCommand(const CLI::App& command, const std::vector<std::string>& words) {
  if (command.get_name() == "list" && words.empty()) return ListableKinds();
  if (command.get_name() == "list")
    return words[0] == "targets" ? NamesAnd(Targets()) : Completions();
  if (command.get_name() == "run") return NamesAnd(ReadGallery(), {"all"});
  const bool wants_target =
      command.get_option_no_throw("target") != nullptr && TargetAmong(words).name.empty();
  if (wants_target) return NamesAnd(Targets());
  Completions commands = SubcommandNames(command);
  if (command.get_parent() == nullptr) commands.emplace_back("help");
  return commands;
}

int Complete(const CLI::App* command, std::vector<std::string> words) {
  if (!words.empty() && words[0] == "help") words.erase(words.begin());
  while (!words.empty() && std::ranges::contains(SubcommandNames(*command), words[0])) {
    command = command->get_subcommand(words[0]);
    words.erase(words.begin());
  }
  const std::string whole = EnvironmentVariable("CLEAVE_WORD");
  // What is finished stays: "--nemesis=" and "kill," in --nemesis=kill,pau.
  size_t kept = whole.starts_with("--") ? whole.find('=') + 1 : 0;
  if (kept > 0) words.push_back(whole.substr(0, kept - 1));
  kept = std::max(kept, whole.rfind(',') + 1);
  const std::string typed = whole.substr(kept);
  const bool follows_option = !words.empty() && words.back().starts_with('-');
  const CLI::Option* option = follows_option ? command->get_option_no_throw(words.back()) : nullptr;
  const Completions all = option != nullptr && option->get_items_expected_max() > 0
                              ? ValuesOfOption(*option, TargetAmong(words), typed)
                          : typed.starts_with('-') ? OptionNames(*command)
                                                   : ArgumentsOfCommand(*command, words);
  for (const std::string& word : std::set(all.begin(), all.end())) {
    if (word.starts_with(typed)) std::cout << whole.substr(0, kept) << word << "\n";
  }
  return 0;
}

}  // namespace

void AddComplete(CLI::App& app, Action* action) {
  CLI::App* command = app.add_subcommand("complete")->group("");
  auto words = std::make_shared<std::vector<std::string>>();
  command->add_option("words", *words);
  command->callback(
      [action, words, &app] { *action = [words, &app] { return Complete(&app, *words); }; });
}

}  // namespace cleave
