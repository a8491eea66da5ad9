// Declares the program's commands. Each has its own file and a row in the table of main.cc.
#pragma once

#include <CLI/CLI.hpp>
#include <functional>
#include <string>
#include <vector>

namespace cleave {

/// What the parsed command line asks for; returns the exit code.
using Action = std::function<int()>;

/// Adds a command with its options, help and examples to the program. When it is chosen, *action is
/// set.
void AddDemo(CLI::App& app, Action* action);
void AddTest(CLI::App& app, Action* action);
void AddSuite(CLI::App& app, Action* action);
void AddExplore(CLI::App& app, Action* action);
void AddIsolation(CLI::App& app, Action* action);
void AddTrend(CLI::App& app, Action* action);
void AddReplay(CLI::App& app, Action* action);
void AddRestart(CLI::App& app, Action* action);
void AddShrink(CLI::App& app, Action* action);
void AddGallery(CLI::App& app, Action* action);
void AddCheck(CLI::App& app, Action* action);
void AddVerify(CLI::App& app, Action* action);
void AddReport(CLI::App& app, Action* action);
void AddCompare(CLI::App& app, Action* action);
void AddList(CLI::App& app, Action* action);
void AddDoctor(CLI::App& app, Action* action);
void AddInit(CLI::App& app, Action* action);
void AddHeal(CLI::App& app, Action* action);
void AddClean(CLI::App& app, Action* action);
void AddInstall(CLI::App& app, Action* action);
/// Commands that only the launcher can run, such as "selftest": the program has their help.
void AddLauncherCommands(CLI::App& app, Action* action);
/// Only the completions of the shells call it, so the help does not show it.
void AddComplete(CLI::App& app, Action* action);

/// What `cleave list` can list.
std::vector<std::string> ListableKinds();

}  // namespace cleave
