// Decimal numbers of any length. Timestamps and fencing tokens often have more digits than an
// int64_t or a double holds, and their last digits decide their order.
#pragma once

#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "harness/history/value.h"

namespace cleave {

/// The number 0.DIGITS · 10^point. Equal numbers have equal members.
struct Decimal {
  bool negative = false;
  std::string digits = {};  // without zeros at either end; empty for 0
  int64_t point = 0;

  bool operator==(const Decimal&) const = default;
  std::strong_ordering operator<=>(const Decimal& other) const;
};

/// Reads "12", "-0.50" or "1.5e+28"; nothing if the text is no such number. O(length).
std::optional<Decimal> ParseDecimal(std::string_view text);

/// The text under which a ValueTable keeps a literal that is no int64_t; "" if it is no number. An
/// integer keeps its digits. Any other number gets the text that ValueTable::FromJson gives it, if
/// a double has all its digits.
std::string NumberText(std::string_view literal);

/// Interns a number with all its digits. kNoValue if the text is no number.
ValueId InternNumber(std::string_view literal, ValueTable* values);

/// The number that a value is, or that a string spells: many clients write long numbers in quotes.
std::optional<Decimal> DecimalOf(const ValueTable& values, ValueId value);

/// Compares two values by their size. DecimalOf must accept both.
std::strong_ordering CompareNumbers(const ValueTable& values, ValueId a, ValueId b);

}  // namespace cleave
