// TLS and the place must reach the clients themselves. A login may also go to "setup", which often
// trades it for a token.
#include "targets/described/access/unused_parts.h"

#include <re2/re2.h>

#include <algorithm>

#include "harness/base/format.h"
#include "harness/base/suggest.h"
#include "harness/base/text.h"
#include "targets/described/connected_file.h"
#include "targets/described/requests/route.h"
#include "targets/described/running.h"

namespace cleave {
namespace {

/// Whether the URL's value of a placeholder reaches these texts, also through a variable or a file.
bool GetsFromUrl(const UserDescription& file, Command texts, const std::string& name) {
  for (const auto& [variable, value] : file.environment) texts.push_back(value);
  for (const FileTemplate& each : file.files) {
    if (!UsesPlaceholder(texts, each.placeholder)) continue;
    texts.append_range(each.lines);
  }
  if (UsesPlaceholder(texts, "peers") || UsesPlaceholder(texts, "others")) {
    texts.push_back(file.peer);
  }
  return UsesPlaceholder(texts, name) && std::ranges::contains(ConnectPlaceholders(file), name);
}

/// What all requests of the clients take from the URL.
struct ClientReach {
  bool whole = true, tls = true, login = true, path = true;
  bool encrypted = true;  // by the file's own schemes
};

ClientReach ReachOfClients(const UserDescription& file) {
  if (file.table.empty()) {
    return {GetsFromUrl(file, file.NeedsOfClients(), "url"), false, false, false, false};
  }
  ClientReach reach;
  for (const TableFunction& function : file.table) {
    for (const RequestForm& form : function.probe.requests()) {
      const bool command = form.transport == Transport::kCommand;
      if (command && GetsFromUrl(file, form.command, "url")) continue;
      reach.whole = false;
      reach.tls &= !command;
      reach.login &= !command && form.transport != Transport::kLines;
      reach.path &= form.transport == Transport::kHttp;
      reach.encrypted &= form.encrypted;
    }
  }
  return reach;
}

/// Most schemes only name the store. By custom, those with TLS add an "s" or a further word.
bool MayAskForMore(const std::string& scheme, const std::string& store) {
  static const RE2 kMore(R"(s$|[+_]|ssl|tls|secure)"), kPlain("redis|nats|postgres|ws");
  return scheme != store && RE2::PartialMatch(scheme, kMore) && !RE2::FullMatch(scheme, kPlain);
}

}  // namespace

UnusedParts PartsThatNothingGets(const UserDescription& file, const StoreUrl& url,
                                 bool own_client) {
  UnusedParts parts;
  const ClientReach reach = ReachOfClients(file);
  if (reach.whole || own_client) return parts;
  RequireValuesOfParameters(url);
  Command all = file.NeedsOfClients();
  all.append_range(file.setup.needs);
  const auto gets = [&](const std::string& name) {
    return GetsFromUrl(file, all, name) || GetsFromUrl(file, all, "url");
  };
  const std::optional<bool> encrypts = SchemeEncrypts(url.scheme);
  const bool encrypted = reach.tls && encrypts.value_or(reach.encrypted);
  const bool has_password = !(url.password + url.Parameter("password", "CLEAVE_PASSWORD")).empty();
  const bool basic = reach.login && !url.user.empty() && has_password;
  const bool password = basic || gets("password");

  if (MayAskForMore(url.scheme, file.name) && !encrypted) {
    parts.refused.push_back(Format("the scheme {}://", url.scheme));
  }
  if (!url.user.empty() && !basic && !gets("user")) parts.refused.emplace_back("the user");
  if (!url.password.empty() && !password) parts.refused.emplace_back("the password");
  if (has_password && !password) parts.ignored.emplace_back("CLEAVE_PASSWORD");
  if (!url.path.empty() && !(reach.path && encrypts)) parts.refused.emplace_back("the path");
  for (const auto& [name, value] : url.parameters) {
    const bool tls_file =
        name == "cacert" || name == "cert" || (name == "key" && url.parameters.contains("cert"));
    if ((tls_file && encrypted) || (name == "password" && password)) continue;
    parts.refused.push_back(Format("?{}=", name));
  }

  parts.accepted = "HOST:PORT";
  if (reach.login) parts.accepted += ", a user with a password";
  if (!reach.login && gets("user")) parts.accepted += ", a user";
  if (!reach.login && gets("password")) parts.accepted += ", a password";
  if (reach.path) parts.accepted += ", a path after http:// or https://";
  if (reach.tls) parts.accepted += ", and https://, grpcs:// or tls:// with ?cacert=&cert=&key=";
  if (!reach.tls) parts.accepted += "\n  a client that gets {url} can take more";
  return parts;
}

}  // namespace cleave
