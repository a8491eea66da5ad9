// A model that is not compiled in, such as a user's. The searches are the same. But nothing is
// known about its functions, so it says itself which operations count.
#pragma once

#include "checkers/object/object.h"

namespace cleave {

/// Unlike other models it may throw, and it works on one key at a time: that of the last Extract.
class OutsideModel : public Model {
 public:
  /// Some or all operations of a key, in call order. Their `output` need be no value of the
  /// history. It must only differ between operations that Step tells apart, and is never erased.
  virtual ObjectHistory Extract(KeyId key, std::span<const uint32_t> operations) const = 0;
};

/// Judges every key of the history. Passes on what the model throws.
CheckResult CheckObject(const OutsideModel& model, const History& history,
                        const CheckOptions& options);

/// Leaves out updates as long as the same operation fails in the same possible states. Without
/// knowing the model, a whole key's past would stay in the evidence. Returns how many it left out.
size_t LeaveOutUpdates(const Model& model, const History& history, SearchBounds bounds,
                       ObjectEvidence* evidence);

}  // namespace cleave
