// Writes test.json for a test that goes on or has ended.
#pragma once

#include "harness/run/test.h"

namespace cleave {

/// Copies what the verdict depends on.
void NoteOutcome(const TestOutcome& outcome, TestRecord* record);

/// What test.json would get now.
TestRecord RecordOf(const TestSetup& setup, const TestOutcome& outcome);

void RecordTest(const TestSetup& setup, const TestOutcome& outcome, bool done);

}  // namespace cleave
