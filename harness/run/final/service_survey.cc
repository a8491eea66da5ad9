// See service_survey.h.
#include "harness/run/final/service_survey.h"

#include "harness/base/json_at.h"
#include "harness/run/clients/answers.h"

namespace cleave {
namespace {

const Json& SymbolOfFailure(const Event& event) {
  return event.error.is_array() && !event.error.empty() ? event.error[0] : event.error;
}

}  // namespace

bool AnsweredWrite(const Event& event) {
  if (event.type != EventType::kFail || StoreAnswered(event)) return StoreAnswered(event);
  const Json& error = SymbolOfFailure(event);
  return error == "key-does-not-exist" || error == "key-already-exists" || error == "lock-lost" ||
         error == "insufficient";
}

ServiceSurvey::ServiceSurvey(const Json& description) {
  const Json& leader_only = At(description, "leader_only");
  if (leader_only.is_boolean()) declared_ = leader_only.get<bool>();
}

void ServiceSurvey::Take(const Event& event, const Node& asked) {
  if (closed_ || declared_) return;
  if (event.type == EventType::kInvoke) {
    if (!IsRead(event.f, event.value)) writing_.insert(event.process);
    return;
  }
  const bool writes = writing_.erase(event.process) > 0;
  const bool answered = AnsweredWrite(event);
  // A conflict is no refusal, and nor is an error before the first election has ended.
  if (!answered && (last_ == nullptr || SymbolOfFailure(event) == "conflict")) return;

  const auto note = [&](Kind& kind) {
    if (answered) kind.serving.insert(&asked);
    if (!answered) kind.serving.erase(&asked);
    kind.refused = kind.refused || !answered;
  };
  note(writes ? writes_ : reads_);
  if (writes) note(functions_[event.f]);
  if (!answered) return;

  ++answers_;
  if (last_ != nullptr && last_ != &asked) ++switches_;
  last_ = &asked;
}

/// With two equal nodes, every second answer is a switch. With a leader, only an election is.
bool ServiceSurvey::AnswersAreMixed() const { return switches_ >= 2 && 5 * switches_ >= answers_; }

bool ServiceSurvey::SideBySide(const Kind& kind) const {
  return declared_ ? !*declared_ : AnswersAreMixed() && kind.serving.size() > 1;
}

bool ServiceSurvey::WritesSideBySide(const std::string& f) const {
  const auto kind = functions_.find(f);
  if (kind == functions_.end()) return WritesSideBySide();
  return SideBySide(kind->second) || (!kind->second.refused && WritesSideBySide());
}

bool ServiceSurvey::OnlyLeaderServes() const {
  if (declared_) return *declared_;
  const bool one_serves = writes_.serving.size() == 1 && reads_.serving.size() <= 1;
  return one_serves && writes_.refused && !AnswersAreMixed();
}

}  // namespace cleave
