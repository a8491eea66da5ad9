// See dialects.h. Invariant: no translation weakens the TLS that a URL asks for.
#include "targets/common/dialects.h"

#include <algorithm>
#include <filesystem>
#include <utility>

#include "harness/base/environment.h"
#include "harness/base/suggest.h"
#include "harness/base/text.h"
#include "targets/mariadb/login.h"

namespace cleave {
namespace {

/// Both sides are "name" or "name=value". Without a value, `from` matches any, and `to` keeps it.
/// `from` is spelled as by Folded. If several rows set one parameter, the first wins.
struct DialectRow {
  std::string from, to;
  bool only_jdbc = false;
};

struct UrlDialect {
  std::vector<std::string> families;  // the first is the own scheme
  std::vector<DialectRow> rows;
  std::string dropped;  // names, as by Folded
};

const std::vector<UrlDialect>& UrlDialects() {
  static const std::vector<UrlDialect> kDialects = {
      {{"postgresql", "postgres", "postgis"},
       {{"sslaccept=strict", "sslmode=verify-full"},
        {"sslmode=noverify", "sslmode=require"},
        {"sslmode=verifyfull", "sslmode=verify-full"},
        {"sslmode=verifyca", "sslmode=verify-ca"},
        {"sslmode", "sslmode"},
        {"sslfactory=org.postgresql.ssl.nonvalidatingfactory", "sslmode=require"},
        {"sslfactory=org.postgresql.ssl.libpqfactory", ""},
        {"sslaccept=acceptinvalidcerts", ""},
        {"ssl=true", "sslmode=verify-full", true},
        {"ssl=true", "sslmode=require"},
        {"ssl=false", ""},
        {"ssl", "sslmode"},
        {"sslrootcert", "sslrootcert"},
        {"sslcert", "sslcert"},
        {"sslkey", "sslkey"},
        {"sslpassword", "sslpassword"},
        {"gssencmode", "gssencmode"},
        {"channelbinding", "channel_binding"},
        {"options", "options"},
        {"applicationname", "application_name"},
        {"schema", "schema"},
        {"currentschema", "schema"},
        {"searchpath", "schema"}},
       "pgbouncer supa connectionlimit pooltimeout sockettimeout statementcachesize "
       "preparedstatementcachesize statementcachecapacity defaultqueryexecmode poolmaxconns "
       "poolminconns poolmaxconnlifetime poolmaxconnidletime pool poolsize charset encoding "
       "timezone serverversion binaryparameters uselibpqcompat"},
      {{"mysql", "mariadb", "mysql2"},
       {{"sslaccept=strict", "ssl-mode=VERIFY_IDENTITY"},
        {"sslmode=disable", "ssl-mode=DISABLED"},
        {"sslmode=prefer", "ssl-mode=PREFERRED"},
        {"sslmode=require", "ssl-mode=REQUIRED"},
        {"sslmode=trust", "ssl-mode=REQUIRED"},
        {"sslmode=verifyfull", "ssl-mode=VERIFY_IDENTITY"},
        {"sslmode", "ssl-mode"},
        {"tls=true", "ssl-mode=VERIFY_IDENTITY"},
        {"tls=skipverify", "ssl-mode=REQUIRED"},
        {"tls=preferred", "ssl-mode=PREFERRED"},
        {"tls=false", "ssl-mode=DISABLED"},
        {"sslverifyidentity=true", "ssl-mode=VERIFY_IDENTITY"},
        {"sslverifycert=true", "ssl-mode=VERIFY_CA"},
        {"sslaccept=acceptinvalidcerts", "ssl-mode=REQUIRED"},
        {"sslverifyservercert", "ssl-verify-server-cert"},
        {"verifyservercertificate", "ssl-verify-server-cert"},
        {"trustservercertificate=true", "ssl-verify-server-cert=0"},
        {"trustservercertificate=false", ""},
        {"requiressl=true", "ssl=1"},
        {"requiressl=false", ""},
        {"ssl", "ssl"},
        {"usessl", "ssl"},
        {"sslca", "ssl-ca"},
        {"serversslcert", "ssl-ca"},
        {"sslcert", "ssl-cert"},
        {"sslkey", "ssl-key"},
        {"socket", "socket"},
        {"unixsocket", "socket"},
        {"localsocket", "socket"},
        {"defaultsfile", "defaults-file"},
        {"readdefaultfile", "defaults-file"},
        {"schema", "schema"}},
       "charset collation encoding useunicode characterencoding parsetime loc timezone "
       "servertimezone serverversion timeout connecttimeout readtimeout writetimeout sockettimeout "
       "connectionlimit pooltimeout pool reconnect autocommit multistatements interpolateparams "
       "allownativepasswords allowpublickeyretrieval maxallowedpacket binaryprefix"},
      {{"redis", "rediss", "valkey", "valkeys", "unix"},
       {{"ssl=false", ""},
        {"tls=false", ""},
        {"ssl", "tls"},
        {"username", "user"},
        {"database", "db"},
        {"virtualhost", "db"}},
       "decoderesponses encoding charset protocol clientname healthcheckinterval timeout "
       "sockettimeout socketconnecttimeout socketkeepalive retryontimeout maxconnections "
       "dialtimeout readtimeout writetimeout poolsize maxretries family"}};
  return kDialects;
}

/// "sslMode", "ssl_mode" and "ssl-mode" are all "sslmode".
std::string Folded(std::string word) {
  std::erase_if(word, [](char c) { return c == '_' || c == '-'; });
  return Lowercase(std::move(word));
}

bool RowMatches(const DialectRow& row, const std::string& name, const std::string& value) {
  std::string plain = Folded(value);
  if (plain.empty() || plain == "1" || plain == "yes" || plain == "on") plain = "true";
  if (plain == "0" || plain == "no" || plain == "off") plain = "false";
  return row.from == Folded(name) || row.from == Folded(name) + "=" + plain;
}

bool AsksForProtection(const std::string& name) {
  const std::string folded = Folded(name);
  const auto has = [&](const char* part) { return folded.find(part) != std::string::npos; };
  // The letters also occur across two words, as in "lessLogging".
  const bool ssl = folded.starts_with("ssl") || name.find("SSL") != std::string::npos ||
                   name.find("Ssl") != std::string::npos || folded.ends_with("ssl");
  const bool tls = folded.starts_with("tls") || name.find("TLS") != std::string::npos;
  return ssl || tls || has("cert") || has("keystore") || has("truststore") ||
         has("socketfactory") || has("requireauth") || has("restrictedauth");
}

/// JDBC drivers have hundreds of parameters, and ignore those that they do not know. So does this.
void TranslateParameters(const UrlDialect& dialect, bool jdbc, StoreUrl* url) {
  auto left = std::exchange(url->parameters, {});
  for (const DialectRow& row : dialect.rows) {
    if (row.only_jdbc && !jdbc) continue;
    std::erase_if(left, [&](const auto& given) {
      if (!RowMatches(row, given.first, given.second)) return false;
      const size_t equals = row.to.find('=');
      const bool same = equals == std::string::npos;
      if (row.to.empty()) return true;
      url->parameters.emplace(row.to.substr(0, equals),
                              same ? given.second : row.to.substr(equals + 1));
      return true;
    });
  }
  for (const auto& [name, value] : left) {
    if (jdbc && AsksForProtection(name)) {
      throw UsageError("--connect: Cleave's client cannot do what the parameter " + name +
                       " asks for\n  docs/connect.md has the parameters for TLS");
    }
    const std::string word = " " + Folded(name) + " ";
    const bool own = name == "allow" || name == "reads";  // Cleave's, in every dialect
    if ((jdbc && !own) || (" " + dialect.dropped + " ").find(word) != std::string::npos) continue;
    url->parameters.emplace(name, value);
  }
}

std::string TakeParameter(const char* name, StoreUrl* url) {
  const auto parameter = url->parameters.extract(name);
  return parameter ? parameter.mapped() : "";
}

/// A socket's path becomes the host, as with libpq.
void TranslateRedisUrl(const std::string& family, StoreUrl* url) {
  const bool tls = family == "rediss" || family == "valkeys" || url->scheme.ends_with("+tls") ||
                   url->scheme.ends_with("+ssl") || url->parameters.contains("tls");
  url->parameters.erase("tls");
  if (tls) {  // Cleave always verifies.
    for (const char* name : {"ssl_cert_reqs", "ssl_check_hostname"}) url->parameters.erase(name);
  }
  if (family == "unix" || url->scheme.ends_with("+unix") || url->scheme.ends_with("+socket")) {
    const std::string folder = url->host == "localhost" ? "" : url->host;
    url->host = std::filesystem::absolute(folder + "/" + std::exchange(url->path, ""));
  } else if (url->scheme.find_first_of("+:") != std::string::npos && !tls) {
    throw UsageError("--connect: " + url->scheme + ":// is not supported; name the servers");
  }
  url->scheme = tls ? "rediss" : "redis";
  if (url->parameters.contains("db")) url->path = TakeParameter("db", url);
  if (url->parameters.contains("user")) url->user = TakeParameter("user", url);
}

}  // namespace

StoreUrl InOwnDialect(StoreUrl url) {
  const std::string family = url.Family();
  for (const UrlDialect& dialect : UrlDialects()) {
    if (std::ranges::count(dialect.families, family) == 0) continue;
    TranslateParameters(dialect, url.scheme.starts_with("jdbc:"), &url);
    if (dialect.families[0] == "redis") {
      TranslateRedisUrl(family, &url);
    } else {
      url.scheme = dialect.families[0];
    }
    // Of a search path, the first schema is the one that gets new tables.
    if (const auto schema = url.parameters.find("schema"); schema != url.parameters.end()) {
      schema->second = schema->second.substr(0, schema->second.find(','));
    }
  }
  return url;
}

uint16_t UsualPortOf(const std::string& scheme) {
  static const std::map<std::string, uint16_t> kUsual = {
      {"postgresql", 5432}, {"mysql", 3306}, {"redis", 6379}, {"http", 2379}};
  return kUsual.contains(scheme) ? kUsual.at(scheme) : 0;
}

bool LeadsToUnixSocket(StoreUrl url) {
  if (url.scheme == "mysql") {
    try {
      return ReadMariadbLogin(url).Option("socket") != nullptr || url.host.empty();
    } catch (const std::runtime_error&) {
      return false;  // The login reports it.
    }
  }
  if (url.scheme != "postgresql") return url.host.starts_with('/');
  if (!url.Parameter("hostaddr", "PGHOSTADDR").empty()) return false;
  std::string host = url.parameters.contains("host") ? url.Parameter("host") : url.host;
  if (host.empty() && !url.Parameter("service", "PGSERVICE").empty()) return false;
  if (host.empty()) host = EnvironmentVariable("PGHOST");
  return host.empty() || host.starts_with('/') || host.starts_with('@');
}

}  // namespace cleave
