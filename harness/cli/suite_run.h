// What `cleave suite` and `cleave suite merge` do with their arguments.
#pragma once

#include <string>
#include <vector>

namespace cleave {

/// As the user typed them; "": not given.
struct SuiteArguments {
  std::string file, output, against, budget, shard, seed;
  std::vector<std::string> only, shards;
  int jobs = 1;
  bool list = false, quiet = false;
};

/// Both return the exit code.
int RunSuiteFile(const SuiteArguments& arguments);
int MergeSuiteShards(const SuiteArguments& arguments);

}  // namespace cleave
