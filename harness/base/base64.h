// Base64 (RFC 4648). Beast's needs no archive, so the static agent can use it too.
#pragma once

#include <boost/beast/core/detail/base64.hpp>
#include <optional>
#include <string>
#include <string_view>

namespace cleave {

/// Encodes with padding.
inline std::string Base64Encode(std::string_view bytes) {
  namespace base64 = boost::beast::detail::base64;
  std::string text(base64::encoded_size(bytes.size()), '\0');
  base64::encode(text.data(), bytes.data(), bytes.size());
  return text;
}

/// Returns nullopt for every text that Base64Encode cannot have produced, except that it ignores
/// the unused bits of the last digit.
inline std::optional<std::string> Base64Decode(std::string_view text) {
  namespace base64 = boost::beast::detail::base64;
  if (text.size() % 4 != 0) return std::nullopt;
  std::string bytes(base64::decoded_size(text.size()), '\0');
  const auto [written, read] = base64::decode(bytes.data(), text.data(), text.size());
  if (!std::string_view("==").ends_with(text.substr(read))) return std::nullopt;
  bytes.resize(written);
  return bytes;
}

}  // namespace cleave
