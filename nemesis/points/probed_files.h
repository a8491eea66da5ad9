// The files that a server makes and removes at each start, as to learn what its file system can do.
// A crash there tests nothing. The lists are a node's answers to the task "points".
#pragma once

#include <map>
#include <string>
#include <vector>

#include "harness/base/json.h"

namespace cleave {

class ProbedFiles {
 public:
  ProbedFiles() = default;
  /// The server is ready, and has had no request yet.
  explicit ProbedFiles(const Json& at_start);

  /// Leaves out the files that the server has also made in its work, such as a rollback journal.
  std::vector<std::string> Given(const Json& now) const;

 private:
  std::map<std::string, uint64_t> made_in_start_;  // how often, by masked name
};

}  // namespace cleave
