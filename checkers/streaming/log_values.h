// The forms in which histories write the names of logs, and offsets.
#pragma once

#include <boost/unordered/unordered_flat_map.hpp>
#include <optional>
#include <string>

#include "checkers/findings.h"

namespace cleave {

/// Reads a whole number, or a text of its digits, as JavaScript's clients give it.
std::optional<int64_t> OffsetOf(const ValueTable& values, ValueId value);

/// Gives all spellings of a log's name one id. JSON writes the keys of a poll as texts, so "7" is
/// the log 7, and "[\"orders\", 0]" is the log of that topic and partition.
class LogNames {
 public:
  explicit LogNames(const ValueTable& values) : values_(values), numbers_(values) {}
  ValueId operator()(ValueId name);

 private:
  const ValueTable& values_;
  SameNumbers numbers_;
  boost::unordered_flat_map<ValueId, ValueId> known_;
  boost::unordered_flat_map<std::string, ValueId> by_text_;
};

}  // namespace cleave
