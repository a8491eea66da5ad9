// What a target declares about its store, for the parts of a run that depend on it.
// Target::Description has the same as JSON, for the record.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/run/nodes/two_configurations.h"

namespace cleave {

struct TargetTraits {
  bool has_leader = false;                         // false: it has none, or does not say
  std::optional<bool> leader_only = std::nullopt;  // whether only the leader serves
  bool stops_by_kill = false;                      // its server has no clean stop
  std::chrono::nanoseconds stop_timeout = {};      // 0: whoever stops the server decides
  std::vector<uint16_t> ports = {};

  bool users_client = false;           // unlike a built-in client, it may not find the leader
  bool process_per_operation = false;  // so the load must be light
  /// The data types whose clients write registers, and open without a process or a login.
  std::set<std::string> types_for_bursts = {};
  /// The data types whose consistency model the user has named.
  std::set<std::string> promised_types = {};

  /// These are known once a node is ready: the functions that the server refuses, and the model of
  /// the isolation level that it gives instead of the requested one.
  std::vector<std::string> refused_functions = {};
  std::string weaker_promise = {};
};

/// A second base class of a Target.
class TargetWithTraits {
 public:
  virtual ~TargetWithTraits() = default;
  virtual TargetTraits Traits() const = 0;
};

/// The defaults, for a target that declares nothing.
inline TargetTraits TraitsOfTarget(const Target& target) {
  const auto* declared = dynamic_cast<const TargetWithTraits*>(&FirstConfiguration(target));
  return declared != nullptr ? declared->Traits() : TargetTraits();
}

/// A value for TargetInfo::make. A plan needs the traits before it may make the target.
struct MakerWithTraits {
  TargetTraits traits;
  decltype(TargetInfo::make) make;

  std::unique_ptr<Target> operator()(const TargetOptions& options) const { return make(options); }
};

inline TargetTraits TraitsOfTarget(const TargetInfo& info) {
  const auto* maker = info.make.target<MakerWithTraits>();
  return maker != nullptr ? maker->traits : TargetTraits();
}

}  // namespace cleave
