// The keys that the workload `register` writes only once, so that no later write hides a loss.
// Their numbers have ten digits, which hardly occur in a file by chance, and still fit 31 bits.
#pragma once

#include <cstdint>
#include <string_view>

namespace cleave {

inline constexpr int64_t kFirstKeyWrittenOnce = 1'200'000'000, kMostKeysWrittenOnce = 100'000'000;

/// Takes the name that the history has, such as "k1200000042".
inline bool IsKeyWrittenOnce(std::string_view key) {
  return key.size() == 11 && key.starts_with("k12") &&
         key.find_first_not_of("0123456789", 1) == std::string_view::npos;
}

}  // namespace cleave
