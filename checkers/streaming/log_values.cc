// See log_values.h.
#include "checkers/streaming/log_values.h"

#include <charconv>

namespace cleave {

std::optional<int64_t> OffsetOf(const ValueTable& values, ValueId value) {
  if (values.IsInt(value)) return values.AsInt(value);
  if (value == kNoValue || values.kind(value) != ValueKind::kString) return std::nullopt;
  const std::string_view text = values.AsText(value);
  int64_t offset = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), offset);
  if (error != std::errc() || end != text.data() + text.size()) return std::nullopt;
  return offset;
}

ValueId LogNames::operator()(ValueId name) {
  const ValueKind kind = values_.kind(name);
  if (kind < ValueKind::kString) return name;
  const bool is_text = kind == ValueKind::kString;
  if (is_text) {
    const std::string_view text = values_.AsText(name);
    if (text.empty() || (text[0] != '[' && text[0] != '{')) return numbers_(name);
  }
  const auto [known, fresh] = known_.try_emplace(name, name);
  if (!fresh) return known->second;
  const Json parts = is_text ? TryParseJson(values_.AsText(name)) : values_.ToJson(name);
  if (parts.is_discarded()) return name;
  return known->second = by_text_.try_emplace(DumpJson(parts), name).first->second;
}

}  // namespace cleave
