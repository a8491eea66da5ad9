// See utf16.h. glibc's iconv is no option: it loads its converters from files that small images
// lack.
#include "harness/base/utf16.h"

namespace cleave {
namespace {

char32_t Utf16Unit(std::string_view text, size_t at, std::endian order) {
  const char32_t first = static_cast<unsigned char>(text[at]);
  const char32_t second = static_cast<unsigned char>(text[at + 1]);
  return order == std::endian::little ? second << 8 | first : first << 8 | second;
}

}  // namespace

std::optional<std::endian> Utf16Order(std::string_view beginning) {
  for (const std::endian order : {std::endian::little, std::endian::big}) {
    const auto is_ascii = [&](size_t at) {
      const char32_t unit = Utf16Unit(beginning, at, order);
      return unit >= '\t' && unit <= '~';
    };
    if (beginning.size() >= 2 && Utf16Unit(beginning, 0, order) == 0xFEFF) return order;
    if (beginning.size() >= 4 && is_ascii(0) && is_ascii(2)) return order;
  }
  return std::nullopt;
}

size_t AppendUtf16(std::string_view utf16, std::endian order, std::string& utf8) {
  size_t at = 0;
  for (; at + 2 <= utf16.size(); at += 2) {
    char32_t code = Utf16Unit(utf16, at, order);
    if ((code & 0xFC00) == 0xD800) {
      if (at + 4 > utf16.size()) break;
      if (const char32_t low = Utf16Unit(utf16, at + 2, order); (low & 0xFC00) == 0xDC00) {
        code = 0x10000 + ((code & 0x3FF) << 10 | (low & 0x3FF));
        at += 2;
      }
    }
    AppendUtf8(code >= 0xD800 && code <= 0xDFFF ? 0xFFFD : code, utf8);
  }
  return at;
}

void AppendUtf8(char32_t code, std::string& utf8) {
  constexpr char32_t kLead[] = {0, 0xC0, 0xE0, 0xF0};
  int following = (code >= 0x80) + (code >= 0x800) + (code >= 0x10000);
  utf8 += static_cast<char>(kLead[following] | code >> (6 * following));
  while (following-- > 0) utf8 += static_cast<char>(0x80 | (code >> (6 * following) & 0x3F));
}

}  // namespace cleave
