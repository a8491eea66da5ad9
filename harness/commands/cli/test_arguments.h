// Parses the options of `cleave test` into a request, and chooses what the request leaves open.
#pragma once

#include <CLI/CLI.hpp>
#include <string>
#include <vector>

#include "harness/commands/suite/search.h"
#include "harness/plan/repeat_command.h"
#include "harness/record/request/test_request.h"

namespace cleave {

struct Plan;
struct TargetInfo;

/// These add options to a command: one row of the table, all of them with the targets' flags, or
/// those of a search. The last argument must outlive the parse. A request gets its options in the
/// order of the table.
CLI::Option* AddTestOption(CLI::App* command, const TestOption& row, TestRequest* request);
void AddTestOptions(CLI::App* command, TestRequest* request);
void AddSearchOptions(CLI::App* command, SearchOptions* search);

/// Parses words that do not come from the program's own command line, and keeps their order. They
/// need not name a target. Only with `search` may they have its options. Throws UsageError.
TestRequest ParseTestWords(const std::vector<std::string>& words, SearchOptions* search = nullptr);
/// The same for words in one text, which may have quotes.
TestRequest ParseTestLine(const std::string& line);
/// The same for TestRequest::With. Here a switch may have an empty value, too.
TestRequest ParseTestChanges(const std::vector<std::string>& words);

/// Throws UsageError for options that do not fit together. `named` is as for RequireTarget.
TestOptions ToTestOptions(const TestRequest& typed,
                          std::shared_ptr<const TargetInfo> named = nullptr);
/// Does that and makes the plan, from one reading of the target's file.
Plan PlanOfTestRequest(const TestRequest& request);

}  // namespace cleave
