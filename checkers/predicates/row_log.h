// The log of a row of the workload `sql`: the tags of its writes, such as "0,702". See README.md.
#pragma once

#include <algorithm>
#include <charconv>
#include <string>
#include <vector>

#include "checkers/predicates/cell.h"
#include "harness/base/format.h"

namespace cleave::predicates {

/// False if the text is no log.
inline bool ParseRowLog(std::string_view text, std::vector<int>* tags) {
  tags->clear();
  for (const char *at = text.data(), *end = at + text.size();; ++at) {
    const auto [next, error] = std::from_chars(at, end, tags->emplace_back());
    if (error != std::errc() || tags->back() < 0) return false;
    at = next;
    if (at == end || *at != ',') return at == end;
  }
}

inline bool BeginsWith(const std::vector<int>& whole, const std::vector<int>& part) {
  return part.size() <= whole.size() && std::equal(part.begin(), part.end(), whole.begin());
}

inline std::string RowWords(const LoggedRow& row) {
  return Format("row {} with the log '{}'", row.values[kId], Shortened(std::string(row.log)));
}

}  // namespace cleave::predicates
