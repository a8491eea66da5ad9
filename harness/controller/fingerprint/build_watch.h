// Observes which build a run tests, and writes it into test.json, beside the target's version:
//
//   "build": {"fingerprint": "3f2a…", "files": {PATH: SHA256}, "inputs": {PATH: SHA256}}
//
// "files" are what the servers execute, the scripts that "start" names, and what the run uses from
// --bin. The fingerprint is a hash of their hashes. "inputs" are the target file and the other
// files that its commands name.
#pragma once

#include "harness/controller/plan/plan.h"
#include "harness/run/test.h"

namespace cleave {

/// Also ends a run that uses nothing from --bin. Call it after all other parts are added, because
/// they may use that folder too. No effect unless Cleave starts the servers on this machine.
void SetUpBuildWatch(const Plan& plan, TestSetup* setup);

}  // namespace cleave
