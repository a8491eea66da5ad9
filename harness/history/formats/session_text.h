// Reads text formats that record transactions by session, as other isolation checkers use them.
//
// AWDIT's test format has one operation per line, "r KEY VALUE" or "w KEY VALUE". A line -----
// separates the transactions of a session, and ===== separates sessions (one dash or sign is
// enough).
//
// Plume's format, which PolySI's text histories share, has one operation per line,
// "r(KEY,VALUE,SESSION,TRANSACTION)" or "w(…)". Operations of transaction -1 were aborted. Each key
// is 0 at first.
#pragma once

#include "harness/history/formats/session_transactions.h"

namespace cleave {

/// `lines` is the number of lines before the pending text.
void ReadAwditTest(TextSource* source, size_t lines, EventCollector* collector);
void ReadPlume(TextSource* source, size_t lines, EventCollector* collector);

/// Whether a line is an operation in this format.
bool IsAwditTestLine(std::string_view line);
bool IsPlumeLine(std::string_view line);

}  // namespace cleave
