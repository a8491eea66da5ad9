// What `cleave suite` and `cleave suite merge` do with their arguments.
#pragma once

#include <string>
#include <vector>

#include "harness/commands/suite/history_folder.h"
#include "harness/commands/suite/suite.h"

namespace cleave {

/// As the user typed them; "": not given.
struct SuiteArguments {
  std::string file, output, against, history, budget, shard, seed;
  std::string store = "store";
  std::vector<std::string> only, shards;
  int jobs = 1;
  bool add_jobs = false;  // see NightOptions
  bool list = false, quiet = false, yes = false;
};

/// These return the exit code. The suite must have passed CheckSuiteRows.
int RunSuite(Suite suite, const SuiteArguments& arguments, HistoryEntry* entry = nullptr);
int RunSuiteFile(const SuiteArguments& arguments);
int MergeSuiteShards(const SuiteArguments& arguments);

/// Records a command line that cannot be parsed in the folder of its --history, if it has one.
void RecordRefusedSuite(const std::vector<std::string>& words, const std::string& why);

}  // namespace cleave
