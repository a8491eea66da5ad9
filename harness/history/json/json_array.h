// Finds the objects of a JSON array of events one by one, without holding the whole array in
// memory.
#pragma once

#include <functional>
#include <string_view>

#include "harness/history/reading/event_collector.h"
#include "harness/history/reading/text_source.h"

namespace cleave {

/// The longest event that readers accept, in bytes. Anything longer is a broken file.
inline constexpr size_t kMaxEventBytes = size_t{1} << 30;

/// Whether the text begins with objects that do not have a line each: indented as jq prints them,
/// or several on a line.
bool IsJsonStream(std::string_view text);

/// Calls `event` with the text of each element and the line where it begins. Reports everything
/// that is not an array or a stream of objects to the collector. `lines` is the number of lines
/// before the pending text.
void ReadJsonArray(TextSource* source, size_t lines, EventCollector* collector,
                   const std::function<void(std::string_view, size_t)>& event);

}  // namespace cleave
