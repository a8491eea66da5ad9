// Reads a history in EDN: event after event, each a map, any number of them on a line. Vectors or
// lists may hold the events.
#pragma once

#include "harness/history/reading/event_collector.h"
#include "harness/history/reading/text_source.h"

namespace cleave {

/// Hands every event, and every error in the text, to the collector. `lines` is the number of lines
/// before the pending text. O(bytes); holds a few blocks for each core, and the longest event.
void ReadEdn(TextSource* source, size_t lines, EventCollector* collector);

}  // namespace cleave
