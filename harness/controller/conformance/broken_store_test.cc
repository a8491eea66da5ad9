// The conformance test: every workload and every example runs on a small store that is broken in
// each way. Either the run is invalid, or its verdict says that it has not checked this. The runs
// are real, but their stores live in memory, so that many can run side by side.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <list>

#include "checkers/promise.h"
#include "harness/base/manual_pages_test.h"
#include "harness/base/suggest.h"
#include "harness/base/write_file.h"
#include "harness/controller/conformance/small_store_test.h"
#include "harness/plan/plan_workload.h"
#include "harness/run/clients/answers.h"
#include "harness/run/memory_test.h"
#include "reports/screen/summary.h"
#include "targets/registry.h"
#include "workloads/built_in.h"
#include "workloads/own/own_plan.h"
#include "workloads/registry.h"
#include "workloads/types/data_types.h"

namespace cleave {
namespace {

using testing::HasSubstr;

enum class Defect : uint8_t {
  kNone,
  // After the fault, so that the main phase shows nothing:
  kRefused,
  kHanging,
  kErring,
  kOldKeysReadOnly,  // every second one of the keys that have been written
  kStuckGroup,       // its polls return nothing
  kStuckLog,         // polls fail behind the first record of k1
  kAmnesia,
  kAmnesiaThenSilence,  // it answers the final reads, but not their repetitions
  // From the beginning:
  kStaleReads,
  kInventedValue,
  kNoWrites,
  kNoReads,
};

struct Breakage {
  Defect defect = Defect::kNone;
  /// "read" includes transactions that only read. "": every function that writes.
  std::string function = {};
  std::string node = {};  // "": all
  /// With no recovery time, and with a promise that allows stale reads if the workload has one.
  bool lenient = false;
};

bool Forgets(const Breakage& how) {
  return how.defect == Defect::kAmnesia || how.defect == Defect::kAmnesiaThenSilence;
}

/// A workload, and the model of SmallStore that serves it.
struct Candidate {
  std::string name, model;
  std::function<Workload(const TestOptions&)> make;
};

std::shared_ptr<const TargetInfo> SmallTarget(const std::string& description) {
  const auto target = std::make_shared<TargetInfo>();
  target->file = description;
  for (const DataType& type : DataTypes()) {
    Offer& offer = target->offers.emplace_back(Offer{type.name, {}});
    for (const DataFunction& function : type.functions) offer.functions.push_back(function.name);
  }
  return target;
}

/// "" if the workload needs fresh reads.
std::string LevelWithLag(const Candidate& candidate, TestOptions options) {
  for (const char* level : {"serializable", "sequential"}) {
    options.consistency = level;
    try {
      return RequireFit(*SmallTarget(""), options, candidate.make(options));
    } catch (const UsageError&) {
      continue;
    }
  }
  return "";
}

bool HasGroup(const Workload& workload) {
  return std::ranges::contains(workload.functions, "subscribe");
}

/// The keys that a write names. A store with one object has the key null.
std::vector<Json> KeysWritten(const Invocation& op) {
  if (op.value.contains("from")) return {op.value["from"], op.value["to"]};
  if (op.f != "txn") return {op.value.contains("key") ? op.value["key"] : op.key};
  std::vector<Json> keys;
  for (const Json& micro : op.value) {
    if (micro[0] != "r" && micro.size() == 3) keys.push_back(micro[1]);
  }
  return keys;
}

/// Why the workload cannot notice a value that nobody wrote; "" if it must.
std::string WhyInventionsPass(const Workload& workload) {
  if (workload.file) return "a user's file judges only its own invariant";
  const auto chosen_by_store = [](const DataFunction& function) {
    return function.answer == AnswerShape::kIdentifier || function.answer == AnswerShape::kOptional;
  };
  return std::ranges::all_of(DataTypeNamed(workload.interface).functions, chosen_by_store)
             ? "its answers have only identifiers or tokens, which the store chooses"
             : "";
}

/// Puts a value that nobody wrote into an ok answer. Returns false if that has no room for one.
bool InventValue(const std::string& type, const Invocation& op, Json& answer) {
  constexpr int kInvented = 999'999;
  if (op.f == "txn") {
    const auto read = std::find_if(answer.begin(), answer.end(),
                                   [](const Json& micro) { return micro[0] == "r"; });
    if (read == answer.end()) return false;
    if (type == "wr") (*read)[2] = kInvented;
    if (type == "append") (*read)[2].push_back(kInvented);
  } else if (op.f == "read" && type == "bank") {
    answer["0"] = kInvented;
  } else if (op.f == "read" && answer.is_array()) {
    answer.push_back(type == "monotonic" ? Json::array({kInvented, kInvented}) : Json(kInvented));
  } else if (op.f == "read" || op.f == "dequeue") {
    answer = kInvented;
  } else if (op.f == "poll" && type == "log" && !answer.empty()) {
    answer.back()[1] = kInvented;
  } else if (op.f == "scan" && op.value == "destination") {
    answer["tickets"].push_back(kInvented);
  } else if (op.f == "get" && !answer["kvs"].empty()) {
    answer["kvs"][0]["value"] = kInvented;
  } else if (op.f == "dump" && !answer["rows"].empty()) {
    answer["rows"][0][2] = kInvented;
  } else {
    return false;
  }
  return true;
}

class BrokenRun {
 public:
  BrokenRun(const std::filesystem::path& store, const Candidate& candidate, Breakage how)
      : candidate_(candidate),
        how_(std::move(how)),
        directory_(store, "memory", candidate.name),
        cluster_(3, directory_.path()),
        setup_{{}, "test", directory_, cluster_, target_, {}, &nemesis_, nullptr} {
    TestOptions& options = setup_.options;
    options.target = "memory";
    options.workload = candidate.name;
    options.quiet = true;
    options.nodes = options.concurrency = 3;
    options.ops = kMostOperations;
    options.ops_per_key = 20;
    options.rate = 0;
    options.op_timeout = how_.defect == Defect::kHanging ? kSecond : 60 * kSecond;
    const bool recovers = how_.defect == Defect::kNone || how_.defect >= Defect::kNoWrites;
    options.recovery_time = recovers ? 120 * kSecond : kMillisecond;
    if (how_.lenient) {
      options.recovery_time = 0;
      options.consistency = LevelWithLag(candidate, options);
    }
    if (candidate.model == "lock") {  // Half of the clients hold their locks for seconds.
      options.key_count = options.concurrency = 90;
      options.ops = 130;
    }
    options.consistency = RequireFit(*SmallTarget(""), options, candidate.make(options));
    if (HasGroup(candidate.make(options))) options.consistency = kExactlyOnce;
    setup_.workload = candidate.make(options);
    if (setup_.workload.set_up) setup_.workload.set_up(&setup_);
    if (how_.defect < Defect::kStaleReads) {
      setup_.nemesis_generator = gen::Once(MakeOp("start-kill"));
    }
    nemesis_.on_stop = [this] {
      healed_ = true;
      if (Forgets(how_)) store_ = {};
    };
    target_.open = [this](Node& node) { return std::make_unique<Connection>(this, node.name()); };
  }

  void Start(asio::io_context& io) { asio::co_spawn(io, RunTest(setup_), asio::detached); }

  void ExpectTheRightVerdict() const {
    RecordedRun run = ReadRun(directory_.path());
    run.workload = setup_.workload.file;
    const Judgement judgement = Judge(run, JudgesOf(run, CheckOptions{}, {}));
    const std::string summary = Summary(judgement, run.history, 3);
    SCOPED_TRACE(candidate_.name + ", defect " + std::to_string(static_cast<int>(how_.defect)) +
                 " " + how_.function + " " + how_.node + "\n" + summary);
    ASSERT_EQ(run.test->error, "");
    const Verdict verdict = judgement.verdict;
    const std::string headline = summary.substr(0, summary.find('\n'));
    if (how_.defect == Defect::kNone) {
      EXPECT_EQ(verdict, Verdict::kValid);
      EXPECT_EQ(headline.contains("checked only"), !setup_.workload.proves.empty());
      if (HasGroup(setup_.workload)) {
        EXPECT_THAT(headline, HasSubstr("the group skips or repeats no message"));
        EXPECT_TRUE(run.test->recovery.left_out.empty());
      }
    } else if (how_.defect == Defect::kStuckGroup || how_.defect == Defect::kStuckLog) {
      EXPECT_EQ(verdict, Verdict::kInvalid);
      EXPECT_THAT(summary,
                  HasSubstr(how_.defect == Defect::kStuckGroup
                                ? "the group did not consume the log k0 from offset"
                                : "k1 from offset 1 on (last error: abort: it is broken)"));
    } else if (how_.defect >= Defect::kNoWrites) {
      EXPECT_EQ(verdict, refusals_ > 0 ? Verdict::kVacuous : Verdict::kValid);
      EXPECT_TRUE(refusals_ == 0 || summary.contains("it is broken"));
    } else if (how_.defect == Defect::kInventedValue) {
      EXPECT_TRUE(invented_) << "InventValue needs a case for this data type";
      EXPECT_EQ(judgement.results.at(0).verdict, Verdict::kInvalid);
    } else if (how_.defect == Defect::kAmnesia && setup_.workload.final_generator) {
      EXPECT_EQ(verdict, Verdict::kInvalid);
    } else if (how_.defect == Defect::kAmnesiaThenSilence) {
      EXPECT_NE(verdict, Verdict::kValid);
    } else if (how_.defect >= Defect::kAmnesia) {
      const bool claims = headline.starts_with("VALID (promised") && headline.ends_with(")");
      EXPECT_FALSE(claims && (how_.defect == Defect::kAmnesia || reads_ > 0));
    } else if (how_.function == "scan" && how_.node.empty()) {
      // A migration scans only at its end. Reads that never worked prove no failure to recover.
      EXPECT_EQ(verdict, Verdict::kVacuous);
      EXPECT_THAT(summary, HasSubstr("no scan was ok"));
    } else if (verdict != Verdict::kValid || !Excused(run)) {
      ExpectNoRecovery(verdict, run.test->recovery, summary);
    }
  }

 private:
  /// So many answers of a node show that it is no follower.
  static constexpr int kEnoughAnswers = 8, kFewestOperations = 120, kMostOperations = 500;

  bool ByNode() const { return how_.defect > Defect::kNone && how_.defect <= Defect::kErring; }

  void ExpectNoRecovery(Verdict verdict, const Recovery& recovery, const std::string& text) const {
    EXPECT_EQ(verdict, Verdict::kInvalid);
    EXPECT_THAT(text, HasSubstr(how_.defect == Defect::kHanging ? "timeout" : "it is broken"));
    if (how_.defect == Defect::kOldKeysReadOnly) return;
    // Logs that cannot drain end the run before the last writes name any node.
    if (how_.node.empty() && setup_.workload.drain && !recovery.unreadable.empty()) return;
    EXPECT_TRUE(recovery.missing.contains(how_.node.empty() ? "n1" : how_.node));
    EXPECT_TRUE(how_.node.empty() || recovery.missing.size() == 1);
  }

  /// Whether the verdict admits the gap, or the broken call was too rare to be expected again.
  bool Excused(const RecordedRun& run) const {
    for (const auto& [ending, gap, cause] : run.test->recovery.left_out) {
      if (gap == "writes" && cause == setup_.workload.why_no_writes) return true;
      if (how_.defect == Defect::kOldKeysReadOnly) {
        if (gap == "writes to the keys that were in use") return true;
      } else if (gap.starts_with("calls of") && !how_.function.empty()) {
        if (gap.contains(" " + how_.function)) return true;
      }
    }
    const auto answers = answers_.find(how_.function);
    if (answers == answers_.end()) return refusals_ == 0;
    // On a busy machine an answer may come too late for the run to see it.
    const auto late =
        std::ranges::count(run.history.operations(), Outcome::kInfo, &Operation::outcome);
    return !how_.node.empty() && !AnsweredEverywhere(answers->second, late);
  }

  static bool AnsweredEverywhere(const std::map<std::string, int>& by_node, int64_t late = 0) {
    const auto enough = [late](const auto& node) { return node.second - late >= kEnoughAnswers; };
    return std::ranges::count_if(by_node, enough) == 3;
  }

  static std::string FunctionOf(const Invocation& op) {
    return IsRead(op.f, op.value) && OnlySomeCallsWrite(op.f) ? "read" : op.f;
  }
  static bool Writes(const Invocation& op) {
    return !IsRead(op.f, op.value) && ChangesData(op.f, op.value);
  }

  static Json NameOf(const Invocation& read, const std::string& node) {
    return {node, read.f, read.key, read.value};
  }

  bool Fails(const Invocation& op, const std::string& node) const {
    if (how_.defect == Defect::kNoWrites) return Writes(op) && op.f != "create";
    if (how_.defect == Defect::kNoReads) return !Writes(op);
    if (how_.defect == Defect::kAmnesiaThenSilence) return final_reads_.contains(NameOf(op, node));
    if (!healed_ || how_.defect == Defect::kNone || how_.defect >= Defect::kAmnesia) return false;
    if (how_.defect == Defect::kStuckGroup) return false;
    if (how_.defect == Defect::kStuckLog) return op.f == "poll" && op.key == "k1" && op.value > 0;
    if (how_.defect == Defect::kOldKeysReadOnly) {
      return Writes(op) && std::ranges::any_of(KeysWritten(op), [this](const Json& key) {
               return old_keys_.contains(key) && old_keys_.at(key) % 2 == 0;
             });
    }
    return (how_.function.empty() ? Writes(op) : FunctionOf(op) == how_.function) &&
           (how_.node.empty() || how_.node == node);
  }

  /// One wrong answer must be enough. But an insert shows a row only by refusing, and the other
  /// insert of its pair may explain that, so all inserts refuse.
  void Invent(const Invocation& op, Completion* done) {
    if (candidate_.model == "g2") {
      *done = Refused("too-late");
      invented_ = true;
    }
    invented_ = invented_ || InventValue(candidate_.model, op, done->value);
  }

  Completion Serve(const Invocation& op, const std::string& node) {
    const bool stale = how_.defect == Defect::kStaleReads;
    reads_ += !Writes(op);
    if (healed_ && !Writes(op)) final_reads_.insert(NameOf(op, node));
    if (stale && served_ % 30 == 0) copy_ = std::exchange(next_copy_, store_);
    Completion done = (stale && !Writes(op) ? copy_ : store_).Apply(candidate_.model, op);
    if (healed_ && how_.defect == Defect::kStuckGroup && op.f == "txn" &&
        op.value[0][0] == "poll") {
      done.value[0][1].clear();
    }
    if (healed_ && how_.defect == Defect::kStuckLog && op.f == "poll" && op.key == "k1") {
      done.value = Json::array({done.value.at(0)});
    }
    const bool invents = how_.defect == Defect::kInventedValue;
    if (invents && served_ > kFewestOperations / 2 && done.outcome == Outcome::kOk) {
      Invent(op, &done);
    }
    // The calls of one operation have one deadline.
    if (healed_ || std::exchange(deadlines_[op.thread], op.deadline) == op.deadline) return done;
    if (done.outcome == Outcome::kOk) ++answers_[FunctionOf(op)][node];
    if (done.outcome == Outcome::kOk && Writes(op)) {
      ++answers_[""][node];
      for (const Json& key : KeysWritten(op)) old_keys_.emplace(key, old_keys_.size());
    }
    const auto everywhere = [](const auto& f) { return AnsweredEverywhere(f.second); };
    if (++served_ >= kFewestOperations && invents == invented_ &&
        (!ByNode() || std::ranges::all_of(answers_, everywhere))) {
      target_.notes.end_main_phase();
    }
    return done;
  }

  class Connection : public Client {
   public:
    Connection(BrokenRun* run, std::string node) : run_(*run), node_(std::move(node)) {}
    asio::awaitable<Completion> Invoke(const Invocation& op) override {
      const bool fails = run_.Fails(op, node_);
      run_.refusals_ += fails;
      std::chrono::milliseconds time(1);
      if (fails && run_.how_.defect == Defect::kHanging) time = std::chrono::hours(1);
      asio::steady_timer timer(co_await asio::this_coro::executor, time);
      co_await timer.async_wait(asio::use_awaitable);
      if (!fails) co_return run_.Serve(op, node_);
      if (run_.how_.defect == Defect::kErring) throw std::runtime_error("it is broken");
      co_return Refused("abort", "it is broken");
    }

   private:
    BrokenRun& run_;
    const std::string node_;
  };

  struct NotingTarget : MemoryTarget {
    asio::awaitable<void> BeforeClients(RunNotes given) override {
      notes = std::move(given);
      co_return;
    }
    RunNotes notes;
  };

  const Candidate candidate_;
  const Breakage how_;
  bool healed_ = false, invented_ = false;
  SmallStore store_, copy_, next_copy_;
  std::map<int32_t, int64_t> deadlines_;  // by thread
  int served_ = 0, reads_ = 0, refusals_ = 0;
  std::map<std::string, std::map<std::string, int>> answers_;  // by function and node
  std::map<Json, size_t> old_keys_;                            // in the order of their first writes
  std::set<Json> final_reads_;
  RunDirectory directory_;
  MemoryCluster cluster_;
  NotingTarget target_;
  MemoryNemesis nemesis_;
  TestSetup setup_;
};

/// Final reads wait long for an answer, so only the night breaks the functions that make them. It
/// also breaks each function in all three ways, which otherwise take turns.
std::vector<Breakage> BreakagesOf(const Workload& workload, int* turn) {
  const std::set<std::string> kFinalCalls = {"drain", "dump", "generate", "insert"};
  const bool nightly = std::getenv("CLEAVE_NIGHTLY") != nullptr;
  std::vector<Breakage> all = {
      {}, {Defect::kOldKeysReadOnly}, {Defect::kNoWrites}, {Defect::kNoReads}};
  if (workload.follows_promise) all.insert(all.end(), {{Defect::kAmnesia}, {Defect::kStaleReads}});
  if (workload.follows_promise && workload.final_generator) {
    for (const Defect defect : {Defect::kAmnesia, Defect::kAmnesiaThenSilence})
      all.push_back({.defect = defect, .lenient = true});
  }
  if (WhyInventionsPass(workload).empty()) all.push_back({Defect::kInventedValue});
  if (HasGroup(workload)) all.insert(all.end(), {{Defect::kStuckGroup}, {Defect::kStuckLog}});
  std::vector<std::string> functions = workload.functions;
  std::erase(functions, "create");  // It arrives as a cas.
  // A user's file does not say which functions it calls.
  if (functions.empty()) functions = {""};
  if (functions[0] == "txn") functions.emplace_back("read");
  for (const std::string& f : functions) {
    const bool final = !f.empty() && (IsReadFunction(f) || kFinalCalls.contains(f));
    if (final && !nightly && !workload.optional_reads.contains(f)) continue;
    for (const std::string node : {"", "n2"}) {
      if (f == "drain" && !node.empty()) continue;  // Any one node may drain the queue.
      *turn = workload.file ? static_cast<int>(Defect::kRefused) : *turn + 1;  // Files are slow.
      for (const Defect defect : {Defect::kRefused, Defect::kHanging, Defect::kErring}) {
        if (nightly || *turn % 3 == static_cast<int>(defect) % 3) all.push_back({defect, f, node});
      }
    }
  }
  return all;
}

void ExpectConformance(const std::vector<Candidate>& candidates) {
  const TemporaryDirectory store;
  // The short timeouts of the stores that hang must not expire because other runs are busy.
  // A store that forgets must be read within moments of its last write. Among the others, the
  // seconds that tell a loss from a lag would pass by themselves.
  asio::io_context busy, hanging, forgetting;
  std::list<BrokenRun> runs;
  int turn = 0;
  for (const Candidate& candidate : candidates) {
    TestOptions options;
    options.workload = candidate.name;
    for (const Breakage& how : BreakagesOf(candidate.make(options), &turn)) {
      asio::io_context& io = Forgets(how)                     ? forgetting
                             : how.defect == Defect::kHanging ? hanging
                                                              : busy;
      runs.emplace_back(store / std::to_string(runs.size()), candidate, how).Start(io);
    }
  }
  forgetting.run();
  busy.run();
  hanging.run();
  for (const BrokenRun& run : runs) run.ExpectTheRightVerdict();
}

TEST(BrokenStoreEndToEnd, NoBreakageIsValidAndEveryControlIs) {
  std::vector<Candidate> candidates;
  for (const WorkloadInfo& info : Workloads()) {
    if (info.name == kJobsWorkload) continue;  // It needs workers: see applications_test.py.
    const Workload workload = info.make({});
    EXPECT_NE(workload.write_again != nullptr, !workload.why_no_writes.empty()) << info.name;
    const WorkloadSource source = FindWorkloadSource(SmallTarget(""), info.name);
    candidates.push_back({info.name, workload.interface, source.make});
  }
  ExpectConformance(candidates);
}

/// The small store takes the place of an example's own client, which is the only user of a driver.
TEST(BrokenStoreEndToEnd, TheExamplesOfUsersWorkloadsConformToo) {
  const TemporaryDirectory drivers;
  std::filesystem::create_directory(drivers / "psycopg2");
  WriteFile(drivers / "pg.js", "");
  for (const char* module :
       {"psycopg2/__init__.py", "psycopg2/errors.py", "pymysql.py", "redis.py"}) {
    WriteFile(drivers / module, "SerializationFailure = ReadOnlyError = OSError\n");
  }
  for (const char* path : {"PYTHONPATH", "NODE_PATH"}) setenv(path, drivers.path().c_str(), 1);
  std::map<std::vector<std::string>, std::vector<Candidate>> groups;
  for (const auto& path : ProjectFiles(TargetsFolder() / "..")) {
    if (!path.parent_path().string().ends_with("/targets/clients/examples")) continue;
    const auto file = std::make_shared<WorkloadFile>(*LoadWorkloadFile(path));
    if (!file->has_ops) continue;  // It can only judge.
    if (file->has_client) file->data_type = path.stem();
    const bool own_functions = std::exchange(file->has_client, false);
    file->has_setup = false;
    const auto make = [file](const TestOptions& options) {
      return WorkloadOfFile(file, SmallTarget("small.json"), WorkloadOptionsOf(options));
    };
    // Runs side by side must agree on what reads: see SetReadFunctions.
    groups[own_functions ? file->reads : std::vector<std::string>()].push_back(
        {file->name(), make({}).interface, make});
  }
  EXPECT_FALSE(groups.empty());
  for (const auto& [reads, candidates] : groups) ExpectConformance(candidates);
  SetReadFunctions({}, true);
}

}  // namespace
}  // namespace cleave
