// Checks monotonic inserts: in the order of the store's timestamps, the inserted values must rise.
#include <algorithm>
#include <boost/unordered/unordered_flat_map.hpp>
#include <map>

#include "checkers/by_key.h"
#include "checkers/findings.h"
#include "checkers/streaming/sightings.h"
#include "checkers/streaming/small_checkers.h"
#include "checkers/with_promise.h"
#include "harness/history/numbers/decimal.h"

namespace cleave {
namespace {

/// A row of the table; kNoValue for a field that it lacks.
struct StampedRow {
  ValueId value = kNoValue, stamp = kNoValue, process = kNoValue;
};

[[noreturn]] void BadStampedRow(const Findings& findings, uint32_t i, ValueId row) {
  throw std::invalid_argument("a row is {val, sts, proc} or [val, sts, proc], its val a whole " +
                              std::string("number; ") + findings.Name(i) + " has " +
                              findings.Text(row));
}

/// Reads the row `id`, which operation `i` has returned.
StampedRow StampedRowOf(const Findings& findings, uint32_t i, ValueId id) {
  const ValueTable& values = findings.values();
  StampedRow row;
  if (values.IsInt(id)) {
    row.value = id;
  } else if (values.IsList(id)) {
    const auto parts = values.Elements(id);
    if (parts.size() > 0) row.value = parts[0];
    if (parts.size() > 1) row.stamp = parts[1];
    if (parts.size() > 2) row.process = parts[2];
  } else if (values.kind(id) == ValueKind::kMap) {
    const auto parts = values.Elements(id);
    for (size_t at = 0; at + 1 < parts.size(); at += 2) {
      const auto name = values.kind(parts[at]) == ValueKind::kString ? values.AsText(parts[at])
                                                                     : std::string_view();
      if (name == "val") row.value = parts[at + 1];
      if (name == "sts") row.stamp = parts[at + 1];
      if (name == "proc") row.process = parts[at + 1];
    }
  }
  if (!values.IsInt(row.value)) BadStampedRow(findings, i, id);
  return row;
}

/// The adds of a value, by outcome, and the last read that has it.
struct StampedAdd {
  uint32_t acknowledged = kNone, failed = kNone, crashed = kNone;
  uint32_t read = kNone;
};

class MonotonicOfKey {
 public:
  MonotonicOfKey(Findings* findings, KeyId key, std::vector<StampedAdd>* adds)
      : findings_(*findings), key_(key), adds_(*adds) {}

  void Run(std::span<const uint32_t> operations) {
    for (const uint32_t i : operations) Take(i);
    for (const uint32_t read : reads_) Read(read);
    if (!findings_.options().prefix) Lost();
    for (const ValueId v : touched_) adds_[v] = {};
  }

  uint64_t rows = 0, recovered = 0;
  size_t reads() const { return reads_.size(); }

 private:
  const ValueTable& values() const { return findings_.values(); }

  StampedAdd& At(ValueId v) {
    StampedAdd& add = adds_[v];
    if (add.acknowledged == kNone && add.failed == kNone && add.crashed == kNone &&
        add.read == kNone) {
      touched_.push_back(v);
    }
    return add;
  }

  void Take(uint32_t i) {
    const Operation& op = findings_.op(i);
    findings_.Step(1, i);
    if (op.function == kAdd) {
      if (op.outcome == Outcome::kInfo && op.input != kNull) At(op.input).crashed = i;
      if (op.outcome == Outcome::kFail && op.input != kNull) At(op.input).failed = i;
      if (op.outcome != Outcome::kOk || op.output == kNoValue || op.output == kNull) return;
      const ValueId value = Row(i, op.output).value;
      inputs_name_values_ &= value == op.input;
      At(value).acknowledged = i;
    } else if (op.function != kRead) {
      UnknownFunction(findings_.history(), i, "add, read");
    } else if (op.outcome == Outcome::kOk && op.output != kNoValue && op.output != kNull) {
      if (!values().IsList(op.output)) BadStampedRow(findings_, i, op.output);
      reads_.push_back(i);
    }
  }

  StampedRow Row(uint32_t i, ValueId id) const { return StampedRowOf(findings_, i, id); }

  bool StampFalls(ValueId a, ValueId b) const {
    return a != kNoValue && b != kNoValue && CompareNumbers(values(), a, b) > 0;
  }

  void Read(uint32_t read) {
    const auto all = values().Elements(findings_.op(read).output);
    findings_.Step(all.size(), read);
    last_of_process_.clear();
    StampedRow before;
    for (const ValueId id : all) {
      const StampedRow row = Row(read, id);
      ++rows;
      StampedAdd& add = At(row.value);
      if (add.read == read) Duplicate(read, row);
      add.read = read;
      if (before.value != kNoValue) {
        if (StampFalls(before.stamp, row.stamp)) Stamps(read, before, row);
        if (Falls(before, row)) Values("value-reorders", read, before, row);
      }
      before = row;
      if (row.process == kNoValue) continue;
      const auto [it, fresh] = last_of_process_.try_emplace(row.process, row);
      if (!fresh && Falls(it->second, row)) {
        Values("value-reorders-perclient", read, it->second, row);
      }
      it->second = row;
    }
  }
  /// Equal values do not count here, because they are reported as duplicates.
  bool Falls(const StampedRow& a, const StampedRow& b) const {
    return values().AsInt(a.value) > values().AsInt(b.value);
  }

  std::string Place(uint32_t read, const StampedRow& row) const {
    return findings_.Name(read) + findings_.Of(key_) + " has value " + findings_.Text(row.value);
  }
  uint32_t AddOf(const StampedRow& row) const { return adds_[row.value].acknowledged; }
  Json Pair(const StampedRow& a, const StampedRow& b) const {
    return {{"values", {values().ToShortJson(a.value), values().ToShortJson(b.value)}}};
  }

  void Duplicate(uint32_t read, const StampedRow& row) {
    findings_.Report("duplicates", key_, {read, AddOf(row)}, [&] {
      return Explained{Place(read, row) + " more than once.",
                       {{"value", values().ToShortJson(row.value)}}};
    });
  }
  void Stamps(uint32_t read, const StampedRow& a, const StampedRow& b) {
    findings_.Report("order-by-errors", key_, {read, AddOf(a), AddOf(b)}, [&] {
      return Explained{Place(read, a) + " of stamp " + findings_.Text(a.stamp) + " before value " +
                           findings_.Text(b.value) + " of the earlier stamp " +
                           findings_.Text(b.stamp) +
                           ": a read must return rows in the order of their stamps.",
                       Pair(a, b)};
    });
  }
  void Values(const char* name, uint32_t read, const StampedRow& a, const StampedRow& b) {
    findings_.Report(name, key_, {read, AddOf(a), AddOf(b)}, [&] {
      return Explained{Place(read, a) + " before " + findings_.Text(b.value) +
                           (a.process != kNoValue && a.process == b.process
                                ? ", both of process " + findings_.Text(a.process)
                                : "") +
                           ": in the order of stamps, values must rise.",
                       Pair(a, b)};
    });
  }

  /// Reports acknowledged values that are missing in the last read, and values of failed adds that
  /// some read has.
  void Lost() {
    const uint32_t last = reads_.empty() ? kNone : reads_.back();
    for (const ValueId v : touched_) {
      const StampedAdd& add = adds_[v];
      // If the store chooses the values, the input of a failed or crashed add says nothing.
      if (inputs_name_values_ && add.read != kNone && add.acknowledged == kNone) {
        if (add.crashed != kNone) {
          ++recovered;
        } else if (add.failed != kNone) {
          Revived(add, v);
        }
      }
      if (last == kNone || add.acknowledged == kNone || add.read == last) continue;
      if (findings_.op(add.acknowledged).ret < findings_.op(last).call) Lose(add, v, last);
    }
  }
  void Revived(const StampedAdd& add, ValueId v) {
    findings_.Report("revived", key_, {add.failed, add.read}, [&] {
      return Explained{Place(add.read, {v, kNoValue, kNoValue}) + ", but " +
                           findings_.Name(add.failed) + " of it had certainly failed.",
                       {{"value", values().ToShortJson(v)}}};
    });
  }
  void Lose(const StampedAdd& add, ValueId v, uint32_t last) {
    findings_.Report("lost", key_, {add.acknowledged, last}, [&] {
      return Explained{findings_.Name(add.acknowledged) + findings_.Of(key_) + " added value " +
                           findings_.Text(v) + ", which " + findings_.Name(last) +
                           ", the last read, does not have although it was called later.",
                       {{"value", values().ToShortJson(v)}}};
    });
  }

  Findings& findings_;
  const KeyId key_;
  std::vector<StampedAdd>& adds_;  // by value
  std::vector<ValueId> touched_;
  std::vector<uint32_t> reads_;  // in call order
  boost::unordered_flat_map<ValueId, StampedRow> last_of_process_;
  bool inputs_name_values_ = true;  // every acknowledged add inserted its input
};

/// Follows each row of one key from its add through all reads. A store that has lost a row gives
/// its value to the next add, so the last read alone does not show the loss.
class StampedRowsOfKey {
 public:
  StampedRowsOfKey(Findings* findings, Sightings* sightings)
      : findings_(*findings), sightings_(*sightings) {}

  void Run(std::span<const uint32_t> operations) {
    std::vector<uint32_t> reads;
    for (const uint32_t i : operations) {
      const Operation& op = findings_.op(i);
      const bool answered =
          op.outcome == Outcome::kOk && op.output != kNoValue && op.output != kNull;
      if (op.function == kRead && answered) reads.push_back(i);
      if (op.function != kAdd || op.outcome == Outcome::kFail) continue;
      answered ? Added(i, StampedRowOf(findings_, i, op.output)) : silent_.push_back(i);
    }
    std::ranges::sort(reads, {}, [&](uint32_t read) { return findings_.op(read).ret; });
    for (const uint32_t read : reads) {
      for (const ValueId id : findings_.values().Elements(findings_.op(read).output)) {
        Seen(read, StampedRowOf(findings_, read, id));
      }
      // A row that only a later read discovers was not known when this read was called.
      for (const auto& [value, origin] : origins_) {
        if (origin.read != read && !origin.reported) sightings_.Lacks(read, origin.source, value);
      }
    }
  }

 private:
  struct RowOrigin {
    uint32_t source;  // its add, or else the first read that showed it
    ValueId stamp;
    uint32_t read = kNone;  // the last one that showed it
    bool reported = false;
  };

  void Added(uint32_t add, const StampedRow& row) {
    const auto [origin, fresh] = origins_.try_emplace(row.value, RowOrigin{add, row.stamp});
    if (!fresh) Twice(&origin->second, add, row);
  }

  void Seen(uint32_t read, const StampedRow& row) {
    const auto [place, fresh] = origins_.try_emplace(row.value, RowOrigin{read, row.stamp});
    RowOrigin& origin = place->second;
    origin.read = read;
    if (origin.reported) return;
    // Each add without an answer can have written one row.
    const uint32_t add = !fresh ? origin.source : used_ < silent_.size() ? silent_[used_] : kNone;
    if (!sightings_.CanPrecede(add, read)) {
      origin.reported = true;
      return sightings_.Unwritten(
          read, add, "value " + findings_.Text(row.value) + findings_.Of(findings_.op(read).key));
    }
    used_ += fresh;
    if (StampsDiffer(origin.stamp, row.stamp)) return Twice(&origin, read, row);
    sightings_.Shows(read, origin.source, row.value);
  }

  bool StampsDiffer(ValueId a, ValueId b) const {
    if (a == b || a == kNoValue || b == kNoValue) return false;
    const auto first = DecimalOf(findings_.values(), a), second = DecimalOf(findings_.values(), b);
    return first && second && *first != *second;
  }

  void Twice(RowOrigin* origin, uint32_t second, const StampedRow& row) {
    origin->reported = true;
    const KeyId key = findings_.op(second).key;
    findings_.Report("duplicates", key, {origin->source, second}, [&] {
      return Explained{
          "Two rows" + findings_.Of(key) + " got the value " + findings_.Text(row.value) +
              ", so one of them was lost or overlooked.\n" + findings_.Name(origin->source) +
              " returned it with stamp " + findings_.Text(origin->stamp) + ", and " +
              findings_.Name(second) + " with stamp " + findings_.Text(row.stamp) + ".",
          {{"value", findings_.values().ToShortJson(row.value)}}};
    });
  }

  Findings& findings_;
  Sightings& sightings_;
  std::map<ValueId, RowOrigin> origins_;  // by value
  std::vector<uint32_t> silent_;          // adds that may have written a row, and did not say which
  size_t used_ = 0;                       // how many of these a row needs
};

Shown FollowStampedRows(Findings* findings) {
  Sightings sightings(findings, [&](uint32_t source, ValueId value) {
    return "value " + findings->Text(value) + findings->Of(findings->op(source).key);
  });
  const ByKey keys(findings->history());
  for (size_t i = 0; i < keys.size(); ++i) {
    StampedRowsOfKey(findings, &sightings).Run(keys.Operations(i));
  }
  return sightings.Judge();
}

}  // namespace

CheckResult CheckMonotonic(const History& history, const CheckOptions& options) {
  CheckResult narrow = Judged("monotonic", history, options, [&](Findings* findings) {
    findings->Hold(history.values().size() * sizeof(StampedAdd), "the values");
    std::vector<StampedAdd> adds(history.values().size());
    const ByKey keys(history);
    uint64_t reads = 0, rows = 0, recovered = 0;
    for (size_t i = 0; i < keys.size(); ++i) {
      MonotonicOfKey key(findings, keys.key(i), &adds);
      key.Run(keys.Operations(i));
      reads += key.reads();
      rows += key.rows;
      recovered += key.recovered;
    }
    Shown shown;
    shown.data = {{"reads", reads}, {"rows", rows}, {"recovered", recovered}};
    if (rows == 0) shown.unknown = "no read returned any row, so there was no order to judge";
    shown.valid = "the " + std::to_string(rows) + " rows of " + std::to_string(reads) +
                  " reads rise in the order of their stamps";
    return shown;
  });
  return WithPromise(std::move(narrow), history, options, FollowStampedRows);
}

}  // namespace cleave
