// See fact_numbers.h.
#include "targets/described/facts/fact_numbers.h"

#include <re2/re2.h>

#include "harness/base/json_reader.h"
#include "harness/base/split.h"
#include "harness/base/text.h"
#include "targets/described/requests/response_value.h"

namespace cleave {
namespace {

/// Without its leading zeros, the longer of two numbers is the greater one.
std::vector<std::pair<size_t, std::string>> PartsOfPosition(const Json& position) {
  std::vector<std::pair<size_t, std::string>> parts;
  for (std::string& digits : SplitAt(Lowercase(PlainText(position)), '/')) {
    digits.erase(0, digits.find_first_not_of('0'));
    parts.emplace_back(digits.size(), digits);
  }
  return parts;
}

}  // namespace

Json AsFactNumber(const Json& value) {
  static const RE2 kHex("0[xX]([[:xdigit:]]+)"), kDigits(R"((\d+)(?:\.0*)?)");
  static const RE2 kScientific(R"(\d\.\d+[eE]\+?\d+|\d[eE]\+\d+)");
  if (!value.is_string()) return WholeNumber(value) ? Json(*WholeNumber(value)) : value;
  const auto& text = value.get_ref<const std::string&>();
  uint64_t number = 0;
  if (RE2::FullMatch(text, kHex, RE2::Hex(&number)) || RE2::FullMatch(text, kDigits, &number)) {
    return number;
  }
  const auto whole =
      RE2::FullMatch(text, kScientific) ? WholeNumber(TryParseJson(text)) : std::nullopt;
  return whole ? Json(*whole) : value;
}

Json AsRuleNumber(const Json& value) {
  static const RE2 kHalves("([[:xdigit:]]{1,8})/([[:xdigit:]]{1,8})"), kSigned(R"(-?\d+(\.\d+)?)");
  Json number = AsFactNumber(value);
  if (number.is_string()) {
    const auto text = number.get<std::string>();
    uint64_t high = 0, low = 0;
    if (RE2::FullMatch(text, kHalves, RE2::Hex(&high), RE2::Hex(&low))) return high << 32 | low;
    if (RE2::FullMatch(text, kSigned)) number = TryParseJson(text);
  }
  return number.is_number() ? number : Json();
}

bool IsPosition(const Json& value) {
  static const RE2 kHexParts("[[:xdigit:]]{1,32}(/[[:xdigit:]]{1,16})?");
  return value.is_number() || (value.is_string() && RE2::FullMatch(PlainText(value), kHexParts));
}

bool PositionIsBefore(const Json& one, const Json& other) {
  if (one.is_number() && other.is_number()) return one < other;
  return PartsOfPosition(one) < PartsOfPosition(other);
}

}  // namespace cleave
