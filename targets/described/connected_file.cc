// See connected_file.h.
#include "targets/described/connected_file.h"

#include <algorithm>

#include "harness/base/format.h"
#include "harness/base/status.h"
#include "targets/described/prefixed_client.h"
#include "targets/described/running.h"
#include "targets/described/start_fields.h"

namespace cleave {
namespace {

bool HasPrefixOfRun(const UserDescription& description) {
  return std::ranges::contains(ConnectPlaceholders(description), "prefix");
}

/// Whether the command learns the run's prefix, by an argument or by a variable.
bool CommandGetsPrefix(const UserDescription& description, Command command) {
  for (const auto& [name, value] : description.environment) command.push_back(value);
  return UsesPlaceholder(command, "prefix");
}

/// Each request must send it, except one that only fetches values for a later one.
bool ProbeSendsPrefix(const UserDescription& description, const NodeProbe& probe) {
  const auto& variables = description.environment;
  const auto has_prefix = [&](const std::string& name) {
    if (!variables.contains(name)) return name == "prefix";
    return UsesPlaceholder({variables.at(name)}, "prefix");
  };
  const auto scoped = [&](const RequestForm& form) {
    return (form.method == "GET" && !form.values.empty()) ||
           std::ranges::any_of(form.sent, has_prefix);
  };
  return UsesPlaceholder(probe.sends, "prefix") && std::ranges::all_of(probe.requests(), scoped);
}

bool CleanupGetsPrefix(const UserDescription& description) {
  const NodeProbe& cleanup = description.cleanup;
  if (!HasPrefixOfRun(description)) return false;
  return cleanup.forms ? ProbeSendsPrefix(description, cleanup)
                       : CommandGetsPrefix(description, cleanup.command);
}

}  // namespace

bool UsesPlaceholder(const Command& texts, const std::string& name) {
  return std::ranges::any_of(texts, [&](const std::string& word) {
    return std::ranges::contains(PlaceholdersIn(word), name);
  });
}

bool ClientGetsPrefix(const UserDescription& description, const std::string& interface) {
  if (!HasPrefixOfRun(description)) return false;
  if (!description.table.empty()) return TableGetsPrefix(description.table, interface);
  if (!description.connect.data.empty()) return true;  // as CLEAVE_RUN_PREFIX
  return CommandGetsPrefix(description, description.NeedsOfClients());
}

UserDescription ForRunningStore(UserDescription description, const std::string& interface) {
  if (std::ranges::contains(description.table, interface, &TableFunction::type)) {
    std::erase_if(description.table, [&](const auto& one) { return one.type != interface; });
  }
  description.dump = description.up = description.stop = NodeProbe();
  description.start_in_order.reset();
  if (!description.connect.data.empty()) {
    description.setup = description.cleanup = description.ready = NodeProbe();
  }
  if (description.connect.LeavesOut("leader")) description.leader = {};
  if (description.connect.LeavesOut("groups")) description.groups = {};
  if (description.start.empty()) return description;
  // It may form the cluster.
  if (!ProbeSendsPrefix(description, description.setup)) description.setup = {};
  description.start = description.replace = description.check = Command();
  description.version = description.after_start = {};
  for (NodeProbe* probe : {&description.ready, &description.leader}) {
    const Command& needs = probe->needs;
    const bool lacks_value = description.setup.empty() && !SetupValueIn(description, needs).empty();
    if (UsesPlaceholder(needs, "data") || UsesPlaceholder(needs, "logs") || lacks_value)
      *probe = {};
  }
  return description;
}

std::string PasswordAsArgument(const UserDescription& description, const StoreUrl& url) {
  if (url.Text() == url.PublicText()) return "";
  std::vector<std::pair<std::string, Command>> commands = {{"client", description.client}};
  for (const NodeProbe* probe : description.Probes()) {
    commands.emplace_back(probe->field, probe->command);
    for (const RequestForm& form : probe->requests())
      commands.emplace_back(form.field, form.command);
  }
  for (const auto& [field, command] : commands) {
    for (const std::string name : {"url", "password"}) {
      if (UsesPlaceholder(command, name)) return '"' + field + "\" gets {" + name + "}";
    }
  }
  return "";
}

Status CheckSparesUserData(const UserDescription& description, const std::string& interface) {
  if (!description.connect.refusal.empty()) {
    return std::unexpected(
        Format("{} tests no running store: {}", description.name, description.connect.refusal));
  }
  if (description.localhost || description.private_files) {
    const char* const key = description.localhost ? "localhost" : "private_files";
    return std::unexpected(
        Format("{} has \"{}\": true, which is only for nodes that Cleave starts on this machine. "
               "Remove the key to use --connect",
               description.name, key));
  }
  const UserDescription running = ForRunningStore(description, interface);
  if (!description.connect.data.empty() &&
      (ClientGetsPrefix(description, interface) || CanPrefixKeys(interface))) {
    return {};
  }
  Command used = running.NeedsOfClients();
  for (const auto& [name, value] : running.environment) used.push_back(value);
  if (const std::string name = SetupValueIn(running, used);
      !name.empty() && running.setup.empty()) {
    return std::unexpected(description.name + " cannot test a running store: its client needs {" +
                           name + "} from \"setup\", which runs there only if it gets {prefix}");
  }
  const std::string refused =
      Format("{} could touch your data in a running store: ", description.name);
  if (!description.cleanup.empty() && !CleanupGetsPrefix(description)) {
    return std::unexpected(refused + "\"cleanup\" does not get {prefix}");
  }
  if (ClientGetsPrefix(description, interface)) return {};
  if (!description.setup.empty() && running.setup.empty()) {
    return std::unexpected(refused + "neither \"setup\" nor \"client\" gets {prefix}");
  }
  if (CanPrefixKeys(interface)) return {};
  return std::unexpected(refused + "\"client\" chooses the keys of the data type " + interface +
                         ", and does not get {prefix}");
}

}  // namespace cleave
