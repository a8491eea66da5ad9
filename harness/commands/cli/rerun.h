// What `cleave replay` and `cleave shrink` share: their options, and all checks before a run.
#pragma once

#include <CLI/CLI.hpp>

#include "harness/commands/shrink/rerun.h"

namespace cleave {

void AddRerunOptions(CLI::App* command, RerunArguments* arguments);

/// Gives the original its request, checks that it can run again, and asks for consent.
/// The default output is STORE/COMMAND/<UTC time>. Throws UsageError before it writes anything.
Rerun PrepareRerun(const std::string& command, const RerunArguments& arguments, Original* original);

/// The run's commands and variables can do anything, so they need consent. Then it sets those of
/// the variables that are not set now.
void TakeCommandsOfRun(const std::filesystem::path& run, const TestRequest& executed, bool yes);

class SuiteConsole;
/// On a terminal, it breaks the lines between words.
void PrintFitted(SuiteConsole& console, const std::string& text);

}  // namespace cleave
