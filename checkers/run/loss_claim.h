// Says what the final reads show of writes that they have missed, and no more: which replicas lack
// them, and how many of the written keys were read at all.
#pragma once

#include <optional>
#include <vector>

#include "harness/history/final_replicas.h"
#include "harness/history/verdict.h"
#include "workloads/types/data_form.h"

namespace cleave {

struct MissingWrite {
  uint32_t write, read;  // the last read of the key
  int64_t key;           // a token: see workloads/types/value_views.h
  ValueId value = kNull;
};

/// Null if the key is no scalar.
ValueId KeyOfToken(const History& history, int64_t token);

/// How the key has ended.
enum class LossForm : uint8_t { kAbsent, kOlderValue, kStateWithout };

/// The anomaly is `lost`, unless the audit has read another replica that differs in each of these
/// keys. Then it is `diverged`. No result if nothing is missing. O(micro-operations).
std::optional<CheckResult> ClaimOfLoss(const History& history, const FinalReplicas& replicas,
                                       DataForm data, const std::vector<MissingWrite>& missing,
                                       LossForm form);

struct KeysReadBack {
  uint64_t written = 0;  // keys with a write that was acknowledged before the final phase
  uint64_t read = 0;     // those of them that a final read has returned
};
KeysReadBack CountKeysReadBack(const History& history);

}  // namespace cleave
