// What the owner's settings say about the way back from a fault. These looks only read, so they
// come before the user is asked.
#pragma once

#include <string>
#include <vector>

#include "harness/base/safety_answer.h"
#include "harness/cluster/remote/cluster_file.h"

namespace cleave {

/// FaultRisk::faults for all faults that kill servers.
inline constexpr const char* kOfKills = "kills";

struct FaultRisk {
  /// As in "lacks" of an agent: "fault NAME", kOfKills, or "restart" for all that end servers.
  std::string faults;
  SafetyAnswer harm;
  OpenQuestion question = {};  // `harm` has its `why`
  bool of_majority = false;    // a fault on a minority is harmless
  bool look_failed = false;    // for another reason than a missing privilege
  size_t machine = 0;          // its index

  /// Why the faults are refused; "" if they are harmless, or if the user may decide.
  std::string Refusal() const;
  /// For the confirmation; "" unless the user may decide.
  std::string Words() const;
};

/// The risk that stays if kubectl or an engine has failed with this text.
FaultRisk RiskOfFailedLook(FaultRisk risk, const std::string& error);

/// Of a running store. It reads the StatefulSets of pods only if WithPodNeeds has named deletions.
std::vector<FaultRisk> LookAtSettings(const ClusterFile& file);

}  // namespace cleave
