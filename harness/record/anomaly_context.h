// What an anomaly may have needed, so that a suite can tell it from those of another bug. It is
// stored as "needs" in the anomaly's detail. Older runs lack some members, or all.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/base/format.h"
#include "harness/base/json.h"

namespace cleave {

/// The faults that lie where the cause of one missing write can lie, by the name of each place:
///
///   between       the write and the read that missed it
///   failover      the same, or its failover was not over at the write
///   either-write  the same, from the earlier write on whose value has survived
using FaultsByPlace = std::map<std::string, std::set<std::string>>;
inline constexpr char kBetweenPlace[] = "between", kFailoverPlace[] = "failover",
                      kEitherWritePlace[] = "either-write";

/// In the detail of an outage: {"node": NAME, "file": PATH} of the damage that the logs point to.
inline constexpr char kSuspectDamage[] = "suspect-damage";

/// In a stack, the place `between` also has each fault with the role that it struck.
inline std::string FaultOfRole(const std::string& fault, const std::string& role) {
  return Format("{}@{}", fault, role);
}

struct AnomalyContext {
  using Names = std::optional<std::vector<std::string>>;
  /// What had become of a missed write at the end of the run.
  enum class Fate : uint8_t { kNeverSeen, kNotRead, kVanished, kOnOneNode };

  Names faults = {};       // that took effect before it, such as "partition:leader"
  Names ingredients = {};  // of the storms among them, such as "pause"
  /// At most three faults, which its evidence points to. Not set if none stands out. An admin
  /// operation is near a moment only if no other fault has struck by then.
  Names near = {};
  /// The kinds and features of the workload api that each affected scope has got. If no scope is
  /// known, they are those of the whole run.
  Names requests = {};
  Names nodes = {};  // that have answered its operations, or that it names
  /// The functions that may have taken effect on its keys before it. "racing-cas" stands for two
  /// that have overlapped and succeeded, one of which it cites.
  Names functions = {};
  std::optional<Fate> fate = {};
  std::string follows = {};  // the kind of the audit's finding that has the same objects

  /// Of a crash: its backtrace. Without that and a message, how it ended and what it last logged.
  Names frames = {};
  std::string ending = {}, last_line = {};
  /// For each of the writes that it stands for. Empty if its evidence names no write.
  std::set<FaultsByPlace> places = {};
};

AnomalyContext ContextOf(const Json& needs);
/// Writes the members that are set, and leaves the others as they are.
void AddContext(const AnomalyContext& context, Json* needs);

/// Empty if they are not set.
inline std::vector<std::string> NamesOrNone(const AnomalyContext::Names& names) {
  return names.value_or(std::vector<std::string>());
}

}  // namespace cleave
