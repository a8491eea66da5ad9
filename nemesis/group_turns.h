// Decides which replica group a fault is about, before the fault chooses its nodes. So every fault
// that asks for the leader goes through all groups, without code of its own.
#pragma once

#include "harness/run/fault.h"

namespace cleave {

/// Every fault has this parameter. A schedule may give it, and the history has it.
inline constexpr char kGroupOfFault[] = "group";

/// Takes that parameter away, and gives the turn to its group. Without it, the next group gets the
/// turn, unless the nodes are named or the fault `follows_up` on one that is still active. Returns
/// whether the fault is known to be about the group in turn. Throws FaultError.
asio::awaitable<bool> GiveGroupItsTurn(FaultContext& context, const FaultInfo& fault,
                                       bool follows_up, Json* parameters);

/// Adds the parameter to those that the fault has chosen, if they are about one group.
void NameGroupInTurn(const FaultContext& context, const FaultInfo& fault, bool known,
                     Json* parameters);

}  // namespace cleave
