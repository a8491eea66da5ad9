// See leader_tour.h. Its faults do not go through the nemesis, because a replay makes its own tour,
// and because they must not count as the proof that a requested fault took effect.
#include "harness/run/audit/leader_tour.h"

#include <algorithm>
#include <deque>

#include "harness/base/words.h"
#include "harness/history/verdict_words.h"
#include "harness/run/clients/answers.h"
#include "harness/run/nodes/nodes.h"
#include "harness/run/sleep.h"
#include "workloads/types/written_once.h"

namespace cleave {
namespace {

using namespace std::chrono_literals;
using Handover = AuditPlan::Handover;

/// The final reads begin with the newest keys, and go on with a sample of all ages. So the first
/// ones will do if they are many or slow, and the tour stays short beside the run.
constexpr size_t kMostReadsOfTour = 2000;
constexpr int64_t kShortestTimeOfSample = 3 * kSecond, kRunPerSample = 6;
constexpr int64_t kTimeToReadReplica = 20 * kSecond;
constexpr int64_t kElectionsAwaited = 4;
constexpr int64_t kShortestWaitForLeader = 4 * kSecond, kLongestWaitForLeader = 40 * kSecond;

const char* FaultOfHandover(Handover how) {
  constexpr const char* kNames[] = {"none", "partition", "pause", "kill", "shutdown"};
  return kNames[static_cast<int>(how)];
}

bool IsWrittenOnce(const Json& key) {
  return key.is_string() && IsKeyWrittenOnce(key.get_ref<const std::string&>());
}

class TourOfLeaders {
 public:
  explicit TourOfLeaders(const LeaderTour& tour) : tour_(tour), nodes_(tour.phase.nodes) {}

  asio::awaitable<void> VisitAll() {
    const auto first = std::ranges::find(nodes_, tour_.notes.leader(), &Node::name);
    Node* leader = first == nodes_.end() ? nullptr : *first;
    for (size_t turn = 0; leader != nullptr && turn < 2 * nodes_.size(); ++turn) {
      if (!IsRead(leader)) co_await ReadOn(leader);
      if (tour_.stop() || AllAreRead()) co_return;
      // Otherwise it has lost the lead by itself.
      if (IsRead(leader)) co_await TakeAway(leader);
      leader = co_await AwaitLeader();
    }
    if (leader == nullptr) why_not_ = "no other node took the lead within " + Duration(Patience());
  }

  asio::awaitable<void> Heal() {
    if (away_.empty()) co_return;
    while (!away_.empty()) co_await BringBack();
    co_await CutLinks();
    tour_.phase.runner.CloseClients();  // Their servers may have ended.
    // The checks that follow expect a store at rest.
    const RecoveryPhase& with = tour_.phase.recovery;
    co_await WaitUntilReady(with.cluster, with.target, Patience(), with.give_up, true);
    co_await AwaitLeader();
  }

  void Report(AuditRecord* record) const {
    std::vector<std::string> read, unread, unasked;
    for (size_t i = 0; i < nodes_.size(); ++i) {
      auto& without_answers = i < Asked() ? unread : unasked;
      (IsRead(nodes_[i]) ? read : without_answers).push_back(nodes_[i]->name());
    }
    if (read.size() > 1) {
      record->Passed(Join(read) + " led in turn, and each answered " +
                     CountOf(tour_.notes.reads().size(), "final read"));
    }
    if (!unread.empty()) record->NotOffered("the data of " + Join(unread), why_not_);
    if (!unasked.empty()) {
      record->NotOffered("the data of " + Join(unasked), "there are fewer clients than nodes");
    }
  }

 private:
  /// Thread i talks to node i, so only this many nodes can be asked.
  size_t Asked() const { return std::min<size_t>(nodes_.size(), tour_.setup.options.concurrency); }
  Node* NodeOf(int64_t process) const {
    return nodes_[process % tour_.setup.options.concurrency % nodes_.size()];
  }
  bool IsAway(const Node* node) const { return std::ranges::count(away_, node) > 0; }
  bool IsRead(const Node* node) const { return tour_.notes.UnreadOn(node->name()).empty(); }
  bool AllAreRead() const {
    return std::ranges::all_of(std::span(nodes_).first(Asked()),
                               [this](const Node* node) { return IsRead(node); });
  }
  int64_t Patience() const {
    return std::clamp(kElectionsAwaited * tour_.notes.UsualElection(), kShortestWaitForLeader,
                      kLongestWaitForLeader);
  }

  asio::awaitable<void> ReadOn(const Node* node) {
    std::vector<GeneratorPtr> each;
    for (const Op* op : tour_.notes.UnreadOn(node->name())) each.push_back(gen::Once(*op));
    const auto of_node = [&](int32_t thread) { return thread >= 0 && NodeOf(thread) == node; };
    // After a failure, the node probably leads no more.
    const int64_t failures = tour_.phase.runner.counts().fail;
    const auto goes_on = [&](const Op&) { return tour_.phase.runner.counts().fail == failures; };
    const GeneratorPtr reads = gen::TimeLimit(
        kTimeToReadReplica, gen::OnThreads(of_node, gen::Filter(goes_on, gen::Sequence(each))));
    co_await tour_.phase.runner.Run(reads);
  }

  /// Returns a node that is not away and answers a read; nullptr if none does in time.
  asio::awaitable<Node*> AwaitLeader() {
    // A leader that has just returned may answer until it hears of its successor.
    constexpr int kAnswersOfFormerLeader = 3;
    Op probe = tour_.notes.reads().front();
    probe.patience = std::max(kSecond / 10, 2 * tour_.notes.slowest_read());
    std::map<Node*, int> answers;
    Node* leader = nullptr;
    const std::function<void(const Event&)> take = [&](const Event& event) {
      if (event.type == EventType::kInvoke) return;
      Node* const node = NodeOf(event.process);
      answers[node] = event.type == EventType::kOk ? answers[node] + 1 : 0;
      if (answers[node] >= (IsRead(node) ? kAnswersOfFormerLeader : 1)) leader = node;
    };
    const auto asks = [this](int32_t thread) {
      return thread >= 0 && std::cmp_less(thread, Asked()) && !IsAway(NodeOf(thread));
    };
    Runner& runner = tour_.phase.runner;
    const int64_t end = runner.Now() + Patience();
    while (leader == nullptr && runner.Now() < end && !tour_.stop()) {
      co_await Sleep(20ms);
      const GeneratorPtr probes = gen::OnThreads(asks, gen::EachThread(gen::Once(probe)));
      co_await runner.RunUnrecorded(probes, take);
    }
    co_return leader;
  }

  asio::awaitable<void> TakeAway(Node* leader) {
    const size_t minority = (nodes_.size() - 1) / 2;
    if (away_.size() == minority) co_await BringBack();
    away_.push_back(leader);
    Json mark;
    mark["node"] = leader->name();
    mark["fault"] = FaultOfHandover(tour_.how);
    tour_.setup.mark("handover", std::move(mark));
    if (tour_.how == Handover::kPause) leader->Pause();
    if (tour_.how == Handover::kKill) co_await leader->Kill();
    if (tour_.how == Handover::kShutdown) co_await tour_.setup.target.Stop(*leader, 20s);
    co_await leader->Settle();
    co_await CutLinks();
  }

  /// Its links stay cut until the next call of CutLinks.
  asio::awaitable<void> BringBack() {
    Node& node = *away_.front();
    away_.pop_front();
    if (tour_.how == Handover::kPause) node.Resume();
    if (!node.Running()) co_await tour_.setup.target.Start(node);
    co_await node.Settle();
  }

  asio::awaitable<void> CutLinks() {
    if (tour_.how != Handover::kPartition) co_return;
    const auto all = tour_.setup.cluster.nodes();
    std::vector<Link> links;
    for (int from = 0; from < std::ssize(all); ++from) {
      for (int to = 0; to < std::ssize(all); ++to) {
        if (IsAway(all[from].get()) != IsAway(all[to].get())) links.emplace_back(from, to);
      }
    }
    Network& network = tour_.setup.cluster.network();
    network.Cut(links);
    co_await network.Settle();
  }

  const LeaderTour& tour_;
  const std::vector<Node*>& nodes_;
  std::deque<Node*> away_;  // in the order in which they left
  std::string why_not_ = "several elections brought no lasting lead there";
};

}  // namespace

void TourNotes::Take(const Event& event, RunPhase phase) {
  if (event.process == kNemesis) return;
  if (answered_at_ < 0) answered_at_ = event.time;
  if (event.type == EventType::kOk) {
    if (event.node != leader_) elections_.push_back(event.time - answered_at_);
    leader_ = event.node;
    answered_at_ = event.time;
    const bool shows_value = !IsRead(event.f, event.value) || !event.value.is_null();
    if (shows_value && IsWrittenOnce(event.key)) stored_.insert(event.key.get<std::string>());
  }
  if (phase != RunPhase::kFinal && phase != RunPhase::kAudit) return;
  if (event.type == EventType::kInvoke) {
    open_[event.process] = {MakeOp(event.f, event.value, event.key), event.time};
    return;
  }
  const auto call = open_.extract(event.process);
  if (!call || event.type != EventType::kOk) return;
  const Op& op = call.mapped().op;
  if (!IsRead(op.f, op.value)) return;
  // A follower has probably refused this write, so no replica needs to have it.
  if (IsWrittenOnce(op.key) && !stored_.contains(op.key.get<std::string>())) return;
  slowest_read_ = std::max(slowest_read_, event.time - call.mapped().time);
  const std::string name = op.f + DumpJson(op.key) + DumpJson(op.value);
  if (!places_.contains(name)) {
    if (reads_.empty()) {
      sample_ends_ = event.time + std::max(kShortestTimeOfSample, event.time / kRunPerSample);
    }
    if (reads_.size() == kMostReadsOfTour || event.time > sample_ends_) return;
    places_[name] = reads_.size();
    reads_.push_back(op);
  }
  answered_.emplace(event.node, places_.at(name));
}

std::vector<const Op*> TourNotes::UnreadOn(const std::string& node) const {
  std::vector<const Op*> unread;
  for (size_t place = 0; place < reads_.size(); ++place) {
    if (!answered_.contains({node, place})) unread.push_back(&reads_[place]);
  }
  return unread;
}

int64_t TourNotes::UsualElection() const {
  std::vector<int64_t> sorted = elections_;
  std::ranges::sort(sorted);
  return sorted.empty() ? 0 : sorted[sorted.size() / 2];
}

asio::awaitable<void> ReadEveryReplica(const LeaderTour& tour, AuditRecord* record) {
  // Fewer nodes have no majority without their leader.
  if (tour.notes.reads().empty() || tour.phase.nodes.size() < 3) co_return;
  TourOfLeaders leaders(tour);
  std::exception_ptr error;
  try {
    co_await leaders.VisitAll();
  } catch (...) {
    error = std::current_exception();
  }
  co_await leaders.Heal();
  if (error) std::rethrow_exception(error);
  if (!tour.stop()) leaders.Report(record);
}

}  // namespace cleave
