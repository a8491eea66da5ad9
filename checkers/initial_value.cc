// See initial_value.h.
#include "checkers/initial_value.h"

#include <algorithm>
#include <map>

#include "checkers/certain_anomalies.h"
#include "checkers/function_named.h"
#include "checkers/sessions/consistency.h"
#include "checkers/shapes/forms.h"
#include "harness/base/format.h"
#include "harness/history/checks.h"
#include "harness/history/reading/versioned_values.h"
#include "harness/history/records/record_table.h"
#include "harness/history/records/record_words.h"

namespace cleave {
namespace {

bool HasRegisters(std::string_view checker) {
  const auto is_level = [&](const ConsistencyLevelInfo& level) { return checker == level.checker; };
  return CheckNamed(checker).Has(CheckInfo::kInitialValue) ||
         std::ranges::any_of(ConsistencyLevels(), is_level);
}

bool FitsACounter(const Json& value) {
  return value.is_number_unsigned() ? value.get<uint64_t>() <= INT64_MAX
                                    : value.is_number_integer();
}

/// Finds the values that operations saw in registers which may not have been written yet.
class EarlyValues {
 public:
  EarlyValues(const History& history, const CheckResult& result)
      : history_(history),
        values_(history.values()),
        ops_(history.operations()),
        read_init_(FunctionNamed(history, "read-init")),
        versioned_(CheckNamed(result.checker).Has(CheckInfo::kVersions)),
        many_(CheckNamed(result.checker).Has(CheckInfo::kManyRegisters)),
        by_key_((CheckNamed(result.checker).Has(CheckInfo::kPerKey) || versioned_) &&
                !result.anomalies.empty()) {
    if (!by_key_) return;
    for (const Anomaly& anomaly : result.anomalies) written_[anomaly.key] = kNever;
    for (const Operation& op : ops_) {
      const bool writes = op.function == kWrite || op.function == kPut || op.function == kDelete;
      if (!writes || op.outcome != Outcome::kOk) continue;
      const auto key = written_.find(op.key);
      if (key != written_.end()) key->second = std::min(key->second, op.ret);
    }
  }

  /// A value that may stand for "not written yet"; kNoValue if there is none.
  ValueId Blank() const {
    ValueId blank = kNoValue;
    bool sees_null = false, deletes = false;
    for (const Operation& op : ops_) {
      deletes = deletes || op.function == kDelete;
      ForEach(op, [&](ValueId seen) {
        sees_null = sees_null || seen == kNull;
        if (blank == kNoValue && seen != kNull && LooksBlank(seen)) blank = seen;
      });
      if (sees_null && !deletes && !by_key_) return kNoValue;  // So the registers begin as null.
    }
    return blank;
  }

  /// Whether the operation may be right only if its register begins with this value.
  bool Needs(uint32_t operation, ValueId initial) const {
    const Operation& op = ops_[operation];
    bool needs = op.mismatch && IsEarly(op);
    ForEach(op, [&](ValueId seen) { needs = needs || seen == initial; });
    return needs;
  }

 private:
  /// A linearizable register shows its initial value only until a write has completed. Its keys are
  /// judged alone, so only those with an anomaly matter.
  bool IsEarly(const Operation& op) const {
    if (!by_key_) return true;
    const auto key = written_.find(op.key);
    return key != written_.end() && op.call < key->second;
  }

  bool LooksBlank(ValueId value) const {
    if (IsZeroValue(values_, value)) return true;
    const ValueKind kind = values_.kind(value);
    if (kind >= ValueKind::kList) return values_.Elements(value).empty();
    if (kind == ValueKind::kTrue) return false;
    if (kind == ValueKind::kInt) return values_.AsInt(value) == -1 && !history_.has_origins();
    // The reader of records asks about words such as "nil" itself.
    const std::string_view text = values_.AsText(value);
    return text == "0" || text == "0.0" ||
           (kind == ValueKind::kString && !history_.has_origins() && SoundsAbsent(text));
  }

  ValueId WithoutVersion(ValueId value) const {
    return versioned_ && IsVersionAndValue(values_, value) ? values_.Elements(value)[1] : value;
  }

  template <class Take>
  void ForEach(const Operation& op, Take take) const {
    if (!IsEarly(op)) return;
    if (op.has_observed) take(WithoutVersion(op.output));
    if (op.outcome != Outcome::kOk) return;
    if (op.function == kCas) {
      const ValueId pair = WithoutVersion(op.input);
      if (values_.IsList(pair) && values_.Elements(pair).size() == 2) {
        take(values_.Elements(pair)[0]);
      }
    }
    if (op.output == kNoValue) return;
    const bool reads = op.function == kRead || op.function == kGet || op.function == read_init_;
    if (many_ && values_.kind(op.output) == ValueKind::kMap) {
      const auto parts = values_.Elements(op.output);
      for (size_t i = 1; reads && i < parts.size(); i += 2) take(parts[i]);
    } else if (values_.IsList(op.output) && (many_ || IsTransaction(values_, op))) {
      for (const ValueId micro : values_.Elements(op.output)) {
        if (!values_.IsList(micro) || values_.Elements(micro).size() != 3) continue;
        const std::string_view f = WordOf(values_, values_.Elements(micro)[0]);
        if (f == "r" || f == "read") take(values_.Elements(micro)[2]);
      }
    } else if (reads) {
      take(WithoutVersion(op.output));
    }
  }

  const History& history_;
  const ValueTable& values_;
  const std::span<const Operation> ops_;
  const FunctionId read_init_;
  const bool versioned_, many_, by_key_;
  std::map<KeyId, Position> written_;  // when the first write of a key with an anomaly returned
};

}  // namespace

bool TakesInitial(std::string_view checker, const std::string& initial) {
  if (CheckNamed(checker).Has(CheckInfo::kInitialCount)) return FitsACounter(TryParseJson(initial));
  if (CheckNamed(checker).Has(CheckInfo::kInitialText)) return TryParseJson(initial).is_string();
  return HasRegisters(checker);
}

int64_t InitialCount(const CheckOptions& options) {
  const Json value = TryParseJson(options.initial);
  return FitsACounter(value) ? value.get<int64_t>() : 0;
}

std::string DoubtOfInitialValue(const History& history, CheckOptions* options,
                                CheckResult* result) {
  if (result->verdict != Verdict::kInvalid || options->initial != "null") return "";
  if (!HasRegisters(result->checker)) return "";
  const EarlyValues early(history, *result);
  const ValueId blank = early.Blank();
  if (blank == kNoValue) return "";

  CheckOptions with_blank = *options;
  with_blank.initial = history.values().ToText(blank);
  with_blank.witnesses = nullptr;
  CheckResult other = RunChecker(*FindChecker(result->checker), history, with_blank);
  const std::string option = Format("--initial '{}'", with_blank.initial);
  if (other.verdict != Verdict::kInvalid) {
    return Format(
        "the verdict depends on the initial value: give {} if registers begin with it, otherwise "
        "--initial null",
        option);
  }

  const auto needs_blank = [&](uint32_t operation) { return early.Needs(operation, blank); };
  const auto accuses_blank = [&](const Anomaly& anomaly) {
    return std::ranges::any_of(anomaly.operations, needs_blank);
  };
  if (std::ranges::none_of(result->anomalies, accuses_blank)) return "";
  // The other result is preferred, because a read of an unwritten value may hide further anomalies.
  const EarlyValues early_in_other(history, other);
  const auto needs_null = [&](uint32_t i) { return early_in_other.Needs(i, kNull); };
  if (KeepCertainAnomalies(&other, needs_null)) {
    other.reason += Format("; registers may begin with null or with {}", with_blank.initial);
    *result = std::move(other);
    options->initial = with_blank.initial;
  } else if (!KeepCertainAnomalies(result, needs_blank)) {
    result->reason += Format("; with {} other operations are wrong", option);
  }
  return "";
}

}  // namespace cleave
