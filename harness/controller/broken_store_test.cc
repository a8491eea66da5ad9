// Breaks a small store for good in each way after a fault, under every workload. The runs are real,
// but their stores live in memory, so that all of them can run side by side.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <list>

#include "harness/controller/judge/judge.h"
#include "harness/run/clients/answers.h"
#include "harness/run/memory_test.h"
#include "workloads/registry.h"
#include "workloads/types/bank.h"

namespace cleave {
namespace {

/// One copy of the data, of any data type.
class SmallStore {
 public:
  Completion Apply(const std::string& type, const Invocation& op) {
    Json& cell = data_[DumpJson(op.key)];
    if (type == "register") return OnRegister(op, cell);
    if (type == "bank") return OnBank(op, cell);
    if (type == "append" || type == "wr") return Transact(op.value);
    if (type == "lock") return Succeeded(nullptr);  // each client has a lock of its own
    if (type == "g2") return std::exchange(cell, 1).is_null() ? Succeeded({}) : Refused("too-late");
    if (type == "ids") return Succeeded(++stamp_);
    if (type == "monotonic") {
      if (cell.is_null()) cell = Json::array();
      if (op.f == "read") return Succeeded(cell);
      ++stamp_;
      return Succeeded(cell.emplace_back(Json::array({stamp_, stamp_})));
    }
    if (type == "counter") {
      cell = (cell.is_null() ? 0 : cell.get<int>()) + (op.f == "add" ? op.value.get<int>() : 0);
      return Succeeded(op.f == "add" ? op.value : cell);
    }
    if (cell.is_null()) cell = Json::array();
    return OnList(op, cell);
  }

 private:
  static Completion OnRegister(const Invocation& op, Json& cell) {
    if (op.f == "read") return Succeeded(cell);
    if (op.f == "cas" && cell != op.value[0]) return Refused("mismatch");
    cell = op.f == "cas" ? op.value[1] : op.value;
    return Succeeded(nullptr);
  }
  static Completion OnBank(const Invocation& op, Json& accounts) {
    for (int64_t i = std::ssize(accounts); i < kBankAccounts; ++i) {
      accounts[std::to_string(i)] = kOpeningBalance;
    }
    if (op.f == "read") return Succeeded(accounts);
    auto& from = accounts[DumpJson(op.value["from"])].get_ref<int64_t&>();
    const auto amount = op.value["amount"].get<int64_t>();
    if (from < amount) return Refused("insufficient");
    from -= amount;
    accounts[DumpJson(op.value["to"])].get_ref<int64_t&>() += amount;
    return Succeeded(nullptr);
  }
  static Completion OnList(const Invocation& op, Json& list) {
    if (op.f == "read") return Succeeded(list);
    if (op.f == "drain") return Succeeded(std::exchange(list, Json::array()));
    if (op.f == "dequeue") {
      if (list.empty()) return Refused("empty");
      const Json first = list[0];
      list.erase(0);
      return Succeeded(first);
    }
    if (op.f == "poll") {
      Json records = Json::array();
      for (auto i = op.value.get<size_t>(); i < list.size(); ++i) {
        records.push_back(Json::array({i, list[i]}));
      }
      return Succeeded(records);
    }
    list.push_back(op.value);
    return Succeeded(op.f == "send" ? Json::array({list.size() - 1, op.value}) : op.value);
  }
  Completion Transact(Json micros) {
    for (Json& micro : micros) {
      Json& cell = data_[DumpJson(micro[1])];
      if (micro[0] == "r") micro[2] = cell;
      if (micro[0] == "w") cell = micro[2];
      if (micro[0] == "append") cell.push_back(micro[2]);
    }
    return Succeeded(micros);
  }

  std::map<std::string, Json> data_;
  int64_t stamp_ = 0;
};

struct Breakage {
  std::string workload;
  std::string function = {};  // "read" includes transactions that only read; "": the control
  std::string way = {};       // "refused", "hanging" or "erring"
  std::string node = {};      // "": all
};

class BrokenRun {
 public:
  BrokenRun(const std::filesystem::path& store, Breakage how)
      : how_(std::move(how)),
        directory_(store, "memory", how_.workload),
        cluster_(3, directory_.path()),
        setup_{{}, "test", directory_, cluster_, target_, {}, &nemesis_, nullptr} {
    const bool locks = how_.workload.starts_with("lock");
    TestOptions& options = setup_.options;
    options.target = "memory";
    options.workload = how_.workload;
    options.quiet = true;
    options.nodes = 3;
    options.concurrency = locks ? 90 : 3;  // half of the clients hold their locks for seconds
    // Each node must answer each function often enough to show that it is no follower.
    const bool rare =
        how_.workload == "long-fork" || how_.workload == "set" || how_.workload == "sequential";
    options.ops = locks ? 130 : rare ? 600 : 200;
    options.rate = 0;
    options.op_timeout = kSecond;
    options.recovery_time = how_.function.empty() ? 600 * kSecond : kMillisecond;
    WorkloadOptions made;
    made.nodes = 3;
    made.missing = {"delete"};  // Some runs would end before the first one.
    made.concurrency = options.concurrency;
    made.key_count = locks ? options.concurrency : 0;
    setup_.workload = FindWorkload(how_.workload)->make(made);
    // The store breaks when the end of the run heals the fault, so the main phase shows nothing.
    setup_.nemesis_generator = gen::Once(MakeOp("start-kill"));
    nemesis_.on_stop = [this] { broken_ = true; };
    target_.open = [this](Node& node) { return std::make_unique<Connection>(this, node.name()); };
  }

  void Start(asio::io_context& io) { asio::co_spawn(io, RunTest(setup_), asio::detached); }

  void ExpectTheRightVerdict() const {
    const RecordedRun run = ReadRun(directory_.path());
    const Judgement judgement = Judge(run, JudgesOf(run, CheckOptions{}, {}));
    const std::string summary = Summary(judgement, run.history, 3);
    SCOPED_TRACE(how_.workload + " " + how_.function + " " + how_.way + " " + how_.node);
    if (how_.function.empty()) {
      EXPECT_EQ(judgement.verdict, Verdict::kValid) << summary;
      return;
    }
    EXPECT_EQ(judgement.verdict, Verdict::kInvalid) << summary;
    const Recovery& recovery = run.test->recovery;
    EXPECT_TRUE(recovery.missing.contains(how_.node.empty() ? "n1" : how_.node)) << summary;
    EXPECT_TRUE(how_.node.empty() || recovery.missing.size() == 1) << summary;
    EXPECT_THAT(summary, testing::HasSubstr(how_.way == "hanging" ? "timeout" : "it is broken"));
  }

 private:
  class Connection : public Client {
   public:
    Connection(BrokenRun* run, std::string node) : run_(*run), node_(std::move(node)) {}
    asio::awaitable<Completion> Invoke(const Invocation& op) override {
      const Breakage& how = run_.how_;
      const std::string f = op.f == "txn" && IsRead(op.f, op.value) ? "read" : op.f;
      const bool broken =
          run_.broken_ && f == how.function && (how.node.empty() || how.node == node_);
      std::chrono::milliseconds time(1);
      if (broken && how.way == "hanging") time = std::chrono::hours(1);
      asio::steady_timer timer(co_await asio::this_coro::executor, time);
      co_await timer.async_wait(asio::use_awaitable);
      if (!broken) co_return run_.store_.Apply(run_.setup_.workload.interface, op);
      if (how.way == "erring") throw std::runtime_error("it is broken");
      co_return Refused("abort", "it is broken");
    }

   private:
    BrokenRun& run_;
    const std::string node_;
  };

  const Breakage how_;
  bool broken_ = false;
  SmallStore store_;
  RunDirectory directory_;
  MemoryCluster cluster_;
  MemoryTarget target_;
  MemoryNemesis nemesis_;
  TestSetup setup_;
};

/// Final reads wait long for an answer, so only the night breaks their functions.
std::vector<Breakage> EveryBreakage() {
  const bool nightly = std::getenv("CLEAVE_NIGHTLY") != nullptr;
  std::vector<Breakage> all;
  for (const WorkloadInfo& info : Workloads()) {
    const Workload workload = info.make({.missing = {"delete"}});
    if (workload.interface == "rows") continue;  // no store of a migration must recover
    if (workload.interface == "mvcc") continue;  // the small store has no revisions
    if (workload.interface == "sql") continue;   // only SQL servers run it
    all.push_back({info.name});
    std::vector<std::string> functions = workload.functions;
    if (functions[0] == "txn") functions.emplace_back("read");
    for (const std::string& f : functions) {
      const bool final =
          f == "read" || f == "poll" || f == "drain" || f == "insert" || f == "generate";
      if (final && !nightly) continue;
      for (const char* way : {"refused", "hanging", "erring"}) {
        all.push_back({info.name, f, way});
        // Any one node may drain the queue.
        if (f != "drain") all.push_back({info.name, f, way, "n2"});
      }
    }
  }
  return all;
}

TEST(BrokenStoreEndToEnd, NoBreakageIsValidAndEveryControlIs) {
  const TemporaryDirectory store;
  std::list<BrokenRun> runs;
  asio::io_context io;
  for (const Breakage& how : EveryBreakage()) {
    runs.emplace_back(store / std::to_string(runs.size()), how).Start(io);
  }
  io.run();
  for (const BrokenRun& run : runs) run.ExpectTheRightVerdict();
}

}  // namespace
}  // namespace cleave
