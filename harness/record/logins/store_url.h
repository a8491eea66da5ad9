// The URLs of --connect: scheme://[user[:password]@]host[:port][,host…][/path][?name=value&…], or
// only hosts with ports. logins/pasted_forms.h has the connection strings that are no URLs.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace cleave {

/// One server. All parts are percent-decoded, and empty or 0 if the URL leaves them out.
struct StoreUrl {
  std::string scheme, user, password;
  std::string host;  // IPv6 without brackets
  uint16_t port = 0;
  std::string path;  // without its first slash
  std::map<std::string, std::string> parameters;

  /// The store that the scheme names: "postgresql" for jdbc:postgresql and postgresql+psycopg2.
  std::string Family() const;
  std::string Text() const;
  /// The URL without its secrets, for files and messages.
  std::string PublicText() const;
  /// "db1:5432", "[::1]".
  std::string Server() const;
  /// The value of a parameter, or else of a variable of the environment, or else "".
  std::string Parameter(const std::string& name, const char* variable = "") const;
  /// Throws std::runtime_error for a parameter with another name.
  void RequireParameters(const std::vector<std::string>& known) const;
};

/// Parses URLs with commas between them, and returns one for each host. A URL without a login or
/// without parameters gets those of the first URL of its scheme that has them. Throws UsageError,
/// which never quotes the text: a password may be anywhere in a malformed URL.
std::vector<StoreUrl> ParseStoreUrls(const std::string& pasted);

/// Whether WORD of scheme://WORD@host is a password, as it is for redis-cli. It is a user in other
/// schemes, and if a variable has another password.
bool IsLonePassword(const std::string& scheme, const std::string& word);

/// The same list without its secrets.
std::string PublicStoreUrls(const std::string& text);
/// See AddSecret.
void AddSecretsOfUrl(const StoreUrl& url);

/// "db1:5432", "[::1]:5432"; without a port if that is 0.
std::string HostAndPort(const std::string& host, uint16_t port);

/// Only letters, digits, "-._~" and the characters of `also_plain` stay as they are.
std::string PercentEncoded(const std::string& text, std::string_view also_plain = "");
std::string PercentDecoded(std::string text);

}  // namespace cleave
