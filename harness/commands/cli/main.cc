// The program's entry point: parses the command line, runs one command, and turns errors into exit
// codes.
#include <unistd.h>

#include <CLI/CLI.hpp>
#include <csignal>
#include <cstdio>
#include <iostream>
#include <sstream>
#include <string_view>

#include "harness/base/bad_usage.h"
#include "harness/base/suggest.h"
#include "harness/base/version.h"
#include "harness/cluster/processes/node_init.h"
#include "harness/cluster/processes/relay_signals.h"
#include "harness/cluster/remote/agent_command.h"
#include "harness/commands/cli/commands.h"
#include "harness/commands/cli/guards.h"
#include "harness/commands/cli/help_markdown.h"
#include "harness/commands/cli/optimised_program.h"
#include "harness/commands/cli/result/json_output.h"
#include "harness/commands/cli/suites/suite_run.h"
#include "harness/commands/cli/usage/help_format.h"
#include "harness/commands/cli/usage/jepsen_words.h"
#include "harness/commands/cli/usage/parse_errors.h"
#include "harness/controller/run_plan.h"
#include "harness/history/verdict.h"
#include "harness/record/data_folder.h"
#include "harness/record/logins/secret_arguments.h"
#include "targets/common/system/bundled_libraries.h"

namespace cleave {
namespace {

constexpr void (*kCommands[])(CLI::App&, Action*) = {
    AddDemo,     AddTest,    AddExplore, AddIsolation, AddReplay, AddRestart, AddShrink,
    AddSuite,    AddGallery, AddCheck,   AddVerify,    AddReport, AddCompare, AddTrend,
    AddList,     AddDoctor,  AddHeal,    AddClean,     AddInit,   AddInstall, AddLauncherCommands,
    AddComplete,
};

/// The subcommand that was parsed, or the program itself if none was recognised.
const CLI::App& Chosen(const CLI::App& app) {
  const auto chosen = app.get_subcommands();
  return chosen.empty() ? app : Chosen(*chosen.front());
}

/// The names of the parsed subcommands: "gallery run ", or "" for the program itself.
std::string PathOf(const CLI::App& app) {
  const auto chosen = app.get_subcommands();
  return chosen.empty() ? "" : chosen.front()->get_name() + " " + PathOf(*chosen.front());
}

/// Prints the error, also as the result of --json.
int Refuse(const std::exception& error, const std::string& message) {
  std::cerr << "cleave: " << message << "\n";
  PrintJsonResult(ResultOfError(error, message));
  return dynamic_cast<const UsageError*>(&error) != nullptr ? kBadUsage : kEnvironment;
}

/// Turns `help test` into `test --help`.
std::vector<std::string> WithHelpAsOption(std::vector<std::string> words) {
  if (words.empty() || words[0] != "help") return words;
  std::erase(words, "help");
  words.emplace_back("--help");
  return words;
}

/// Ends the program by the signal that interrupted its run. A shell then ends the loop that the
/// command is in. It does not do so for an exit code, not even for 130.
int DieBy(int signal) {
  std::cout.flush();
  std::signal(signal, SIG_DFL);
  std::raise(signal);
  return 128 + signal;  // the signal is blocked
}

int Main(std::vector<std::string> words) {
  // Only a screen gets the brief help.
  const std::string all = "--help-all";
  const bool brief = isatty(STDOUT_FILENO) != 0 && std::ranges::count(words, all) == 0;
  std::ranges::replace(words, all, std::string("--help"));
  CLI::App app(
      "Cleave tests the consistency of replicated stores: it runs a workload against a cluster\n"
      "while injecting faults, checks the recorded history, and reports what broke and why.",
      "cleave");
  app.set_version_flag("--version", std::string("cleave ") + CleaveVersion());
  app.require_subcommand(1);
  app.formatter(std::make_shared<HelpFormat>(brief));
  const std::string first_steps =
      "First steps:\n"
      "  cleave demo                    a healthy store and one with a bug, in a minute\n"
      "  cleave test etcd               a real store, after `cleave install etcd`\n"
      "  cleave help test               the options of a command\n"
      "  cleave --help-all              also the commands for Cleave's developers";
  const std::string exit_codes =
      "\n\nExit: 0 valid, 1 invalid, 2 unknown or vacuous, 130 interrupted by Ctrl-C, 254 bad "
      "usage,\n255 the environment failed.";
  app.footer(brief ? first_steps : first_steps + exit_codes);
  Action action;
  for (const auto add : kCommands) add(app, &action);
  AddHelpMarkdown(app);
  if (words.empty()) {
    std::cout << TidyHelp(app.help());
    return kBadUsage;  // 0 would mean that a store is valid
  }
  const auto named = [&words](const CLI::App* command) { return command->get_name() == words[0]; };
  if (!words[0].starts_with('-') && app.get_subcommands(named).empty()) {
    const std::string advice = AdviceForJepsenCommand(words[0]);
    if (!advice.empty()) throw UsageError("unknown command '" + words[0] + "': " + advice);
    throw UsageError(UnknownWord("command", words[0], SubcommandNames(app)) +
                     "\n  see: cleave --help");
  }
  try {
    app.parse(std::vector(words.rbegin(), words.rend()));
  } catch (const CLI::Success& success) {
    std::ostringstream help;
    const int code = app.exit(success, help);
    std::cout << TidyHelp(help.str());
    return code;
  } catch (const CLI::ParseError& error) {
    BeginJsonOutput(Chosen(app), words);
    if (app.got_subcommand("suite"))
      RecordRefusedSuite(words, ExplainParseError(Chosen(app), error));
    throw UsageError(ExplainParseError(Chosen(app), error) + "\n  see: cleave " + PathOf(app) +
                     "--help");
  } catch (const UsageError&) {  // of a command's callback
    BeginJsonOutput(Chosen(app), words);
    throw;
  }
  BeginJsonOutput(Chosen(app), words);
  FreeProvisionalData();
  const int code = action();
  return RelayedInterrupt() == 0 ? code : DieBy(RelayedInterrupt());
}

}  // namespace
}  // namespace cleave

int main(int argc, char** argv) {
  if (cleave::IsNodeInit(argc, argv)) return cleave::NodeInitMain(argc, argv);
  cleave::UseLauncher(cleave::ShippedAgent());  // It is static, so it starts at once.
  cleave::GuardTerminal();
  cleave::GuardMemory();
  cleave::FindAuthoritiesForOpenssl();
  try {
    std::vector<std::string> words = cleave::TakeSecretArguments(argc, argv);
    if (!words.empty()) words.erase(words.begin());
    cleave::RememberLauncher(words);
    return cleave::Main(cleave::WithHelpAsOption(std::move(words)));
  } catch (const std::exception& error) {
    return cleave::Refuse(error, cleave::ErrorInWords(error));
  }
}
