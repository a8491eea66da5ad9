// The client of the workload `sql`, and the flags of that workload.
#pragma once

#include "targets/sql/client.h"

namespace cleave {

std::unique_ptr<Client> MakePredicateClient(SqlDatabase database);

/// Adds the data type `sql`, --features and --script. Call it once `connect` is set.
void OfferPredicates(TargetInfo* info);

}  // namespace cleave
