// See connected_url.h.
#include "targets/described/connected_url.h"

#include <algorithm>

#include "harness/base/format.h"
#include "targets/described/connected_file.h"
#include "targets/described/node_values.h"
#include "targets/described/running.h"

namespace cleave {
namespace {

/// The request that the URL stands for: one that writes, and if possible on {port}.
const RequestForm* RequestOfClients(const UserDescription& description) {
  const RequestForm* best = nullptr;
  std::pair<bool, bool> best_rank;
  for (const TableFunction& function : description.table) {
    const RequestForm& form = function.probe.requests()[function.writer];
    const std::pair rank(form.port == "{port}", function.name != "read");
    if (form.transport == Transport::kCommand || (best != nullptr && rank <= best_rank)) continue;
    best = &form;
    best_rank = rank;
  }
  return best;
}

/// The placeholder that gets the port of the URL.
std::string NameOfClientPort(const UserDescription& description) {
  const std::map<std::string, int>& ports = description.ports;
  if (const RequestForm* form = RequestOfClients(description)) {
    for (const auto& [name, number] : ports) {
      if (form->port == "{" + name + "}" || form->port == std::to_string(number)) return name;
    }
    return ports.contains("port") ? "" : "port";
  }
  const Command needs = description.NeedsOfClients();
  for (const auto& [name, number] : ports) {
    if (ports.contains("port") || UsesPlaceholder(needs, "port")) break;
    if (ports.size() == 1 || UsesPlaceholder(needs, name)) return name;
  }
  return "port";
}

bool ClientLearns(const UserDescription& description, const std::string& port) {
  if (description.connect.declared()) return true;
  Command words = description.NeedsOfClients();
  words.push_back(description.peer);
  for (const auto& [name, value] : description.environment) words.push_back(value);
  return UsesPlaceholder(words, port) || UsesPlaceholder(words, "url");
}

/// A command that names no server would write to the one of its own configuration.
void RequireServerInCommands(const UserDescription& description, const std::string& port) {
  for (const TableFunction& function : description.table) {
    for (const RequestForm& form : function.probe.requests()) {
      if (form.transport != Transport::kCommand) continue;
      Command words = form.command;
      for (const auto& [name, value] : description.environment) words.push_back(value);
      if (UsesPlaceholder(words, "peers")) words.push_back(description.peer);
      const bool host = UsesPlaceholder(words, "ip") || UsesPlaceholder(words, "host");
      if (UsesPlaceholder(words, "url") || (host && UsesPlaceholder(words, port))) continue;
      throw std::runtime_error("\"" + form.field + "\" gets neither {url} nor {ip} and {" + port +
                               "}, so it would use another server");
    }
  }
}

}  // namespace

Placeholders ForeseenValues(const UserDescription& description, const TargetOptions& options,
                            size_t server, const Placeholders& of_url) {
  Placeholders common = CommonValues(description, options);
  for (const auto& [name, secret] : description.from_setup) common[name] = "{" + name + "}";
  const size_t count = std::max<size_t>(server + 1, FewestNodes(description.roles));
  std::vector<NodePlace> places(count);
  for (size_t i = 0; i < count; ++i) places[i].name = Format("n{}", i + 1);
  Placeholders values =
      ValuesOfNode(description, common, std::vector(count, of_url), places, server);
  for (const auto& [name, value] : Fill(description.environment, values)) values[name] = value;
  return values;
}

Placeholders ValuesOfUrl(const UserDescription& description, const TargetOptions& options,
                         size_t server, StoreUrl* url) {
  if (url->host.empty()) throw std::runtime_error("the host is missing");
  const Placeholders all = {{"url", url->Text()},        {"host", url->host},
                            {"user", url->user},         {"prefix", options.scope + "_"},
                            {"password", url->password}, {"port", ""}};
  Placeholders values = {{"ip", url->host}};
  for (const std::string& name : ConnectPlaceholders(description)) values[name] = all.at(name);

  const std::string port = NameOfClientPort(description);
  const bool declared = description.ports.contains(port);
  const RequestForm* const form = RequestOfClients(description);
  int usual = declared ? description.PortOf(port, server) : 0;
  if (form != nullptr && form->port != "{" + port + "}") {
    const Placeholders node = ForeseenValues(description, options, server, values);
    usual = PortOfRequest(*form, RequestFiller(node, Json()));
  }
  if (form != nullptr && url->port == 0 && url->scheme.starts_with("http")) {
    // The file's port speaks the file's scheme, and no other.
    const bool encrypted = url->scheme == "https";
    if (usual == 0 || encrypted != form->encrypted) url->port = encrypted ? 443 : 80;
  }
  if (url->port == 0) url->port = usual;
  if (url->port != 0) values[port] = std::to_string(url->port);
  values[kUrlOfConnect] = url->Text();
  values[kPortOfFile] = std::to_string(usual);

  RequireServerInCommands(description, port);
  if (url->port == 0 && values.contains(port) &&
      UsesPlaceholder(description.NeedsOfClients(), port)) {
    throw std::runtime_error("the port is missing");
  }
  if (form == nullptr && declared && url->port != usual && !ClientLearns(description, port)) {
    throw std::runtime_error("\"client\" gets no {" + port + "}, so it would use another server");
  }
  return values;
}

std::vector<PlannedRequest> PlanRequests(const UserDescription& description,
                                         const TargetOptions& options) {
  std::vector<PlannedRequest> planned;
  for (size_t server = 0; server < std::max<size_t>(1, options.urls.size()); ++server) {
    StoreUrl url = options.urls.empty() ? StoreUrl() : ParseStoreUrls(options.urls[server]).front();
    if (url.host.empty()) url.host = "MACHINE";  // Its address is not known yet.
    const int of_scheme = url.scheme == "https" ? 443 : 80;
    const int named = url.port != 0 ? url.port : of_scheme;
    const Placeholders of_url = ValuesOfUrl(description, options, server, &url);
    const Placeholders node = ForeseenValues(description, options, server, of_url);
    for (const NodeProbe* probe : description.Probes()) {
      if (probe->field == "join" || probe->field == "leave") continue;
      for (const RequestForm& form : probe->requests()) {
        if (form.transport == Transport::kCommand) continue;
        Json given;
        for (const std::string& name : form.given) given[name] = "";
        const Route route = RouteOf(form, RequestFiller(node, given));
        const bool as_written = route.to_url && route.port == named;
        planned.push_back({probe, as_written ? "" : route.Origin(form.transport),
                           CheckSecretsStaySafe(form, route, node).error_or("")});
      }
    }
  }
  return planned;
}

}  // namespace cleave
