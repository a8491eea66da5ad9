// See read_back.h.
#include "workloads/read_back.h"

#include "harness/run/generators/generator_parts.h"
#include "workloads/final_sweep.h"
#include "workloads/recent_keys.h"
#include "workloads/types/written_once.h"

namespace cleave {
namespace {

/// One of so many operations reads an old key. More would take contention from the live keys.
constexpr int64_t kRevisitUsually = 50, kRevisitAfterFault = 10;
/// A fault is recent until the store has answered this many operations.
constexpr int64_t kAnswersAfterFault = 500;
constexpr int64_t kRecentGroups = 6;
/// At first, one of so many operations writes a key once, so that even a short stretch of a log has
/// one. All are read at the end, so the gap grows: n operations leave at most 7 √n such keys.
constexpr int64_t kFirstGapOfWritesOnce = 6, kKeysPerLongerGap = 25;
/// A node that is away must learn of deletes too, perhaps from a snapshot. So after a fault, one of
/// so many operations deletes an old key. Most keys stay, because a deleted one shows no loss.
constexpr int64_t kDeleteAfterFault = 30, kKeysPerDelete = 3;
constexpr int64_t kSweepTime = 120 * kSecond;

struct ReadBackState {
  FinalSweep sweep;
  bool revisit = true;
  uint64_t seed = 0;
  int64_t invoked = 0, alert = 0;  // alert: answers until the last fault is no longer recent
  int64_t writes_once = 0, write_once_at = kFirstGapOfWritesOnce;  // the latter counts as `invoked`
  size_t deleted = 0;
};
using SharedReadBack = std::shared_ptr<ReadBackState>;

/// Only Update changes the state, because the runner does not take every step that it asks for.
class Revisits : public gen::Wrapper {
 public:
  Revisits(SharedReadBack state, GeneratorPtr g)
      : Wrapper(std::move(g)), state_(std::move(state)) {}

  Step Next(const Context& context, const GeneratorPtr& self) const override {
    if (!context.free.empty()) {
      if (std::optional<Op> op = DueRevisit()) return gen::Emit(context, std::move(*op), self);
      if (std::optional<Op> op = DueDelete()) return gen::Emit(context, std::move(*op), self);
      if (std::optional<Op> op = DueWriteOnce()) return gen::Emit(context, std::move(*op), self);
    }
    Step step = gen::Ask(g_, context);
    step.next = With(std::move(step.next));
    return step;
  }

  GeneratorPtr Update(const Context& context, const GeneratorEvent& event,
                      const GeneratorPtr& self) const override {
    if (event.type == EventType::kInvoke) {
      ++state_->invoked;
      state_->sweep.Note(*event.op);
    }
    if (event.type == EventType::kOk) --state_->alert;
    if (event.type == EventType::kOk && event.op->f == "delete") {
      const std::optional<Op> due = DeleteOfOldKey();
      state_->deleted += due && due->key == event.op->key;
    }
    if (state_->sweep.WritesOnce(*event.op)) NoteWriteOnce(event);
    return Wrapper::Update(context, event, self);
  }

 private:
  std::optional<Op> DueRevisit() const {
    const int64_t every = state_->alert > 0 ? kRevisitAfterFault : kRevisitUsually;
    if (!state_->revisit || state_->invoked % every != 0) return std::nullopt;
    const FinalSweep& sweep = state_->sweep;
    Random random(state_->seed + static_cast<uint64_t>(state_->invoked));
    const bool once = !sweep.written_once().empty() && random.Chance(0.5);
    const int64_t old = once ? std::ssize(sweep.written_once()) : sweep.groups() - sweep.how().live;
    if (old <= 0) return std::nullopt;
    // A fault loses the newest writes most often.
    const bool recent = state_->alert > 0 && old > kRecentGroups && random.Chance(0.5);
    const int64_t place = random.Between(recent ? old - kRecentGroups : 0, old - 1);
    return sweep.Read(once ? sweep.written_once()[place] : place);
  }

  /// The next one, until a node has acknowledged it.
  std::optional<Op> DeleteOfOldKey() const {
    const FinalSweep& sweep = state_->sweep;
    const size_t place = kKeysPerDelete * state_->deleted;
    if (!sweep.how().remove || place >= sweep.written_once().size() / 2) return std::nullopt;
    return sweep.how().remove(sweep.written_once()[place]);
  }

  std::optional<Op> DueDelete() const {
    const bool due = state_->alert > 0 && state_->invoked % kDeleteAfterFault == 1;
    return due ? DeleteOfOldKey() : std::nullopt;
  }

  std::optional<Op> DueWriteOnce() const {
    const auto& write = state_->sweep.how().write_once;
    if (!write || state_->invoked < state_->write_once_at) return std::nullopt;
    if (state_->writes_once == kMostKeysWrittenOnce) return std::nullopt;
    return write(kFirstKeyWrittenOnce + state_->writes_once);
  }

  /// Followers may refuse most of these writes, and such keys are not worth a read.
  void NoteWriteOnce(const GeneratorEvent& event) const {
    if (event.type == EventType::kFail) return;
    if (event.type != EventType::kInvoke) return state_->sweep.KeepWrittenOnce(*event.op);
    const int64_t kept = std::ssize(state_->sweep.written_once());
    ++state_->writes_once;
    state_->write_once_at = state_->invoked + kFirstGapOfWritesOnce + kept / kKeysPerLongerGap - 1;
  }

  GeneratorPtr With(GeneratorPtr g) const override {
    return g ? std::make_shared<Revisits>(state_, std::move(g)) : nullptr;
  }

  SharedReadBack state_;
};

class SweepRound : public Generator {
 public:
  explicit SweepRound(SharedReadBack state) : state_(std::move(state)) { state_->sweep.Begin(); }

  Step Next(const Context& context, const GeneratorPtr& self) const override {
    return state_->sweep.Next(context, self);
  }
  GeneratorPtr Update(const Context&, const GeneratorEvent& event,
                      const GeneratorPtr& self) const override {
    state_->sweep.Update(event);
    return self;
  }

 private:
  SharedReadBack state_;
};

}  // namespace

void AddReadBack(const WorkloadOptions& options, ReadBack how, Workload* workload) {
  const auto state = std::make_shared<ReadBackState>(
      ReadBackState{FinalSweep(options, std::move(how)), options.revisit,
                    Random::For(options.seed, "revisits").Next()});
  workload->generator = std::make_shared<Revisits>(state, workload->generator);
  workload->final_generator = Late([state] { return std::make_shared<SweepRound>(state); });
  workload->final_time = kSweepTime;
  workload->after_fault = [state] { state->alert = kAnswersAfterFault; };
  workload->coverage = [state] { return state->sweep.Coverage(); };
  if (!state->sweep.how().write_once) return;
  workload->write_once = [state] {
    return state->sweep.how().write_once(kFirstKeyWrittenOnce + state->writes_once++);
  };
  workload->read_at_end = [state](const std::string& key) {
    state->sweep.KeepWrittenOnce(MakeOp("write", nullptr, key));
  };
}

void WriteUsedKeys(std::function<Op(int64_t key, int64_t n)> write, Workload* workload) {
  workload->write_used_keys = [write = std::move(write), coverage = workload->coverage](int64_t n) {
    const KeyCoverage covered = coverage();
    const int64_t keys = covered.used - covered.written_once;
    const int64_t newest = std::min(keys, kMostKeysWrittenAgain / 5);
    const int64_t old = keys - newest, sample = std::min(old, kMostKeysWrittenAgain - newest);
    std::vector<Op> ops;
    for (int64_t i = 1; i <= newest; ++i) ops.push_back(write(keys - i, n++));
    for (int64_t i = 0; i < sample; ++i) ops.push_back(write(i * old / sample, n++));
    return ops;
  };
}

}  // namespace cleave
