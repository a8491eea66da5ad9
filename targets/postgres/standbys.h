// Whether a running PostgreSQL has the synchronous standbys that its commits wait for.
// https://www.postgresql.org/docs/15/runtime-config-replication.html
#pragma once

#include <string>
#include <vector>

#include "harness/base/safety_answer.h"

namespace cleave {

/// `setting` is synchronous_standby_names. The lists have the columns application_name and
/// sync_state of pg_stat_replication. A state is "" if the user may not see it.
SafetyAnswer LacksSynchronousStandby(const std::string& setting,
                                     const std::vector<std::string>& names,
                                     const std::vector<std::string>& states);

}  // namespace cleave
