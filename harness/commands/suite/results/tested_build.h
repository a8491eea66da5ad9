// The build that some runs have tested. A night stores it with each run, so it survives shards,
// merges and the loss of the runs' directories.
#pragma once

#include <filesystem>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "harness/base/json.h"

namespace cleave {

struct TestedBuild {
  std::string fingerprint = {};           // as in test.json; "": the run saw no build
  std::string commit = {}, subject = {};  // "": the project is not in git
  bool edited = false;                    // tracked files differed from the commit
  /// The hashes of each file, by a name that is the same in every checkout. The store's version and
  /// its settings count as files.
  std::map<std::string, std::set<std::string>> parts = {};
  std::set<std::string> unserved = {};  // the parts that no server has run, such as the client
  std::string store_keys = {};          // the hash of KeySides::store; "": there is no target file
  int64_t commit_time = 0;              // seconds since 1970; 0: unknown

  /// Adds the parts of another run. The first run names the build.
  void Add(const TestedBuild& other);
  /// Whether this file is among its parts, or lies in a folder that is.
  bool Has(const std::string& name) const;
  /// The short commit, or else "fingerprint afcf3823"; "" if neither is known.
  std::string Name() const;
  /// The same, with the commit's subject: 9c0d1e2 (Skip the sync).
  std::string Title() const;
  /// The title for programs, in which a fingerprint is only its digits.
  std::string Property() const;
};

/// The parts that both have seen, but never alike. Runs load different modules, and a search tries
/// several releases, so a part that only one has seen is no evidence.
std::vector<std::string> ChangedParts(const TestedBuild& before, const TestedBuild& now);

/// `project` is the folder of the target file. A file outside it may lie elsewhere next time.
std::string NameOfPart(const std::filesystem::path& file, const std::filesystem::path& project);

/// Reads a run's test.json.
TestedBuild BuildOfTest(const Json& test);
inline constexpr char kSettingsPart[] = "the store's settings";

Json ToJson(const TestedBuild& build);
TestedBuild TestedBuildFromJson(const Json& json);

}  // namespace cleave
