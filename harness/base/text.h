// Small operations on text in UTF-8. None of them depends on the locale.
#pragma once

#include <algorithm>
#include <string>
#include <string_view>

namespace cleave {

/// Changes only the letters of ASCII, as Uppercase does.
inline std::string Lowercase(std::string text) {
  for (char& c : text) {
    if (c >= 'A' && c <= 'Z') c += 'a' - 'A';
  }
  return text;
}

inline std::string Uppercase(std::string text) {
  for (char& c : text) {
    if (c >= 'a' && c <= 'z') c -= 'a' - 'A';
  }
  return text;
}

inline std::string WithReplaced(std::string text, char from, char to) {
  std::ranges::replace(text, from, to);
  return text;
}

/// Blanks are spaces, tabs and the ends of lines.
inline std::string WithoutLastBlanks(std::string_view text) {
  return std::string(text.substr(0, text.find_last_not_of(" \t\r\n") + 1));
}

inline std::string_view WithoutBlanksAround(std::string_view text) {
  text.remove_prefix(std::min(text.find_first_not_of(" \t\r\n"), text.size()));
  return text.substr(0, text.find_last_not_of(" \t\r\n") + 1);
}

inline bool BeginsCharacter(char byte) { return (byte & 0xC0) != 0x80; }

inline size_t CountCharacters(std::string_view text) {
  return std::ranges::count_if(text, BeginsCharacter);
}

/// At most so many bytes, and never a part of a character.
inline std::string FirstBytes(std::string_view text, size_t bytes) {
  while (bytes > 0 && bytes < text.size() && !BeginsCharacter(text[bytes])) --bytes;
  return std::string(text.substr(0, bytes));
}

}  // namespace cleave
