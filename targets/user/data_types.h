// The data types and functions that a user's target may offer. They are those of the workloads.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace cleave {

/// The form of "value" in an ok answer to a function.
enum class AnswerShape : uint8_t {
  kNothing,      // no "value" is needed; the request's value counts
  kOptional,     // any JSON value, or none
  kAny,          // any JSON value, including null
  kNumber,       // a whole number
  kList,         // a list of anything
  kObject,       // an object: the balance of each account
  kTransaction,  // the requested micro-operations; each "r" has its value
  kTables,       // an object of kRowsTables, or null
  kOffset,       // a whole number from 0
  kRecords,      // a list of [offset, value]
  kStampedRow,   // [value, timestamp]
  kStampedRows,  // a list of these
  kIdentifier,   // a number or a text
};

/// The names of all data types, and the functions of one data type (none when it is unknown).
std::vector<std::string> UserInterfaces();
std::vector<std::string> UserFunctions(std::string_view interface);
/// Returns nullopt for an unknown data type or function.
std::optional<AnswerShape> AnswerShapeOf(std::string_view interface, std::string_view function);

}  // namespace cleave
