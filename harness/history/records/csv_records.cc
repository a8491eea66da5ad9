// See csv_records.h. Quotes are those of RFC 4180.
#include "harness/history/records/csv_records.h"

#include <algorithm>
#include <charconv>
#include <cmath>

#include "harness/base/format.h"
#include "harness/history/numbers/decimal.h"
#include "harness/history/numbers/json_numbers.h"
#include "harness/history/reading/event_fields.h"
#include "harness/history/records/record_table.h"

namespace cleave {
namespace {

constexpr std::string_view kDelimiters = ",\t;|";
constexpr size_t kMostTitleLines = 50;
constexpr size_t kMostColumns = 200;
constexpr size_t kLongestHeader = 4096;

std::string_view TrimCell(std::string_view text) {
  for (size_t before = 0; before != text.size();) {
    before = text.size();
    // Also the blank that does not break, the one without a width, and a byte order mark.
    for (const std::string_view blank : {" ", "\t", "\xc2\xa0", "\xe2\x80\x8b", "\xef\xbb\xbf"}) {
      if (text.starts_with(blank)) text.remove_prefix(blank.size());
      if (text.ends_with(blank)) text.remove_suffix(blank.size());
    }
  }
  return text;
}

/// Cuts off a line end of any system. Returns whether there was one.
bool CutLineEnd(std::string_view* text) {
  size_t size = std::min(text->find_first_not_of('\r'), text->size());
  // Python on Windows writes \r\r\n unless it is told otherwise.
  size = text->substr(size).starts_with('\n') ? size + 1 : std::min<size_t>(size, 1);
  text->remove_prefix(size);
  return size > 0;
}

struct CsvRows {
  std::string_view rest;
  char delimiter = ',';
  size_t line = 1;  // where `rest` begins
  bool unclosed = false;

  void Next(std::vector<std::string>* cells) {
    cells->clear();
    for (;; rest.remove_prefix(1)) {
      std::string& cell = cells->emplace_back();
      while (rest.starts_with(' ')) rest.remove_prefix(1);
      if (rest.starts_with("=\"")) rest.remove_prefix(1);  // makes a spreadsheet keep the text
      if (rest.starts_with('"')) Quoted(&cell);
      size_t end = 0;
      while (end < rest.size() && rest[end] != delimiter && rest[end] != '\n' &&
             rest[end] != '\r') {
        ++end;
      }
      cell += TrimCell(rest.substr(0, end));
      rest.remove_prefix(end);
      if (!rest.starts_with(delimiter)) break;
    }
    line += CutLineEnd(&rest);
  }

  void Quoted(std::string* cell) {
    do {
      const size_t end = std::min(rest.find('"', 1), rest.size());
      unclosed = end == rest.size();
      const std::string_view part = rest.substr(1, end - 1);
      line += static_cast<size_t>(std::ranges::count(part, '\n'));
      rest.remove_prefix(unclosed ? end : end + 1);
      cell->append(part).append(rest.starts_with('"') ? "\"" : "");
    } while (rest.starts_with('"'));
  }
};

std::string_view FirstLine(std::string_view text) {
  return text.substr(0, text.find_first_of("\r\n"));
}

/// The cells of the first line, with the delimiter that gives the most.
std::vector<std::string> WidestSplit(std::string_view text, char* delimiter) {
  std::vector<std::string> widest, cells;
  for (const char c : kDelimiters) {
    CsvRows{FirstLine(text.substr(0, kLongestHeader)), c}.Next(&cells);
    if (cells.size() <= widest.size()) continue;
    widest = cells;
    *delimiter = c;
  }
  return widest;
}

/// The rows from the header on; nothing if there is no header.
std::optional<CsvRows> FindHeader(std::string_view text, const RecordNames& names) {
  std::vector<std::string> cells;
  for (size_t line = 1; line <= kMostTitleLines && !text.empty(); ++line) {
    for (const char delimiter : kDelimiters) {
      CsvRows{text.substr(0, kLongestHeader), delimiter}.Next(&cells);
      if (cells.size() < 3 || cells.size() > kMostColumns) continue;
      const std::vector<RecordColumn> columns = RecordColumns(cells, names);
      const auto has = [&](RecordRole role) { return HasRole(columns, role); };
      const bool named = has(RecordRole::kFunction) || has(RecordRole::kType);
      const bool events = has(RecordRole::kType) && has(RecordRole::kFunction) &&
                          (has(RecordRole::kProcess) || has(RecordRole::kId));
      if (events || has(RecordRole::kCall) + has(RecordRole::kReturn) + named >= 2) {
        return CsvRows{text, delimiter, line};
      }
    }
    text.remove_prefix(FirstLine(text).size());
    CutLineEnd(&text);
  }
  return std::nullopt;
}

bool IsColumnNumber(const std::pair<std::string, std::string>& column) {
  return column.second.find_first_not_of("0123456789") == std::string::npos;
}

/// The JSON of a cell, with all the digits of the numbers that were taken out of `text`.
ValueId ExactCellJson(const Json& json, const WithoutLongNumbers& text, ValueTable* values) {
  if (json.is_number_float()) {
    return InternNumber(text.literals.at(static_cast<size_t>(json.get<double>())), values);
  }
  if (!json.is_structured()) return values->FromJson(json);
  std::vector<ValueId> parts;
  for (auto part = json.begin(); part != json.end(); ++part) {
    if (json.is_object()) parts.push_back(values->String(part.key()));
    parts.push_back(ExactCellJson(*part, text, values));
  }
  return json.is_object() ? values->Map(parts) : values->List(parts);
}

bool IsEmptyCell(const std::string& cell) { return cell.empty(); }

/// A comment, an empty row, or the rule below the header of a table in Markdown.
bool SaysNothing(const std::vector<std::string>& cells) {
  return std::ranges::all_of(cells, [](const std::string& cell) {
    return cell.find_first_not_of("-:=+ \x1a") == cell.npos;
  });
}

/// A row that names a function is an operation, even if its key or its client is called "total". A
/// user's model may have a function of that name.
bool IsRowOfTotals(const std::vector<std::string>& cells, std::span<const RecordColumn> columns,
                   bool own_model) {
  if (const std::string first = PlainName(cells[0]); first != "total" && first != "sum") {
    return false;
  }
  for (size_t i = own_model && cells[0] != "Total" ? 0 : 1;
       i < std::min(cells.size(), columns.size()); ++i) {
    const RecordRole role = columns[i].role;
    if ((role == RecordRole::kFunction || role == RecordRole::kType) && !cells[i].empty()) {
      return false;
    }
  }
  return true;
}

void ReadRows(CsvRows rows, const std::vector<std::string>& header, RecordTable* table,
              EventCollector* collector) {
  const std::vector<RecordColumn> columns = table->Columns(header, rows.line - 1);
  ValueTable& values = collector->values();
  for (std::vector<std::string> cells; !rows.rest.empty();) {
    const size_t line = rows.line;
    const bool comment =
        rows.rest.starts_with("# ") || rows.rest.starts_with("//") || rows.rest.starts_with("```");
    if (comment) rows.rest.remove_prefix(FirstLine(rows.rest).size());
    rows.Next(&cells);
    if (rows.unclosed) collector->Abort(line, "a quote in this row is never closed");
    if (SaysNothing(cells) || cells == header) continue;  // joined files repeat the header
    if (IsRowOfTotals(cells, columns, table->names().for_own_model)) {
      collector->Warn(line, "the row of totals was left out");
      continue;
    }
    if (cells.size() > header.size() &&
        !std::all_of(cells.begin() + std::ssize(header), cells.end(), IsEmptyCell)) {
      collector->Fail(line, Format("the row has {} cells and the header {}: put quotes around a "
                                   "value that contains the delimiter",
                                   cells.size(), header.size()));
      continue;
    }
    cells.resize(header.size());
    table->Begin({.line = static_cast<uint32_t>(line)});
    for (size_t i = 0; i < cells.size(); ++i) {
      const RecordRole role = columns[i].role;
      if (role == RecordRole::kIgnored) continue;
      if (role >= RecordRole::kCall && role <= RecordRole::kTime) {
        table->SetTime(columns[i], TrimCell(cells[i]));
      } else {
        const ValueId value = CellValue(cells[i], &values);
        // Keys such as "NA" and "1.0" are not the same as none and as 1.
        const bool kept = role == RecordRole::kKey && !cells[i].empty() &&
                          values.kind(value) != ValueKind::kMap &&
                          !(values.IsInt(value) && cells[i].find_first_of(".,+") == cells[i].npos);
        table->Set(columns[i], kept ? values.String(cells[i]) : value);
      }
    }
    table->End();
  }
}

}  // namespace

bool HasRecordHeader(std::string_view text) { return FindHeader(text, {}).has_value(); }

bool LooksLikeTable(std::string_view text) {
  char delimiter = ',';
  const size_t width = WidestSplit(text, &delimiter).size();
  CsvRows rows{text.substr(0, 2 * kLongestHeader), delimiter};
  std::vector<std::string> cells;
  rows.Next(&cells);
  rows.Next(&cells);
  return width >= 4 && cells.size() == width && !text.contains('\0');
}

ValueId CellValue(std::string_view cell, ValueTable* values) {
  const std::string_view text = TrimCell(cell);
  int64_t number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  const std::string_view rest = text.substr(static_cast<size_t>(end - text.data()));
  // pandas writes 3 as 3.0 in a column that has an empty cell. 3.000 may be three thousand.
  const bool whole = rest.empty() || rest == ".0" || rest == ",0" || rest == ".00" || rest == ",00";
  const bool padded = text.size() - rest.size() > 1 && (text[0] == '0' || text.starts_with("-0"));
  if (error == std::errc() && whole && !padded) return values->Int(number);
  if (uint64_t large = 0; error == std::errc::result_out_of_range && rest.empty() && !padded &&
                          std::from_chars(text.begin(), text.end(), large).ec == std::errc()) {
    return values->Number(text);
  }
  // A spreadsheet may write 1200 as 1.2E+03. It would have cut the digits of a longer number.
  if (double real = 0; text.find("E+") != text.npos &&
                       std::from_chars(text.begin(), text.end(), real).ptr == text.end() &&
                       std::abs(real) < 1e11 && real == std::floor(real) && real != 0) {
    return values->Int(static_cast<int64_t>(real));
  }
  constexpr std::string_view kNulls[] = {"",      "null", "NULL", "Null", "nil", "<nil>",
                                         "(nil)", "None", "none", "NaN",  "nan", "NA",
                                         "N/A",   "n/a",  "#N/A", "\\N",  "-"};
  if (std::ranges::contains(kNulls, text)) return kNull;
  if (text == "true" || text == "True" || text == "TRUE") return values->Bool(true);
  if (text == "false" || text == "False" || text == "FALSE") return values->Bool(false);
  if (text.starts_with('[') || text.starts_with('{')) {
    const WithoutLongNumbers shorter = TakeOutLongNumbers(text);
    const Json json = TryParseJson(shorter.text);
    if (!json.is_discarded()) return ExactCellJson(json, shorter, values);
  }
  return values->String(cell);
}

void ReadCsvRecords(TextSource* source, size_t lines, const RecordNames& names,
                    EventCollector* collector) {
  std::string text;
  do {
    text += source->pending();
    source->Consume(source->pending().size());
  } while (source->Load());
  if (const size_t nul = text.find('\0'); nul != text.npos) {
    const auto before = std::count(text.begin(), text.begin() + static_cast<ptrdiff_t>(nul), '\n');
    collector->Abort(lines + 1 + static_cast<size_t>(before),
                     "a NUL byte: the file is binary or damaged");
  }
  std::optional<CsvRows> rows = FindHeader(text, names);
  std::vector<std::string> header;
  if (rows) {
    rows->Next(&header);
  } else {
    rows = CsvRows{text};
    header = WidestSplit(text, &rows->delimiter);
    if (names.columns.empty() || !std::ranges::all_of(names.columns, IsColumnNumber)) {
      collector->Abort(
          lines + 1,
          Format(
              "no header names the function and the times of call and return; the file begins with "
              "\"{}\": give --columns f=NAME,call=NAME,return=NAME, or numbers without a header{}",
              Excerpt(FirstLine(text)), kNeedsTwoTimes));
    }
    for (size_t i = 0; i < header.size(); ++i) header[i] = std::to_string(i + 1);
  }
  rows->line += lines;
  RecordTable table(collector, names);
  if (rows->delimiter == ';') table.clock().DistrustPoints();
  ReadRows(*rows, header, &table, collector);
  table.Finish();
}

}  // namespace cleave
