// How a last write is read back if accesses.h cannot say what it has stored.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "harness/base/json.h"

namespace cleave {

/// A read whose answer shows a write from now on, whatever other last writes do.
struct ShowingRead {
  std::string f;
  Json value;
  std::function<bool(const Json& answer)> shows;
};

/// One of the two is set. Both get the value of an acknowledged write.
struct WriteProof {
  /// For a data type without reads: the value of a second call, with the same function and key,
  /// which is an anomaly if the store has not kept the first. Both calls go into the history, so
  /// that the workload's checker judges them.
  Json (*follow_up)(const Json& value) = nullptr;
  /// It returns nullopt if the write has changed nothing.
  std::optional<ShowingRead> (*read)(const Json& value, const Json& answer) = nullptr;
};

/// nullptr if the data type has none.
const WriteProof* FindWriteProof(std::string_view data_type);

}  // namespace cleave
