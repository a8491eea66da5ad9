// See causes.h.
#include "harness/record/findings/causes.h"

#include <algorithm>

#include "harness/base/format.h"
#include "harness/base/words.h"
#include "harness/history/anomalies.h"
#include "harness/history/checks.h"
#include "harness/record/anomaly_context.h"
#include "harness/record/calm_failure.h"
#include "harness/record/findings/accepted.h"

namespace cleave {
namespace {

/// The gravest first.
constexpr const char* kFamilyIds[] = {"lost-writes", "wrong-answers", "isolation"};

/// A place in kFamilyIds, or beyond it. A kind that does not prove a loss is only a wrong answer.
size_t RankOfFamily(const SeenAnomaly& seen) {
  const unsigned families = seen.features.empty() ? FamiliesOf(seen.name, seen.kind) : 0;
  if (families == 0) return std::size(kFamilyIds);
  return families == kLosesWrites ? 0 : families == kBreaksIsolation ? 2 : 1;
}

size_t RankOfCycle(const SeenAnomaly& seen) {
  return seen.features.empty() ? RankOfShape(AnomalyNamed(seen.name)) : SIZE_MAX;
}

/// The final reads also miss a write that only some replicas lack.
bool ShowsMissingWrite(const SeenAnomaly& seen) {
  return AnomalyNamed(seen.kind).Has(AnomalyInfo::kLoss) ||
         CheckNamed(seen.check).Has(CheckInfo::kReadsBack);
}

/// An anomaly that came before any fault cannot follow from one that came after a fault.
bool ComesTooEarlyFor(const SeenAnomaly& seen, const SeenAnomaly& cause) {
  return NoFaultPreceded(seen.needs) && !NamesOrNone(ContextOf(cause.needs).faults).empty();
}

/// Whether `seen` is what one must expect of a store that shows `cause`.
bool FollowsFrom(const SeenAnomaly& seen, const SeenAnomaly& cause) {
  using enum AnomalyInfo::Trait;
  if (AnomalyNamed(seen.name).Has(kStaysDown)) return IsCrash(cause.name);
  // "follows" names the cause. The audit sets it if another field differs in the same objects, and
  // the checker of logs if it has traced the anomaly.
  const std::string follows = TextAt(seen.needs, "follows");
  if (!follows.empty()) return cause.kind == follows;
  if (RankOfFamily(cause) == std::size(kFamilyIds) || ComesTooEarlyFor(seen, cause)) return false;
  if (IsCycleOfRun(seen)) return !IsCycleOfRun(cause) || RankOfCycle(cause) < RankOfCycle(seen);
  const AnomalyInfo kind = AnomalyNamed(seen.kind);
  // One loss can take both writes that were read and writes that were not, so they are one finding.
  if (kind.Has(kStale) && ContextOf(cause.needs).fate) return &cause < &seen;
  if (kind.Has(kFollowsLoss)) return ShowsMissingWrite(cause);
  if (ShowsMissingWrite(seen)) return false;
  // If a checker has found an anomaly, the audit's differences count as its consequences.
  return kind.Has(kFollowsAny) && &cause < &seen && cause.kind != seen.kind && !IsCycleOfRun(cause);
}

}  // namespace

std::string AsId(const std::string& words) {
  std::string id;
  for (const unsigned char c : words) {
    if (std::isalnum(c) != 0) id += static_cast<char>(std::tolower(c));
    if (std::isalnum(c) == 0 && !id.empty() && id.back() != '-') id += '-';
  }
  if (id.ends_with('-')) id.pop_back();
  return id;
}

bool IsCycleOfRun(const SeenAnomaly& seen) { return RankOfCycle(seen) != SIZE_MAX; }

bool HasFamily(const SeenAnomaly& seen) { return RankOfFamily(seen) < std::size(kFamilyIds); }

std::string IdWithFeatures(const SeenAnomaly& seen, std::vector<std::string> features) {
  const bool cycle = AnomalyNamed(seen.name).Has(AnomalyInfo::kPhenomenon);
  std::ranges::sort(features);
  return AsId(Format("{} with {}", cycle ? "cycle" : seen.name, Join(features, " and ")));
}

bool IsWriteThatStaysAway(const SeenAnomaly& seen) {
  const std::optional<AnomalyContext::Fate> fate = ContextOf(seen.needs).fate;
  return fate && fate != AnomalyContext::Fate::kOnOneNode;
}

// Returns the anomaly that represents this one. A crash always represents itself.
const SeenAnomaly& SpeakerOf(const SeenAnomalies& all, const SeenAnomaly& seen) {
  const auto same = [&seen](const SeenAnomaly& other) {
    return other.kind == seen.kind && other.name == seen.name && other.log_line == seen.log_line &&
           other.needs == seen.needs;
  };
  auto speaker = std::ranges::find_if(all, same);
  if (speaker == all.end() || !seen.bug.id.empty()) return seen;
  for (size_t step = 0; step < all.size() && speaker->bug.id.empty(); ++step) {
    const auto causes = [&speaker](const SeenAnomaly& other) {
      return FollowsFrom(*speaker, other);
    };
    auto cause = std::ranges::find_if(all, causes);
    if (cause == all.end()) break;
    // A message says best why a node stays down.
    const auto explains = [&](const SeenAnomaly& other) {
      return !other.log_line.empty() && causes(other);
    };
    if (const auto better = std::find_if(cause, all.end(), explains); better != all.end())
      cause = better;
    speaker = cause;
  }
  return *speaker;
}

bool Explains(const SeenAnomaly& cause, const SeenAnomaly& seen) {
  using enum AnomalyInfo::Trait;
  if (ComesTooEarlyFor(seen, cause)) return false;
  const auto has = [](const SeenAnomaly& one, uint32_t traits) {
    return AnomalyNamed(one.name).Has(traits) || AnomalyNamed(one.kind).Has(traits);
  };
  const bool old_answer = has(seen, kByStaleRead) && !has(seen, kLoss);
  if (has(cause, kLoss | kDivergence)) {
    if (old_answer || has(seen, kByLostWrite)) return true;
  } else if (has(cause, kStale | kNeedsClock)) {
    return old_answer;
  }
  return FollowsFrom(seen, cause) ||
         (IsCycleOfRun(seen) && RankOfCycle(seen) == RankOfCycle(cause));
}

std::string BroadId(const SeenAnomalies& all, const SeenAnomaly& seen) {
  if (!seen.features.empty()) return IdWithFeatures(seen, seen.features);
  size_t rank = RankOfFamily(seen);
  if (rank == std::size(kFamilyIds)) {
    const SeenAnomaly& speaker = SpeakerOf(all, seen);
    return AsId(Format("{} {}", speaker.kind, MessageOfAnomaly(speaker)));
  }
  // A lost write also makes reads stale, and transactions inconsistent.
  for (const SeenAnomaly& other : all) {
    if (!ComesTooEarlyFor(seen, other)) rank = std::min(rank, RankOfFamily(other));
  }
  return kFamilyIds[rank];
}

}  // namespace cleave
