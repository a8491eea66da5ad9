// The program's entry point: parses the command line, runs one command, and turns errors into exit
// codes.
#include <CLI/CLI.hpp>
#include <csignal>
#include <cstdio>
#include <iostream>
#include <sstream>
#include <string_view>

#include "harness/base/suggest.h"
#include "harness/base/version.h"
#include "harness/cli/commands.h"
#include "harness/cli/guards.h"
#include "harness/cli/help_markdown.h"
#include "harness/cluster/processes/node_init.h"
#include "harness/cluster/processes/relay_signals.h"
#include "harness/controller/run_plan.h"
#include "harness/controller/screen/wrapped.h"
#include "harness/history/verdict.h"
#include "harness/run/logins/secret_arguments.h"
#include "harness/run/logins/secrets.h"
#include "targets/system/bundled_libraries.h"

namespace cleave {
namespace {

constexpr int kBadUsage = 254;

#ifdef CLEAVE_ONLY_DEMO
constexpr void (*kCommands[])(CLI::App&, Action*) = {AddDemo};
#else
constexpr void (*kCommands[])(CLI::App&, Action*) = {
    AddDemo,    AddTest,  AddExplore, AddIsolation, AddReplay,           AddShrink, AddSuite,
    AddGallery, AddCheck, AddVerify,  AddReport,    AddCompare,          AddTrend,  AddList,
    AddDoctor,  AddHeal,  AddInit,    AddInstall,   AddLauncherCommands,
};
#endif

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

std::vector<std::string> SubcommandNames(const CLI::App& command) {
  std::vector<std::string> names;
  for (const CLI::App* sub : command.get_subcommands([](const CLI::App*) { return true; })) {
    names.push_back(sub->get_name());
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

/// Returns CLI11's message. For an unknown word, returns the nearest known word and the list of
/// all, and for a missing argument its meaning.
std::string Explain(const CLI::App& app, const CLI::ParseError& error, int argc, char** argv) {
  const CLI::App& command = Chosen(app);
  if (&command == &app && argc > 1 && argv[1][0] != '-') {
    return UnknownWord("command", argv[1], SubcommandNames(app));
  }
  for (const std::string& extra : command.remaining()) {
    const std::string word = extra.substr(0, extra.find('='));
    if (word.starts_with("-")) return UnknownWord("option", word, OptionNames(command));
    const std::vector<std::string> subcommands = SubcommandNames(command);
    if (!subcommands.empty()) return UnknownWord("command", extra, subcommands);
    return "unexpected argument '" + WithoutSecrets(extra) + "'";
  }
  for (const CLI::Option* option : command.get_options()) {
    if (option->get_required() && option->count() == 0) {
      return option->get_name(true) + " is missing: " + option->get_description();
    }
  }
  return error.what();
}

/// Ends the program by the signal that interrupted its run. A shell then ends the loop that the
/// command is in. It does not do so for an exit code, not even for 130.
int DieBy(int signal) {
  std::cout.flush();
  std::signal(signal, SIG_DFL);
  std::raise(signal);
  return 128 + signal;  // the signal is blocked
}

int Main(int argc, char** argv) {
  CLI::App app(
      "Cleave tests the consistency of replicated stores: it runs a workload against a cluster\n"
      "while injecting faults, judges the recorded history, and reports what broke and why.",
      "cleave");
  app.set_version_flag("--version", std::string("cleave ") + CleaveVersion());
  app.require_subcommand(1);
  app.footer(
      "First steps:\n"
      "  cleave demo                    a healthy store and one with a bug, in two minutes\n"
      "  cleave doctor                  what works on this machine\n"
      "  cleave test raft --help        all options of a test\n\n"
      "Exit: 0 valid, 1 invalid, 2 unknown or vacuous, 130 interrupted by Ctrl-C, 254 bad usage,\n"
      "255 the environment failed.");
  Action action;
  for (const auto add : kCommands) add(app, &action);
  AddHelpMarkdown(app);
  if (argc == 1) {
    std::cout << Wrapped(app.help());
    return kBadUsage;  // 0 would mean that a store is valid
  }
  try {
    app.parse(argc, argv);
  } catch (const CLI::Success& success) {
    std::ostringstream help;
    const int code = app.exit(success, help);
    std::cout << Wrapped(help.str());
    return code;
  } catch (const CLI::ParseError& error) {
    std::cerr << "cleave: " << Explain(app, error, argc, argv) << "\n  see: cleave " << PathOf(app)
              << "--help\n";
    return kBadUsage;
  }
  const int code = action();
  return RelayedInterrupt() == 0 ? code : DieBy(RelayedInterrupt());
}

}  // namespace
}  // namespace cleave

int main(int argc, char** argv) {
  if (cleave::IsNodeInit(argc, argv)) return cleave::NodeInitMain(argc, argv);
  cleave::GuardTerminal();
  cleave::GuardMemory();
  cleave::FindAuthoritiesForOpenssl();
  try {
    std::vector<std::string> words = cleave::TakeSecretArguments(argc, argv);
    std::vector<char*> whole;
    whole.reserve(words.size());
    for (std::string& word : words) whole.push_back(word.data());
    return cleave::Main(argc, whole.data());
  } catch (const cleave::UsageError& error) {
    std::cerr << "cleave: " << error.what() << "\n";
    return cleave::kBadUsage;
  } catch (const std::exception& error) {
    std::cerr << "cleave: " << cleave::ErrorInWords(error) << "\n";
    return cleave::kEnvironment;
  }
}
