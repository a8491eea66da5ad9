// Which builds the runs of a night have tested. Their test.json says it: see
// harness/controller/parts/build_watch.cc.
#pragma once

#include <filesystem>
#include <map>
#include <set>
#include <string>

#include "harness/commands/suite/results/night.h"

namespace cleave {

/// "target" of the run's test.json; null if the file is missing or damaged.
Json TargetOfRun(const std::filesystem::path& run);

/// The hashes or versions that were seen of each thing, such as "kvd in the test 'kv'".
using SeenBuilds = std::map<std::string, std::set<std::string>>;
SeenBuilds BuildsOfNight(const std::filesystem::path& directory, const Night& night);

/// A thing of which the two have tested different builds; "" if there is none.
std::string BuildDifference(const SeenBuilds& a, const SeenBuilds& b);

}  // namespace cleave
