// A night is one execution of a suite: its tests, and the result of every finished run. All pages
// about suites are written from this alone, without a look into the directories of the runs.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/base/json.h"
#include "harness/commands/suite/results/test_past.h"
#include "harness/record/findings/seen_anomaly.h"

namespace cleave {

/// What one `cleave test` showed.
struct RunAttempt {
  std::string directory;  // relative to the night's
  bool has_report = false;
  /// Only its verdict, promise, effort and omissions. The members below sum up its checks.
  Judgement judgement = Judgement::None();
  std::string error;   // "environment", "timeout", "crash" or "unreadable"; "": none
  std::string reason;  // for the error, or else for the verdict
  std::string store_version;
  TestedBuild build = {};
  std::vector<SeenAnomaly> anomalies;  // one of each name and kind
  double seconds = 0;
  double load = 0;  // the machine's highest load average during the run, per core
  int jobs = 1;     // how many runs the suite allowed at once
  double p50 = -1, p99 = -1, recovery = -1;  // milliseconds; -1: not measured
  uint64_t ok = 0;                           // operations; nights of version 0.1 did not count them
  std::vector<std::string> warnings = {};    // that the store stays slow, or leaks
  double rto = -1, rpo = -1;  // of the worst failover: milliseconds without writes; lost writes
  Json unchecked = Json::array();  // as in results.json
  std::string missing = {};        // as in test.json
  RunReach reach = {};             // only what no other member says: see ReachOfRun
  /// Of an invalid run: unknown or vacuous if one of its other checks says so, and why.
  std::optional<Verdict> other_verdict = {};
  std::string other_reason = {};
  bool interrupted = false;
  bool never_started = false, build_failed = false;  // the store; a step of its start script
  std::string refused_requests = {};                 // see kRefusedRequests
  std::string shown_requests = {};                   // see kShownRequests
};

/// What a run means for the night, from best to worst.
enum class RunStatus : uint8_t {
  kPassed,        // valid, or invalid as expected
  kOtherVersion,  // the expected anomaly is not known in this version of the store
  kMissed,        // valid although an anomaly was expected: the test's other runs decide
  kVacuous,       // vacuous, in a search whose runs mostly were not; only in a digest
  kKnown,         // a failure with a ticket
  kUndecided,     // unknown or vacuous, or a failure that load may have caused
  kError,         // the environment failed
  kFailed,
};
/// "passed", "other-version", "missed", "vacuous", "known", "undecided", "error" or "failed".
const char* StatusName(RunStatus status);

/// A run of a test that explores.
struct ExploredRun {
  std::vector<std::string> words = {};                 // beside those of the test
  std::vector<std::string> chosen = {}, covered = {};  // items of Exploration::space
  std::vector<std::string> news = {};                  // errors and templates of log lines
  /// Seconds: outside the main phase; of a failover, or 0; of the test's budget until its end.
  double overhead = 0, failover = 0, spent = 0;
  Json shrunk = nullptr;      // shrink.json, with the "anomaly" and the "seconds" that it took
  Json pace = nullptr;        // see harness/record/run_pace.h
  bool ends_if_slow = false;  // see Plan; it is not stored
};
/// The files of `cleave shrink` lie beside those of the run.
inline constexpr char kShrunkSuffix[] = "-shrunk";

struct Exploration {
  double budget = 0;  // seconds for each shard; 0: the test does not explore
  bool finished = false;
  size_t earlier_runs = 0;
  /// Each "DIMENSION=VALUE", such as "workload=set", with the reason if it is left out.
  std::map<std::string, std::string> space = {};
  bool shrinks = true;  // false with --shrink-budget 0
  std::vector<MissingFault> impossible = {};
  std::string ended_early = {};  // why it has not used its budget, as a clause; "": it has
};

struct NightRun {
  std::string test;
  uint64_t seed = 0;
  RunStatus status = RunStatus::kError;
  /// Why it did not pass: names of anomalies, the error, or the verdict. Pages group by the first.
  std::vector<std::string> causes;
  std::string sentence;
  std::string ticket;
  RunAttempt first;
  std::optional<RunAttempt> alone;  // the repetition after "did not recover" on a busy machine
  ExploredRun explored = {};
  std::vector<std::string> known =
      {};                    // those of NightTest::known that accept one of its anomalies
  bool keeps_going = false;  // the suite has added --keep-going
  /// The kinds of the anomalies that pass only because the expected one came with them.
  std::set<std::string> beside_expected = {};
};

struct NightTest {
  std::string name;
  std::string arguments;  // as the suite file has them, so equal on all machines
  std::string command;    // repeats a run, if --seed is added
  std::vector<std::string> expect;
  double at_least = 0;          // the share of runs that must show `expect`; one always must
  std::vector<uint64_t> seeds;  // of all shards
  Exploration explore = {};     // it counts its seeds up from the only one
  std::vector<std::string> known = {};  // its entries of "known": "DB-12 (lost, stale)"
  std::string fault = {};               // of --nemesis, if it names only one
  bool hunt = false;                    // it leaves out its further seeds once HuntIsOver
  std::string control_of = {};          // the name of the row whose control it is
  std::vector<std::string> notes = {};  // paragraphs for the page; the first is their title
};

/// A promise of a store, which one test tries. See promise_table.h.
struct TestedPromise {
  std::string test;
  std::string words;             // "A GET returns …"
  std::string check;             // that judges it in that test
  std::string why_untried = {};  // if the night lacks that test on purpose
};

inline constexpr uint32_t kMostShards = 10'000;

struct Night {
  std::string suite;
  std::string cleave;   // its version
  std::string started;  // UTC
  std::string seed;     // from which the runs' seeds are derived
  uint32_t shard = 1, shards = 1;
  bool merged = false;
  bool out_of_budget = false;  // that is why runs are missing
  std::vector<NightTest> tests;
  std::vector<NightRun> runs;
  std::vector<std::string> problems;          // of the night as a whole, such as a missing shard
  std::map<std::string, TestPast> past = {};  // of each test, from the night of --against
  CommitLog commits = {};
  size_t skipped = 0;  // how many tests --only has left out
  std::vector<Dismissal> dismissed = {};
  std::vector<TestedPromise> promises = {};
  std::string cleave_optimised = {};  // see CleaveOptimisation; "": unknown, or not the same in all
};

/// For each test, the seeds that belong to the night's shard. Runs are dealt out like cards.
/// A test that explores has those of its runs, and one more until it has finished.
std::vector<std::vector<uint64_t>> SeedsOfShard(const Night& night);

/// Whether the test is a hunt that has had a run, and either one of its runs was no miss, or its
/// control has not passed.
bool HuntIsOver(const Night& night, const NightTest& test);

/// A night's JSON leaves out its runs. The readers also take that of older releases, and throw
/// std::exception for anything that no writer can have written.
Json ToJson(const Night& night);
Json ToJson(const NightRun& run);
Night NightFromJson(Json stored);
NightRun NightRunFromJson(Json stored);

}  // namespace cleave
