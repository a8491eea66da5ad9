// The builds that the tests of a suite are about to run.
#pragma once

#include <filesystem>
#include <map>
#include <memory>
#include <string>

#include "harness/commands/suite/suite.h"

namespace cleave {

struct Build;

class SuiteBuilds {
 public:
  /// Takes each build, so a start script runs once, and outside the budget. A test whose build
  /// cannot be taken is left out here, because each of its runs reports that error itself.
  /// Sets SuiteTest::failed_build.
  explicit SuiteBuilds(Suite* suite);

  /// Why the runs in `directory` say nothing about these builds; "" if they do.
  std::string ChangeSince(const std::filesystem::path& directory, const Night& stored,
                          const Night& planned) const;

  /// Asks git for the latest commits of the builds, and for the tested files that each has changed.
  CommitLog LogCommits(const Night& night) const;

 private:
  /// `test` is the content of a test.json.
  std::string ChangeSinceRun(const Json& test) const;

  std::multimap<std::string, std::shared_ptr<const Build>> builds_;  // by the option "target"
};

}  // namespace cleave
