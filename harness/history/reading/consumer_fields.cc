// See consumer_fields.h.
#include "harness/history/reading/consumer_fields.h"

#include <algorithm>

#include "harness/base/json_at.h"
#include "harness/history/reading/history_editor.h"

namespace cleave {
namespace {

constexpr std::string_view kSeekField = "seek-to-beginning?";

/// kNoValue if the operation has polled nothing, or the events name no log.
ValueId WithRebalances(ValueId steps, ValueId events, ValueTable* values) {
  if (!values->IsList(steps) || !values->IsList(events)) return kNoValue;
  std::vector<ValueId> all(values->Elements(steps).begin(), values->Elements(steps).end());
  const auto polls = [values, poll = values->FindString("poll")](ValueId step) {
    return values->IsList(step) && !values->Elements(step).empty() &&
           values->Elements(step)[0] == poll;
  };
  Json logs = Json::array();
  for (const Json& event : values->ToJson(events)) {
    for (const Json& log : ListAt(event, "keys")) logs.push_back(log);
  }
  if (logs.empty() || std::ranges::none_of(all, polls)) return kNoValue;
  all.push_back(values->FromJson(Json::array({"rebalance", logs})));
  return values->List(all);
}

}  // namespace

bool TakeConsumerField(std::string_view name, std::span<const uint32_t> operations,
                       std::span<const ValueId> called, std::span<const ValueId> returned,
                       History* history) {
  if (name != kSeekField && name != "rebalance-log") return false;
  HistoryEditor editor(history);
  ValueTable& values = editor.values();
  const auto is_true = [&](ValueId v) {
    return v != kNoValue && values.kind(v) == ValueKind::kTrue;
  };
  std::vector<ValueId> outputs(operations.size(), kNoValue);
  for (size_t i = 0; i < operations.size(); ++i) {
    const Operation& op = history->operations()[operations[i]];
    if (name != kSeekField) {
      if (op.outcome == Outcome::kOk) outputs[i] = WithRebalances(op.output, returned[i], &values);
    } else if (history->FunctionName(op.function) == "assign" &&
               (is_true(called[i]) || is_true(returned[i]))) {
      outputs[i] = values.String(kSeekField);
    }
  }
  editor.SetValues(operations, std::vector(operations.size(), kNoValue), outputs);
  return true;
}

bool SeeksToBeginning(const ValueTable& values, const Operation& assign) {
  return assign.output != kNoValue && assign.output == values.FindString(kSeekField);
}

}  // namespace cleave
