// A search gives faster time to a store that takes seconds to fail over.
#pragma once

namespace cleave {

/// A mark with "failover-ms". The run has ended early, because its search wants faster time.
inline constexpr char kSlowStoreMark[] = "slow-store";
/// Such a run has this among what it has covered.
inline constexpr char kSignOfSlowStore[] = "sign=slow-store";

}  // namespace cleave
