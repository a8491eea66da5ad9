// See record_times.h.
#include "harness/history/records/record_times.h"

#include <algorithm>
#include <charconv>
#include <chrono>
#include <cmath>
#include <cstdlib>

#include "harness/base/format.h"
#include "harness/history/numbers/decimal.h"
#include "harness/history/reading/event_fields.h"
#include "harness/history/records/record_roles.h"

namespace cleave {
namespace {

constexpr const char* kNoTimeAtAll =
    "is not a time: write a number, or a date like 2025-01-31T12:00:00.25Z";
constexpr std::string_view kDecimalDigits = "0123456789";
constexpr long double kSecond = 1e9L;

bool MeansNever(std::string_view text) {
  if (text.starts_with("0001-01-01") || text.starts_with("9223372036854775807") ||
      text.starts_with("18446744073709551615")) {
    return true;  // Go's zero time, and the largest integers
  }
  if (text == "∞" || text == "–" || text == "—") return true;
  const auto foreign = [](unsigned char c) { return c >= 0x80 || (c >= '0' && c <= '9'); };
  if (std::ranges::any_of(text, foreign)) return false;
  constexpr std::string_view kWords[] = {"",         "null",    "nil",    "none", "nan",
                                         "na",       "n",       "nat",    "inf",  "never",
                                         "infinity", "timeout", "pending"};
  return std::ranges::contains(kWords, PlainName(text));
}

/// Cuts the unit off "12.5 ms". Returns 0 if there is none.
double CutTimeUnit(std::string_view* text) {
  constexpr std::pair<std::string_view, double> kUnits[] = {
      {"ns", 1}, {"us", 1e3}, {"\xc2\xb5s", 1e3}, {"ms", 1e6}, {"s", 1e9}};
  for (const auto& [suffix, unit] : kUnits) {
    if (!text->ends_with(suffix)) continue;
    text->remove_suffix(suffix.size());
    return unit;
  }
  return 0;
}

/// The rest of a date that is being read.
struct DateText {
  std::string_view rest;

  bool Skip(std::string_view word) {
    const bool there = rest.starts_with(word);
    if (there) rest.remove_prefix(word.size());
    return there;
  }
  /// A number of at most `most` digits, or -1.
  int Digits(size_t most) {
    const size_t size = std::min({rest.find_first_not_of(kDecimalDigits), rest.size(), most});
    int number = -1;
    std::from_chars(rest.data(), rest.data() + size, number);
    rest.remove_prefix(size);
    return number;
  }
  /// HH:MM[:SS[.fraction]] [AM|PM] in nanoseconds, or -1.
  long double TimeOfDay() {
    int hour = Digits(2);
    const int minute = Skip(":") ? Digits(2) : -1;
    const bool has_seconds = Skip(":");
    const int second = has_seconds ? Digits(2) : 0;
    long double fraction = 0;
    if (has_seconds && (Skip(".") || Skip(","))) {
      long double place = kSecond;
      for (int digit; (digit = Digits(1)) >= 0;) fraction += digit * (place /= 10);
    }
    Skip(" ");
    if (hour < 0 || hour > 23 || minute < 0 || minute > 59 || second < 0 || second > 60) return -1;
    if (Skip("PM") || Skip("pm")) hour = hour % 12 + 12;
    if (Skip("AM") || Skip("am")) hour %= 12;
    return (hour * 3600 + minute * 60 + second) * kSecond + fraction;
  }
  /// Z, UTC or ±HH[:MM], in seconds. Go prints the zone's name after that.
  std::optional<int> Zone() {
    if (Skip("Z") || Skip("z") || Skip("UTC") || Skip("GMT")) return 0;
    const int sign = Skip("+") ? 1 : Skip("-") ? -1 : 0;
    if (sign == 0) return std::nullopt;
    const int hours = Digits(2);
    Skip(":");
    const int minutes = std::max(Digits(2), 0);
    if (Skip(" ")) rest = {};
    if (hours < 0) rest = "?";
    return sign * (hours * 3600 + minutes * 60);
  }
};

}  // namespace

std::optional<std::string> RecordClock::Parse(std::string_view text, double unit, size_t line,
                                              RecordTime* time) {
  *time = {};
  if (MeansNever(text)) return std::nullopt;
  Kind kind = Kind::kNone;
  std::optional<std::string> problem;
  if (text.contains(':')) {
    problem = Date(text, time, &kind);
  } else {
    std::string_view number = text;
    if (const double own = CutTimeUnit(&number); own != 0) unit = own;
    problem = Number(number, line, time);
    // 0 and -1 may stand for "never" among times of any kind.
    const bool stand_in = time->value == 0 || time->value == -1;
    if (!stand_in) kind = unit == 0 ? Kind::kNumber : Kind::kNumberWithUnit;
    if (!stand_in && unit != 0) time->value = std::round(time->value * unit * 1000) / 1000;
  }
  if (!problem && kind != Kind::kNone && kind != kind_) {
    if (kind_ == Kind::kNone) {
      kind_ = kind;
      first_ = Excerpt(text);
    } else {
      problem = Format(
          "cannot be compared with \"{}\": give all times the same form, with or without a unit or "
          "a time zone",
          first_);
    }
  }
  time->known = !problem;
  if (problem) return Format("\"{}\" {}", Excerpt(text), *problem);
  return std::nullopt;
}

std::optional<std::string> RecordClock::Number(std::string_view text, size_t line,
                                               RecordTime* time) {
  int64_t integer = 0;
  const auto [stop, error] = std::from_chars(text.data(), text.data() + text.size(), integer);
  if (error == std::errc() && stop == text.data() + text.size()) {
    has_integers_ = has_integers_ || integer > 0;
    time->value = static_cast<long double>(integer);
    return std::nullopt;
  }
  std::string number(text);
  // Thousands may be set apart by blanks, also those that do not break, and by apostrophes.
  for (const std::string_view gap : {" ", "'", "_", "\xc2\xa0", "\xe2\x80\xaf", "\xe2\x80\x99"}) {
    for (size_t at; (at = number.find(gap)) != number.npos;) number.erase(at, gap.size());
  }
  if (number.size() > 64 || number.find_first_not_of("0123456789.,eE+-") != number.npos) {
    return kNoTimeAtAll;
  }
  if (const size_t last = number.find_last_of(".,"); last != number.npos) {
    const char mark = number[last], other = mark == '.' ? ',' : '.';
    const bool three_follow =
        number.size() - last == 4 && number.find_first_of("eE") == number.npos;
    if (number.find(mark) != last) {
      if (!three_follow) return kNoTimeAtAll;
      Of(mark).grouping = true;
      std::erase(number, mark);
    } else {
      if (three_follow && last >= 1 && last <= 3 && number[0] != '0') {
        time->doubtful = mark;
        if (Of(mark).doubt.line == 0) Of(mark).doubt = {line, Excerpt(text)};
      } else {
        Of(mark).decimal = true;
      }
      std::erase(number, other);
      std::ranges::replace(number, mark, '.');
    }
  }
  char* end = nullptr;
  time->value = std::strtold(number.c_str(), &end);
  if (number.empty() || *end != '\0' || !(std::abs(time->value) < 1e30L)) return kNoTimeAtAll;
  // A spreadsheet shows, and saves, only six digits of a number that has twelve or more.
  if (number.find("E+") <= 7 && time->value >= 1e11L) {
    return "has lost its last digits in a spreadsheet: format the column as text and save it again";
  }
  if (const auto exact = ParseDecimal(number); exact && exact->digits.size() > 19) {
    const std::string& other = rounded_.try_emplace(time->value, number).first->second;
    if (*ParseDecimal(other) != *exact) {
      return "differs from another time only after 19 digits: give the times as ranks, or "
             "subtract the earliest from all of them";
    }
  }
  return std::nullopt;
}

std::optional<std::string> RecordClock::Date(std::string_view text, RecordTime* time, Kind* kind) {
  DateText date{text};
  int64_t days = 0;
  const bool dated = text.find(':') > 2;
  if (dated) {
    int year = date.Digits(4);
    const std::string_view mark = date.rest.substr(0, 1);
    if (mark != "-" && mark != "/" && mark != ".") return kNoTimeAtAll;
    date.Skip(mark);
    int month = date.Digits(2), day = date.Skip(mark) ? date.Digits(4) : -1;
    if (year <= 31) {
      std::swap(year, day);
      if (year >= 0 && year < 100) year += 2000;
      // 01/02/2025 may be in January or February, which does not matter if there is no other day.
      const std::string_view written = text.substr(0, text.size() - date.rest.size());
      if (mark != ".") {
        if (slashed_day_.empty()) slashed_day_ = written;
        slashed_day_is_doubtful_ |= day <= 12 && month <= 12 && day != month;
        if (slashed_day_is_doubtful_ && written != slashed_day_) {
          return "may have the day or the month first: write dates like 2025-01-31";
        }
      }
      if (month > 12) std::swap(month, day);
    }
    if (year < 0 || month < 1 || day < 1 || day > 31) return kNoTimeAtAll;
    const auto calendar = std::chrono::year(year) / month / day;
    date.Skip(",");
    if (!calendar.ok() || !(date.Skip("T") || date.Skip("t") || date.Skip(" ")))
      return kNoTimeAtAll;
    days = std::chrono::sys_days(calendar).time_since_epoch().count();
  }
  const long double of_day = date.TimeOfDay();
  const std::optional<int> zone = dated ? date.Zone() : std::nullopt;
  if (of_day < 0 || !date.rest.empty()) return kNoTimeAtAll;
  *kind = !dated ? Kind::kTimeOfDay : zone ? Kind::kZonedDate : Kind::kLocalDate;
  time->value = static_cast<long double>(days * 86400 - zone.value_or(0)) * kSecond + of_day;
  if (dated) return std::nullopt;
  earliest_of_day_ = std::min(earliest_of_day_, of_day);
  latest_of_day_ = std::max(latest_of_day_, of_day);
  if (latest_of_day_ - earliest_of_day_ < 12 * 3600 * kSecond) return std::nullopt;
  return "may be on another day than the other times: add the date";
}

bool RecordClock::Groups(char separator) const {
  const Separator &own = separators_[separator == ','], &other = separators_[separator != ','];
  return !own.decimal && (own.grouping || other.decimal);
}

RecordClock::Doubt RecordClock::Undecided() const {
  for (const char mark : {'.', ','}) {
    const Separator &own = separators_[mark == ','], &other = separators_[mark != ','];
    if (own.doubt.line == 0 || own.decimal || Groups(mark) || other.grouping) continue;
    // If all times have this form, their order is the same either way.
    if (other.doubt.line == 0 && (!has_integers_ || (mark == '.' && point_is_usual_))) continue;
    return {own.doubt.line,
            Format("the time \"{}\" may have decimals or thousands: save the times without a "
                   "separator of thousands, or all with the same number of decimals",
                   own.doubt.text)};
  }
  return {};
}

long double RecordClock::Settled(const RecordTime& time) const {
  return time.doubtful != 0 && Groups(time.doubtful) ? std::round(time.value * 1000) : time.value;
}

long double RecordClock::Unit(long double earliest) const {
  if (kind_ != Kind::kNumber) return 1;
  for (const long double unit : {1e9L, 1e6L, 1e3L, 1.0L}) {
    if (earliest * unit > 1.4e18L && earliest * unit < 2.5e18L) return unit;  // 2014 to 2049
  }
  return 0;
}

}  // namespace cleave
