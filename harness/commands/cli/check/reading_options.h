// The options that say how to read a history that is ambiguous, and the verdict without them.
#pragma once

#include <CLI/CLI.hpp>

#include "harness/history/reader.h"
#include "harness/history/reading/readings.h"
#include "harness/verdict/judge.h"

namespace cleave {

/// Adds --order and --trust.
void AddReadingOptions(CLI::App* command, Reading* reading);

/// Adds --columns, --functions, --outcomes and --omitted. The command must have the options
/// --initial and --trust already.
void AddRecordOptions(CLI::App* command, RecordNames* names);

/// Applies the options. A run of Cleave's own leaves no question open. If it is read otherwise than
/// it was recorded, it forgets its directory, so that its results stay as they are.
OpenQuestions ApplyReading(const Reading& reading, RecordedRun* run, bool own_model);

/// Makes the first result unknown, unless `doubt` is "".
void AddDoubt(const std::string& doubt, Judgement* judgement);

/// Makes the judgement unknown if it depends on an open question. If it is invalid under every
/// reading, it gets evidence that they share, and `judges` the options that show this evidence.
void AddDoubts(const History& history, const OpenQuestions& open, Judges* judges,
               Judgement* judgement);

}  // namespace cleave
