// See login.h.
#include "targets/mariadb/login.h"

#include <algorithm>
#include <fstream>
#include <utility>

#include "harness/base/format.h"
#include "harness/base/words.h"
#include "targets/mariadb/option_files.h"

namespace cleave {
namespace {

/// A user who asks for TLS in MariaDB's words gets a verified certificate, unless that is refused.
MariadbLogin::Tls TlsOfOptions(MariadbOptions options) {
  using Tls = MariadbLogin::Tls;
  const auto off = [&](const char* name) {
    const std::string value = OptionSpelling(options[name]);
    return value == "0" || value == "off" || value == "false";
  };
  if (const std::string mode = OptionSpelling(options["ssl-mode"]); !mode.empty()) {
    const std::vector<std::string> modes = {"disabled", "preferred", "required", "verify-ca",
                                            "verify-identity"};
    const auto found = std::ranges::find(modes, mode);
    if (found == modes.end()) throw std::runtime_error(UnknownWord("ssl-mode", mode, modes));
    const auto tls = static_cast<Tls>(found - modes.begin());
    if (tls >= Tls::kRequired || options["ssl"].empty() || off("ssl")) return tls;
    throw std::runtime_error("ssl asks for TLS, and ssl-mode does not");
  }
  if (off("ssl")) return Tls::kDisabled;
  const bool asked = !(options["ssl"] + options["ssl-ca"] + options["ssl-capath"] +
                       options["ssl-cert"] + options["ssl-key"] + options["ssl-crl"])
                          .empty();
  if (off("ssl-verify-server-cert")) return asked ? Tls::kRequired : Tls::kPreferred;
  const bool verifies = asked || !options["ssl-verify-server-cert"].empty();
  return verifies ? Tls::kVerifyIdentity : Tls::kPreferred;
}

}  // namespace

const char* MariadbLogin::Option(const std::string& name) const {
  const auto found = options.find(name);
  return found == options.end() || found->second.empty() ? nullptr : found->second.c_str();
}

MariadbLogin ReadMariadbLogin(StoreUrl& url) {
  for (const auto& [name, value] : std::exchange(url.parameters, {})) {
    url.parameters[OptionSpelling(name)] = value;
  }
  std::vector<std::string> known = MariadbLoginOptions();
  known.insert(known.end(), {"defaults-file", "defaults-extra-file"});
  url.RequireParameters(known);
  if (!url.user.empty() && url.parameters.contains("user") && url.Parameter("user") != url.user) {
    throw std::runtime_error("the URL has more than one user");
  }
  MariadbOptions options = ReadOptionFiles(url);
  if (url.host.empty()) url.host = options["host"];
  if (!url.host.empty()) options.erase("socket");  // also for localhost: that is another server's
  if (url.port == 0) url.port = std::strtoul(options["port"].c_str(), nullptr, 10);
  if (TlsOfOptions(url.parameters) != MariadbLogin::Tls::kPreferred) {
    for (const char* name : {"ssl", "ssl-mode", "ssl-verify-server-cert"}) options.erase(name);
  }
  for (const auto& [name, value] : url.parameters) options[name] = value;
  if (!url.user.empty()) options["user"] = url.user;
  if (!url.password.empty()) options["password"] = url.password;
  if (!url.path.empty()) options["database"] = url.path;
  url.password = options["password"];
  for (const char* name : {"ssl-ca", "ssl-cert", "ssl-key", "ssl-crl"}) {
    if (options[name].empty() || std::ifstream(options[name])) continue;
    throw std::runtime_error(Format("cannot read the certificate or key {}", options[name]));
  }
  const MariadbLogin::Tls tls = TlsOfOptions(options);
  if (tls == MariadbLogin::Tls::kVerifyCa && (options["ssl-ca"] + options["ssl-capath"]).empty()) {
    throw std::runtime_error("ssl-mode=VERIFY_CA needs a certificate in ssl-ca");
  }
  return {options, tls};
}

}  // namespace cleave
