// See register_frontier.h for the method.
#include "checkers/register/register_frontier.h"

#include <algorithm>
#include <optional>

#include "checkers/no_index.h"
#include "checkers/register/frontier_pass.h"
#include "checkers/register/frontier_plan.h"

namespace cleave {
namespace {

class BeamSearch {
 public:
  using Decision = FrontierResult::Decision;

  BeamSearch(const FrontierPlan& plan, const FrontierBounds& bounds)
      : plan_(plan), bounds_(bounds), narrow_(plan, bounds) {}

  FrontierResult Run() {
    while (narrow_.result().decision == Decision::kLinearizable) {
      if (narrow_.Advance(SIZE_MAX, bounds_.first_beam) == Decision::kLinearizable) break;
      while (Stuck()) {
        stuck_ = narrow_.at();
        for (unsigned round = 1; !Resolve(round); ++round) {
        }
        if (loose_ && loose_->result().decision != Decision::kLinearizable) return loose_->result();
      }
    }
    return narrow_.result();
  }

 private:
  bool Stuck() const {
    return narrow_.result().decision == Decision::kViolation && narrow_.narrowed();
  }

  /// Tries to get past the return at stuck_, or to prove that nothing can. Returns false if neither
  /// worked. Each round looks twice as far back, with four times as many configurations. So at last
  /// it begins at the first event and leaves nothing out, which decides.
  bool Resolve(unsigned round) {
    const auto doubled = [](size_t n, unsigned times) { return n << std::min(times, 36U); };
    const size_t beam = bounds_.first_beam, first_span = beam * (4 + plan_.slots / 2);
    const size_t span = doubled(first_span, round - 1), width = doubled(1, 2 * round);
    if (Retry(span, beam * width) || Refute(span, width, kNone)) return true;
    if (plan_.classes.empty() || round == 1) return false;
    // A crashed operation may be missing here because it was used long ago. A long way is only
    // affordable with few configurations.
    const size_t far = doubled(first_span, 4 * (round - 1));
    const uint32_t missing = plan_.ops[plan_.happenings[stuck_].op].a;
    narrow_.Spare(missing);
    return Refute(far, doubled(1, round - 2), kNone) || Refute(far, width, missing) ||
           Retry(far, doubled(beam, round - 1));
  }

  bool Retry(size_t span, size_t beam) {
    narrow_.Rewind(stuck_ - std::min(span, stuck_));
    // The operations that are open at stuck_ may be just as hard, so the beam stays wide for a bit.
    narrow_.Advance(stuck_ + 1 + plan_.slots, beam);
    return !Stuck() || narrow_.at() > stuck_;
  }

  bool Refute(size_t span, size_t most_of_a_value, uint32_t counted) {
    if (!loose_) loose_.emplace(plan_, bounds_);
    const size_t begin = stuck_ - std::min(span, stuck_);
    return loose_->Refute(begin, stuck_ + 1, most_of_a_value, counted) != Decision::kLinearizable;
  }

  const FrontierPlan& plan_;
  const FrontierBounds& bounds_;
  FrontierPass narrow_;
  std::optional<FrontierPass> loose_;
  size_t stuck_ = 0;  // the furthest return that narrow_ has reached
};

}  // namespace

FrontierResult CheckFrontier(std::span<const RegisterOp> ops, size_t values,
                             const FrontierBounds& bounds) {
  const FrontierPlan plan(ops, values);
  return BeamSearch(plan, bounds).Run();
}

}  // namespace cleave
