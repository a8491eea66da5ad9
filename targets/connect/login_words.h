// The plan's line on the account and on TLS, which is the same for every store.
#pragma once

#include <cstdint>
#include <string>

#include "harness/base/format.h"

namespace cleave {

enum class TlsLevel : uint8_t { kNone, kIfOffered, kUnverified, kAuthority, kVerified };

/// Continues "Cleave will". `account` is "app" or "the owner of the token"; "": there is no login.
inline std::string LoginWords(const std::string& account, TlsLevel tls) {
  constexpr const char* kWords[] = {
      "without TLS", "over TLS only if the server offers it, and NOT verify its certificate",
      "over TLS, but NOT verify the server's certificate",
      "over TLS, and verify the server's authority but NOT its name", "over verified TLS"};
  return (account.empty() ? "use no login, and connect " : Format("log in as {} ", account)) +
         kWords[static_cast<size_t>(tls)];
}

}  // namespace cleave
