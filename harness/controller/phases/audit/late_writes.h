// A write whose outcome is unknown may take effect as late as the audit's restart. It excuses its
// own effect, and nothing else. No I/O.
#pragma once

#include "harness/controller/phases/audit/dump.h"
#include "harness/history/event.h"
#include "workloads/types/write_effect.h"

namespace cleave {

struct LateWrite {
  std::string key;  // "": it has none
  std::optional<Json> value;
  WriteEffect effect;
};

class LateWrites {
 public:
  /// With `own_functions`, a user has named the functions, so their effects are unknown.
  explicit LateWrites(bool own_functions) : own_functions_(own_functions) {}

  /// Takes the completion of an operation whose outcome is unknown.
  void Take(const Event& event);
  void Clear() { writes_.clear(); }

  /// Removes the changes that these writes may have made. Returns in how many objects they are.
  size_t Excuse(std::vector<CopyDifference>* changes) const;

 private:
  const bool own_functions_;
  std::vector<LateWrite> writes_;
};

/// A key as a dump has it; "" for null.
std::string WordOfKey(const Json& key);

}  // namespace cleave
