// Each part of the URL is taken out as it is read, so that whatever is left counts as unused.
#include "targets/common/access/store_access.h"

#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <utility>

#include "harness/base/environment.h"
#include "harness/base/read_file.h"
#include "harness/base/suggest.h"
#include "harness/base/text.h"
#include "harness/base/words.h"
#include "harness/run/logins/secrets.h"

namespace cleave {
namespace {

struct AccessField {
  enum Kind : uint8_t { kText, kSecret, kFile, kTlsFile };
  const char* name;
  std::string StoreAccess::* member;
  Kind kind;
};

constexpr AccessField kAccessFields[] = {{"user", &StoreAccess::user, AccessField::kText},
                                         {"password", &StoreAccess::password, AccessField::kSecret},
                                         {"token", &StoreAccess::token, AccessField::kSecret},
                                         {"mechanism", &StoreAccess::mechanism, AccessField::kText},
                                         {"cacert", &StoreAccess::cacert, AccessField::kTlsFile},
                                         {"cert", &StoreAccess::cert, AccessField::kTlsFile},
                                         {"key", &StoreAccess::key, AccessField::kTlsFile},
                                         {"config", &StoreAccess::config, AccessField::kFile},
                                         {"prefix", &StoreAccess::prefix, AccessField::kText}};

[[noreturn]] void RefuseAccess(const std::string& why) { throw UsageError("--connect: " + why); }

bool IsAmbient(const std::string& source) { return source.find_first_of("$~<") == 0; }

/// A shell expands no ~ inside a URL.
std::string PathOfUser(const std::string& path) {
  if (path.starts_with("~/")) return EnvironmentVariable("HOME") + path.substr(1);
  return std::filesystem::absolute(path);
}

std::string ReadablePath(const std::string& what, const std::string& given) {
  std::string path = PathOfUser(given);
  if (access(path.c_str(), R_OK) == 0 && std::filesystem::is_regular_file(path)) return path;
  RefuseAccess("cannot read the file " + path + " (" + what + ")");
}

/// The first value that a variable or a file in the user's home has.
std::string AmbientValue(const std::vector<std::string>& sources) {
  for (std::string source : sources) {
    const bool content = source.starts_with('<');
    source.erase(0, content ? 1 : 0);
    std::string value;
    if (source.starts_with('$')) value = EnvironmentVariable(source.c_str() + 1);
    if (source.starts_with('~') && access(PathOfUser(source).c_str(), F_OK) == 0) value = source;
    if (value.empty()) continue;
    if (!content) return value;
    value = ContentOfFile(ReadablePath(source, value));
    return value.erase(value.find_last_not_of(" \r\n") + 1);
  }
  return "";
}

/// Removes the parameters that have one of these names in any case, and returns their values.
std::vector<std::string> TakeValues(const std::vector<std::string>& names, StoreUrl* url) {
  std::vector<std::string> values;
  for (const std::string& name : names) {
    std::erase_if(url->parameters, [&](const auto& given) {
      if (Lowercase(given.first) != Lowercase(name)) return false;
      values.push_back(given.second);
      return true;
    });
  }
  return values;
}

void TakeFields(const ConnectKey& declared, StoreUrl* url, StoreAccess* out) {
  if (declared.takes.contains("user")) out->user = std::exchange(url->user, "");
  if (!declared.path.empty()) out->place = std::exchange(url->path, "");
  if (out->place.size() > 1 && out->place.ends_with('/')) out->place.pop_back();
  for (const AccessField& field : kAccessFields) {
    if (!declared.takes.contains(field.name)) continue;
    std::vector<std::string> names = declared.takes.at(field.name);
    names.emplace_back(field.name);
    std::string& value = out->*field.member;
    for (const std::string& given : TakeValues(names, url)) {
      // This is what an unset variable of the shell leaves.
      if (given.empty()) RefuseAccess("the URL's " + names.back() + " is empty");
      if (!value.empty() && value != given)
        RefuseAccess("the URL has more than one " + names.back());
      value = given;
    }
  }
  for (const std::string& name : declared.options) {
    for (const std::string& given : TakeValues({name}, url)) out->options[name] = given;
    if (std::string value = AmbientValue({name}); !value.empty()) out->options[name] = value;
  }
}

/// A password without a user is a token.
void TakePassword(const ConnectKey& declared, StoreUrl* url, StoreAccess* out,
                  UnusedParts* unused) {
  const bool token = out->user.empty() && declared.takes.contains("token");
  const std::string usual = EnvironmentVariable("CLEAVE_PASSWORD");
  if (!token && !declared.takes.contains("password")) {
    if (!usual.empty()) unused->ignored.emplace_back("CLEAVE_PASSWORD");
    return;
  }
  std::string& secret = token ? out->token : out->password;
  if (secret.empty() || secret == url->password) secret = std::exchange(url->password, "");
  if (secret.empty()) secret = usual;
}

bool TakeTls(const ConnectKey& declared, const StoreAccess& given, StoreUrl* url) {
  bool on = std::ranges::count(declared.tls_schemes, url->scheme) > 0 || declared.schemes.empty() ||
            !(given.cacert + given.cert + given.key).empty();
  if (!declared.takes.contains("tls")) return on;
  std::vector<std::string> names = declared.takes.at("tls");
  names.insert(names.end(), {"tls", "ssl", "sslmode"});
  std::vector<std::string> values = TakeValues(names, url);
  const std::string usual = AmbientValue(names);
  if (values.empty() && !on && !usual.empty()) values = {usual};
  bool off = false;
  for (const std::string& value : values) {
    const std::optional<bool> turns = TurnsTlsOn(value);
    if (!turns) RefuseAccess("TLS must be true or false, and not '" + value + "'");
    (*turns ? on : off) = true;
  }
  if (on && off) RefuseAccess("the URL both asks for TLS and turns it off");
  return on;
}

void CompleteFields(const ConnectKey& declared, StoreAccess* out) {
  for (const AccessField& field : kAccessFields) {
    if (!declared.takes.contains(field.name)) continue;
    std::string& value = out->*field.member;
    // As for the stores' own tools, a variable with a certificate does not ask for TLS.
    const bool wanted = field.kind != AccessField::kTlsFile || out->tls;
    if (value.empty() && wanted) value = AmbientValue(declared.takes.at(field.name));
    if (value.empty() || field.kind == AccessField::kText) continue;
    if (field.kind == AccessField::kSecret) {
      AddSecret(value);
    } else {
      value = ReadablePath(field.name, value);
    }
  }
  for (const auto& [name, value] : out->options) {
    if (IsSecretName(name)) AddSecret(value);
  }
  if (!out->key.empty() && out->cert.empty()) RefuseAccess("a key needs its ?cert=FILE");
}

std::string AcceptedWords(const ConnectKey& declared) {
  std::vector<std::string> schemes = declared.schemes, parameters;
  schemes.insert(schemes.end(), declared.tls_schemes.begin(), declared.tls_schemes.end());
  for (const std::string& name : AccessFieldNames()) {
    if (declared.takes.contains(name)) parameters.push_back(name);
  }
  std::ranges::remove_copy_if(declared.options, std::back_inserter(parameters), IsAmbient);
  return Join(schemes, "://, ") + "://, with " +
         (declared.path.empty() ? "no path" : "the " + declared.path + " as the path") +
         (parameters.empty() ? "" : "\n  and these parameters: " + Join(parameters));
}

}  // namespace

std::vector<std::string> AccessFieldNames() {
  std::vector<std::string> names = {"tls"};
  for (const AccessField& field : kAccessFields) names.emplace_back(field.name);
  return names;
}

std::map<std::string, std::string> StoreAccess::Variables() const {
  std::map<std::string, std::string> all = {{"SCHEME", scheme},
                                            {"TLS", tls ? "1" : ""},
                                            {"PLACE", place},
                                            {"OPTIONS", DumpJson(Json(options))}};
  for (const AccessField& field : kAccessFields) all[Uppercase(field.name)] = this->*field.member;
  return all;
}

StoreUrl StoreAccess::AppliedTo(StoreUrl url, const ConnectKey& declared) const {
  url.user = user;
  url.password = password;
  if (!tls) return url;
  const std::vector<std::string>& secure = declared.tls_schemes;
  if (!secure.empty() && std::ranges::count(secure, url.scheme) == 0) url.scheme = secure[0];
  if (url.port == 0) url.port = declared.tls_port;
  for (const AccessField& field : kAccessFields) {
    const std::string& file = this->*field.member;
    if (field.kind == AccessField::kTlsFile && !file.empty()) url.parameters[field.name] = file;
  }
  return url;
}

StoreAccess ReadAccess(const ConnectKey& declared, const StoreUrl& url, UnusedParts* unused) {
  StoreUrl left = url;
  StoreAccess out;
  out.scheme = url.scheme;
  TakeFields(declared, &left, &out);
  TakePassword(declared, &left, &out, unused);
  out.tls = TakeTls(declared, out, &left);
  CompleteFields(declared, &out);

  if (!url.scheme.empty() && !declared.HasScheme(url.scheme)) {
    unused->refused.push_back("the scheme " + url.scheme + "://");
  }
  if (!left.user.empty()) unused->refused.emplace_back("the user");
  if (!left.password.empty()) unused->refused.emplace_back("the password");
  if (!left.path.empty()) unused->refused.emplace_back("the path");
  for (const auto& [name, value] : left.parameters) unused->AddParameter(name, value);
  unused->accepted = AcceptedWords(declared);
  return out;
}

}  // namespace cleave
