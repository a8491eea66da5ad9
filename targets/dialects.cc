// See dialects.h. Invariant: no translation weakens the TLS that a URL asks for.
#include "targets/dialects.h"

#include <algorithm>
#include <filesystem>
#include <utility>

#include "harness/base/environment.h"
#include "harness/base/format.h"
#include "harness/base/suggest.h"
#include "harness/base/text.h"
#include "targets/connect/url_parts.h"
#include "targets/mariadb/login.h"

namespace cleave {
namespace {

/// Both sides are "name" or "name=value". Without a value, `from` matches any, and `to` keeps it.
/// `from` is spelled as by Folded. If several rows set one parameter, they must agree.
/// Of several kinds of TLS, the first wins.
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
        {"connecttimeout", "connect_timeout"},
        {"applicationname", "application_name"},
        {"schema", "schema"},
        {"currentschema", "schema"},
        {"searchpath", "schema"}},
       "pgbouncer supa connectionlimit pooltimeout sockettimeout statementcachesize "
       "preparedstatementcachesize statementcachecapacity defaultqueryexecmode poolmaxconns "
       "poolminconns poolmaxconnlifetime poolmaxconnidletime pool poolsize charset encoding "
       "timezone serverversion binaryparameters uselibpqcompat preparethreshold "
       "preparedstatementcachequeries rewritebatchedinserts defaultrowfetchsize tcpkeepalive "
       "logintimeout loadbalancehosts targetservertype stringtype binarytransfer "
       "assumeminserverversion loggerlevel"},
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
       "allownativepasswords allowpublickeyretrieval maxallowedpacket binaryprefix autoreconnect "
       "allowmultiqueries cacheprepstmts prepstmtcachesize prepstmtcachesqllimit "
       "useserverprepstmts rewritebatchedstatements cacheresultsetmetadata zerodatetimebehavior "
       "uselegacydatetimecode usejdbccomplianttimezoneshift connectiontimezone tinyint1isbit "
       "charactersetresults connectioncollation tcpkeepalive"},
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
  if (plain == "1" || plain == "yes" || plain == "on") plain = "true";
  if (plain == "0" || plain == "no" || plain == "off") plain = "false";
  return row.from == Folded(name) || row.from == Format("{}={}", Folded(name), plain);
}

void SetParameterOnce(const std::string& name, const std::string& value, std::string* known) {
  const bool same_tls = name.starts_with("ssl") && TurnsTlsOn(value).has_value() &&
                        TurnsTlsOn(value) == TurnsTlsOn(*known);
  if (known->empty()) *known = value;
  if (*known == value || same_tls) return;
  throw UsageError(Format("--connect: the URL has more than one {}", name));
}

/// The client of the store refuses the other parameters that it does not know.
void TranslateParameters(const UrlDialect& dialect, bool jdbc, StoreUrl* url) {
  auto left = std::exchange(url->parameters, {});
  for (const DialectRow& row : dialect.rows) {
    if (row.only_jdbc && !jdbc) continue;
    std::erase_if(left, [&](const auto& given) {
      if (!RowMatches(row, given.first, given.second)) return false;
      const size_t equals = row.to.find('=');
      const bool same = equals == std::string::npos;
      if (row.to.empty()) return true;
      const std::string name = row.to.substr(0, equals);
      SetParameterOnce(name, same ? given.second : row.to.substr(equals + 1),
                       &url->parameters[name]);
      return true;
    });
  }
  for (const auto& [name, value] : left) {
    if ((Format(" {} ", dialect.dropped)).contains(Format(" {} ", Folded(name)))) continue;
    const bool own = name == "allow" || name == "reads";  // Cleave's, in every dialect
    if (jdbc && !own) {
      throw UsageError(Format(
          "--connect: Cleave's client does not know the parameter {}\n"
          "  remove it if it only tunes your driver; docs/connect.md has the parameters for TLS",
          name));
    }
    SetParameterOnce(name, value, &url->parameters[name]);
  }
}

void MoveParameter(const char* name, StoreUrl* url, std::string* part) {
  const auto given = url->parameters.extract(name);
  if (given) SetParameterOnce(name, given.mapped(), part);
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
    url->host = std::filesystem::absolute(Format("{}/{}", folder, std::exchange(url->path, "")));
  } else if (url->scheme.find_first_of("+:") != std::string::npos && !tls) {
    throw UsageError(Format("--connect: {}:// is not supported; name the servers", url->scheme));
  }
  url->scheme = tls ? "rediss" : "redis";
  MoveParameter("db", url, &url->path);
  MoveParameter("user", url, &url->user);
}

}  // namespace

StoreUrl InOwnDialect(StoreUrl url) {
  RequireValuesOfParameters(url);
  const std::string family = url.Family();
  for (const UrlDialect& dialect : UrlDialects()) {
    if (!std::ranges::contains(dialect.families, family)) continue;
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
