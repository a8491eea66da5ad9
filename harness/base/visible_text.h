// Makes control characters visible. Text from a history or a store could otherwise move a
// terminal's cursor, and overwrite the verdict.
#pragma once

#include <string>
#include <string_view>

namespace cleave {

/// Writes C0, DEL and C1 as JSON does (\u001b), so JSON keeps its meaning. `kept` stay as they are.
inline std::string VisibleText(std::string_view text, std::string_view kept = "") {
  constexpr std::string_view kHex = "0123456789abcdef";
  std::string visible;
  for (size_t i = 0; i < text.size(); ++i) {
    const bool c1 = text[i] == '\xc2' && i + 1 < text.size() && (text[i + 1] & 0xE0) == 0x80;
    if (c1) ++i;
    const auto c = static_cast<unsigned char>(text[i]);
    if (c1 || c == 0x7F || (c < ' ' && !kept.contains(text[i]))) {
      visible.append("\\u00").append(1, kHex[c >> 4]).append(1, kHex[c & 15]);
    } else {
      visible += text[i];
    }
  }
  return visible;
}

}  // namespace cleave
