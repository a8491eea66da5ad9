// Reads JSON with one object for each operation, in an array or one after another: flat records,
// and Porcupine's Operation and Event as Go marshals them.
#pragma once

#include <string_view>

#include "harness/history/reading/event_collector.h"
#include "harness/history/reading/text_source.h"

namespace cleave {

/// kRecords, kEtcdReport or kJepsenLog if the first object of the text belongs to one of these
/// formats, otherwise kDetect. The text may end anywhere.
HistoryFormat DetectJsonRecords(std::string_view text);

/// `lines` is the number of lines before the pending text.
void ReadJsonRecords(TextSource* source, size_t lines, const RecordNames& names,
                     EventCollector* collector);

}  // namespace cleave
