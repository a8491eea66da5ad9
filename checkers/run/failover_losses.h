// Which failover lost each acknowledged write of a set or a list.
#pragma once

#include <vector>

#include "checkers/run/failovers.h"

namespace cleave {

/// Counts the acknowledged writes that the final reads lack. A write is lost in the failover that
/// deposes the leader which took it, unless a read shows that it was gone earlier or still there
/// later. The writes that no entry of `all` can have lost get a last entry of their own.
/// Counts nothing if there is no final read, or if some node's final read has a missing write.
void AddLosses(const History& history, const Leaders& leaders, std::vector<Failover>* all);

}  // namespace cleave
