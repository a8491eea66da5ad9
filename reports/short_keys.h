// Shortens the keys that are written only once. They are long so that the disks can be searched for
// them, but a reader tells them apart by their last digits. The evidence has the whole names.
#pragma once

#include <string>

namespace cleave {

/// "k1200000019" becomes "k…19". assets/data.js does the same for the timeline.
inline std::string WithShortKeys(std::string text) {
  static const std::string kFirst = "k1200000000";  // see workloads/types/written_once.h
  static const std::string kLead = kFirst.substr(0, 5);
  for (size_t at = text.find(kLead); at != std::string::npos; at = text.find(kLead, at + 1)) {
    const size_t end = std::min(text.find_first_not_of("0123456789", at + 1), text.size());
    if (end - at != kFirst.size()) continue;
    const size_t digits = std::min(text.find_first_not_of('0', at + kLead.size()), end - 1);
    text.replace(at + 1, digits - at - 1, "…");
  }
  return text;
}

}  // namespace cleave
