// Reads CLEAVE_ORACLE_HISTORIES, the number of random histories that the oracle tests judge.
#pragma once

#include <cstdint>
#include <cstdlib>
#include <optional>

namespace cleave {

/// Returns nothing if the variable is not set; each test then has its own number. `./cleave
/// selftest` sets a lower number, except with --nightly.
inline std::optional<uint64_t> AskedHistories() {
  const char* text = std::getenv("CLEAVE_ORACLE_HISTORIES");
  if (text == nullptr) return std::nullopt;
  return std::strtoull(text, nullptr, 10);
}

/// A number that is meant for `./cleave selftest`, in proportion to what is asked for.
inline uint64_t Scaled(uint64_t usual) {
  return usual * AskedHistories().value_or(10'000) / 10'000;
}

}  // namespace cleave
