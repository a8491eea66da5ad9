// The table of data types: what workloads, targets, checkers and the runner know of each.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "harness/base/json.h"
#include "workloads/types/data_form.h"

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

struct DataFunction {
  std::string name;
  AnswerShape answer = AnswerShape::kNothing;
  /// It changes nothing, so it has failed if its outcome is unknown.
  bool reads = false;
  /// Whether a call with this value changes data. nullptr: every call does, unless `reads`.
  bool (*writes)(const Json& value) = nullptr;
  /// A store accepts a call that has succeeded any number of times.
  bool repeatable = false;
  /// What it would do to the other data of a store that is running already; "": nothing.
  std::string harm = {};
};

/// A call on a spare key, which shows whether a server has a function. The value is JSON.
struct TrialCall {
  const char *f, *value;
};

struct DataType {
  std::string name;
  std::vector<DataFunction> functions;
  /// Each operation has a key. Otherwise there is one object, or the keys are in the values.
  bool keyed = false;
  /// A prefix before its keys keeps a run away from the other data of a running store.
  bool takes_prefix = false;
  bool large_values = false;  // see --value-size
  /// A client holds a lock or a position, which its workload expects it to keep.
  bool clients_keep_state = false;
  /// A description may offer it. The others have only clients that are compiled in.
  bool described = true;
  /// Each operation is one statement of SQL, so it is atomic at every isolation level.
  bool one_statement = false;
  /// Each acknowledged write is in the final read, or it is lost. A workload has the same name.
  bool counts_losses = false;
  /// Empty if the type can do without none of its functions, or has no key to spare.
  std::vector<TrialCall> trials = {};
  DataForm form = DataForm::kNone;

  /// Returns nullptr if it has no such function.
  const DataFunction* Find(std::string_view function) const;
};

std::span<const DataType> DataTypes();
/// A name that is not in the table gives a type without functions, which no description can offer.
const DataType& DataTypeNamed(std::string_view name);

/// Whether a function of this name only reads, in whichever data type has it.
bool IsReadFunction(std::string_view function);
/// Whether this call changes data, if it succeeds. A function that is not in the table does.
bool ChangesData(std::string_view function, const Json& value);
/// Whether that depends on the value, as in a transaction.
bool OnlySomeCallsWrite(std::string_view function);

/// The data types that a description may offer, and the functions of one (none for any other).
std::vector<std::string> UserInterfaces();
std::vector<std::string> UserFunctions(std::string_view interface);
/// Returns nullopt for an unknown data type or function.
std::optional<AnswerShape> AnswerShapeOf(std::string_view interface, std::string_view function);

}  // namespace cleave
