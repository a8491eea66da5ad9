// Finds the large values of --value-size that did not come back whole.
#include <set>

#include "checkers/run/run_checkers.h"
#include "harness/base/format.h"
#include "harness/history/torn_value.h"
#include "harness/history/verdict_words.h"

namespace cleave {
namespace {

/// The description of the first torn value in `value`; kNoValue if there is none.
ValueId TornPartsIn(const ValueTable& values, ValueId value, ValueId mark) {
  if (value == kNoValue) return kNoValue;
  if (values.kind(value) == ValueKind::kMap) {
    const auto parts = values.Elements(value);
    const bool torn =
        parts.size() == 2 && parts[0] == mark && values.kind(parts[1]) == ValueKind::kString;
    return torn ? parts[1] : kNoValue;
  }
  if (!values.IsList(value)) return kNoValue;
  for (const ValueId part : values.Elements(value)) {
    if (const ValueId found = TornPartsIn(values, part, mark); found != kNoValue) return found;
  }
  return kNoValue;
}

}  // namespace

std::optional<CheckResult> FindTornValues(const History& history) {
  constexpr size_t kMostTornShown = 5;
  const ValueTable& values = history.values();
  const ValueId mark = values.FindString(kTornValue);
  if (mark == kNoValue) return std::nullopt;
  CheckResult result;
  std::set<uint16_t> nodes;
  for (uint32_t i = 0; i < history.operations().size(); ++i) {
    const Operation& op = history.operations()[i];
    const ValueId parts = TornPartsIn(values, op.output, mark);
    if (parts == kNoValue) continue;
    // A doubt about other nodes must not excuse this one.
    const bool first_here = nodes.insert(history.nodes()[i]).second;
    if (++result.anomaly_count > kMostTornShown && !first_here) continue;
    const std::string key =
        op.key == kNoKey ? "" : Format(" of key {}", values.ToShortText(history.keys()[op.key]));
    Anomaly& anomaly = result.anomalies.emplace_back();
    anomaly.name = kTornValue;
    anomaly.operations = {i};
    anomaly.explanation = Format(
        "The store returned a value{} that nobody wrote whole: {}.\n"
        "A write must replace all of a value or none of it.",
        key, values.AsText(parts));
  }
  if (result.anomaly_count == 0) return std::nullopt;
  result.checker = "whole-values";
  result.verdict = Verdict::kInvalid;
  result.reason = Format("operations that saw a torn value: {}", Grouped(result.anomaly_count));
  return result;
}

}  // namespace cleave
