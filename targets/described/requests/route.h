// Decides where a request of a target file goes. The plan and the sender both ask here, so the plan
// names every address that gets a request.
#pragma once

#include <chrono>
#include <optional>
#include <string>

#include "harness/base/status.h"
#include "harness/record/logins/store_url.h"
#include "targets/described/requests/request_filler.h"

namespace cleave {

/// Among a node's placeholders: the URL of --connect, and the port that the file has in its place.
/// No file can use these names.
inline constexpr const char *kUrlOfConnect = "--connect", *kPortOfFile = "--port-of-file";

struct Route {
  std::string host;
  uint16_t port = 0;
  bool encrypted = false;
  TlsFiles tls;
  std::string base;      // comes before the request's path: "/staging"
  std::string login;     // "user:password"; "": none
  bool to_url = false;   // it leads to the URL of --connect
  bool exposed = false;  // it is not encrypted, although that URL is
  std::chrono::milliseconds timeout{0};  // which a server may be told; 0: none

  /// "https://db1:8200"
  std::string Origin(Transport transport) const;
};

/// The port of the request's URL, or the usual one of its scheme. Throws EnvironmentError.
uint16_t PortOfRequest(const RequestForm& form, const RequestFiller& filler);

/// Whether a URL of --connect asks for TLS. Nothing if its scheme does not tell.
std::optional<bool> SchemeEncrypts(const std::string& scheme);

/// A request for the node's own host and the clients' port follows the URL of --connect, if there
/// is one. Throws like PortOfRequest.
Route RouteOf(const RequestForm& form, const RequestFiller& filler);

/// The request's headers, with the route's login unless they have one of their own.
std::map<std::string, std::string> HeadersWithLogin(const RequestForm& form, const Route& route,
                                                    const RequestFiller& filler);

/// Whether the request has a login, a known secret, or a value of "setup".
bool CarriesSecret(const RequestForm& form, const Placeholders& node);

/// Whether the request may take this route.
Status CheckSecretsStaySafe(const RequestForm& form, const Route& route, const Placeholders& node);

}  // namespace cleave
