// See decimal.h.
#include "harness/history/numbers/decimal.h"

#include <algorithm>
#include <charconv>

#include "harness/base/format.h"

namespace cleave {
namespace {

constexpr size_t kMostExponentDigits = 9;
constexpr int64_t kMostZerosWritten = 20;  // with more, a number is written with an exponent

/// Removes the digits at the beginning of `text`, and returns them.
std::string_view TakeDigits(std::string_view* text) {
  const std::string_view digits = text->substr(0, text->find_first_not_of("0123456789"));
  text->remove_prefix(digits.size());
  return digits;
}

/// Removes a sign, and returns whether it was a minus.
bool TakeSign(std::string_view* text) {
  const bool minus = text->starts_with('-');
  if (minus || text->starts_with('+')) text->remove_prefix(1);
  return minus;
}

/// A number that is not 0, always with a point or an exponent.
std::string FractionText(const Decimal& number) {
  const std::string& digits = number.digits;
  const std::string sign = number.negative ? "-" : "";
  const int64_t size = std::ssize(digits), point = number.point;
  const auto zeros = [](int64_t count) { return std::string(static_cast<size_t>(count), '0'); };
  if (point < -kMostZerosWritten || point > size + kMostZerosWritten) {
    return sign + digits[0] + (size > 1 ? "." : "") + digits.substr(1) + (point > 0 ? "e+" : "e") +
           std::to_string(point - 1);
  }
  if (point <= 0) return sign + "0." + zeros(-point) + digits;
  if (point >= size) return Format("{}{}{}.0", sign, digits, zeros(point - size));
  const auto whole = static_cast<size_t>(point);
  return sign + digits.substr(0, whole) + "." + digits.substr(whole);
}

}  // namespace

std::strong_ordering Decimal::operator<=>(const Decimal& other) const {
  const auto sign = [](const Decimal& n) { return n.digits.empty() ? 0 : n.negative ? -1 : 1; };
  if (sign(*this) != sign(other)) return sign(*this) <=> sign(other);
  const Decimal &a = negative ? other : *this, &b = negative ? *this : other;
  return a.point != b.point ? a.point <=> b.point : a.digits.compare(b.digits) <=> 0;
}

std::optional<Decimal> ParseDecimal(std::string_view text) {
  Decimal number;
  number.negative = TakeSign(&text);
  number.digits = TakeDigits(&text);
  if (number.digits.empty()) return std::nullopt;
  number.point = std::ssize(number.digits);
  if (text.starts_with('.')) {
    text.remove_prefix(1);
    number.digits += TakeDigits(&text);
  }
  if (text.starts_with('e') || text.starts_with('E')) {
    text.remove_prefix(1);
    const bool minus = TakeSign(&text);
    const std::string_view digits = TakeDigits(&text);
    if (digits.empty() || digits.size() > kMostExponentDigits) return std::nullopt;
    int64_t exponent = 0;
    std::from_chars(digits.data(), digits.data() + digits.size(), exponent);
    number.point += minus ? -exponent : exponent;
  }
  if (!text.empty()) return std::nullopt;
  const size_t first = number.digits.find_first_not_of('0');
  if (first == std::string::npos) return Decimal();
  number.digits.erase(number.digits.find_last_not_of('0') + 1).erase(0, first);
  number.point -= static_cast<int64_t>(first);
  return number;
}

std::string NumberText(std::string_view literal) {
  const std::optional<Decimal> number = ParseDecimal(literal);
  if (!number) return "";
  if (literal.starts_with('+')) literal.remove_prefix(1);
  if (literal.find_first_of(".eE") == std::string_view::npos) {
    if (number->digits.empty()) return "0";
    const size_t zeros = static_cast<size_t>(number->point) - number->digits.size();
    return (number->negative ? "-" : "") + number->digits + std::string(zeros, '0');
  }
  double rounded = 0;  // stays 0 if the number is out of a double's range
  std::from_chars(literal.data(), literal.data() + literal.size(), rounded);
  std::string text = DumpJson(Json(rounded));
  return ParseDecimal(text) == number ? text : FractionText(*number);
}

ValueId InternNumber(std::string_view literal, ValueTable* values) {
  const std::string text = NumberText(literal);
  if (text.empty()) return kNoValue;
  int64_t whole = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), whole);
  const bool fits = error == std::errc() && end == text.data() + text.size();
  return fits ? values->Int(whole) : values->Number(text);
}

std::optional<Decimal> DecimalOf(const ValueTable& values, ValueId value) {
  if (value == kNoValue) return std::nullopt;
  switch (values.kind(value)) {
    case ValueKind::kInt: return ParseDecimal(std::to_string(values.AsInt(value)));
    case ValueKind::kNumber:
    case ValueKind::kString: return ParseDecimal(values.AsText(value));
    default: return std::nullopt;
  }
}

std::strong_ordering CompareNumbers(const ValueTable& values, ValueId a, ValueId b) {
  if (values.IsInt(a) && values.IsInt(b)) return values.AsInt(a) <=> values.AsInt(b);
  return DecimalOf(values, a).value_or(Decimal()) <=> DecimalOf(values, b).value_or(Decimal());
}

}  // namespace cleave
