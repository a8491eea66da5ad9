// See store_url.h.
#include "harness/record/logins/store_url.h"

#include <algorithm>
#include <cctype>
#include <charconv>
#include <iterator>
#include <utility>

#include "harness/base/environment.h"
#include "harness/base/format.h"
#include "harness/base/suggest.h"
#include "harness/base/text.h"
#include "harness/record/logins/pasted_forms.h"
#include "harness/record/logins/secrets.h"

namespace cleave {
namespace {

constexpr const char* kSchemeLetters =
    "abcdefghijklmnopqrstuvwxyz0123456789+-."
    "ABCDEFGHIJKLMNOPQRSTUVWXYZ_";  // Kafka writes SASL_SSL://.

[[noreturn]] void RefuseUrl(const std::string& why) {
  throw UsageError(Format(
      "--connect: {}\n"
      "  a URL is scheme://user:password@host:port/database?name=value, with IPv6 in brackets\n"
      "  in a password, write / as %2F, ? as %3F and % as %25",
      why));
}

/// Cuts `text` at the first separator, and returns what followed it.
std::string CutUrlAt(char separator, std::string* text) {
  const size_t at = text->find(separator);
  if (at == std::string::npos) return "";
  std::string rest = text->substr(at + 1);
  text->resize(at);
  return rest;
}

/// The length of the scheme that begins at `at`; 0: there is none.
size_t SchemeAt(const std::string& text, size_t at) {
  size_t end = text.find_first_not_of(kSchemeLetters, at);
  // These have several parts: jdbc:mysql:replication://.
  if (text.compare(at, 5, "jdbc:") == 0 || text.compare(at, 6, "r2dbc:") == 0) {
    end = text.find_first_not_of(Format("{}:", kSchemeLetters), at);
    if (end != std::string::npos) --end;
  }
  return end != std::string::npos && text.compare(end, 3, "://") == 0 ? end - at : 0;
}

std::string FamilyOfScheme(std::string scheme) {
  for (const std::string_view wrapper : {"jdbc:", "r2dbc:", "pool:"}) {
    if (scheme.starts_with(wrapper)) scheme.erase(0, wrapper.size());
  }
  return scheme.substr(0, scheme.find_first_of(":+"));
}

/// NATS writes a token as nats://TOKEN@host.
bool IsOfNats(const std::string& family) { return family == "nats" || family == "tls"; }

bool IsJdbc(const StoreUrl& url) { return url.scheme.starts_with("jdbc:"); }

/// "ssl-key" names a file, and Go's "allowNativePasswords" is a switch.
bool IsSecretParameter(const std::string& name) {
  return IsSecretName(name) && !(name.starts_with("ssl") && name.ends_with("key")) &&
         !name.starts_with("allow");
}

bool IsTlsParameter(const std::pair<const std::string, std::string>& parameter) {
  const std::string name = Lowercase(parameter.first);
  return name.contains("ssl") || name.starts_with("tls") ||
         name.contains("cert") || name == "key" || name == "channel_binding";
}

/// JDBC drivers take the login only as parameters. `secrets`: with the passwords.
std::string TextOfUrl(StoreUrl url, bool secrets) {
  // "me:@" tells a user without a password from a password alone.
  const bool lone = url.password.empty() && !url.parameters.contains("password") &&
                    !url.user.empty() && IsLonePassword(url.scheme, url.user);
  if (!secrets) {
    url.password.clear();
    std::erase_if(url.parameters, [](const auto& entry) { return IsSecretParameter(entry.first); });
  }
  if (IsJdbc(url) && !url.user.empty()) url.parameters["user"] = std::exchange(url.user, "");
  if (IsJdbc(url) && !url.password.empty()) {
    url.parameters["password"] = std::exchange(url.password, "");
  }
  std::string text = (url.scheme.empty() ? "" : url.scheme + "://") + PercentEncoded(url.user);
  const bool token =
      url.user.empty() && IsOfNats(url.Family()) && IsLonePassword(url.scheme, url.password);
  if (!url.password.empty() || lone) text += (token ? "" : ":") + PercentEncoded(url.password);
  if (!url.user.empty() || !url.password.empty()) text += "@";
  text += HostAndPort(PercentEncoded(url.host, ":"), url.port);
  // RabbitMQ's usual virtual host is "/", which must stay %2F.
  if (!url.path.empty()) text += "/" + PercentEncoded(url.path, url.path[0] == '/' ? "" : "/");
  char separator = '?';
  for (const auto& [name, value] : url.parameters) {
    text += separator + PercentEncoded(name) + "=" + PercentEncoded(value, "/:");
    separator = '&';
  }
  return text;
}

void ReadUrlServer(std::string text, StoreUrl* url) {
  std::string port;
  if (text.starts_with("[")) {
    if (!text.contains(']')) RefuseUrl("a ] is missing");
    std::string rest = CutUrlAt(']', &text);
    port = CutUrlAt(':', &rest);
    if (!rest.empty()) RefuseUrl("only a port may follow a ]");
    text.erase(0, 1);
  } else {
    port = CutUrlAt(':', &text);
  }
  if (text.find_first_of(" \t\n=;#") != std::string::npos) RefuseUrl("a host is malformed");
  url->host = PercentDecoded(text);
  if (port.empty()) return;
  const char* end = port.data() + port.size();
  if (std::from_chars(port.data(), end, url->port).ptr != end || url->port == 0) {
    RefuseUrl("a port must be a number from 1 to 65535");
  }
}

/// In "/shop;password=x", the password would be printed as a part of the database's name.
void RequireNoStraySecret(const std::string& part) {
  const size_t semicolon = part.find(';');
  if (semicolon == std::string::npos || SecretsIn(part.substr(semicolon)).empty()) return;
  RefuseUrl("parameters begin with ?, and & parts them, not ;");
}

void ReadUrlQuery(std::string query, StoreUrl* url) {
  while (!query.empty()) {
    std::string name = std::move(query);
    query = CutUrlAt('&', &name);
    if (IsJdbc(*url) && name == "ssl") name = "ssl=true";
    if (name.empty()) continue;
    if (name.find('=') >= name.find('@')) RefuseUrl("a parameter must be name=value");
    std::string value = CutUrlAt('=', &name);
    // MariaDB's JDBC driver alone leaves a plus as it is.
    if (IsJdbc(*url) && url->Family() != "mariadb") std::ranges::replace(value, '+', ' ');
    value = PercentDecoded(value);
    if (value != kRedacted &&
        url->parameters.emplace(PercentDecoded(name), value).first->second != value) {
      throw UsageError(Format("--connect: the URL has more than one {}", name));
    }
    if (!IsSecretParameter(name)) RequireNoStraySecret(value);
  }
}

void ReadUrlLogin(std::string login, StoreUrl* url) {
  const bool lone = !login.contains(':') && !url->parameters.contains("password");
  url->password = PercentDecoded(CutUrlAt(':', &login));
  url->user = PercentDecoded(login);
  if (lone && IsLonePassword(url->scheme, url->user)) std::swap(url->user, url->password);
  if (url->password == kRedacted) url->password.clear();  // copied from a suite's page
}

/// The password must not travel to a server without the TLS that was named beside it.
void InheritLogin(const StoreUrl& from, StoreUrl* url) {
  url->user = from.user;
  url->password = from.password;
  if (std::ranges::any_of(url->parameters, IsTlsParameter)) return;
  std::ranges::copy_if(from.parameters, std::inserter(url->parameters, url->parameters.end()),
                       IsTlsParameter);
}

void ReadOneUrl(std::string text, std::vector<StoreUrl>* urls) {
  StoreUrl url;
  url.scheme = Lowercase(text.substr(0, SchemeAt(text, 0)));
  if (!url.scheme.empty()) {
    text.erase(0, url.scheme.size() + 3);
  } else if (text.find_first_of("@/?") != std::string::npos) {
    RefuseUrl("the scheme is missing");
  }
  ReadUrlQuery(CutUrlAt('?', &text), &url);
  const std::string path = CutUrlAt('/', &text);
  if (path.contains('@') || path.starts_with("/")) RefuseUrl("a / is misplaced");
  RequireNoStraySecret(path);
  url.path = PercentDecoded(path);
  if (const size_t at = text.rfind('@'); at != std::string::npos) {
    ReadUrlLogin(text.substr(0, at), &url);
    text.erase(0, at + 1);
  }
  if (IsJdbc(url)) {
    for (const auto& [name, part] : {std::pair("user", &url.user), {"password", &url.password}}) {
      const auto given = url.parameters.extract(name);
      if (!given) continue;
      if (!part->empty() && *part != given.mapped()) RefuseUrl("the URL has two logins");
      *part = given.mapped();
    }
  }
  do {
    std::string server = std::move(text);
    text = CutUrlAt(',', &server);
    if (server.empty() && (url.scheme.empty() || !text.empty())) RefuseUrl("a host is missing");
    ReadUrlServer(server, &urls->emplace_back(url));
  } while (!text.empty());
}

}  // namespace

std::string PercentEncoded(const std::string& text, std::string_view also_plain) {
  constexpr std::string_view kDigits = "0123456789ABCDEF", kPlain = "-._~";
  std::string encoded;
  for (const char c : text) {
    const auto byte = static_cast<unsigned char>(c);
    if (std::isalnum(byte) != 0 || kPlain.contains(c) ||
        also_plain.contains(c)) {
      encoded += c;
    } else {
      encoded += {'%', kDigits[byte / 16], kDigits[byte % 16]};
    }
  }
  return encoded;
}

std::string PercentDecoded(std::string text) {
  for (size_t at = 0; at + 2 < text.size(); ++at) {
    unsigned byte = 0;
    const char* digits = text.data() + at + 1;
    if (text[at] != '%' || std::from_chars(digits, digits + 2, byte, 16).ptr != digits + 2)
      continue;
    text.replace(at, 3, 1, static_cast<char>(byte));
  }
  return text;
}

std::string HostAndPort(const std::string& host, uint16_t port) {
  return (!host.contains(':') ? host : Format("[{}]", host)) +
         (port == 0 ? "" : Format(":{}", port));
}

std::string StoreUrl::Server() const { return HostAndPort(host, port); }

std::string StoreUrl::Family() const { return FamilyOfScheme(scheme); }

std::string StoreUrl::Text() const { return TextOfUrl(*this, true); }

std::string StoreUrl::PublicText() const { return TextOfUrl(*this, false); }

std::string StoreUrl::Parameter(const std::string& name, const char* variable) const {
  if (const auto given = parameters.find(name); given != parameters.end()) return given->second;
  return EnvironmentVariable(variable);
}

void StoreUrl::RequireParameters(const std::vector<std::string>& known) const {
  for (const auto& [name, value] : parameters) {
    if (std::ranges::contains(known, name)) continue;
    throw std::runtime_error(UnknownWord("parameter", name, known));
  }
}

std::vector<StoreUrl> ParseStoreUrls(const std::string& pasted) {
  const std::string text = PastedAsUrls(pasted);
  std::vector<StoreUrl> urls;
  for (size_t begin = 0, end = 0; end <= text.size(); ++end) {
    if (end < text.size() && (text[end] != ',' || SchemeAt(text, end + 1) == 0)) continue;
    ReadOneUrl(text.substr(begin, end - begin), &urls);
    begin = end + 1;
  }
  for (StoreUrl& url : urls) {
    for (const StoreUrl& other : urls) {
      if (other.scheme != url.scheme) continue;
      if (url.parameters.empty()) url.parameters = other.parameters;
      const bool gives = !other.user.empty() || !other.password.empty();
      if (gives && url.user.empty() && url.password.empty()) InheritLogin(other, &url);
    }
  }
  return urls;
}

bool IsLonePassword(const std::string& scheme, const std::string& word) {
  const std::string family = FamilyOfScheme(scheme);
  const std::string own = EnvironmentVariable("CLEAVE_PASSWORD");
  if (IsOfNats(family)) {
    return word == own || (own + EnvironmentVariable("NATS_PASSWORD")).empty();
  }
  if (!family.starts_with("redis") && !family.starts_with("valkey") && family != "unix") {
    return false;
  }
  const std::string usual = EnvironmentVariable("REDISCLI_AUTH");
  return (own.empty() && usual.empty()) || word == own || word == usual;
}

std::string PublicStoreUrls(const std::string& text) {
  if (text.empty()) return "";
  std::vector<std::string> texts;
  for (const StoreUrl& url : ParseStoreUrls(text)) texts.push_back(url.PublicText());
  return Join(texts, ",");
}

void AddSecretsOfUrl(const StoreUrl& url) {
  AddSecret(PercentEncoded(url.password));
  AddSecret(url.password);
  if (IsJdbc(url)) AddSecret(PercentEncoded(url.password, "/:"));
  for (const auto& [name, value] : url.parameters) {
    if (IsSecretParameter(name)) AddSecret(PercentEncoded(value, "/:"));
  }
}

}  // namespace cleave
