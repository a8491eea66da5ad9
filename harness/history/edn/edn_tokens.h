// The smallest parts of the fast reader of EDN. They load eight bytes at once (little-endian), so
// TextSource::kPadding zero bytes must follow the text. A function that lexes returns the position
// after what it has read, or null.
#pragma once

#include <array>
#include <bit>
#include <cstdint>
#include <cstring>
#include <string_view>

namespace cleave::edn {

inline constexpr uint64_t kBytes = 0x0101010101010101, kSpread = 0x9e3779b97f4a7c15;

inline uint64_t Load(const char* p) {
  uint64_t word;
  std::memcpy(&word, p, sizeof word);
  return word;
}

/// Moves p over the literal, if it stands there.
template <size_t N>
[[gnu::always_inline]] inline bool Eat(const char*& p, const char (&literal)[N]) {
  if (std::memcmp(p, literal, N - 1) != 0) return false;
  p += N - 1;
  return true;
}

constexpr std::array<bool, 256> ByteSet(std::string_view bytes) {
  std::array<bool, 256> set{};
  for (const char c : bytes) set[static_cast<unsigned char>(c)] = true;
  return set;
}
inline constexpr auto kInName =
    ByteSet("abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_.?!/*+<>=");
inline constexpr auto kBetweenEvents = ByteSet(" ,\t\r\n");

/// The name of a keyword. p is the position after the colon.
inline const char* Name(const char* p, std::string_view* name) {
  const char* const first = p;
  while (kInName[static_cast<unsigned char>(*p)]) ++p;
  *name = {first, p};
  return p == first ? nullptr : p;
}

/// Appends up to eight digits to `number` without a branch for each. Returns how many.
[[gnu::always_inline]] inline int AppendDigits(const char* p, uint64_t* number) {
  static constexpr uint32_t kPowers[] = {1,       10,        100,        1000,       10'000,
                                         100'000, 1'000'000, 10'000'000, 100'000'000};
  uint64_t word = Load(p) ^ '0' * kBytes;
  const int digits = std::countr_zero(((word + 0x76 * kBytes) | word) & 0x80 * kBytes) / 8;
  if (digits == 0) return 0;
  word <<= 64 - 8 * digits;
  // Joins neighbours: digits to pairs, pairs to fours, fours to the whole.
  word = (word * 10 + (word >> 8)) & 0x00FF00FF00FF00FF;
  word = (word * 100 + (word >> 16)) & 0x0000FFFF0000FFFF;
  *number = *number * kPowers[digits] + static_cast<uint32_t>(word * 10'000 + (word >> 32));
  return digits;
}

/// An int64_t without a sign or a leading zero. The caller checks what follows it.
[[gnu::always_inline]] inline const char* Natural(const char* p, int64_t* value) {
  uint64_t number = 0;
  int digits = AppendDigits(p, &number);
  if (digits == 8) {
    digits += AppendDigits(p + 8, &number);
    if (digits == 16) digits += AppendDigits(p + 16, &number);
    if (digits > 19 || number > INT64_MAX) return nullptr;
  }
  if (digits == 0 || (digits - 1) * (*p == '0') != 0) return nullptr;
  *value = static_cast<int64_t>(number);
  return p + digits;
}

}  // namespace cleave::edn
