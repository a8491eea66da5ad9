// See service_survey.h.
#include "harness/run/live/service_survey.h"

#include "harness/history/service.h"
#include "harness/run/clients/answers.h"

namespace cleave {
namespace {

/// After a fault, failovers make switches too.
constexpr int64_t kFewestEarlySwitches = 2, kFewestLateSwitches = 10;

}  // namespace

bool AnsweredWrite(const Event& event) { return IsService(ServiceOf(event)); }

void ServiceSurvey::Take(const Event& event, const Node& asked) {
  if (event.type == EventType::kInvoke) {
    if (!IsRead(event.f, event.value)) writing_.insert(event.process);
    return;
  }
  const bool writes = writing_.erase(event.process) > 0;
  if (StoreAnswered(event)) (writes ? writes_ : reads_).answered.insert(&asked);
  if (declared_) return;
  const bool answered = AnsweredWrite(event);
  // A conflict or a planned abort is no refusal, and nor is an error before the first election.
  const bool starting = !closed_ && early_.last == nullptr;
  const Json& error = ErrorSymbol(event);
  if (!answered && (starting || error == "conflict" || error == "rolled-back")) return;

  const auto note = [&](Kind& kind) {
    if (closed_) {
      kind.AddLate(asked, answered);
      return;
    }
    if (answered) kind.serving.insert(&asked);
    if (!answered) kind.serving.erase(&asked);
    if (!answered) kind.refusers.insert(&asked);
  };
  note(writes ? writes_ : reads_);
  if (writes) note(functions_[event.f]);
  if (answered && !closed_) early_.Add(asked);
}

void ServiceSurvey::Turns::Add(const Node& node) {
  ++answers;
  if (last != nullptr && last != &node) ++switches;
  last = &node;
}

/// With two equal nodes, every second answer is a switch. With a leader, only an election is.
bool ServiceSurvey::Turns::Mixed(int64_t fewest_switches) const {
  return switches >= fewest_switches && 5 * switches >= answers;
}

/// Leaders that change as often as requests come take turns like equals. But each of them refuses
/// calls once its turn is over.
void ServiceSurvey::Kind::AddLate(const Node& node, bool answered) {
  if (answered) {
    late.Add(node);
    answerers.insert(&node);
    mixed_late = mixed_late || late.Mixed(kFewestLateSwitches);
  } else if (answerers.contains(&node)) {
    late = {};
    answerers.clear();
  }
}

bool ServiceSurvey::SideBySide(const Kind& kind) const {
  if (declared_) return !*declared_;
  if (OnlyLeaderServes()) return false;  // By chance, its followers may have got only writes.
  return (early_.Mixed(kFewestEarlySwitches) && kind.serving.size() > 1) ||
         (kind.refusers.empty() && kind.mixed_late);
}

bool ServiceSurvey::WritesSideBySide(const std::string& f) const {
  const auto kind = functions_.find(f);
  if (kind == functions_.end()) return WritesSideBySide();
  return SideBySide(kind->second) || (kind->second.refusers.empty() && WritesSideBySide());
}

bool ServiceSurvey::OnlyLeaderServes() const {
  if (declared_) return *declared_;
  const bool one_serves = writes_.serving.size() == 1 && reads_.serving.size() <= 1;
  return one_serves && !writes_.refusers.empty() && !early_.Mixed(kFewestEarlySwitches);
}

}  // namespace cleave
