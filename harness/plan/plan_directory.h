// Plans a test of the target `directory`, which has neither servers nor clients. So few of the
// options of a test mean anything there, and it refuses the others.
#pragma once

#include "harness/plan/plan.h"
#include "harness/record/directory_record.h"
#include "harness/record/request/test_request.h"

namespace cleave {

/// It makes no Target, and so is not in the table of targets.
const TargetInfo& DirectoryTarget();

/// These throw UsageError. The first is for the other targets.
void RefuseOptionsOfDirectory(const TestRequest& request);
TestOptions OptionsOfDirectory(const TestRequest& request);
Plan PlanDirectory(TestOptions options);

}  // namespace cleave
