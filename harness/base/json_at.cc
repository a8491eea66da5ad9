// See json_at.h.
#include "harness/base/json_at.h"

namespace cleave {

const Json& At(const Json& json, std::string_view key) {
  static const Json null;
  if (!json.is_object()) return null;
  const auto it = json.find(std::string(key));
  return it == json.end() ? null : *it;
}

const Json& ListAt(const Json& json, std::string_view key) {
  static const Json empty = Json::array();
  const Json& list = At(json, key);
  return list.is_array() ? list : empty;
}

std::string TextAt(const Json& json, std::string_view key, std::string_view fallback) {
  const Json& value = At(json, key);
  return value.is_string() ? value.get<std::string>() : std::string(fallback);
}

uint64_t CountAt(const Json& json, std::string_view key) {
  const Json& value = At(json, key);
  return value.is_number_integer() && value.get<double>() >= 0 ? value.get<uint64_t>() : 0;
}

}  // namespace cleave
