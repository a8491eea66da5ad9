// mvcc: a versioned key-value store, used as etcd's users do. See targets/etcd/mvcc.md. Busy
// phases alternate with idle ones. In those, one client puts a key, deletes it, compacts at that
// revision and watches from there, with rests in between, while the others only read. Many bugs of
// compaction need that the last change is a delete, and a write hides them.
#include "harness/run/generators/generator_parts.h"
#include "workloads/built_in.h"
#include "workloads/mvcc_watchers.h"
#include "workloads/recent_keys.h"

namespace cleave {
namespace {

/// An idle phase ends after so many operations, so that it does not use up a burst.
constexpr int64_t kLongestMvccIdleness = 1000;
/// While all other threads wait, the spare ones would use up the operations meant for them.
constexpr int64_t kSpareMvccPause = 20 * kMillisecond;
constexpr int kFinalMvccTries = 100;
constexpr int64_t kFinalMvccPause = 100 * kMillisecond;
/// The time for the last write to reach the watches.
constexpr int64_t kFinalMvccDelivery = 400 * kMillisecond;

/// The state that the generators of a run share. It changes only with events.
class MvccTraffic {
 public:
  MvccTraffic(const WorkloadOptions& options, bool compacts, bool old_reads)
      : requests_(options, compacts, old_reads),
        watchers_(options, !options.Misses("compact")),
        random_(Random::For(options.seed, "mvcc phases")),
        nodes_(options.nodes),
        first_spare_(options.concurrency >= 2 * nodes_ ? options.concurrency - nodes_ : INT32_MAX),
        compacts_(compacts),
        idleness_(random_.Between(0, 3 * kSecond)) {}

  int NodeOf(int32_t thread) const { return thread % nodes_; }
  int64_t n() const { return n_; }
  const MvccKnowledge& known() const { return known_; }
  const MvccWatchers& watchers() const { return watchers_; }

  int64_t Earliest(const Context& context) const {
    return context.free.front() >= first_spare_ ? last_spare_ + kSpareMvccPause : context.time;
  }

  /// Chooses the next operation, and one of the free threads for it.
  void Choose(const Context& context, Random& random, Step* step) const {
    if (random.Chance(0.25) && ChooseWatch(context.time, random, step)) return;
    // One thread of each node never waits for a quorum, so it can use a member that is cut off.
    const auto spare = std::ranges::lower_bound(context.free, first_spare_);
    if (spare == context.free.begin()) {
      if (ChooseWatch(context.time, random, step)) return;
      step->op = requests_.Read(known_, true, random);
      return;
    }
    step->thread = context.free[random.Below(static_cast<uint64_t>(spare - context.free.begin()))];
    if (!idle_) {
      step->op = requests_.Any(known_, n_, random);
    } else if (idler_ < 0 && context.time >= rest_until_) {
      step->op = IdleStep();
    } else if (!ChooseWatch(context.time, random, step)) {
      step->op = requests_.Read(known_, false, random);
    }
  }

  void TakeAnswer(const Json& answer) { answer_ = answer; }

  void Take(const GeneratorEvent& event) {
    const Op& op = *event.op;
    const bool watches = op.f == "watch" || op.f == "poll";
    if (event.type == EventType::kInvoke) {
      if (idle_ && idler_ < 0 && op.f == IdleStep().f && op.value == IdleStep().value) {
        idler_ = event.thread;
      }
      known_.TakeCall(op, event.time);
      if (watches) watchers_.TakeCall(op, NodeOf(event.thread), event.time);
      if (event.thread >= first_spare_) last_spare_ = event.time;
      ++n_;
      return;
    }
    if (event.type != EventType::kOk || !answer_.is_object()) answer_ = nullptr;
    if (!answer_.is_null()) known_.TakeAnswer(op, answer_, event.time);
    if (watches) watchers_.TakeEnd(op, answer_, event.time, &known_);
    if (event.thread == idler_) Advance(event);
    SwitchPhases(event.time);
    answer_ = nullptr;
  }

 private:
  enum Stage { kPut, kDelete, kCompact, kWatch };

  bool ChooseWatch(int64_t time, Random& random, Step* step) const {
    const int node = NodeOf(step->thread);
    std::optional<Op> op = watchers_.Due(node, n_, time);
    if (!op) op = watchers_.New(node, n_, requests_, known_, random);
    if (op) step->op = std::move(*op);
    return op.has_value();
  }

  Op IdleStep() const {
    Json value = stage_ == kWatch ? MvccRequests::AllKeys() : idle_key_;
    if (stage_ == kDelete) return MakeOp("delete", std::move(value));
    if (stage_ == kCompact) return MakeOp("compact", {{"at", deleted_at_}});
    value[stage_ == kPut ? "value" : "id"] = stage_ == kPut ? MvccRequests::Value(n_) : n_;
    if (stage_ == kWatch) value["from"] = deleted_at_;
    return MakeOp(stage_ == kPut ? "put" : "watch", std::move(value));
  }

  void Advance(const GeneratorEvent& event) {
    idler_ = -1;
    const bool ok = !answer_.is_null();
    if (stage_ == kDelete && ok) deleted_at_ = answer_.value("revision", int64_t{1});
    if (stage_ == kWatch && !ok) return;  // it is the watch after a crash that matters most
    const bool compacts = deleted_at_ > known_.compacted;
    const Stage next[] = {kDelete, compacts ? kCompact : kWatch, kWatch, kPut};
    stage_ = ok || stage_ == kCompact ? next[stage_] : kPut;
    if (stage_ == kPut) idle_key_ = requests_.Key(random_);
    const bool rests = stage_ == kWatch || stage_ == kPut;
    rest_until_ = event.time + (rests ? random_.Between(150, 400) * kMillisecond : 0);
  }

  void SwitchPhases(int64_t time) {
    if (!compacts_) return;
    if (phase_until_ < 0) phase_until_ = time + random_.Between(kSecond, 3 * kSecond);
    const bool used_up = idle_ && n_ - phase_began_ > kLongestMvccIdleness;
    if (time < phase_until_ && !used_up) return;
    if (idle_ && !used_up && stage_ == kWatch && time < phase_until_ + 5 * kSecond) return;
    idle_ = !idle_;
    idler_ = -1;
    stage_ = kPut;
    idle_key_ = requests_.Key(random_);
    phase_began_ = n_;
    phase_until_ = time + random_.Between(kSecond, idle_ ? idleness_ + kSecond : 5 * kSecond);
  }

  const MvccRequests requests_;
  MvccWatchers watchers_;
  MvccKnowledge known_;
  Random random_;
  const int nodes_;
  const int32_t first_spare_;  // thread
  const bool compacts_;
  const int64_t idleness_;  // nanoseconds
  int64_t n_ = 1;           // the number of the next operation
  int64_t last_spare_ = 0;  // when a spare thread last got one
  Json answer_;             // of the operation that is just ending

  bool idle_ = false;
  int64_t phase_until_ = -1, phase_began_ = 0;  // a time, and the number of an operation
  Stage stage_ = kPut;
  Json idle_key_;
  int32_t idler_ = -1;  // the thread that runs the step of this stage
  int64_t rest_until_ = 0, deleted_at_ = 0;
};

class MvccOps : public Generator {
 public:
  MvccOps(std::shared_ptr<MvccTraffic> traffic, Random random)
      : traffic_(std::move(traffic)), random_(random) {}

  Step Next(const Context& context, const GeneratorPtr& self) const override {
    Step step;
    if (gen::Blocked(context, self, &step)) return step;
    const int64_t earliest = traffic_->Earliest(context);
    if (earliest > context.time) return gen::Pending(self, earliest);
    Random random = random_;
    step = gen::Emit(context, {}, nullptr);
    traffic_->Choose(context, random, &step);
    step.next = std::make_shared<MvccOps>(traffic_, random);
    return step;
  }

  GeneratorPtr Update(const Context&, const GeneratorEvent& event,
                      const GeneratorPtr& self) const override {
    traffic_->Take(event);
    return self;
  }

 private:
  std::shared_ptr<MvccTraffic> traffic_;
  Random random_;
};

/// One thread reads all keys from its node, and resumes the node's watches. Then it writes once
/// more, because only a later event proves that a watch has left one out, and empties the watches.
class FinalMvccOps : public Generator {
 public:
  explicit FinalMvccOps(std::shared_ptr<MvccTraffic> traffic) : traffic_(std::move(traffic)) {}

  Step Next(const Context& context, const GeneratorPtr& self) const override {
    Step blocked;
    if (gen::Blocked(context, self, &blocked)) return blocked;
    const int node = traffic_->NodeOf(context.free.front());
    const int64_t n = traffic_->n();
    std::optional<Op> op = MakeOp("get", MvccRequests::AllKeys());
    if (stage_ != kRead)
      op = traffic_->watchers().Last(node, n, stage_ == kDrain ? "poll" : "watch");
    if (stage_ == kWrite || (stage_ == kResume && !op)) {
      op = MakeOp("put", {{"key", KeyName(0)}, {"value", MvccRequests::Value(n)}});
    }
    if (!op) return gen::Done();
    // The operation is chosen when it is due, because other threads use up numbers meanwhile.
    if (context.time < due_) return gen::Pending(self, due_);
    return gen::Emit(context, std::move(*op), self);
  }

  GeneratorPtr Update(const Context&, const GeneratorEvent& event,
                      const GeneratorPtr& self) const override {
    traffic_->Take(event);
    if (event.type == EventType::kInvoke) return self;
    auto next = std::make_shared<FinalMvccOps>(*this);
    const bool ok = event.type == EventType::kOk;
    if (event.op->f == "put") {
      next->stage_ = kDrain;
      next->due_ = event.time + kFinalMvccDelivery;
    } else if (stage_ == kResume && !ok) {
      next->stage_ = kWrite;
    } else if (stage_ == kRead) {
      if (++next->tries_ > kFinalMvccTries) return nullptr;
      next->stage_ = ok ? kResume : kRead;
      next->due_ = ok ? 0 : event.time + kFinalMvccPause;
    }
    return next;
  }

 private:
  std::shared_ptr<MvccTraffic> traffic_;
  enum { kRead, kResume, kWrite, kDrain } stage_ = kRead;
  int tries_ = 0;
  int64_t due_ = 0;
};

Workload MvccWorkload(const WorkloadOptions& options, bool compacts, bool old_reads) {
  const auto traffic = std::make_shared<MvccTraffic>(options, compacts, old_reads);
  Workload workload;
  workload.interface = "mvcc";
  workload.functions = {"get", "put", "delete", "transact", "grant", "revoke", "watch", "poll"};
  if (compacts) workload.functions.emplace_back("compact");
  workload.generator = std::make_shared<MvccOps>(traffic, Random::For(options.seed, "mvcc"));
  workload.on_result = [traffic](int32_t, const std::string&, const Json&, const Json& answer) {
    traffic->TakeAnswer(answer);
  };
  workload.final_generator =
      gen::OnThreads([nodes = options.nodes](int32_t thread) { return thread < nodes; },
                     gen::EachThread(std::make_shared<FinalMvccOps>(traffic)));
  workload.optional_reads = {"watch", "poll"};
  workload.write_again = [](int64_t n) {
    return std::vector{MakeOp("put", {{"key", KeyName(0)}, {"value", -n}})};
  };
  workload.write_used_keys = [traffic](int64_t n) {
    std::vector<Op> ops;
    for (const auto& [key, entry] : traffic->known().entries) {
      if (std::ssize(ops) == kMostKeysWrittenAgain) break;
      ops.push_back(MakeOp("put", {{"key", key}, {"value", -n++}}));
    }
    return ops;
  };
  workload.checkers = {"mvcc", "stats", "availability", "vacuous"};
  return workload;
}

}  // namespace

Workload MakeMvcc(const WorkloadOptions& options) {
  // A compaction ends the watches of a member that lags, which hides what else they would do.
  const bool keeps = options.nodes > 1 && Random::For(options.seed, "mvcc keeps").Chance(0.3);
  return MvccWorkload(options, !keeps && !options.Misses("compact"), false);
}

Workload MakeMvccNoCompaction(const WorkloadOptions& options) {
  return MvccWorkload(options, false, false);
}

Workload MakeMvccOldReads(const WorkloadOptions& options) {
  return MvccWorkload(options, true, true);
}

}  // namespace cleave
