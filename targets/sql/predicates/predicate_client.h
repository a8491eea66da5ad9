// The client of the workload `sql`.
#pragma once

#include "targets/sql/client.h"

namespace cleave {

std::unique_ptr<Client> MakePredicateClient(SqlDatabase database);

}  // namespace cleave
