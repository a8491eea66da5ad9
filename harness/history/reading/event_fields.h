// Interprets the fields of an event. The readers of JSON, EDN and logs share these functions, so
// that an event means the same in each format.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "harness/history/reading/event_collector.h"

namespace cleave {

/// The known fields, as bits.
enum class EventField : unsigned {
  kUnknown = 0,
  kIndex = 1,
  kTime = 2,
  kProcess = 4,
  kType = 8,
  kF = 16,
  kKey = 32,
  kValue = 64,
  kNode = 128,
  kError = 256,
  kObserved = 512,
  kFinal = 1024,
  kOtherValue = 2048,  // ValueSpelling::field, which goes before kValue
};

EventField EventFieldByName(std::string_view name);
/// The same with the file's spelling. `seen` has the fields of the event so far.
inline EventField EventFieldByName(std::string_view name, const ValueSpelling& spelling,
                                   unsigned seen) {
  const EventField field = EventFieldByName(name);
  if (spelling.field.empty()) return field;
  if (name == spelling.field) return EventField::kOtherValue;
  const bool replaced = (seen & static_cast<unsigned>(EventField::kOtherValue)) != 0;
  return field == EventField::kValue && replaced ? EventField::kUnknown : field;
}

/// The first bytes of `text`, for a message. Bytes that could upset a terminal are replaced by
/// dots.
std::string Excerpt(std::string_view text);

// Each of these functions sets a part of `event`, or returns why it cannot. A leading colon of a
// name is ignored.

std::optional<std::string> SetType(std::string_view name, RawEvent* event);
/// Limits the number of functions that a history may have.
std::optional<std::string> SetFunction(std::string_view name, EventCollector* collector,
                                       RawEvent* event);
/// For a function that is no name, such as [:disk :kill] of jepsen.role. Only the nemesis may have
/// one, so call it when the process is known. kNull is no function.
std::optional<std::string> SetCompoundFunction(ValueId f, EventCollector* collector,
                                               RawEvent* event);
/// A negative number is treated like a name: it gets a process of its own.
void SetProcess(int64_t number, EventCollector* collector, RawEvent* event);
/// Some writers have only floating-point numbers, and write process 1 as 1.0.
std::optional<std::string> SetFloatProcess(double number, EventCollector* collector,
                                           RawEvent* event);
std::optional<std::string> SetTime(double nanoseconds, RawEvent* event);

/// Splits the value [key value] of an operation on an independent key (jepsen.independent) into its
/// key and its value. Does not change events that have a key already, completions without a value,
/// and events of the nemesis.
std::optional<std::string> SplitTuple(const ValueTable& values, RawEvent* event);

/// Finds the function of an event that names none. Call it when all other fields are set. An
/// invocation whose value is a transaction is a txn; a completion has the function of its
/// invocation.
std::optional<std::string> InferFunction(const ValueTable& values, RawEvent* event);

/// Whether `value` looks like a transaction: [], or a list of lists that begin with a string.
bool LooksLikeTransaction(const ValueTable& values, ValueId value);

}  // namespace cleave
