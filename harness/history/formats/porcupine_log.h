// Reads lines of Jepsen's log, as in Porcupine's etcd histories:
//   INFO  jepsen.util - PROCESS :invoke|:ok|:fail|:info :read|:write|:cas VALUE
// with tabs or spaces between the words. A failed cas did not find the expected value. Any other
// failure constrains nothing. A log may have other lines too, which are not events.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "harness/history/reading/event_collector.h"

namespace cleave {

/// Whether the line looks like an event, well-formed or not: jepsen.util logs a process or a type.
bool IsPorcupineEvent(std::string_view line);
/// Whether the event is one that only other tests than Porcupine's have. jepsen_text.h reads it.
bool IsBeyondPorcupine(std::string_view line, EventCollector* collector);
/// Returns why the line is not an event, or nothing and sets `event`.
std::optional<std::string> ParsePorcupineLine(std::string_view line, EventCollector* collector,
                                              RawEvent* event);

}  // namespace cleave
