// Tests that includes go only down the layout of the folders.
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <regex>
#include <string>
#include <vector>

#include "harness/base/manual_pages_test.h"

namespace cleave {
namespace {

/// The layout of harness/README.md, from the bottom up. A folder includes only itself and those of
/// earlier rows. A name stands for all files whose paths begin with it, and the longest one counts.
const std::vector<std::vector<std::string>> kLayers = {
    {"harness/base/"},
    {"harness/history/"},
    {"workloads/types/"},
    {"harness/record/"},
    {"harness/run/"},
    {"checkers/", "workloads/", "nemesis/", "reports/", "harness/cluster/", "targets/common/",
     "targets/registry.h"},
    {"harness/cluster/remote/", "targets/connect/"},
    {"targets/sql/"},
    {"targets/"},
    {"targets/described/"},
    {"targets/described_targets.h", "targets/releases/maven.cc"},
    {"targets/migration/", "targets/stack/"},
    {"targets/described_targets.cc", "targets/install", "targets/registry.cc"},
    {"workloads/own/"},
    {"harness/plan/", "harness/verdict/"},
    {"harness/project/", "reports/screen/"},
    {"harness/controller/"},
    {"harness/commands/doctor/", "harness/commands/suite/"},
    {"harness/commands/explore/", "harness/commands/init/", "harness/commands/shrink/"},
    {"harness/commands/cli/"},
    {"harness/cmake/", "harness/tests/", "harness/tools/"},
};

struct Room {
  std::string name;  // "": the file is in none
  size_t layer = 0;
};

Room RoomOf(const std::string& path) {
  Room room;
  for (size_t layer = 0; layer < kLayers.size(); ++layer) {
    for (const std::string& name : kLayers[layer]) {
      if (path.starts_with(name) && name.size() > room.name.size()) room = {name, layer};
    }
  }
  return room;
}

bool MayInclude(const std::string& file, const std::string& header) {
  const Room from = RoomOf(file), to = RoomOf(header);
  if (from.name == to.name) return true;
  // Other programs embed the checkers without the rest.
  if (from.name == "checkers/") return to.layer <= RoomOf("workloads/types/").layer;
  // A test may start a cluster, and the test of a shared client needs real stores.
  const bool is_test = file.contains("_test") || file.ends_with("_bench.cc");
  const bool among_targets = file.starts_with("targets/") && header.starts_with("targets/");
  if (is_test && (to.name == "harness/cluster/" || among_targets)) return true;
  return to.layer < from.layer;
}

TEST(Tidy, EachFolderIncludesOnlyThoseBelowIt) {
  const std::regex include("^#include \"([^\"]+)\"");
  for (const std::filesystem::path& file : ProjectFiles(CLEAVE_SOURCE_DIR)) {
    if (file.extension() != ".cc" && file.extension() != ".h") continue;
    const std::string path = file.lexically_relative(CLEAVE_SOURCE_DIR);
    ASSERT_NE(RoomOf(path).name, "") << path << " is in a folder without a layer";
    std::ifstream in(file);
    for (std::string line; std::getline(in, line);) {
      std::smatch match;
      if (!line.starts_with("#include \"") || !std::regex_search(line, match, include)) continue;
      const std::string header = match[1];
      if (header.ends_with(".inc")) continue;  // generated at build
      EXPECT_TRUE(MayInclude(path, header)) << path << " includes " << header;
      EXPECT_TRUE(exists(std::filesystem::path(CLEAVE_SOURCE_DIR) / header))
          << path << ": " << header << " is not rooted at the repository";
    }
  }
}

}  // namespace
}  // namespace cleave
