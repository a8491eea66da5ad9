// Reads a table with one row for each operation, as a script or a spreadsheet saves it: CSV with
// commas, semicolons or bars, or TSV.
#pragma once

#include <string_view>

#include "harness/history/reading/event_collector.h"
#include "harness/history/reading/text_source.h"

namespace cleave {

/// Whether one of the first lines is a header that names the columns of operations.
bool HasRecordHeader(std::string_view text);
/// Whether the first lines have the same number of cells, whatever their header says.
bool LooksLikeTable(std::string_view text);

/// The value in a cell: null if it is empty or a word like "nil", an integer (also "3.0"), true,
/// false, a list or a map in JSON, and otherwise its text.
ValueId CellValue(std::string_view text, ValueTable* values);

/// `lines` is the number of lines before the pending text.
void ReadCsvRecords(TextSource* source, size_t lines, const RecordNames& names,
                    EventCollector* collector);

}  // namespace cleave
