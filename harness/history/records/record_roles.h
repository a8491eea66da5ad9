// What the columns of a table and the fields of a JSON record mean, by their names.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "harness/history/reader.h"

namespace cleave {

enum class RecordRole : uint8_t {
  kProcess,
  kFunction,
  kKey,
  kValue,  // what was written; without an output, also what was read
  kOutput,
  kExpected,  // of a cas
  kNew,
  kVersion,  // the version that a put expects
  kSeenVersion,
  kStatus,  // a word, such as ok or timeout
  kOk,      // true or false, like the next two
  kExists,
  kUnknown,
  kError,
  kNode,
  kType,  // a function, a status or the kind of an event: the other fields decide
  kId,    // pairs a call with its return
  kCall,  // the three times come after all roles that have values
  kReturn,
  kTime,
  kIgnored,
  kUnrecognised,
};

struct RecordColumn {
  std::string name = {};  // as the file has it; "Input.Key" for a field of a struct
  RecordRole role = RecordRole::kUnrecognised;
  double unit = 0;         // of a time, in nanoseconds; 0 if the name does not say
  bool named = false;      // --columns gave it its role
  bool displaced = false;  // its name is a usual one, but it did not get that role
};

/// The lowercase letters and digits of a name, so that "Client ID" is the same as "client_id".
std::string PlainName(std::string_view name);

/// Whether a field has a name like "initial" or "init_value".
bool NamesInitialValue(std::string_view name);

/// The names of the roles that RecordNames::columns may give.
std::vector<std::string> RecordRoleNames();

/// Finds the role of each name. Two columns may get the same role: see RivalColumns.
std::vector<RecordColumn> RecordColumns(std::span<const std::string> names,
                                        const RecordNames& given);
bool HasRole(std::span<const RecordColumn> columns, RecordRole role);
/// A message if two columns have the same role, otherwise "".
std::string RivalColumns(std::span<const RecordColumn> columns);

}  // namespace cleave
