// What the columns without a role could be. Their names say nothing, so their cells decide: a
// column may be an outcome or a result, a part of the key, or the client.
#include <algorithm>

#include "harness/base/format.h"
#include "harness/history/numbers/decimal.h"
#include "harness/history/reading/event_fields.h"
#include "harness/history/records/record_meaning.h"

namespace cleave {
namespace {

/// In fewer records, a key may well have a different value in each.
constexpr size_t kFewestToTellKeys = 8;

struct CellCensus {
  size_t filled = 0, distinct = 0;
  size_t written = 0;      // cells that are values of the history
  bool outcomes = false;   // a cell is true, "timeout", 200, a map, or the like
  bool fractions = false;  // a measurement
  bool integers = true;
};

CellCensus TakeCensus(const LeftOutColumn& column, RecordReading& in, RecordOutcomes& outcomes) {
  CellCensus census;
  ValueMarks seen;
  for (size_t i = 0; i < in.file.records.size(); ++i) {
    const ValueId cell = in.OrNull(column[i]);
    const bool fresh = seen.Add(cell);
    census.distinct += fresh;
    if (in.IsZero(cell)) continue;
    ++census.filled;
    census.integers = census.integers && in.values.IsInt(cell);
    census.written += in.written.contains(cell);
    if (!fresh || column.numbers_records || census.outcomes) continue;
    const std::string text = in.Text(cell);
    census.outcomes = outcomes.Named(cell) || in.values.kind(cell) >= ValueKind::kList ||
                      text == "200" || SoundsLikeOutage(text) || SoundsAbsent(text);
    census.fractions = census.fractions || (text.contains('.') && ParseDecimal(text));
  }
  return census;
}

class LeftOutDoubts {
 public:
  LeftOutDoubts(RecordReading* reading, std::vector<TimedOperation>* operations)
      : in_(*reading), operations_(*operations), records_(operations->size()) {}

  /// Returns whether the column is worth a note.
  bool Consider(const LeftOutColumn& column, const CellCensus& census) {
    if (column.numbers_records) {
      // Each client may count its own operations, so only a repetition hints at a key.
      if (census.distinct == records_ || census.distinct == 1) return false;
      TryAsKey(column, false);
      return true;
    }
    if (census.distinct == 1 && column[0] != kNoValue && NamesInitialValue(column.name)) {
      in_.collector->guesses().beside.push_back({column.name, column[0]});
      return true;
    }
    if (census.distinct == 1 && !in_.lacks_answers) return census.filled > 0;
    const bool sums = census.integers && in_.used.contains(kAdd);
    if (in_.lacks_answers || census.outcomes || sums || census.filled < records_ ||
        2 * census.written > census.filled) {
      Doubt(column, "ROLE", true, 0);
    } else if (!census.fractions) {
      // A column that differs in nearly all records would leave each operation alone.
      TryAsKey(column, records_ < kFewestToTellKeys || 4 * census.distinct < 3 * records_);
      if (in_.Column(RecordRole::kProcess).empty()) TryAsClient(column);
    }
    return true;
  }

  /// Returns whether the other reading is in force.
  bool Doubt(const LeftOutColumn& column, const std::string& role, bool doubts_valid,
             uint32_t other_reading) {
    const std::string name = Excerpt(column.name), key = in_.Column(RecordRole::kKey);
    const std::string others = role == "key" && !key.empty() ? ",key=" + key : "";
    in_.collector->guesses().all.push_back(
        {Format("the column \"{}\" was left out, and may change the verdict: give --columns "
                "{}={}{}{}, or --columns ignore={}",
                name, role, name, others,
                role == "ROLE" ? " with a role like key, output or ok" : "", name),
         doubts_valid, true, other_reading});
    return in_.IsOther(other_reading);
  }

 private:
  /// 0 when all bits are taken.
  uint32_t NextBit() { return bit_ <<= 1; }

  void TryAsKey(const LeftOutColumn& column, bool doubts_valid) {
    if (!Doubt(column, "key", doubts_valid, NextBit())) return;
    for (size_t i = 0; i < records_; ++i) {
      ValueId& key = operations_[i].completion.key;
      key = in_.Pair(key, column[i]);
    }
  }

  void TryAsClient(const LeftOutColumn& column) {
    if (!Doubt(column, "process", true, NextBit())) return;
    for (size_t i = 0; i < records_; ++i) operations_[i].client = column[i];
  }

  RecordReading& in_;
  std::vector<TimedOperation>& operations_;
  const size_t records_;
  uint32_t bit_ = 1U << static_cast<unsigned>(RecordGuess::kKinds);
};

}  // namespace

void DoubtLeftOutColumns(RecordReading* reading, RecordOutcomes* outcomes,
                         std::vector<TimedOperation>* operations) {
  const std::vector<LeftOutColumn>& columns = reading->file.left_out;
  LeftOutDoubts doubts(reading, operations);
  std::set<std::string> names;
  for (size_t i = 0; i < std::min(columns.size(), kMostLeftOutColumns); ++i) {
    if (doubts.Consider(columns[i], TakeCensus(columns[i], *reading, *outcomes))) {
      names.insert(columns[i].name);
    }
  }
  if (columns.size() > kMostLeftOutColumns) doubts.Doubt(columns.back(), "ROLE", true, 0);
  if (names.empty()) return;
  reading->collector->Warn(
      reading->file.records.front().origin.line,
      Format("left out {}; --columns can say what a column means", QuotedNames(names)));
}

}  // namespace cleave
