// What lies between two tested builds: the files that differ, and the commits that changed them.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "harness/commands/suite/results/tested_build.h"

namespace cleave {

struct LoggedCommit {
  std::string subject = {};
  std::vector<std::string> parents = {};
  std::vector<std::string> files = {};  // the tested or deleted ones, named like a build's parts
  std::string link = {};                // to its web page; "": the repository has none
};

/// The latest commits of a night's builds, by the first digits of their hashes. A night stores
/// them, because shards are merged and trends are drawn without a checkout.
using CommitLog = std::map<std::string, LoggedCommit>;
inline constexpr size_t kDigitsOfLoggedCommit = 12;

struct CommitInRange {
  std::string hash = {};   // its first digits
  std::string words = {};  // "Skip the sync (kv.py)"
  std::string link = {};   // see LoggedCommit
};

struct BuildRange {
  std::string from = {}, to = {};       // see TestedBuild::Name; "": unknown
  bool of_commits = false;              // they are two different commits
  size_t commits = 0;                   // 0: the log does not reach `from`
  std::vector<std::string> files = {};  // see ChangedParts
  /// The commits that changed tested files, the oldest first.
  std::vector<CommitInRange> suspects = {};
  std::vector<CommitInRange> others = {};  // all commits, if there are few and git shows no suspect

  bool Changed() const { return !files.empty() || !suspects.empty(); }
  /// "3f2a1b9..9c0d1e2 (3 commits)", or "build fingerprint afcf3823"; "" if the build is unknown.
  std::string Words() const;
  /// The commits that ChangeWords names.
  std::vector<CommitInRange> Named() const;
  /// A sentence on what has changed.
  std::string ChangeWords() const;
};

BuildRange RangeBetween(const TestedBuild& from, const TestedBuild& to, const CommitLog& log);
/// Whether something differs that a server has run. Only that can fix a bug.
bool StoreHasChanged(const TestedBuild& from, const TestedBuild& to, const CommitLog& log);
/// Whether `to` is of an older commit, which may lack a bug because it does not have it yet.
bool GoesBack(const TestedBuild& from, const TestedBuild& to, const CommitLog& log);
/// Whether both are known, and neither a file nor the commit differs.
bool IsSameBuild(const TestedBuild& one, const TestedBuild& other);

Json ToJson(const CommitLog& log);
CommitLog CommitLogFromJson(const Json& json);
Json ToJson(const BuildRange& range);
BuildRange BuildRangeFromJson(const Json& json);

}  // namespace cleave
