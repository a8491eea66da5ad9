// Sets the rate of all clocks of a run, records it in the history, and proves it.
#include "harness/run/faults/nodes_time.h"

#include <deque>
#include <fstream>
#include <ranges>
#include <set>

#include "harness/base/format.h"
#include "harness/cluster/clock/node_clock.h"
#include "harness/controller/parts/parts.h"
#include "harness/history/faster_time.h"
#include "harness/plan/plan_clocks.h"
#include "harness/run/clients/client_clocks.h"
#include "harness/run/nodes/nodes.h"

namespace cleave {
namespace {

std::string ProgramOf(const ProcessState& process) {
  return std::filesystem::path(process.command.substr(0, process.command.find(' '))).filename();
}

class NodesTimePart : public RunPart,
                      public NodesTime,
                      public std::enable_shared_from_this<NodesTimePart> {
 public:
  explicit NodesTimePart(const LiveRun& run)
      : io_(run.io), setup_(run.setup), cluster_(run.nemesis.context().cluster) {
    if (!HasFasterTime(run.plan)) {
      obstacle_ = CheckFasterTime(run.plan).error_or("this machine lacks the clocks of nodes");
      return;
    }
    for (const auto& node : cluster_.nodes()) {
      of_nodes_[node->name()] =
          Open(node->log_directory() / "clock", Format("on {}", node->name()));
      Open(ClientClockIn(canonical(HomeOfNodes(*node)), node->name()), "of the clients");
    }
  }

  bool IsPossible() const override { return !clocks_.empty(); }
  bool SetRate(int rate) override {
    rate = std::clamp(rate, setup_.options.time_rate, kHighestTimeRate);
    if (clocks_.empty() || stopped_) return rate == 1;
    if (rate > rate_ && rate_ <= setup_.options.time_rate && !ReachesAll()) return false;
    Change(rate);
    return true;
  }
  int64_t Lead() const override { return clocks_.empty() ? 0 : clocks_.front().Lead().lead; }
  std::string Obstacle() const override { return obstacle_; }

  /// Servers start at the normal rate, because their first election needs real time.
  asio::awaitable<void> BeforeClients() override {
    if (!clocks_.empty()) Change(setup_.options.time_rate);
    co_return;
  }
  asio::awaitable<void> AfterFaults() override { return Prove(); }
  asio::awaitable<void> BeforeFinalReads(const LastPhase&) override { return Prove(); }
  void BeforeStop() override {
    if (std::exchange(stopped_, true) || Lead() == 0) return;
    Change(1);
    Record(Json::object());
  }

 private:
  NodeClock* Open(const std::filesystem::path& file, std::string whose) {
    create_directories(file.parent_path());
    all_.push_back(&clocks_.emplace_back(file));
    owners_.push_back(std::move(whose));
    return all_.back();
  }

  void Change(int rate) {
    if (std::exchange(rate_, rate) == rate) return;
    NodeClock::SetRate(all_, rate);
    changes_.push_back({{"rate", rate}, {"lead-ms", Lead() / kMillisecond}});
    if (rate > setup_.options.time_rate) changes_.back()["hurries"] = true;
    // The runner may be recording another event now.
    asio::post(io_, [self = shared_from_this()] { self->RecordChanges(); });
  }

  void RecordChanges() {
    for (Json& change : std::exchange(changes_, {})) setup_.mark(kTimeRateMark, std::move(change));
  }

  /// A program gets its clock a moment after it begins, so the next call may succeed.
  bool ReachesAll() {
    std::set<std::string> unreached = NamedByLaunchers();
    for (const auto& node : cluster_.nodes()) {
      for (const ProcessState& process : node->Processes()) {
        const bool ended = process.state == 'Z' || process.state == 'X';
        if (ended || of_nodes_.at(node->name())->IsSeenBy(process.pid)) continue;
        unreached.insert(Format("{} on {}", ProgramOf(process), node->name()));
      }
    }
    obstacle_ =
        unreached.empty() ? "" : Format("faster time does not reach {}", *unreached.begin());
    return unreached.empty();
  }

  std::set<std::string> NamedByLaunchers() const {
    std::set<std::string> unreached;
    for (const auto& [clock, owner] : std::views::zip(clocks_, owners_)) {
      std::ifstream file(clock.file().parent_path() / kUnreachedFile);
      for (std::string line; std::getline(file, line);) {
        unreached.insert(line.insert(std::min(line.rfind(" ("), line.size()), " " + owner));
      }
    }
    return unreached;
  }

  /// A program on each node, which is started like its server, must see the lead.
  asio::awaitable<void> Prove() {
    if (Lead() == proven_) co_return;
    proven_ = Lead();
    Json measured = Json::object();
    const std::function<asio::awaitable<void>(Node&)> measure = [&](Node& node) {
      return Measure(node, &measured);
    };
    co_await ForEachNode(cluster_, measure);
    Record({{"measured-ms", measured}});
  }

  asio::awaitable<void> Measure(Node& node, Json* measured) {
    const int64_t before = Lead();
    const ClockReport report = co_await node.ReadClock(std::chrono::nanoseconds(0));
    if (report.readings.empty()) co_return;  // On a busy machine, it may not have run in time.
    const int64_t lead = report.readings.front().lead;
    (*measured)[node.name()] = lead / kMillisecond;
    if (lead < before - kMillisecond || lead > Lead() + kMillisecond) {
      wrong_.insert(Format("a new program on {}", node.name()));
    }
  }

  void Record(Json proof) {
    RecordChanges();
    std::set<std::string> unreached = NamedByLaunchers();
    unreached.insert_range(wrong_);
    uint64_t waits = 0;
    for (const NodeClock& clock : clocks_) waits += clock.EndedWaits();
    proof.update(
        {{"effective", unreached.empty()}, {"lead-ms", Lead() / kMillisecond}, {"waits", waits}});
    if (!unreached.empty()) proof["unreached"] = unreached;
    setup_.mark(kTimeProofMark, std::move(proof));
  }

  asio::io_context& io_;
  const TestSetup& setup_;
  Cluster& cluster_;
  std::deque<NodeClock> clocks_;  // empty: the time cannot run faster
  std::vector<NodeClock*> all_;
  std::vector<std::string> owners_;  // of each clock, as words
  std::map<std::string, NodeClock*> of_nodes_;
  std::vector<Json> changes_;  // that the history still lacks
  std::set<std::string> wrong_;
  std::string obstacle_;
  int rate_ = 1;
  int64_t proven_ = 0;  // the lead
  bool stopped_ = false;
};

}  // namespace

void SetUpNodesTime(const LiveRun& run) {
  const auto time = std::make_shared<NodesTimePart>(run);
  run.nemesis.context().time = time.get();
  run.setup.parts.push_back(time);
}

}  // namespace cleave
