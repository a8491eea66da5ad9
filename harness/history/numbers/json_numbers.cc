// See json_numbers.h.
#include "harness/history/numbers/json_numbers.h"

#include <algorithm>
#include <charconv>

#include "harness/base/format.h"
#include "harness/history/numbers/decimal.h"

namespace cleave {
namespace {

/// JSON is stricter than ParseDecimal: it forbids 01 and 1.
bool IsLongJsonNumber(std::string_view token) {
  int64_t whole = 0;
  const auto [end, error] = std::from_chars(token.data(), token.data() + token.size(), whole);
  if (error == std::errc() && end == token.data() + token.size()) return false;
  const auto digit = [&](size_t i) {
    return i < token.size() && token[i] >= '0' && token[i] <= '9';
  };
  const size_t first = token.starts_with('-') ? 1 : 0, dot = token.find('.');
  if (!digit(first) || (token[first] == '0' && digit(first + 1))) return false;
  return (dot == std::string_view::npos || digit(dot + 1)) && ParseDecimal(token);
}

}  // namespace

WithoutLongNumbers TakeOutLongNumbers(std::string_view json) {
  WithoutLongNumbers out;
  while (!json.empty()) {
    size_t size = 1;
    if (json[0] == '"') {
      while (size < json.size() && json[size] != '"') size += json[size] == '\\' ? 2 : 1;
      ++size;
    } else {
      size = std::max(size, json.find_first_not_of("0123456789+-.eE"));
    }
    const std::string_view token = json.substr(0, size);
    json.remove_prefix(token.size());
    if (token.size() > 1 && IsLongJsonNumber(token)) {
      out.text += Format("{}.0", out.literals.size());
      out.literals.push_back(token);
    } else {
      out.text += token;
    }
  }
  return out;
}

}  // namespace cleave
