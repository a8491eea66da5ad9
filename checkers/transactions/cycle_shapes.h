// Says in plain words what a cycle of dependencies means, and names those shapes that have a name
// of their own, besides their class.
#pragma once

#include <string>

namespace cleave {

struct CycleRemark {
  std::string sentence = {};
  std::string kind = {};  // see Anomaly
};

/// Describes the shape of a cycle, as the rest of a sentence that begins with "Two transactions".
/// It is "" if there is no simple one. `types` has "rw ", "wr " or "ww " for each edge of these
/// types, and "… " for any other edge. `one_key`: whether the first two edges are on one key.
/// `only_reads(i)`: whether the transaction from which edge number i leads, T(i + 1), writes
/// nothing.
template <class OnlyReads>
CycleRemark ShapeRemark(const std::string& types, bool one_key, const OnlyReads& only_reads) {
  if (types == "rw rw " && !one_key)
    return {" form a write skew: each read what the other was about to change.", "write skew"};
  if (types == "rw … " || types == "… rw ")
    return {
        " conflict: one began after the other had finished, and yet did not see what it wrote."};
  if (types == "rw wr " || types == "wr rw ")
    return {" conflict: one saw a part of what the other wrote, but not all of it."};
  if (types == "rw wr rw wr " || types == "wr rw wr rw ")
    return {" form a long fork: two readers saw two independent writes in opposite orders."};
  constexpr std::string_view kTwoInARow = "rw rw ";
  const std::string twice = types + types;
  const size_t first = twice.find(kTwoInARow);
  if (first == std::string::npos || types.size() <= kTwoInARow.size()) return {};
  const std::string rest =
      twice.substr(first + kTwoInARow.size(), types.size() - kTwoInARow.size());
  const size_t reader = first / 3;
  if (rest.find("rw") != std::string::npos || types.find("…") != std::string::npos ||
      !only_reads(reader)) {
    return {};
  }
  return {" form a read-only anomaly: without T" + std::to_string(reader + 1) +
              ", which only reads, the others have a serial order.",
          "read-only anomaly"};
}

/// The first line of the explanation of a cycle. `noun`: "transactions" or "operations". `remark`:
/// see ShapeRemark.
inline std::string WhatACycleIs(size_t size, const std::string& noun, const std::string& remark) {
  const std::string number = size == 2 ? "Two " : std::to_string(size) + " ";
  if (!remark.empty()) return number + noun + remark + "\n";
  return number + noun + " took effect, but " +
         (size == 2 ? "neither of them can have come first.\n"
                    : "none of them can have come first: each must come before the next, "
                      "and the last one before the first.\n");
}

}  // namespace cleave
