// The warnings by which a run says that its data stays in a running store. A night finds them in
// test.json by their ends, which are the same in the runs of all releases.
#pragma once

#include <string_view>

namespace cleave {

inline constexpr char kPleaseRemove[] = "please remove ";
inline constexpr char kStayWithoutCleanup[] =
    " stay in the store: the target file has no \"cleanup\"";

inline bool TellsOfLeftData(std::string_view warning) {
  return warning.starts_with(kPleaseRemove) || warning.ends_with(kStayWithoutCleanup);
}

}  // namespace cleave
