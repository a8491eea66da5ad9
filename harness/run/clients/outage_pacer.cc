// See outage_pacer.h. Only the reads of the last client have Op::patience.
#include "harness/run/clients/outage_pacer.h"

#include <optional>

#include "harness/run/clients/answers.h"
#include "harness/run/generators/generator_parts.h"

namespace cleave {
namespace {

constexpr int kUnansweredInOutage = 3;
/// The clients of a running store rest for up to a second after a refusal.
constexpr int64_t kTurnAfterRefusal = 110 * kMillisecond;
constexpr int64_t kReadInOutage = 250 * kMillisecond, kReadInCalm = 5 * kSecond;

struct OutageState {
  int64_t turn = 0;      // between two calls while the last one hangs
  int32_t reader = -2;   // a thread
  int64_t patience = 0;  // of its reads
  int unanswered = 0;    // calls since the last acknowledged write, without reads that were ok
  int64_t called = 0, read_at = 0;
  int32_t last_caller = -2;  // while its call is open
  std::optional<Op> read = {};
};

class OutagePacer : public gen::Wrapper {
 public:
  OutagePacer(std::shared_ptr<OutageState> state, GeneratorPtr g)
      : Wrapper(std::move(g)), state_(std::move(state)) {}

  Step Next(const Context& context, const GeneratorPtr& self) const override {
    const OutageState& state = *state_;
    Context rest = context;
    const bool reads = state.read && std::erase(rest.free, state.reader) > 0;
    Step step = gen::Ask(g_, rest);
    step.next = With(std::move(step.next));
    const bool outage = state.unanswered >= kUnansweredInOutage;
    if (outage && step.kind == Step::Kind::kOp) {
      const int64_t turn = state.last_caller >= 0 ? state.turn : kTurnAfterRefusal;
      step.time = std::max(step.time, state.called + turn);
    }
    const int64_t due = state.read_at + (outage ? kReadInOutage : kReadInCalm);
    if (!reads || step.kind == Step::Kind::kDone || step.time < due) return step;
    step = gen::Emit(context, *state.read, self, due);
    step.thread = state.reader;
    return step;
  }

  GeneratorPtr Update(const Context& context, const GeneratorEvent& event,
                      const GeneratorPtr& self) const override {
    OutageState& state = *state_;
    if (event.op->patience > 0) {
      state.read_at = event.time;
      return self;
    }
    if (event.op->kind == Op::Kind::kInvoke) Note(event, &state);
    return Wrapper::Update(context, event, self);
  }

 private:
  static void Note(const GeneratorEvent& event, OutageState* state) {
    const bool read = IsRead(event.op->f, event.op->value);
    if (event.type == EventType::kInvoke) {
      ++state->unanswered;
      state->called = event.time;
      state->last_caller = event.thread;
      if (!read || state->reader < 0) return;
      state->read = *event.op;
      state->read->patience = state->patience;
      return;
    }
    if (event.thread == state->last_caller) state->last_caller = -2;
    if (event.type != EventType::kOk) return;
    state->unanswered = read ? std::max(0, state->unanswered - 1) : 0;
  }

  GeneratorPtr With(GeneratorPtr g) const override {
    return g ? std::make_shared<OutagePacer>(state_, std::move(g)) : nullptr;
  }

  const std::shared_ptr<OutageState> state_;
};

}  // namespace

GeneratorPtr PacedInOutages(const TestOptions& options, bool repeats_reads, GeneratorPtr clients) {
  const auto state = std::make_shared<OutageState>();
  state->turn = options.op_timeout / std::max(1, options.concurrency - 2);
  state->patience = options.op_timeout;
  if (repeats_reads && options.concurrency > 2) state->reader = options.concurrency - 1;
  return std::make_shared<OutagePacer>(state, std::move(clients));
}

}  // namespace cleave
