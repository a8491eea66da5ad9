// The conditions that some responses have in common, and the choice of those that a rule needs.
#pragma once

#include <memory>
#include <set>

#include "harness/commands/init/learn/evidence.h"

namespace cleave {

struct SeenCondition {
  /// An earlier kind is more likely to say how a request has ended, and not who answered or when.
  enum Kind : uint8_t { kTrue, kWords, kFalse, kEmpty, kPresent, kMissing, kNumber, kEmptyList };

  Kind kind;
  std::string path;
  Json wanted;  // unless there is a pattern
  std::shared_ptr<const re2::RE2> pattern = nullptr;
  bool doubtful = false;  // a write has missed it, and has arrived all the same

  bool HoldsFor(const SeenResponse& seen) const;
  /// As "where" and "expect" have it.
  Json InFile() const;
};
using SeenConditions = std::vector<SeenCondition>;

SeenCondition ConditionOfPattern(SeenCondition::Kind kind, const std::string& path,
                                 const std::string& pattern);
bool AllHold(const SeenConditions& conditions, const SeenResponse& seen);

/// Whether the field at `path` is that at `outer`, or a part of it.
bool LiesInField(const std::string& path, const std::string& outer);

/// The fields that differ among reads with a value, apart from the value itself. They cannot say
/// how a request has ended.
std::set<std::string> IncidentalFields(const SeenResponses& values, const std::string& value_path);

/// All conditions that hold for `good`, by their kinds. `others` may have fields that these lack.
SeenConditions CommonConditions(const SeenResponses& good, const SeenResponses& others,
                                const std::set<std::string>& incidental);

/// Adds candidates to `chosen` until the rule matches as few of the `others` as possible.
void KeepOut(const SeenResponses& others, const SeenConditions& candidates, SeenConditions* chosen);

/// The candidates by which a response states its outcome: true flags and fixed words, or else what
/// it contains. A rule relies on these if no refusal has shown which field tells the outcome.
SeenConditions OwnSigns(const SeenConditions& candidates);

}  // namespace cleave
