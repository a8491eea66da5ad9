// Reads the times of records: numbers in any unit, dates and times of day. Long numbers that
// differ only in digits that a long double does not hold are refused.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

namespace cleave {

struct RecordTime {
  /// Nanoseconds if the unit is known. A long double holds every integer of 64 bits.
  long double value = 0;
  bool known = false;
  char doubtful = 0;  // the separator of a number like 1,234, which was read as a decimal
};

/// Reads all times of one file, which must be of one kind.
class RecordClock {
 public:
  /// Sets `time`, or returns why the text is none. `unit` is in nanoseconds, and 0 if it is not
  /// known. A blank, or a word for "never", leaves the time unknown.
  std::optional<std::string> Parse(std::string_view text, double unit, size_t line,
                                   RecordTime* time);
  /// In a file with semicolons, a point may separate thousands.
  void DistrustPoints() { point_is_usual_ = false; }

  struct Doubt {
    size_t line = 0;
    std::string text = {};
  };
  /// After the last Parse: a number that the other times do not explain. Its line is 0 if none is.
  Doubt Undecided() const;
  /// After the last Parse: the value of a time.
  long double Settled(const RecordTime& time) const;
  /// Nanoseconds for each unit of the values; 0 if it is not known. Times since 1970 show their
  /// unit by their size.
  long double Unit(long double earliest) const;

 private:
  enum class Kind : uint8_t { kNone, kNumber, kNumberWithUnit, kTimeOfDay, kLocalDate, kZonedDate };
  struct Separator {
    bool decimal = false, grouping = false;
    Doubt doubt = {};
  };
  Separator& Of(char c) { return separators_[c == ',']; }
  std::optional<std::string> Number(std::string_view text, size_t line, RecordTime* time);
  std::optional<std::string> Date(std::string_view text, RecordTime* time, Kind* kind);
  bool Groups(char separator) const;

  Kind kind_ = Kind::kNone;
  Separator separators_[2];  // the point and the comma
  bool point_is_usual_ = true, has_integers_ = false;
  std::string first_, slashed_day_;
  std::map<long double, std::string> rounded_;  // the text of each time that has too many digits
  bool slashed_day_is_doubtful_ = false;
  long double earliest_of_day_ = 1e18L, latest_of_day_ = 0;
};

}  // namespace cleave
