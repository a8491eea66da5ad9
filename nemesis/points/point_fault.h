// The faults that strike at a system call. Their start only sets a trap, so that other faults and
// actions go on meanwhile. They learn their complete parameters when it springs.
#pragma once

#include <functional>

#include "harness/run/fault.h"

namespace cleave {

class PointBook;

inline constexpr char kCrashPoint[] = "crash-point", kErrorPoint[] = "error-point",
                      kStallPoint[] = "stall-point";

class PointFault : public Fault {
 public:
  /// Gets the new parameters, before the store feels them. `may_end`: the strike excuses an exit.
  using Amend = std::function<void(const Json& parameters, bool may_end)>;

  /// Comes before each Inject. `name` is that of the operation, without "start-".
  virtual void Attach(PointBook* book, std::string name, Amend amend) = 0;
};

/// The rows of registry.cc.
FaultInfo CrashPointRow();
FaultInfo ErrorPointRow();
FaultInfo StallPointRow();

/// Whether it is one of these. The package "all" leaves them out.
inline bool StrikesAtPoints(const FaultInfo& fault) { return fault.package == "points"; }

}  // namespace cleave
