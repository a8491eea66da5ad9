// See overtime.h.
#include "nemesis/overtime/overtime.h"

#include <algorithm>

#include "harness/base/format.h"
#include "harness/base/words.h"
#include "harness/history/faults/requested_fault.h"
#include "harness/history/verdict_words.h"
#include "harness/run/generators/generator_parts.h"
#include "nemesis/registry.h"

namespace cleave {
namespace {

constexpr int kMostAttempts = 4;
constexpr int64_t kLongestOvertime = 60 * kSecond, kLongestAttempt = 15 * kSecond;
constexpr int64_t kFirstAttempt = 500 * kMillisecond, kOvertimePoll = 10 * kMillisecond;
/// If a store that serves has not made up for its downtime by then, the faults are not to blame.
constexpr int64_t kLongestCatchUp = 4 * kSecond;

}  // namespace

class Overtime::Faults : public Generator {
 public:
  explicit Faults(Overtime* overtime) : overtime_(overtime) {}

  Step Next(const Context& context, const GeneratorPtr& self) const override {
    Step blocked;
    if (gen::Blocked(context, self, &blocked)) return blocked;
    if (!overtime_->op_ && !overtime_->done_) overtime_->Advance(context.time);
    if (overtime_->done_) return gen::Done();
    if (overtime_->op_) return gen::Emit(context, *overtime_->op_, self);
    return gen::Pending(self, context.time + kOvertimePoll);
  }

 private:
  Overtime* const overtime_;
};

void Overtime::Take(const Event& event) {
  run_.Take(event);
  if (event.process != kNemesis || event.type == EventType::kInvoke) return;
  since_ = event.time;
  serving_since_ = -1;
  if (!op_ || op_->f != event.f) return;
  op_.reset();
  // A fault that cannot be healed is left to the end of the run, which warns of it.
  const auto same = [&event](const Op& stop) { return stop.f == event.f; };
  done_ = std::ranges::any_of(stage_.heal(), same);
}

GeneratorPtr Overtime::Begin(int64_t now) {
  began_ = now_ = now;
  if (Wanted().empty() && !LacksWork(now)) return nullptr;
  return std::make_shared<Faults>(this);
}

std::string Overtime::Wanted() const {
  const auto attempts = [this](const std::string& fault) {
    return attempts_.contains(fault) ? attempts_.at(fault) : 0;
  };
  const auto proven = [this](const std::string& fault) { return run_.Proven(fault); };
  std::vector<std::string> open = stage_.named;
  if (std::ranges::none_of(stage_.package, proven)) open.append_range(stage_.package);
  std::erase_if(open, [&](const std::string& fault) {
    return proven(fault) || attempts(fault) >= kMostAttempts;
  });
  return open.empty() ? "" : std::ranges::min(open, {}, attempts);
}

bool Overtime::LacksWork(int64_t now) const {
  return run_.Starved(now) || (!stage_.final_reads && !run_.ServedAfterEachFault());
}

void Overtime::Advance(int64_t now) {
  now_ = now;
  done_ = now - began_ > kLongestOvertime;
  if (!trying_.empty() && !AttemptIsOver(now)) return;
  trying_.clear();
  if (const std::vector<Op> stops = stage_.heal(); !stops.empty()) {
    op_ = MakeOp(stops[0].f);
    return;
  }
  const std::string fault = Wanted();
  done_ = done_ || (fault.empty() && !LacksWork(now));
  if (!run_.Serves()) {
    // Nobody starts a server that has ended by itself.
    const int64_t patience = stage_.all_running() ? stage_.patience : stage_.rest;
    done_ = done_ || now - std::max(since_, began_) > patience;
    return;
  }
  if (serving_since_ < 0) serving_since_ = now;
  if (fault.empty()) {
    done_ = done_ || now - serving_since_ > kLongestCatchUp;
  } else if (!done_ && now - serving_since_ >= stage_.rest) {
    Attempt(fault);
  }
}

void Overtime::Attempt(const std::string& fault) {
  const std::vector<Json> shapes = stage_.shapes(fault);
  const auto attempt = static_cast<size_t>(attempts_[fault]++);
  if (shapes.empty()) return;
  Json parameters = run_.Started(fault) ? StrongParameters(*FindFault(fault)) : Json::object();
  if (const Json& shape = shapes[attempt % shapes.size()]; shape.is_object())
    parameters.update(shape);
  op_ = MakeOp(FaultOperation{true, fault}.name(), std::move(parameters));
  trying_ = fault;
}

bool Overtime::AttemptIsOver(int64_t now) const {
  if (now - since_ > kLongestAttempt) return true;
  if (!run_.Met(trying_)) return false;
  if (const std::optional<bool> busy = stage_.busy(trying_)) return !*busy;
  return now - since_ >= kFirstAttempt << (attempts_.at(trying_) - 1);
}

std::string Overtime::Words() const {
  if (attempts_.empty() && now_ - began_ < kSecond) return "";
  std::vector<std::string> faults;
  faults.reserve(attempts_.size());
  for (const auto& [fault, attempts] : attempts_) faults.push_back(fault);
  return Format("the run went on for {}, because {}", Duration(now_ - began_),
                faults.empty() ? "the store had hardly served"
                               : Format("{} had not taken effect", Join(faults)));
}

}  // namespace cleave
