// Each part of the URL is taken out as it is read, so that whatever is left counts as unused.
#include "targets/described/access/store_access.h"

#include <algorithm>
#include <cstdlib>
#include <utility>

#include "harness/base/environment.h"
#include "harness/base/format.h"
#include "harness/base/text.h"
#include "harness/base/words.h"
#include "harness/record/logins/secrets.h"

namespace cleave {
namespace {

struct AccessField {
  enum Kind : uint8_t { kText, kSecret, kFile, kTlsFile, kTlsName };
  const char* name;
  std::string StoreAccess::* member;
  Kind kind;
};

constexpr AccessField kAccessFields[] = {
    {"user", &StoreAccess::user, AccessField::kText},
    {"password", &StoreAccess::password, AccessField::kSecret},
    {"token", &StoreAccess::token, AccessField::kSecret},
    {"mechanism", &StoreAccess::mechanism, AccessField::kText},
    {"cacert", &StoreAccess::cacert, AccessField::kTlsFile},
    {"cert", &StoreAccess::cert, AccessField::kTlsFile},
    {"key", &StoreAccess::key, AccessField::kTlsFile},
    {"server_name", &StoreAccess::server_name, AccessField::kTlsName},
    {"config", &StoreAccess::config, AccessField::kFile},
    {"prefix", &StoreAccess::prefix, AccessField::kText}};

bool IsOfTls(const AccessField& field) { return field.kind >= AccessField::kTlsFile; }

std::vector<std::string> SourcesOf(const ConnectKey& declared, const std::string& field) {
  return declared.takes.contains(field) ? declared.takes.at(field) : std::vector<std::string>();
}

std::string UsualValue(const ConnectKey& declared, const std::string& field) {
  return AmbientValue(SourcesOf(declared, field), field);
}

/// Removes the parameters that have one of these names in any case, and returns their values.
std::vector<std::string> TakeValues(const std::vector<std::string>& names, StoreUrl* url) {
  std::vector<std::string> values;
  for (const std::string& name : names) {
    if (IsAmbient(name)) continue;
    std::erase_if(url->parameters, [&](const auto& given) {
      if (Lowercase(given.first) != Lowercase(name)) return false;
      values.push_back(given.second);
      return true;
    });
  }
  return values;
}

/// Takes a parameter that has several names. All must have the same value, and so must `value`.
void TakeValue(const std::vector<std::string>& names, StoreUrl* url, std::string* value) {
  for (const std::string& given : TakeValues(names, url)) {
    if (!value->empty() && *value != given) {
      RefuseAccess(Format("the URL has more than one {}", names.back()));
    }
    *value = given;
  }
}

void TakeFields(const ConnectKey& declared, StoreUrl* url, StoreAccess* out) {
  if (declared.takes.contains("user")) out->user = std::exchange(url->user, "");
  if (!declared.path.empty()) out->place = std::exchange(url->path, "");
  if (out->place.size() > 1 && out->place.ends_with('/')) out->place.pop_back();
  for (const AccessField& field : kAccessFields) {
    if (!declared.takes.contains(field.name)) continue;
    std::vector<std::string> names = declared.takes.at(field.name);
    names.emplace_back(field.name);
    TakeValue(names, url, &(out->*field.member));
  }
  for (const std::string& name : declared.options) {
    std::string value = AmbientValue({name});
    TakeValue({name}, url, &value);
    // Some tools tell an empty variable from an absent one.
    const bool set = name.starts_with('$') && std::getenv(name.c_str() + 1) != nullptr;
    if (set || !value.empty()) out->options[name] = value;
    if (!value.empty() && IsSecretName(name)) AddSecret(value);
  }
}

/// Without a user, a password is taken as a token. Without a password, so is a variable that may
/// hold either the user or the token.
void TakeLogin(const ConnectKey& declared, StoreUrl* url, StoreAccess* out, UnusedParts* unused) {
  const auto secret = [&]() -> std::string* {
    if (out->user.empty() && declared.takes.contains("token")) return &out->token;
    return declared.takes.contains("password") ? &out->password : nullptr;
  };
  if (std::string* own = secret(); own != nullptr && (own->empty() || *own == url->password)) {
    *own = std::exchange(url->password, "");
  }
  const std::string named = out->user;
  if (named.empty() && !out->token.empty()) return;
  const std::string usual = UsualValue(declared, "user");
  if (named.empty()) out->user = usual;

  const std::string given = EnvironmentVariable("CLEAVE_PASSWORD");
  if (std::string* own = secret(); own != nullptr && own->empty()) *own = given;
  if (secret() == nullptr && !given.empty()) unused->ignored.emplace_back("CLEAVE_PASSWORD");
  if (out->user.empty() && !out->token.empty()) return;

  if (out->password.empty()) {
    out->password = UsualValue(declared, "password");
    if (!out->password.empty() && !usual.empty() && usual != out->user) {
      RefuseAccess(
          Format("the URL names another login than {}, so it does not get the password of {}",
                 Join(SourcesOf(declared, "user")), Join(SourcesOf(declared, "password"))));
    }
  }
  // A token in the place of the user would be printed.
  if (!named.empty() && out->password.empty() && declared.takes.contains("token") &&
      declared.takes.contains("password")) {
    RefuseAccess("the URL's user has no password; if it is a token, write :TOKEN@HOST");
  }
  std::vector<std::string> tokens = SourcesOf(declared, "token");
  const std::vector<std::string> users = SourcesOf(declared, "user");
  const size_t shared = std::erase_if(
      tokens, [&](const std::string& one) { return std::ranges::contains(users, one); });
  if (out->token.empty()) out->token = AmbientValue(tokens, "token");
  if (shared == 0 || !named.empty() || usual.empty() || !out->password.empty()) return;
  if (!out->token.empty() && out->token != usual) {
    RefuseAccess(Format("{} has no password, so it is a token, and {} has another one", Join(users),
                        Join(tokens)));
  }
  out->token = std::exchange(out->user, "");
}

/// Nothing if the user has not said it.
std::optional<bool> TakeTls(const ConnectKey& declared, const StoreAccess& given, StoreUrl* url) {
  bool on = std::ranges::contains(declared.tls_schemes, url->scheme) || declared.schemes.empty() ||
            !(given.cacert + given.cert + given.key + given.server_name).empty();
  if (!declared.takes.contains("tls")) return on ? std::optional(true) : std::nullopt;
  std::vector<std::string> names = declared.takes.at("tls");
  names.insert(names.end(), {"tls", "ssl", "sslmode"});
  std::vector<std::string> values = TakeValues(names, url);
  // A certificate in a variable asks for TLS. Only http:// says as clearly that there is none.
  for (const AccessField& field : kAccessFields) {
    if (on || !values.empty() || url->scheme == "http" || !IsOfTls(field)) continue;
    on = !UsualValue(declared, field.name).empty();
  }
  if (values.empty() && !on) values = {UsualValue(declared, "tls")};
  bool off = false;
  for (const std::string& value : values) {
    if (value.empty()) continue;
    const std::optional<bool> turns = TurnsTlsOn(value);
    if (!turns) RefuseAccess(Format("{} must be true or false, and not '{}'", Join(names), value));
    (*turns ? on : off) = true;
  }
  if (on && off) RefuseAccess("the URL both asks for TLS and turns it off");
  return on || off ? std::optional(on) : std::nullopt;
}

void CompleteFields(const ConnectKey& declared, StoreAccess* out) {
  for (const AccessField& field : kAccessFields) {
    std::string& value = out->*field.member;
    if (field.kind == AccessField::kSecret && !value.empty()) AddSecret(value);
    if (field.kind == AccessField::kSecret || field.member == &StoreAccess::user) continue;
    std::vector<std::string> sources = SourcesOf(declared, field.name);
    // A tool takes the login of its settings only if it has no other.
    if (field.kind == AccessField::kFile && !(out->user + out->token + out->cert).empty()) {
      std::erase_if(sources, [](const std::string& one) { return one.starts_with('!'); });
    }
    if (value.empty() && (out->tls || !IsOfTls(field))) value = AmbientValue(sources, field.name);
    const bool file = field.kind == AccessField::kFile || field.kind == AccessField::kTlsFile;
    if (file && !value.empty()) value = ReadablePath(field.name, value);
  }
  if (!out->key.empty() && out->cert.empty()) RefuseAccess("a key needs its ?cert=FILE");
  SettingsFile config;
  if (declared.files.contains("config")) config = ReadSettingsFile(out->config);
  for (const auto& [name, sources] : declared.files) {
    out->files[name] = name == "config" ? config : ReadSettingsFile(sources, config.text);
  }
}

bool HasSecretOfAccess(const StoreAccess& access) {
  return !(access.password + access.token).empty() ||
         std::ranges::any_of(access.options, [](const auto& option) {
           return IsSecretName(option.first) && !option.second.empty();
         });
}

std::string AcceptedWords(const ConnectKey& declared) {
  std::vector<std::string> schemes = declared.schemes, parameters;
  schemes.append_range(declared.tls_schemes);
  for (const std::string& name : AccessFieldNames()) {
    if (declared.takes.contains(name)) parameters.push_back(name);
  }
  std::ranges::remove_copy_if(declared.options, std::back_inserter(parameters), IsAmbient);
  return Format("{}://, with {}{}", Join(schemes, "://, "),
                declared.path.empty() ? "no path" : Format("the {} as the path", declared.path),
                parameters.empty() ? "" : Format("\n  and these parameters: {}", Join(parameters)));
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
  if (!secure.empty() && !std::ranges::contains(secure, url.scheme)) url.scheme = secure[0];
  if (url.port == 0) url.port = declared.tls_port;
  for (const AccessField& field : kAccessFields) {
    const std::string& value = this->*field.member;
    if (IsOfTls(field) && !value.empty()) url.parameters[field.name] = value;
  }
  return url;
}

StoreAccess ReadAccess(const ConnectKey& declared, const StoreUrl& url, UnusedParts* unused) {
  RequireValuesOfParameters(url);
  StoreUrl left = url;
  StoreAccess out;
  out.scheme = url.scheme;
  TakeFields(declared, &left, &out);
  TakeLogin(declared, &left, &out, unused);
  const std::optional<bool> tls = TakeTls(declared, out, &left);
  out.tls = tls.value_or(false);
  CompleteFields(declared, &out);
  if (!tls && url.scheme.empty() && HasSecretOfAccess(out)) {
    RefuseAccess(WhySchemeIsNeeded(declared.schemes[0]));
  }
  for (const std::string& name : declared.ignores) {
    if (!TakeValues({name}, &left).empty()) unused->ignored.push_back(Format("?{}=", name));
  }

  if (!url.scheme.empty() && !declared.HasScheme(url.scheme)) {
    unused->refused.push_back(Format("the scheme {}://", url.scheme));
  }
  if (!left.user.empty()) unused->refused.emplace_back("the user");
  if (!left.password.empty()) unused->refused.emplace_back("the password");
  if (!left.path.empty()) unused->refused.emplace_back("the path");
  for (const auto& [name, value] : left.parameters) unused->refused.push_back(Format("?{}=", name));
  unused->accepted = AcceptedWords(declared);
  return out;
}

}  // namespace cleave
