// Turns a URL of --connect into the placeholders of a target file.
#pragma once

#include <string>
#include <vector>

#include "targets/described/description.h"
#include "targets/described/requests/route.h"

namespace cleave {

/// The placeholders that the URL of this server replaces, which counts from 0. Gives the URL a port
/// if it has none. Throws std::runtime_error if the clients would not reach that server.
Placeholders ValuesOfUrl(const UserDescription& description, const TargetOptions& options,
                         size_t server, StoreUrl* url);

/// All placeholders of a server, as far as they are known before the run.
Placeholders ForeseenValues(const UserDescription& description, const TargetOptions& options,
                            size_t server, const Placeholders& of_url);

struct PlannedRequest {
  const NodeProbe* probe;
  std::string origin;   // "": it goes to the URL as the user has written it
  std::string refusal;  // see CheckSecretsStaySafe
};

/// Where each request of the file will go for each of TargetOptions::urls. Connects to nothing.
/// Throws like ValuesOfUrl.
std::vector<PlannedRequest> PlanRequests(const UserDescription& description,
                                         const TargetOptions& options);

}  // namespace cleave
