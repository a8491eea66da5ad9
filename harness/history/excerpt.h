// Makes a history of its own from a few operations of a history.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "harness/history/event.h"
#include "harness/history/history.h"

namespace cleave {

/// The events of these operations (indices into History::operations()) in their order, numbered
/// anew. O(operations log operations + size of values).
std::vector<Event> EventsOf(const History& history, std::span<const uint32_t> operations);

/// The events of all operations.
std::vector<Event> EventsOf(const History& history);

/// The events of these operations as JSON Lines. Operations keep the values that they read from
/// operations outside the excerpt. So evidence that is impossible by itself is an impossible
/// history.
std::string Excerpt(const History& history, std::span<const uint32_t> operations);

/// Appends an event of EventsOf, with its process as the file of the history has it.
void AppendJsonLine(const History& history, const Event& event, std::string* text);

}  // namespace cleave
