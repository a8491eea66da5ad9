// Decides which keys are read in each round, and when a key is settled.
//
// A node may forward each read to a random replica, so one round of equal answers proves little.
// A key is settled only after a streak of equal answers from every node. The rounds of a streak
// follow each other at once. A key whose streak breaks waits for the next retry, and the pauses
// between retries grow, because each read of a set adds all its elements to the history.
#include "workloads/agreement.h"

#include "harness/history/checks.h"
#include "harness/history/convergence.h"
#include "harness/run/convergence_stages.h"
#include "harness/run/generators/generator_parts.h"
#include "workloads/allowed_ends.h"
#include "workloads/built_in.h"
#include "workloads/read_back.h"
#include "workloads/read_round.h"

namespace cleave {
namespace {

/// Before the first round. A node may repeat an update soon after it has reached the others.
constexpr int64_t kRestBeforeAgreement = kSecond;
constexpr int64_t kTimeOfAgreementRead = 10 * kSecond, kTimeOfAgreementRounds = 240 * kSecond;
/// It is short, so that a store that is merely slow seldom catches up within it.
constexpr int64_t kTimeAfterNextWrite = 2 * kSecond;
constexpr int64_t kShortestRetryPause = kSecond / 4;

/// The reads of a streak, from all nodes together. Random reads miss one of three replicas 24 times
/// in a row with a chance of 1 in 17,000. A key whose answers have differed gets that chance again
/// at each retry, so it needs the longer streak.
constexpr int kReadsOfStreak = 24, kReadsOfLongStreak = 60;
/// After so many rounds without an answer, a node is asked only at the retries. Until then each of
/// its readers may have found only that its connection is dead.
constexpr int kMostSilentRounds = kMostReadersOfNode + 2;

class Agreement : public ConvergenceReads, public std::enable_shared_from_this<Agreement> {
 public:
  Agreement(const WorkloadOptions& options, AllowedEnds ends, int64_t patience)
      : ends_(std::move(ends)),
        patience_(patience),
        random_(Random::For(options.seed, "agreement")),
        round_(options.concurrency),
        replicas_(options.nodes) {}

  void Prepare(const std::vector<bool>& required, const EndTable& table) override {
    table_ = &table;
    replicas_.clear();
    for (const bool is_required : required) replicas_.push_back({is_required});
  }
  int32_t NodeOf(int32_t thread) const override { return round_.NodeOf(thread); }
  Share ShareOf(size_t node) const override { return replicas_[node].share; }
  std::vector<Json> CaughtUp() const override { return caught_up_; }
  KeyCoverage Coverage() const {
    return {keys_used_, keys_read_, keys_read_ > 0 ? keys_unreadable_ : 0};
  }

  GeneratorPtr Reads() { return std::make_shared<Rounds>(shared_from_this()); }

  GeneratorPtr Overdue() override {
    if (stage_ != kInTime || !over_ || open_.empty()) return nullptr;
    for (auto& [key, streak] : open_) {
      streak.answered = false;
      if (!IsWrong(key, streak)) continue;
      for (Streak::OfNode& node : streak.nodes) node.answers = 0;
    }
    return Enter(kOverdue);
  }

  GeneratorPtr AfterNextWrite() override {
    if (stage_ != kOverdue || !over_ || wrong_.empty()) return nullptr;
    for (const Json& key : wrong_) Open(key).has_differed = true;
    return Enter(kAfterWrite);
  }

  void Take(const Event& event) {
    ever_answered_ = ever_answered_ || event.type == EventType::kOk;
    if (stage_ == kInTime && begin_ < 0) return ends_.Take(event);
    const int32_t node = round_.Take(event);
    if (event.type == EventType::kInvoke || event.f != "read") return;
    Streak& streak = open_.at(event.key);
    if (event.type == EventType::kOk) {
      TakeAnswer(node, ends_.Normal(event.value), &streak);
    } else {
      ++streak.nodes[node].failures;
    }
  }

 private:
  enum Stage { kInTime, kOverdue, kAfterWrite };

  struct Replica {
    bool required = true;
    int silent_rounds = 0;
    Share share = {};

    bool Silent() const { return silent_rounds >= kMostSilentRounds; }
    bool Serves() const { return required || (share.answered && !Silent()); }
  };

  /// The equal answers that a key has got last.
  struct Streak {
    struct OfNode {
      int answers = 0;
      int silent_rounds = 0, failures = 0;  // since its last answer
    };
    std::vector<OfNode> nodes;
    Json value;
    bool has_value = false, has_differed = false;
    bool answered = false;  // in this stage
    bool broken = false;    // in this round, by two answers of this stage
    bool waits = false;     // for the next retry
  };

  class Rounds : public Generator {
   public:
    explicit Rounds(std::shared_ptr<Agreement> state) : state_(std::move(state)) {}
    Step Next(const Context& context, const GeneratorPtr& self) const override {
      return state_->Next(context, self);
    }

   private:
    std::shared_ptr<Agreement> state_;
  };

  Streak& Open(const Json& key) {
    open_[key].nodes.resize(replicas_.size());
    return open_[key];
  }

  GeneratorPtr Enter(Stage stage) {
    stage_ = stage;
    begin_ = -1;
    over_ = false;
    return Reads();
  }

  void Begin(int64_t now) {
    begin_ = retry_ = now;
    // A longer run has more keys. The factor is for the long streak, and `now` is the run's length.
    end_ = now + kTimeOfAgreementRounds + 4 * now;
    if (stage_ != kInTime) return;
    retry_ = now + kRestBeforeAgreement;
    end_ = std::max(retry_, now + patience_);
    std::vector<Json> keys = ends_.Keys();
    keys_used_ = std::ssize(keys);
    random_.Shuffle(keys);
    keys.resize(std::min<size_t>(keys.size(), kMostGroupsReadBack));
    for (const Json& key : keys) Open(key).waits = true;
  }

  Step Next(const Context& context, const GeneratorPtr& self) {
    const int64_t now = context.time;
    if (over_) return gen::Done();
    if (begin_ < 0) Begin(now);
    if (now >= end_) round_.Cancel();
    while (round_.Over()) {
      for (const Json& key : std::exchange(asked_, {})) Review(key, now);
      if (open_.empty() || now >= end_) return Finish();
      const auto waits = [](const auto& entry) { return entry.second.waits; };
      if (now < retry_ && std::ranges::all_of(open_, waits)) {
        return gen::Pending(self, std::min(retry_, end_));
      }
      StartRound(now);
    }
    return round_.Next(context, self);
  }

  Step Finish() {
    over_ = true;
    while (stage_ != kInTime && !open_.empty()) GiveUp(Json(open_.begin()->first));
    return gen::Done();
  }

  void StartRound(int64_t now) {
    const bool retries = now >= retry_;
    if (retries) retry_ = now + std::max(kShortestRetryPause, (now - begin_) / 3);
    for (auto& [key, streak] : open_) {
      if (streak.waits && !retries) continue;
      streak.waits = streak.broken = false;
      for (Streak::OfNode& node : streak.nodes) ++node.silent_rounds;
      asked_.push_back(key);
    }
    std::vector<std::deque<Op>> queues(replicas_.size());
    for (size_t node = 0; node < replicas_.size(); ++node) {
      if (replicas_[node].Silent() && !retries) continue;
      ++replicas_[node].silent_rounds;
      queues[node] = ReadsOf(node);
      if (stage_ == kAfterWrite && retries) queues[node].push_front(ends_.NeutralWrite());
    }
    round_.Start(std::move(queues));
  }

  /// Keys that have failed come last, so that they do not hide the others.
  std::deque<Op> ReadsOf(size_t node) {
    random_.Shuffle(asked_);
    std::deque<Op> reads;
    for (const Json& key : asked_) {
      Op read = MakeOp("read", nullptr, key);
      read.timeout = kTimeOfAgreementRead;
      const bool failed = open_.at(key).nodes[node].failures > 0;
      reads.insert(failed ? reads.end() : reads.begin(), std::move(read));
    }
    return reads;
  }

  void TakeAnswer(int32_t node, Json value, Streak* streak) {
    replicas_[node].share.answered = true;
    replicas_[node].silent_rounds = 0;
    if (!streak->has_value && stage_ != kAfterWrite) ++keys_read_;
    if (streak->has_value && streak->value != value) {
      streak->has_differed = true;
      streak->broken = streak->answered;
      for (Streak::OfNode& other : streak->nodes) other.answers = 0;
    }
    streak->value = std::move(value);
    streak->has_value = streak->answered = true;
    streak->nodes[node] = {.answers = streak->nodes[node].answers + 1};
  }

  /// The nodes from which the streak needs more answers. If no node serves, any of them may.
  std::vector<size_t> Awaited(const Streak& streak) const {
    const auto serving = std::ranges::count_if(replicas_, &Replica::Serves);
    const int reads = streak.has_differed ? kReadsOfLongStreak : kReadsOfStreak;
    std::vector<size_t> nodes;
    for (size_t i = 0; i < replicas_.size(); ++i) {
      if (serving > 0 && !replicas_[i].Serves()) continue;
      if (streak.nodes[i].answers * serving < reads) nodes.push_back(i);
    }
    return nodes;
  }

  /// Decides after a round whether the key is settled, goes on, waits or is given up.
  void Review(const Json& key, int64_t now) {
    Streak& streak = open_.at(key);
    const std::vector<size_t> awaited = Awaited(streak);
    const bool wrong = IsWrong(key, streak);
    if (awaited.empty() && !wrong) {
      if (stage_ == kAfterWrite) caught_up_.push_back(key);
      open_.erase(key);
      return;
    }
    const bool stuck = std::ranges::all_of(awaited, [&streak](size_t node) {
      return streak.nodes[node].silent_rounds >= kMostSilentRounds;
    });
    if (stage_ == kOverdue) {
      // A wrong value gets its whole streak too. Another replica may show that nothing is lost.
      if (streak.broken || stuck) GiveUp(key);
      return;
    }
    streak.waits = wrong || stuck;
    const bool late = stage_ == kAfterWrite && now >= begin_ + kTimeAfterNextWrite;
    // If nothing has ever worked, the client is the likely cause, and waiting does not help.
    if ((streak.waits && late) || !ever_answered_) GiveUp(key);
  }

  bool IsWrong(const Json& key, const Streak& streak) const {
    return streak.broken || (streak.has_value && !ends_.Allows(*table_, key, streak.value));
  }

  void GiveUp(const Json& key) {
    const Streak streak = std::move(open_.extract(key).mapped());
    if (stage_ == kAfterWrite) return;
    if (IsWrong(key, streak)) return wrong_.push_back(key);
    for (const size_t node : Awaited(streak)) ++replicas_[node].share.keys_missing;
    const auto failed = [](const Streak::OfNode& node) { return node.failures > 0; };
    if (!streak.has_value && std::ranges::any_of(streak.nodes, failed)) ++keys_unreadable_;
  }

  AllowedEnds ends_;
  const EndTable* table_ = nullptr;
  const int64_t patience_;
  Random random_;
  ReadRound round_;
  std::vector<Replica> replicas_;
  bool ever_answered_ = false;

  Stage stage_ = kInTime;
  int64_t begin_ = -1, retry_ = 0, end_ = 0;  // times of this stage
  bool over_ = false;

  std::map<Json, Streak> open_;  // the keys that are neither settled nor given up
  std::vector<Json> asked_;      // in this round
  std::vector<Json> wrong_, caught_up_;
  int64_t keys_used_ = 0, keys_read_ = 0, keys_unreadable_ = 0;
};

}  // namespace

bool CanConverge(const Workload& workload) {
  if (workload.file != nullptr || workload.checkers.empty()) return false;
  return CheckNamed(workload.checkers.front()).HasEventualTwin();
}

void AimAtConvergence(const WorkloadOptions& options, std::string_view promise, int64_t patience,
                      Workload* workload) {
  const WriteOrder order = promise == kConvergent ? WriteOrder::kAny : WriteOrder::kAfterReads;
  const auto state =
      std::make_shared<Agreement>(options, AllowedEnds(workload->interface, order), patience);
  if (workload->interface == "register") {
    MakeConflicts(options, workload);
    workload->coverage = [state] { return state->Coverage(); };
  }
  workload->on_event = [state](const Event& event) { state->Take(event); };
  workload->convergence = state;
  workload->final_generator = state->Reads();
  workload->final_time = patience + kTimeOfAgreementRounds;
}

}  // namespace cleave
