// Recognises UTF-16, which PowerShell and Notepad write, and converts it to UTF-8.
#pragma once

#include <bit>
#include <optional>
#include <string>
#include <string_view>

namespace cleave {

/// The byte order, if `beginning` has UTF-16's byte order mark or two of its ASCII characters.
std::optional<std::endian> Utf16Order(std::string_view beginning);

/// Appends `utf16` to `utf8` and returns the number of bytes that it took. It stops before a
/// character that is cut off at the end. A surrogate without its partner becomes U+FFFD.
size_t AppendUtf16(std::string_view utf16, std::endian order, std::string& utf8);

/// Appends one code point.
void AppendUtf8(char32_t code, std::string& utf8);

}  // namespace cleave
