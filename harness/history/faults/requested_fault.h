// How faults are named: in the options of a run, and in the operations of the nemesis.
#pragma once

#include <algorithm>
#include <optional>
#include <string>
#include <string_view>

namespace cleave {

/// "kill", or "partition:halves" with a shape: an element of --nemesis, of "nemesis" in test.json,
/// and of CheckOptions::requested_faults.
struct RequestedFault {
  std::string fault;
  std::optional<std::string> shape;  // not given: each start chooses one

  explicit RequestedFault(std::string_view word) : fault(word.substr(0, word.find(':'))) {
    if (fault.size() < word.size()) shape = word.substr(fault.size() + 1);
  }
};

/// An operation of the nemesis. Its name in histories and schedules is "start-partition" or
/// "stop-partition". A fault that is in force several times at once has a word for each:
/// "stop-pause" ends what "start-pause" began, and "stop-pause#2" what "start-pause#2" began.
struct FaultOperation {
  bool starts;
  std::string fault;
  std::string which = "";  // "2"

  /// Returns nothing for every other name.
  static std::optional<FaultOperation> Parse(std::string_view name) {
    const bool starts = name.starts_with("start-");
    if (!starts && !name.starts_with("stop-")) return std::nullopt;
    name.remove_prefix(name.find('-') + 1);
    const size_t mark = std::min(name.find('#'), name.size());
    return FaultOperation{starts, std::string(name.substr(0, mark)),
                          std::string(name.substr(std::min(mark + 1, name.size())))};
  }
  std::string name() const {
    return (starts ? "start-" : "stop-") + fault + (which.empty() ? "" : "#" + which);
  }
};

}  // namespace cleave
