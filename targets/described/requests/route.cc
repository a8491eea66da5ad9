// See route.h.
#include "targets/described/requests/route.h"

#include <algorithm>
#include <charconv>

#include "harness/base/base64.h"
#include "harness/base/format.h"
#include "harness/base/status.h"
#include "harness/record/logins/secrets.h"
#include "harness/run/client.h"

namespace cleave {
namespace {

std::string BaseOfPaths(const StoreUrl& url, const std::string& path) {
  std::string base = "/" + PercentEncoded(url.path, "/:@!$&'()*+,;=");
  base.erase(base.find_last_not_of('/') + 1);
  // The file may have the same path already.
  const std::string own = path.substr(0, path.find('?')) + "/";
  return own.starts_with(base + "/") ? "" : base;
}

}  // namespace

std::string Route::Origin(Transport transport) const {
  std::string scheme = encrypted ? "https" : "http";
  if (transport == Transport::kLines) scheme = encrypted ? "tls" : "tcp";
  if (transport == Transport::kGrpc) scheme = encrypted ? "grpcs" : "grpc";
  return Format("{}://{}", scheme, HostAndPort(host, port));
}

uint16_t PortOfRequest(const RequestForm& form, const RequestFiller& filler) {
  if (form.port.empty()) return form.encrypted ? 443 : 80;
  const std::string digits = filler.Text(form.port);
  uint16_t port = 0;
  const char* const end = digits.data() + digits.size();
  if (std::from_chars(digits.data(), end, port).ptr == end && port != 0) return port;
  throw EnvironmentError(
      Format("\"{}\": {} has no port, but '{}'", form.field, form.title, digits));
}

std::optional<bool> SchemeEncrypts(const std::string& scheme) {
  if (scheme == "https" || scheme == "tls" || scheme == "grpcs") return true;
  if (scheme == "http" || scheme == "tcp" || scheme == "grpc") return false;
  return std::nullopt;
}

Route RouteOf(const RequestForm& form, const RequestFiller& filler) {
  Route route;
  route.host = filler.Text(form.host);
  route.port = PortOfRequest(form, filler);
  route.encrypted = form.encrypted;
  route.login = filler.Text(form.login);
  if (route.login == ":") route.login.clear();  // Both of its placeholders are empty.
  route.tls = {filler.Text(form.tls.authorities), filler.Text(form.tls.certificate),
               filler.Text(form.tls.key), form.tls.trusts_anyone, form.server_name};
  const Placeholders& node = filler.node();
  if (!node.contains(kUrlOfConnect)) return route;

  const StoreUrl url = ParseStoreUrls(node.at(kUrlOfConnect)).at(0);
  const auto file = [&](const char* name) {
    return url.parameters.contains(name) ? std::filesystem::absolute(url.Parameter(name)) : "";
  };
  route.tls.trusts_anyone = false;
  if (!file("cacert").empty()) route.tls.authorities = file("cacert");
  if (!file("cert").empty()) route.tls = {route.tls.authorities, file("cert"), file("key")};
  if (url.parameters.contains("server_name")) route.tls.server_name = url.Parameter("server_name");

  // Certificates and gateways know the server by the name in the user's URL.
  const bool own_host = route.host == url.host || route.host == node.at("ip");
  if (own_host) route.host = url.host;
  const bool of_clients =
      route.port == url.port || std::to_string(route.port) == node.at(kPortOfFile);
  const std::optional<bool> encrypts = SchemeEncrypts(url.scheme);
  route.to_url = own_host && of_clients && url.port != 0;
  if (route.to_url) {
    route.port = url.port;
    if (!form.OnlyConnects()) route.encrypted = encrypts.value_or(form.encrypted);
    if (encrypts || url.scheme.empty()) route.base = BaseOfPaths(url, form.path);
    if (!url.user.empty() && !url.password.empty())
      route.login = Format("{}:{}", url.user, url.password);
  }
  route.exposed = encrypts == true && !route.encrypted;
  return route;
}

std::map<std::string, std::string> HeadersWithLogin(const RequestForm& form, const Route& route,
                                                    const RequestFiller& filler) {
  std::map<std::string, std::string> headers = filler.Headers(form);
  if (route.login.empty()) return headers;
  AddSecret(Base64Encode(route.login));
  headers.emplace("authorization", Format("Basic {}", Base64Encode(route.login)));
  return headers;
}

bool CarriesSecret(const RequestForm& form, const Placeholders& node) {
  const auto has_secret = [](const std::string& text) { return Redact(text) != text; };
  const auto secret_header = [&](const auto& header) {
    return header.first.ends_with("authorization") || IsSecretName(header.first) ||
           has_secret(header.second);
  };
  const auto secret_value = [&](const std::string& name) {
    return IsSecretName(name) || form.from_setup.contains(name) ||
           (node.contains(name) && has_secret(node.at(name)));
  };
  return !form.login.empty() || form.hides_values ||
         has_secret(form.path + DumpJson(form.body) + DumpJson(form.lines)) ||
         std::ranges::any_of(form.headers, secret_header) ||
         std::ranges::any_of(form.needed, secret_value);
}

Status CheckSecretsStaySafe(const RequestForm& form, const Route& route, const Placeholders& node) {
  if (!route.exposed || !CarriesSecret(form, node)) return {};
  Route secure = route;
  secure.encrypted = true;
  return std::unexpected(
      Format("\"{}\" would send a secret to {} without the TLS of your URL: let it use the "
             "clients' port, or {}",
             form.field, route.Origin(form.transport), secure.Origin(form.transport)));
}

}  // namespace cleave
