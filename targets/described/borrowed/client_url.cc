// See client_url.h. The host is always {ip}, so the client reaches only servers that the run has
// started. It writes without the prefixes and the checks that protect a running store.
#include "targets/described/borrowed/client_url.h"

#include <re2/re2.h>

#include <algorithm>

#include "harness/base/format.h"
#include "harness/base/split.h"
#include "harness/record/logins/secrets.h"
#include "targets/described/description.h"
#include "targets/described/description_reader.h"
#include "targets/etcd/etcd_target.h"
#include "targets/mariadb/errors.h"
#include "targets/mariadb/mariadb_target.h"
#include "targets/postgres/postgres_target.h"
#include "targets/redis/redis_target.h"

namespace cleave {
namespace {

struct LentProtocol {
  const char *scheme, *alias, *port, *example;
  TargetInfo (*lender)();
  const char *path, *code, *codes;  // two regular expressions, and the second one in words
};

/// In the order of ClientUrl::Protocol.
constexpr LentProtocol kLentProtocols[] = {
    {"postgresql", "postgres", "5432", "postgresql://USER@{ip}:{port}/DATABASE", PostgresTarget,
     ".+", "[0-9A-Z]{5}", R"(SQLSTATEs, e.g. ["XX001"])"},
    {"mysql", "mariadb", "3306", "mysql://USER@{ip}:{port}/DATABASE", MysqlTarget, ".+",
     "[1-9][0-9]{0,4}", "error numbers, e.g. [9007]"},
    {"redis", "valkey", "6379", "redis://{ip}:{port}", RunningRedisTarget, R"(\d*|\{\w+\})", ".+",
     R"(the first words of errors, e.g. ["NOLEADER"])"},
    {"etcd", "etcd", "2379", "etcd://{ip}:{port}", EtcdTarget, "", ".+",
     R"(parts of error messages, e.g. ["shard is moving"])"}};

const std::vector<std::string> kLentFlags = {"isolation", "features", "script",
                                             "wait",      "lease",    "serializable"};
const std::vector<std::string> kClientUrlParameters = {"sslmode", "sslrootcert", "sslcert",
                                                       "sslkey", "options"};

/// Placeholders are filled into each part by itself, so their values need no percent signs.
struct ClientUrlParts {
  explicit ClientUrlParts(const std::string& text) {
    static const RE2 kForm(R"((\w+)://(?:([^:@/]*)(?::([^@]*))?@)?\{ip\}(?::([1-9]\d*|\{\w+\}))?)"
                           R"((?:/([^?\s]*))?(?:\?(.+))?)");
    std::string query;
    fits = RE2::FullMatch(text, kForm, &scheme, &user, &password, &port, &path, &query);
    for (const std::string& one : SplitAt(query, '&')) {
      const size_t equals = one.find('=');
      fits = fits && equals != std::string::npos;
      parameters[one.substr(0, equals)] = one.substr(equals + 1);
    }
  }

  bool fits = false;
  std::string scheme, user, password, port, path;
  std::map<std::string, std::string> parameters;
};

/// Whether the error itself says that nobody knows what became of the operation.
bool LeavesOutcomeOpen(ClientUrl::Protocol protocol, const std::string& code) {
  if (protocol == ClientUrl::kMysql) return MariadbDisconnects(std::stoi(code));
  return protocol == ClientUrl::kPostgres && (code == "40003" || code.starts_with("08"));
}

void ReadDefiniteErrors(const JsonReader& in, ClientUrl* client) {
  const LentProtocol& protocol = kLentProtocols[client->protocol];
  const std::string what = Format("a list of {}", protocol.codes);
  const Json* list = in.Find("definite");
  if (list == nullptr) return;
  if (!list->is_array()) in.Expect("definite", what, *list);
  for (const Json& item : *list) {
    const std::string code = item.is_string()    ? item.get<std::string>()
                             : WholeNumber(item) ? std::to_string(*WholeNumber(item))
                                                 : "";
    if (!RE2::FullMatch(code, protocol.code) || code.front() == ' ' || code.back() == ' ') {
      in.Expect("definite", what, item);
    }
    if (LeavesOutcomeOpen(client->protocol, code)) {
      in.Fail(Format("\"definite\" cannot have {}: after it, a commit may have happened", code));
    }
    client->definite.push_back(code);
  }
}

}  // namespace

StoreUrl ClientUrl::On(const Placeholders& values) const {
  const ClientUrlParts parts(text);
  const auto filled = [&](const std::string& part) { return Fill(PercentDecoded(part), values); };
  StoreUrl url{kLentProtocols[protocol].scheme,
               filled(parts.user),
               filled(parts.password),
               values.at("ip"),
               0,
               filled(parts.path),
               {}};
  AddSecret(url.password);
  for (const auto& [name, value] : parts.parameters) url.parameters[name] = filled(value);
  const std::string port = parts.port.empty() ? kLentProtocols[protocol].port : filled(parts.port);
  if (!RE2::FullMatch(port, R"(([1-9]\d*))", &url.port)) {
    throw std::runtime_error(Format("the URL of \"client\" has no port, but '{}'", port));
  }
  return url;
}

TargetInfo ClientUrl::Lender() const { return kLentProtocols[protocol].lender(); }

void ReadClientUrl(const DescriptionReader& in, UserDescription* out) {
  const Json* json = in.Find("client");
  if (json == nullptr || !(json->is_string() || json->is_object())) return;
  const JsonReader fields = in.Part("client", *json);
  if (json->is_object()) fields.RequireKeys({"url", "definite"}, {"url"});
  ClientUrl& client = out->borrowed.emplace();
  client.text = json->is_object() ? fields.Text("url") : json->get<std::string>();
  const std::string scheme = client.text.substr(0, client.text.find("://"));
  const auto* const protocol = std::ranges::find_if(
      kLentProtocols, [&](const auto& one) { return scheme == one.scheme || scheme == one.alias; });
  if (protocol == std::end(kLentProtocols)) {
    std::string what = Format("{}, or one of these URLs:", kCommandExpected);
    for (const LentProtocol& one : kLentProtocols) what.append(" ").append(one.example);
    in.Expect("client", what, client.text);
  }
  client.protocol = static_cast<ClientUrl::Protocol>(protocol - kLentProtocols);
  const ClientUrlParts parts(client.text);
  if (!parts.fits || !RE2::FullMatch(parts.path, protocol->path) ||
      (parts.user.empty() && client.protocol <= ClientUrl::kMysql)) {
    in.Expect("client", Format("a URL of the form {}", protocol->example), client.text);
  }
  for (const auto& [name, value] : parts.parameters) {
    if (client.protocol != ClientUrl::kPostgres)
      in.Fail(Format("the URL of \"client\" takes no ?{}", name));
    if (std::ranges::contains(kClientUrlParameters, name)) continue;
    in.Fail(UnknownWord("parameter in the URL of \"client\"", name, kClientUrlParameters));
  }
  if (json->is_object()) ReadDefiniteErrors(fields, &client);
  const TargetInfo lender = client.Lender();
  in.Require("start",
             Format("{} (for a store that is running already, use `cleave test {} --connect URL`)",
                    kCommandExpected, lender.name));
  for (const TargetFlag& flag : lender.flags) {
    const Json* settings = in.Find("settings");
    if (std::ranges::contains(kLentFlags, flag.name) && settings && settings->contains(flag.name))
      in.Fail(
          Format("\"settings\" cannot have {}, because the client has --{}", flag.name, flag.name));
  }
  out->offers = lender.offers;
}

std::string UsualProbeOf(const ClientUrl& client) {
  const std::string port = ClientUrlParts(client.text).port;
  return "tcp://{ip}:" + (port.empty() ? kLentProtocols[client.protocol].port : port);
}

void LendClient(const ClientUrl& client, TargetInfo* info) {
  const TargetInfo lender = client.Lender();
  for (const TargetFlag& flag : lender.flags) {
    if (std::ranges::contains(kLentFlags, flag.name)) info->flags.push_back(flag);
  }
  for (const auto& [workload, variants] : lender.workload_variants) {
    if (!std::ranges::contains(info->offers, workload, &Offer::interface)) continue;
    info->workload_variants[workload] = variants;
  }
  for (const TargetFlag& flag : info->flags) info->connect.flags.push_back(flag.name);
  info->connect.why_not = [name = info->name, other = lender.name](const TargetOptions&) {
    return Format(
        "{} borrows a client, and tests only servers that Cleave starts. For a running store, use "
        "`cleave test {} --connect URL`, which keeps away from your data",
        name, other);
  };
}

}  // namespace cleave
