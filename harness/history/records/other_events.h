// Chooses the reader for events in JSON. The reader of events is fast, and knows only Jepsen's
// names and words. The reader of records knows many more, such as "proc" and "INVOKE".
#pragma once

#include <string_view>

#include "harness/history/reading/event_collector.h"

namespace cleave {

/// Whether the first events of the text need the reader of records. If so, `collector` learns why,
/// for the case that this reader fails too. `lines` is the number of lines before the text.
bool SpellsEventsOtherwise(std::string_view text, size_t lines, const ReadOptions& options,
                           EventCollector* collector);

}  // namespace cleave
