// Gives standard output to the one result of --json. targets/schemas/result.schema.json describes
// the result, and command_result.h makes it for a command that has run.
#pragma once

#include <CLI/CLI.hpp>
#include <string>
#include <vector>

#include "harness/base/json.h"
#include "harness/base/suggest.h"

namespace cleave {

/// Bad usage on this machine only: another machine could run the same command.
class UnsupportedUsage : public UsageError {
 public:
  using UsageError::UsageError;
};

void AddJsonOption(CLI::App* command);

/// Call it after the parse, also after one that failed. If the words ask for --json, all other
/// output goes to standard error from now on. When the reader of the result goes away, as a test
/// runner does at its timeout, the program gets SIGTERM. No thread may have started.
void BeginJsonOutput(const CLI::App& command, const std::vector<std::string>& words);
bool JsonWasAsked();

/// The fields that every result has.
Json ResultWith(const std::string& status, const std::string& message);
/// "error", or "bad-usage" for a UsageError.
Json ResultOfError(const std::exception& error, const std::string& message);

/// Does nothing without --json.
void PrintJsonResult(const Json& result);

}  // namespace cleave
