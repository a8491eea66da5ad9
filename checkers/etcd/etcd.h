// Linearizability of etcd's keys, for the reports of its robustness tests. See README.md.
#pragma once

#include "checkers/checker.h"

namespace cleave {

CheckResult CheckEtcd(const History& history, const CheckOptions& options);

}  // namespace cleave
