// See request_replay.h.
#include "workloads/own/api/request_replay.h"

#include "harness/run/clients/answers.h"
#include "harness/run/generators/generator_parts.h"

namespace cleave {
namespace {

constexpr int64_t kTurnPoll = 10 * kMillisecond;

}  // namespace

/// Holds each operation of the nemesis back until the step before it is over.
class RequestReplay::FaultsInTurn : public Generator {
 public:
  FaultsInTurn(std::shared_ptr<RequestReplay> replay, GeneratorPtr faults)
      : replay_(std::move(replay)), faults_(std::move(faults)) {}

  Step Next(const Context& context, const GeneratorPtr& self) const override {
    if (context.free.empty() || !replay_->StepIsOver())
      return gen::Pending(self, context.time + kTurnPoll);
    Step step = gen::Ask(faults_, context);
    if (step.kind == Step::Kind::kDone) {
      replay_->faults_over_ = true;
      replay_->step_ = INT32_MAX;  // A schedule may have fewer operations than the file has steps.
    }
    step.next = std::make_shared<FaultsInTurn>(replay_, std::move(step.next));
    return step;
  }

  GeneratorPtr Update(const Context& context, const GeneratorEvent& event,
                      const GeneratorPtr&) const override {
    if (event.op->kind == Op::Kind::kInvoke && event.type != EventType::kInvoke) {
      ++replay_->step_;
      replay_->last_progress_.reset();
    }
    return std::make_shared<FaultsInTurn>(replay_, gen::Tell(faults_, context, event));
  }

 private:
  std::shared_ptr<RequestReplay> replay_;
  GeneratorPtr faults_;
};

RequestReplay::RequestReplay(const ApiRequests& requests, int threads)
    : threads_(threads), listed_(requests.size()) {
  std::map<std::pair<std::string, int>, size_t> places;
  for (const ApiRequest& one : requests) {
    const size_t place = places.try_emplace({one.scope, one.client}, places.size()).first->second;
    if (place == lanes_.size()) lanes_.push_back({{}, one.client % threads});
    lanes_[place].left.emplace_back(one).number = &one - requests.data() + 1;
    in_steps_ = in_steps_ || one.step > 0;
  }
}

GeneratorPtr RequestReplay::Beside(GeneratorPtr faults) {
  has_faults_ = faults != nullptr;
  if (!has_faults_) step_ = INT32_MAX;
  if (!has_faults_ || !in_steps_) return faults;
  return std::make_shared<FaultsInTurn>(shared_from_this(), std::move(faults));
}

bool RequestReplay::StepIsOver() const {
  return std::ranges::none_of(lanes_, [this](const Lane& lane) { return HasTurn(lane); });
}

Step RequestReplay::Next(const Context& context, const GeneratorPtr& self) const {
  if (!begin_) begin_ = context.time;
  int64_t due = in_steps_ ? context.time + kTurnPoll : INT64_MAX;
  // A scope that gets no answers must not keep the others from their client.
  const auto rank = [](const Lane& lane) { return std::pair(lane.attempts, lane.left[0].at); };
  const Lane* best = nullptr;
  for (const Lane& lane : lanes_) {
    if (!HasTurn(lane) || !std::ranges::binary_search(context.free, lane.thread)) continue;
    const int64_t time = std::max(*begin_ + lane.left[0].at, lane.paused_until);
    due = std::min(due, time);
    if (time <= context.time && (best == nullptr || rank(lane) < rank(*best))) best = &lane;
  }
  if (best == nullptr) {
    const bool done = StepIsOver() && (!has_faults_ || faults_over_);
    return done ? gen::Done() : gen::Pending(self, due);
  }
  const ApiRequest& next = best->left[0];
  const Json value = {{"kind", next.kind},
                      {"text", next.text},
                      {"scope", next.scope},
                      {"number", next.number},
                      {"of", listed_}};
  Step step = gen::Emit(context, MakeOp("request", value, next.scope), self);
  step.thread = best->thread;
  offered_[step.thread] = static_cast<size_t>(best - lanes_.data());
  return step;
}

void RequestReplay::Take(const Event& event) {
  if (!last_progress_ || StoreAnswered(event)) last_progress_ = event.time;
  const auto offered = offered_.find(event.process % threads_);
  if (event.type == EventType::kInvoke || offered == offered_.end()) return;
  Lane* lane = &lanes_[offered->second];
  offered_.erase(offered);
  if (in_steps_) {
    TakeInSteps(event, lane);
  } else {
    TakeByTime(event, lane);
  }
}

/// The fault may have struck the client's node or the scope's leader. So a request without an
/// answer goes to the next node, until the store has had time for an election.
void RequestReplay::TakeInSteps(const Event& event, Lane* lane) {
  constexpr int kMostAttempts = 100, kAttemptsOfTimeout = 15;
  constexpr int64_t kPause = 200 * kMillisecond, kLongestSilence = 15 * kSecond;
  lane->attempts += event.type == EventType::kFail ? 1 : kAttemptsOfTimeout;
  const bool silent = event.time - *last_progress_ > kLongestSilence;
  if (!StoreAnswered(event) && lane->attempts < kMostAttempts && !silent) {
    lane->thread = (lane->thread + 1) % threads_;
    lane->paused_until = event.time + kPause;
    return;
  }
  lane->attempts = 0;
  lane->left.pop_front();
  while (silent && HasTurn(*lane)) lane->left.pop_front();
}

void RequestReplay::TakeByTime(const Event& event, Lane* lane) const {
  constexpr int kMostAttempts = 50, kMostMisses = 3;
  const bool again =
      !StoreAnswered(event) && (event.type == EventType::kFail || lane->left[0].kind == kBeginKind);
  if (again && ++lane->attempts < kMostAttempts) return;
  lane->attempts = 0;
  lane->left.pop_front();
  // Without faults, such a scope is stuck, and each further request would wait for its timeout.
  lane->misses = StoreAnswered(event) ? 0 : lane->misses + 1;
  if (!has_faults_ && lane->misses >= kMostMisses) lane->left.clear();
}

}  // namespace cleave
