// See forms.h.
#include "checkers/shapes/forms.h"

#include <algorithm>

#include "harness/history/numbers/decimal.h"

namespace cleave {

std::string_view WordOf(const ValueTable& values, ValueId value) {
  const bool text = value != kNoValue && values.kind(value) == ValueKind::kString;
  return text ? values.AsText(value) : std::string_view();
}

ValueId FieldOf(const ValueTable& values, ValueId map, std::string_view name) {
  if (map == kNoValue || values.kind(map) != ValueKind::kMap) return kNoValue;
  const auto parts = values.Elements(map);
  for (size_t at = 0; at + 1 < parts.size(); at += 2) {
    if (WordOf(values, parts[at]) == name) return parts[at + 1];
  }
  return kNoValue;
}

bool OnlyAcknowledges(const ValueTable& values, ValueId answer) {
  if (values.kind(answer) != ValueKind::kString) {
    return answer == kNull || values.kind(answer) == ValueKind::kTrue;
  }
  const std::string_view word = values.AsText(answer);
  return word.empty() || word == "ok" || word == "OK";
}

bool HasMicroOperations(const ValueTable& values, ValueId value) {
  if (!values.IsList(value) || values.Elements(value).empty()) return false;
  return std::ranges::all_of(values.Elements(value), [&](ValueId micro) {
    if (!values.IsList(micro) || values.Elements(micro).size() != 3) return false;
    const std::string_view f = WordOf(values, values.Elements(micro)[0]);
    return f == "r" || f == "w" || f == "append";
  });
}

ValueId FencingToken(const ValueTable& values, ValueId answer) {
  if (values.IsInt(answer)) return answer;
  for (const char* name : {"fence", "token", "fencing-token", "fencing_token"}) {
    const ValueId field = FieldOf(values, answer, name);
    if (DecimalOf(values, field)) return field;
  }
  return DecimalOf(values, answer) ? answer : kNoValue;
}

}  // namespace cleave
