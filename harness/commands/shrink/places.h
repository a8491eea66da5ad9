// Where a stored run's project is today, and where its repetitions belong. A run records whole
// paths, and is often downloaded from a machine on which the checkout had another one.
#pragma once

#include <filesystem>

#include "harness/record/request/test_request.h"

namespace cleave {

struct ProjectMove {
  std::filesystem::path from, to;  // empty if the project has not moved

  /// A path that still exists stays as it is.
  std::filesystem::path Apply(const std::filesystem::path& path) const;
  TestRequest Apply(const TestRequest& recorded) const;
};

/// Looks for the longest end of a path that is gone, below the folder `here` and below its parents
/// in the same git checkout. It never looks beside the run, which anybody may have sent.
ProjectMove FindProjectMove(const TestRequest& recorded, const std::filesystem::path& here);

/// The --store in which the run lies, if that is below `here` or is the `recorded` one. Otherwise
/// the default. The result is relative if it is below `here`.
std::filesystem::path StoreOfRun(const std::filesystem::path& run,
                                 const std::filesystem::path& recorded,
                                 const std::filesystem::path& here);

}  // namespace cleave
