// See store_url.h.
#include "harness/run/store_url.h"

#include <algorithm>
#include <cctype>
#include <charconv>

#include "harness/base/environment.h"
#include "harness/base/suggest.h"
#include "harness/run/secrets.h"

namespace cleave {
namespace {

constexpr const char* kSchemeLetters = "abcdefghijklmnopqrstuvwxyz0123456789+-.";

[[noreturn]] void RefuseUrl(const std::string& why) {
  throw UsageError("--connect: " + why +
                   "\n  a URL is scheme://user:password@host:port/database?name=value, with IPv6 "
                   "in brackets\n  in a password, write / as %2F, ? as %3F and % as %25");
}

std::string UrlEncoded(const std::string& text, std::string_view also_plain = "") {
  constexpr std::string_view kDigits = "0123456789ABCDEF", kPlain = "-._~";
  std::string encoded;
  for (const char c : text) {
    const auto byte = static_cast<unsigned char>(c);
    if (std::isalnum(byte) != 0 || kPlain.find(c) != kPlain.npos ||
        also_plain.find(c) != also_plain.npos) {
      encoded += c;
    } else {
      encoded += {'%', kDigits[byte / 16], kDigits[byte % 16]};
    }
  }
  return encoded;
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
  const size_t end = text.find_first_not_of(kSchemeLetters, at);
  return end != std::string::npos && text.compare(end, 3, "://") == 0 ? end - at : 0;
}

/// "ssl-key" names a file.
bool IsSecretParameter(const std::string& name) {
  return IsSecretName(name) && !(name.starts_with("ssl") && name.ends_with("key"));
}

void ReadUrlServer(std::string text, StoreUrl* url) {
  std::string port;
  if (text.starts_with("[")) {
    if (text.find(']') == std::string::npos) RefuseUrl("a ] is missing");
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

void ReadUrlQuery(std::string query, StoreUrl* url) {
  while (!query.empty()) {
    std::string name = std::move(query);
    query = CutUrlAt('&', &name);
    if (name.find('=') >= name.find('@')) RefuseUrl("a parameter must be name=value");
    const std::string value = PercentDecoded(CutUrlAt('=', &name));
    if (value != kRedacted) url->parameters[PercentDecoded(name)] = value;
  }
}

void ReadOneUrl(std::string text, std::vector<StoreUrl>* urls) {
  StoreUrl url;
  url.scheme = text.substr(0, SchemeAt(text, 0));
  if (!url.scheme.empty()) {
    text.erase(0, url.scheme.size() + 3);
  } else if (text.find_first_of("@/?") != std::string::npos) {
    RefuseUrl("the scheme is missing");
  }
  ReadUrlQuery(CutUrlAt('?', &text), &url);
  const std::string path = CutUrlAt('/', &text);
  if (path.find('@') != std::string::npos || path.starts_with("/")) RefuseUrl("a / is misplaced");
  url.path = PercentDecoded(path);
  if (const size_t at = text.rfind('@'); at != std::string::npos) {
    std::string user = text.substr(0, at);
    url.password = PercentDecoded(CutUrlAt(':', &user));
    if (url.password == kRedacted) url.password.clear();  // copied from a suite's page
    url.user = PercentDecoded(user);
    text.erase(0, at + 1);
  }
  do {
    std::string server = std::move(text);
    text = CutUrlAt(',', &server);
    if (server.empty() && (url.scheme.empty() || !text.empty())) RefuseUrl("a host is missing");
    ReadUrlServer(server, &urls->emplace_back(url));
  } while (!text.empty());
}

}  // namespace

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
  return (host.find(':') == std::string::npos ? host : "[" + host + "]") +
         (port == 0 ? "" : ":" + std::to_string(port));
}

std::string StoreUrl::Server() const { return HostAndPort(host, port); }

std::string StoreUrl::Text() const {
  std::string text = (scheme.empty() ? "" : scheme + "://") + UrlEncoded(user);
  if (!password.empty()) text += ":" + UrlEncoded(password);
  if (!user.empty() || !password.empty()) text += "@";
  text += HostAndPort(UrlEncoded(host, ":"), port);
  if (!path.empty()) text += "/" + UrlEncoded(path, "/");
  char separator = '?';
  for (const auto& [name, value] : parameters) {
    text += separator + UrlEncoded(name) + "=" + UrlEncoded(value, "/:");
    separator = '&';
  }
  return text;
}

std::string StoreUrl::PublicText() const {
  StoreUrl url = *this;
  url.password.clear();
  std::erase_if(url.parameters, [](const auto& entry) { return IsSecretParameter(entry.first); });
  return url.Text();
}

std::string StoreUrl::Parameter(const std::string& name, const char* variable) const {
  if (const auto given = parameters.find(name); given != parameters.end()) return given->second;
  return EnvironmentVariable(variable);
}

void StoreUrl::RequireParameters(const std::vector<std::string>& known) const {
  for (const auto& [name, value] : parameters) {
    if (std::ranges::count(known, name) > 0) continue;
    throw std::runtime_error(UnknownWord("parameter", name, known));
  }
}

std::vector<StoreUrl> ParseStoreUrls(const std::string& text) {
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
      if (!url.user.empty() || !url.password.empty()) continue;
      url.user = other.user;
      url.password = other.password;
    }
  }
  return urls;
}

std::string PublicStoreUrls(const std::string& text) {
  if (text.empty()) return "";
  std::vector<std::string> texts;
  for (const StoreUrl& url : ParseStoreUrls(text)) texts.push_back(url.PublicText());
  return Join(texts, ",");
}

void AddSecretsOfUrl(const StoreUrl& url) {
  AddSecret(UrlEncoded(url.password));
  AddSecret(url.password);
  for (const auto& [name, value] : url.parameters) {
    if (IsSecretParameter(name)) AddSecret(UrlEncoded(value, "/:"));
  }
}

}  // namespace cleave
