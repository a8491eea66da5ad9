// Writes test.json for a test that goes on or has ended.
#pragma once

#include "harness/run/test.h"

namespace cleave {

void RecordTest(const TestSetup& setup, const TestOutcome& outcome, bool done);

}  // namespace cleave
