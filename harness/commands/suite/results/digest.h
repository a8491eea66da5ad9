// What the runs of a night add up to. Every output uses this, so that all of them agree.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "harness/commands/suite/results/finding_history.h"
#include "harness/commands/suite/results/findings.h"
#include "harness/commands/suite/results/night.h"
#include "harness/commands/suite/results/night_gaps.h"
#include "harness/commands/suite/results/promise_table.h"

namespace cleave {

struct TestDigest {
  const NightTest* test = nullptr;
  std::vector<const NightRun*> runs;  // by seed
  std::vector<uint64_t> not_run;
  bool too_rare = false;          // too few runs show the expected anomaly
  bool searched = false;          // it explores, and at least half of its runs are decided
  FaultsOfId faults_of_ids = {};  // see FindingsOfSearch

  /// The status of a run, where a miss is a failure if the anomaly was too rare.
  RunStatus StatusOf(const NightRun& run) const;
  /// Whether the store failed in this run, with a ticket or without.
  bool Fails(const NightRun& run) const;
  size_t failures() const;
  size_t decided() const;  // runs that say something about the store
  RunStatus worst() const;
  /// A search varies the settings itself, so they are no part of its build.
  TestedBuild Build() const;
  std::string Command(const NightRun& run) const;
};

/// Runs that have the same status, first cause and ticket, or that show one finding of a search.
struct RunGroup {
  RunStatus status = RunStatus::kFailed;
  std::string cause, ticket;
  std::vector<TestDigest> tests;  // each with only these runs
  size_t runs = 0;
  SearchFinding finding = {};
  Severity severity = Severity::kCrash;
  bool broken_build = false;  // see HasBrokenBuild

  /// What one of its runs shows of it: one anomaly for each of the findings whose ids it prints.
  std::vector<Occurrence> Shown(const NightRun& run) const;
  /// What went wrong in one of its runs, and where the run's report tells of that.
  std::string Sentence(const NightRun& run) const;
  std::string Link(const NightRun& run) const;
  /// The ids that accept the failures of one of its tests, with kIdMark; none unless it has failed
  /// with anomalies.
  std::vector<std::string> KnownIds(const TestDigest& test) const;
  /// What the first of those ids covers, or what the group's ticket has accepted; "" if neither.
  std::string Covers(const Night& night, const TestDigest& test) const;
  /// The bug that these failures look like; nullptr if there is none.
  const PublishedBug* Bug(const TestDigest& test) const;
  /// Whether the run was shrunk for this group's sake.
  bool ShrunkIn(const NightRun& run) const {
    return finding.runs.empty() ? !run.explored.shrunk.is_null() : finding.ShrunkIn(run);
  }
};

/// A finding that a test has shown tonight, or that was still open after the earlier night.
struct TestChange {
  std::string change;  // see StateName
  std::string test;
  std::string before, now;  // "2 of 3 failed: stale-read"
  std::string differences;  // "arguments: --rate 100 → --rate 200"; "": it is the same test
  std::string history;      // "First seen on …"
  std::string finding;      // "lost write"
  std::string stem = {};    // of the finding's ids
};

/// Points into the night, which must outlive it.
struct NightDigest {
  const Night* night = nullptr;
  std::vector<TestDigest> tests;  // those that have seeds in the night's shard
  std::vector<RunGroup> groups;   // the worst first, and none for runs that are as expected
  std::map<RunStatus, size_t> counts;
  size_t not_run = 0;
  bool incomplete = false;  // runs are missing, and the budget is no excuse
  bool faultless = false;   // a search was to inject faults, and none took effect
  int exit_code = 0;        // as of one run: 1 outranks 255, which outranks 2
  NightGaps gaps;
  std::string title, headline;
  std::string calm_failure;  // CalmFailureWords of the worst such finding of `cleave explore`
  std::string against;       // when the earlier night started; "" without one
  std::vector<TestChange> changes;
  std::vector<NightFinding> findings;
  NightResults results;
  std::vector<PromiseResult> promises;
  bool promises_tell_all = false;  // so a list of findings would only repeat them

  size_t Count(RunStatus status) const;
  std::vector<TestedBuild> Builds() const;
  /// "Build 9c0d1e2 (Skip the sync)."; "" if none is known.
  std::string BuildWords() const;
  /// Never vacuous.
  Verdict verdict() const;
};

NightDigest DigestNight(const Night& night, const Night* earlier = nullptr);

/// Whether `cleave explore` has made it.
bool IsSearch(const Night& night);

/// What the user must write to accept these ids in this test: an option of `cleave explore`, or an
/// entry of a suite's "known".
std::string KnownText(const Night& night, const NightTest& test,
                      const std::vector<std::string>& ids);

/// Says that a finding of a search was not shrunk, and how to do that; "" for other groups.
std::string NotShrunkWords(const RunGroup& group);

/// The heading of all such groups: "Known failures".
const char* HeadingOfGroup(const RunGroup& group);
/// Whether the start script could not build the store, or the store has not started since its files
/// changed.
bool HasBrokenBuild(const Night& night, const NightRun& run);
/// "2026-11-20 20:56 UTC".
std::string StartOf(const Night& night);

}  // namespace cleave
