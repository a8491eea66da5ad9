// The faults that excuse a failure of one start of a server.
#pragma once

#include <chrono>
#include <map>
#include <string>

#include "harness/run/faults/nemesis_driver.h"

namespace cleave {

class ServerExcuses {
 public:
  /// Call it at every event of the nemesis, and at the server's start.
  void Note(const NemesisDriver& nemesis, const std::string& node) {
    for (const Excuse& excuse : nemesis.ExcusesOf(node)) {
      if (!excuse.lingers) continue;
      last_[excuse.worst] = {excuse.fault, std::chrono::steady_clock::now() + kAftermath};
    }
  }

  /// The fault that excuses this ending now; "" if there is none.
  std::string FaultBehind(const NemesisDriver& nemesis, const std::string& node,
                          ExitKind ending) const {
    for (const Excuse& excuse : nemesis.ExcusesOf(node)) {
      if (ending <= excuse.worst) return excuse.fault;
    }
    for (const auto& [worst, last] : last_) {
      if (ending <= worst && std::chrono::steady_clock::now() <= last.second) return last.first;
    }
    return "";
  }

 private:
  /// A server may notice late what a fault did to it.
  static constexpr std::chrono::seconds kAftermath{30};

  /// The last fault that excused each ending, and until when it does.
  std::map<ExitKind, std::pair<std::string, std::chrono::steady_clock::time_point>> last_;
};

}  // namespace cleave
