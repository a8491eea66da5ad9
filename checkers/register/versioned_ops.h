// What the operations of a versioned register say about its versions. Only for versioned_path.cc
// and versioned_gaps.cc.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "checkers/no_index.h"
#include "checkers/object/model.h"

namespace cleave {

struct VersionedOp {
  enum class Kind : uint8_t { kUpdate, kRead, kMismatch, kUnanswered };
  Kind kind;
  uint32_t version = kNone;  // that it reads, makes or fails to make; kNone: it does not say
  ValueId value = kNoValue;
  ValueId old = kNoValue;  // that a cas expects; kNoValue: any
  /// It cannot take effect before version `floor`, because the operation `after` had returned.
  uint32_t floor = 0, after = kNone;
  uint32_t at = 0;  // the version that it sees or makes
};

struct RegisterVersion {
  uint32_t writer = kNone;
  std::optional<ValueId> value = std::nullopt;
  uint32_t source = kNone;    // the operation that tells the value
  uint32_t shown_by = kNone;  // the first operation to return that needs this version
};

/// A version that no completed update has made, and for which FillVersionGaps found no writer.
struct UnfilledGap {
  uint32_t version;
  bool certain;  // no other choice of writers fills it either
};

/// Gives each version up to `highest` that lacks a writer a crashed update of its own, which was
/// called in time and fits the values around it. O(n).
std::optional<UnfilledGap> FillVersionGaps(const ObjectHistory& object,
                                           const std::vector<VersionedOp>& ops, uint32_t highest,
                                           std::vector<RegisterVersion>* versions);

}  // namespace cleave
