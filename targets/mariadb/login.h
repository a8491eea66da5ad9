// How to log in to a running MariaDB or MySQL, from a URL and the option files. libmariadb can read
// these files, but it lets them override the URL, and it ignores MySQL's ssl-mode.
#pragma once

#include <map>
#include <string>

#include "harness/record/logins/store_url.h"

namespace cleave {

struct MariadbLogin {
  enum class Tls : uint8_t { kDisabled, kPreferred, kRequired, kVerifyCa, kVerifyIdentity };

  /// By their names in option files: "user", "password", "database", "socket", "ssl-ca", ….
  std::map<std::string, std::string> options;
  Tls tls = Tls::kPreferred;

  /// nullptr if it is absent or empty.
  const char* Option(const std::string& name) const;
};

/// The URL wins over the files, and these win over variables. Completes the URL's host, port and
/// password. Throws std::runtime_error.
MariadbLogin ReadMariadbLogin(StoreUrl& url);

}  // namespace cleave
