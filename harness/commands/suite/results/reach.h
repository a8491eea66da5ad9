// Decides whether a run could have shown a bug. Only such runs count towards "fixed", in the
// history of a suite and in `replay --compare`.
//
// One type says both what a run has reached, and what a bug needs. The needs of a bug are all that
// its failed runs had in common, so they can only become fewer.
#pragma once

#include <map>
#include <set>
#include <string>

#include "harness/base/json.h"

namespace cleave {

struct RunAttempt;
struct SeenAnomaly;
struct TestRecord;

struct RunCondition {
  enum Kind : uint8_t {
    kEnd,  // the run did not stop at an anomaly
    kStore,
    kPromise,
    kArguments,  // those that choose the checks; the runs of older releases have recorded no more
    kCheck,
    kFunction,
    kFault,
    kSelector,  // a word of --nemesis
    kFailover,
    kRarePath,
    kRule,  // of "always" in the target file
  };
  Kind kind = kEnd;
  std::string name = {};

  /// "a failover", "the fault kill"
  std::string Words() const;
  /// "fault=kill". The reader throws std::runtime_error.
  std::string Key() const;
  static RunCondition OfKey(const std::string& key);
  auto operator<=>(const RunCondition&) const = default;
};

struct RunReach {
  std::set<RunCondition> conditions = {};
  /// The options of the load, the faults and the verdict that differ from their defaults.
  std::map<std::string, std::string> options = {};
  int64_t slowest = 0;      // of needs: the nanoseconds of the longest failed run; 0: unknown
  uint64_t operations = 0;  // that succeeded; of needs: the fewest that will do
  /// The hashes of the files that define the test, by option and by name. Needs have every content
  /// with which a run has failed.
  std::map<std::string, std::map<std::string, std::set<std::string>>> files = {};
  std::set<std::string> unchecked = {};  // the subjects; of needs: those of any failed run
  /// The nodes on which each function was ok. Needs have those of all failed runs.
  std::map<std::string, std::set<std::string>> served = {};
  std::set<std::string> nodes = {};  // of needs: those that each anomaly had

  bool Has(RunCondition::Kind kind) const;
  /// Needs then take any value of this option.
  void Waive(const std::string& option);
  /// Takes the needs of a further failed run.
  void KeepCommon(const RunReach& other);
  auto operator<=>(const RunReach&) const = default;
};

/// The part that a run has from its test.json. `files` are the "test_files" there.
RunReach ReachOfTest(const TestRecord& test, const Json& files = {});
/// `arguments` are those of its row in a suite.
RunReach ReachOfRun(const RunAttempt& run, const std::string& arguments = "");
RunReach NeedsOfFailure(const RunAttempt& run, const SeenAnomaly& seen,
                        const std::string& arguments = "");

/// "a failover", or "--rate 100"; "" if the run could have shown a bug with these needs.
std::string WhatRunLacks(const RunReach& needs, const RunReach& run);

Json ToJson(const RunReach& reach);
RunReach RunReachFromJson(const Json& json);

}  // namespace cleave
