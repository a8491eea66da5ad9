// The readers of other tools' logs, and of formats that record transactions by session.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "harness/history/formats/session_transactions.h"
#include "harness/history/reading/event_collector.h"

namespace cleave {

/// Whether the line looks like an event, well-formed or not: jepsen.util logs a process or a type.
bool IsPorcupineEvent(std::string_view line);
/// Whether the event is one that only other tests than Porcupine's have. jepsen_text.h reads it.
bool IsBeyondPorcupine(std::string_view line, EventCollector* collector);
/// Returns why the line is not an event, or nothing and sets `event`.
std::optional<std::string> ParsePorcupineLine(std::string_view line, EventCollector* collector,
                                              RawEvent* event);

/// `lines` is the number of lines before the pending text.
void ReadAwditTest(TextSource* source, size_t lines, EventCollector* collector);
void ReadPlume(TextSource* source, size_t lines, EventCollector* collector);

/// Whether a line is an operation in this format.
bool IsAwditTestLine(std::string_view line);
bool IsPlumeLine(std::string_view line);

/// `lines` is the number of lines before the pending text. Holds the whole text in memory.
void ReadDbcop(TextSource* source, size_t lines, EventCollector* collector);

/// Adds the session of one log.
void ReadCobraLog(TextSource* source, EventCollector* collector, SessionTransactions* out);

}  // namespace cleave
