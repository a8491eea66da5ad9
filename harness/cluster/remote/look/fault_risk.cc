// See fault_risk.h.
#include "harness/cluster/remote/look/fault_risk.h"

#include <algorithm>
#include <array>

#include "harness/base/format.h"
#include "harness/cluster/remote/kubernetes/pod_machines.h"
#include "harness/cluster/remote/kubernetes/pod_risks.h"
#include "harness/cluster/remote/look/shared_namespaces.h"

namespace cleave {

std::string FaultRisk::Refusal() const {
  switch (harm.kind()) {
    case SafetyAnswer::Kind::kYes: return harm.why();
    case SafetyAnswer::Kind::kCannotTell:
      return look_failed ? Format("Cleave cannot tell whether {}: {}", question.whether, harm.why())
                         : "";
    case SafetyAnswer::Kind::kNo: break;
  }
  return "";
}

std::string FaultRisk::Words() const {
  if (harm.kind() != SafetyAnswer::Kind::kCannotTell || look_failed) return "";
  OpenQuestion open = question;
  open.why = harm.why();
  return open.Words();
}

FaultRisk RiskOfFailedLook(FaultRisk risk, const std::string& error) {
  // The API server, a proxy before an engine, and Docker's authorization plugins.
  constexpr std::array kDenials = {"(Forbidden)", "403 Forbidden", "authorization denied"};
  risk.harm = SafetyAnswer::CannotTell(error);
  risk.look_failed = std::ranges::none_of(
      kDenials, [&](const char* words) { return error.contains(words); });
  return risk;
}

std::vector<FaultRisk> LookAtSettings(const ClusterFile& file) {
  if (!file.running()) return {};
  return IsPod(file.machines[0]) ? RisksOfPods(file) : RisksOfSharedNamespaces(file);
}

}  // namespace cleave
