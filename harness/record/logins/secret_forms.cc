// Recognises secrets by their names and by the text around them: see secrets.h.
#include <algorithm>
#include <cctype>

#include "harness/record/logins/client_passwords.h"
#include "harness/record/logins/pasted_forms.h"
#include "harness/record/logins/secrets.h"
#include "harness/record/logins/store_url.h"

namespace cleave {
namespace {

bool InSecretName(char c) {
  return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '_' || c == '-';
}

/// The word or the quoted text that begins at `at`.
std::string SecretAt(const std::string& text, size_t at) {
  if (at >= text.size()) return "";
  if (text[at] == '"') return text.substr(at + 1, text.find('"', at + 1) - at - 1);
  if (text[at] == '\'') {
    size_t end = at;
    ReadLibpqValue(text, &end);  // A backslash may escape a quote.
    return text.substr(at + 1, end - at - 2);
  }
  return text.substr(at, text.find_first_of(" \t\n&;'\"", at) - at);
}

/// The password of the URL whose authority begins at `at`. A user of HTTP without one is a token.
std::string SecretOfUrl(const std::string& scheme, const std::string& text, size_t at) {
  const std::string authority = text.substr(at, text.find_first_of("/ \t\n\"", at) - at);
  const size_t host = authority.rfind('@'), colon = authority.find(':');
  if (host == std::string::npos) return "";
  if (colon < host) return authority.substr(colon + 1, host - colon - 1);
  const std::string word = authority.substr(0, host);
  if (text.find("password=", at) != std::string::npos && !scheme.starts_with("http")) return "";
  return scheme.starts_with("http") || IsLonePassword(scheme, PercentDecoded(word)) ? word : "";
}

}  // namespace

bool IsSecretName(std::string name) {
  for (char& c : name)
    c = c == '-' ? '_' : static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  name.erase(name.find_last_not_of("0123456789_") + 1);
  if (name == "pwd" || name.ends_with("bypass") || name.ends_with("_file")) return false;
  for (const char* part : {"passw", "passphrase", "secret", "credential"}) {
    if (name.contains(part)) return true;
  }
  for (const char* end :
       {"pass", "pwd", "_pw", "token", "auth", "cookie", "_key", "apikey", "accesskey"}) {
    if (name.ends_with(end)) return true;
  }
  return false;
}

std::vector<std::string> SecretsIn(const std::string& text) {
  std::vector<std::string> found = PasswordsOfClients(text);
  found.push_back(PasswordOfGoDsn(text));
  for (size_t begin = 0, end = 0; begin < text.size(); begin = ++end) {
    while (end < text.size() && InSecretName(text[end])) ++end;
    if (end == text.size()) break;
    const std::string name = text.substr(begin, end - begin);
    const bool option = name.starts_with("-") && text[end] == ' ' && text[end + 1] != '-';
    if (text.compare(end, 3, "://") == 0) {
      found.push_back(SecretOfUrl(name, text, end + 3));
    } else if (name == "Bearer" || ((option || text[end] == '=') && IsSecretName(name))) {
      found.push_back(SecretAt(text, end + 1));
    } else if (text.compare(end, 2, " =") == 0 && name == "password") {  // libpq allows the blanks
      found.push_back(SecretAt(text, text.find_first_not_of(' ', end + 2)));
    }
  }
  std::erase(found, "");
  return found;
}

std::string WithoutSecrets(std::string text) {
  const std::string hidden = kRedacted;
  std::vector<std::string> secrets = SecretsIn(text);
  // One secret may contain another.
  std::ranges::sort(secrets, std::ranges::greater(), &std::string::size);
  for (const std::string& secret : secrets) {
    for (size_t at = 0; (at = text.find(secret, at)) != std::string::npos; at += hidden.size()) {
      text.replace(at, secret.size(), hidden);
    }
  }
  return text;
}

}  // namespace cleave
