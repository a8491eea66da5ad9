// See login.h.
#include "targets/mariadb/login.h"

#include <algorithm>
#include <cctype>
#include <filesystem>
#include <fstream>
#include <set>
#include <utility>

#include "harness/base/environment.h"
#include "harness/base/words.h"

namespace cleave {
namespace {

using MariadbOptions = std::map<std::string, std::string>;

std::string WithoutBlanks(std::string text) {
  text.erase(text.find_last_not_of(" \t\r") + 1);
  return text.erase(0, text.find_first_not_of(" \t"));
}

/// "VERIFY_CA" is "verify-ca".
std::string OptionSpelling(std::string word) {
  for (char& c : word) {
    c = c == '_' ? '-' : static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  }
  return word;
}

/// Removes a comment, quotes and escapes.
std::string OptionValue(std::string text) {
  constexpr std::string_view kEscapes = "ntrbs\\'\"", kMeant = "\n\t\r\b \\'\"";
  const bool quoted = text.starts_with('"') || text.starts_with('\'');
  if (!quoted) text = WithoutBlanks(text.substr(0, text.find('#')));
  std::string value;
  for (size_t i = quoted ? 1 : 0; i < text.size() && !(quoted && text[i] == text[0]); ++i) {
    const bool escape = text[i] == '\\' && kEscapes.find(text[i + 1]) != kEscapes.npos;
    value += escape ? kMeant[kEscapes.find(text[++i])] : text[i];
  }
  return value;
}

void ReadOptionLine(const std::string& line, MariadbOptions* options) {
  const size_t end = std::min(line.find_first_of("=#"), line.size());
  std::string name = OptionSpelling(WithoutBlanks(line.substr(0, end)));
  if (name.starts_with("loose-")) name.erase(0, name.find('-') + 1);
  if (line[end] == '=') {
    (*options)[name] = OptionValue(WithoutBlanks(line.substr(end + 1)));
  } else if (name.starts_with("skip-") || name.starts_with("disable-")) {
    (*options)[name.substr(name.find('-') + 1)] = "0";
  } else if (name != "password") {  // which asks for a prompt
    (*options)[name] = "1";
  }
}

/// Returns whether the file could be opened.
bool ReadOptionFile(const std::filesystem::path& file, MariadbOptions* options, int depth = 0) {
  constexpr int kDeepestInclude = 5;
  std::ifstream in(file);
  std::string group;
  for (std::string line; depth <= kDeepestInclude && std::getline(in, line);) {
    line = WithoutBlanks(line);
    const std::string argument = WithoutBlanks(line.substr(line.find(' ') + 1));
    if (line.starts_with("[")) {
      group = OptionSpelling(line.substr(1, line.find(']') - 1));
    } else if (line.starts_with("!include ")) {
      ReadOptionFile(argument, options, depth + 1);
    } else if (line.starts_with("!includedir ")) {
      std::error_code ignored;
      const std::filesystem::directory_iterator folder(argument, ignored);
      for (const auto& path : std::set<std::filesystem::path>(begin(folder), end(folder))) {
        if (path.extension() == ".cnf") ReadOptionFile(path, options, depth + 1);
      }
    } else if (group == "client" || group == "client-server" || group == "client-mariadb") {
      ReadOptionLine(line, options);
    }
  }
  return in.is_open();
}

MariadbOptions ReadOptionFiles(const StoreUrl& url) {
  MariadbOptions options = {{"password", EnvironmentVariable("MYSQL_PWD")}};
  const auto named = [&](const char* parameter) {
    const std::string file = url.Parameter(parameter);
    if (file.empty() || ReadOptionFile(file, &options)) return !file.empty();
    throw std::runtime_error("cannot read the option file " + file);
  };
  const auto below = [&](const char* variable, const char* name) {
    const std::filesystem::path folder = EnvironmentVariable(variable);
    return !folder.empty() && ReadOptionFile(folder / name, &options);
  };
  if (named("defaults-file")) return options;
  for (const char* file : {"/etc/my.cnf", "/etc/mysql/my.cnf"}) ReadOptionFile(file, &options);
  if (!below("MARIADB_HOME", "my.cnf")) below("MYSQL_HOME", "my.cnf");
  named("defaults-extra-file");
  below("HOME", ".my.cnf");
  return options;
}

/// A user who asks for TLS in MariaDB's words gets a verified certificate, unless that is refused.
MariadbLogin::Tls TlsOfOptions(MariadbOptions options) {
  using Tls = MariadbLogin::Tls;
  if (const std::string mode = OptionSpelling(options["ssl-mode"]); !mode.empty()) {
    const std::vector<std::string> modes = {"disabled", "preferred", "required", "verify-ca",
                                            "verify-identity"};
    const auto found = std::ranges::find(modes, mode);
    if (found == modes.end()) throw std::runtime_error(UnknownWord("ssl-mode", mode, modes));
    return static_cast<Tls>(found - modes.begin());
  }
  const auto off = [&](const char* name) {
    const std::string value = OptionSpelling(options[name]);
    return value == "0" || value == "off" || value == "false";
  };
  if (off("ssl")) return Tls::kDisabled;
  const bool asked =
      !(options["ssl"] + options["ssl-ca"] + options["ssl-capath"] + options["ssl-cert"]).empty();
  if (off("ssl-verify-server-cert")) return asked ? Tls::kRequired : Tls::kPreferred;
  const bool verifies = asked || !options["ssl-verify-server-cert"].empty();
  return verifies ? Tls::kVerifyIdentity : Tls::kPreferred;
}

}  // namespace

const char* MariadbLogin::Option(const std::string& name) const {
  const auto found = options.find(name);
  return found == options.end() || found->second.empty() ? nullptr : found->second.c_str();
}

MariadbLogin ReadMariadbLogin(StoreUrl& url) {
  for (const auto& [name, value] : std::exchange(url.parameters, {})) {
    url.parameters[OptionSpelling(name)] = value;
  }
  url.RequireParameters({"defaults-file", "defaults-extra-file", "user", "password", "socket",
                         "ssl", "ssl-mode", "ssl-ca", "ssl-capath", "ssl-cert", "ssl-key",
                         "ssl-crl", "ssl-verify-server-cert"});
  MariadbOptions options = ReadOptionFiles(url);
  if (url.host.empty()) url.host = options["host"];
  if (!url.host.empty()) options.erase("socket");  // also for localhost: that is another server's
  if (url.port == 0) url.port = std::strtoul(options["port"].c_str(), nullptr, 10);
  if (TlsOfOptions(url.parameters) != MariadbLogin::Tls::kPreferred) {
    for (const char* name : {"ssl", "ssl-mode", "ssl-verify-server-cert"}) options.erase(name);
  }
  for (const auto& [name, value] : url.parameters) options[name] = value;
  if (!url.user.empty()) options["user"] = url.user;
  if (!url.password.empty()) options["password"] = url.password;
  if (!url.path.empty()) options["database"] = url.path;
  url.password = options["password"];
  for (const char* name : {"ssl-ca", "ssl-cert", "ssl-key", "ssl-crl"}) {
    if (options[name].empty() || std::ifstream(options[name])) continue;
    throw std::runtime_error("cannot read the certificate or key " + options[name]);
  }
  const MariadbLogin::Tls tls = TlsOfOptions(options);
  if (tls == MariadbLogin::Tls::kVerifyCa && (options["ssl-ca"] + options["ssl-capath"]).empty()) {
    throw std::runtime_error("ssl-mode=VERIFY_CA needs a certificate in ssl-ca");
  }
  return {options, tls};
}

}  // namespace cleave
