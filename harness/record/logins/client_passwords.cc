// An option such as -p is a port for one program, and a password for another. So a table says what
// each client means by it.
#include "harness/record/logins/client_passwords.h"

#include <algorithm>
#include <optional>
#include <span>
#include <sstream>

#include "harness/base/format.h"
#include "harness/record/logins/secrets.h"

namespace cleave {
namespace {

struct PasswordOption {
  enum Form : uint8_t {
    kPlain,
    kAttached,  // only as in -pSECRET, because the option alone asks for the password
    kLogin,     // USER:SECRET
    kHeader,    // NAME: VALUE
    kBody,      // JSON
    kFourth,    // the fourth word after this one
  };

  std::string_view program;  // the beginning of its name
  std::vector<std::string_view> names;
  Form form = kPlain;
};

const std::vector<PasswordOption>& PasswordOptions() {
  using enum PasswordOption::Form;
  static const std::vector<PasswordOption> kOptions = {
      {"mysql", {"-p"}, kAttached},
      {"maria", {"-p"}, kAttached},
      {"redis-", {"-a"}},
      {"valkey-", {"-a"}},
      {"mongo", {"-p"}},
      {"cqlsh", {"-p"}},
      {"nodetool", {"-pw"}},
      {"rabbitmqadmin", {"-p"}},
      {"ldap", {"-w"}},
      {"etcdctl", {"--user"}, kLogin},
      {"zkCli", {"digest"}, kLogin},
      {"mc", {"set"}, kFourth},
      {"curl", {"-u", "--user", "-U", "--proxy-user"}, kLogin},
      {"curl", {"--oauth2-bearer", "-b"}},
      {"curl", {"-H", "--header", "--proxy-header"}, kHeader},
      {"grpcurl", {"-H", "-rpc-header"}, kHeader},
      {"curl", {"-d", "--data", "--data-raw", "--data-binary", "--json"}, kBody}};
  return kOptions;
}

/// The value of the option, if the first word is that option.
std::optional<std::string> ValueOfOption(std::span<const std::string> words, std::string_view name,
                                         const PasswordOption& option) {
  const std::string& word = words.front();
  const bool is_short = name.size() == 2;
  // These switches of curl take no value, so another option can follow them, as in -su.
  const size_t letter = option.program == "curl" ? word.find_first_not_of("sSfkLivgGN", 1) : 1;
  const bool has_letter =
      is_short && word.starts_with('-') && letter < word.size() && word[letter] == name[1];
  if (has_letter && letter + 1 < word.size()) return word.substr(letter + 1);
  if (word.starts_with(Format("{}=", name))) return word.substr(name.size() + 1);
  const size_t distance = option.form == PasswordOption::kFourth ? 4 : 1;
  if (option.form == PasswordOption::kAttached || distance >= words.size()) return std::nullopt;
  return has_letter || word == name ? std::optional(words[distance]) : std::nullopt;
}

std::string SecretOfHeader(const std::string& header) {
  std::string name, first, second;
  std::istringstream in(header);
  std::getline(in, name, ':') >> first >> second;
  if (name.ends_with("uthorization")) return second.empty() ? first : second;
  if (!IsSecretName(name) || first.empty()) return "";
  return header.substr(header.find(first, name.size()));
}

void AddSecretsOfBody(const Json& body, bool secret, std::vector<std::string>* found) {
  if (secret && body.is_string()) found->push_back(body);
  if (!body.is_structured()) return;
  for (const auto& [name, member] : body.items())
    AddSecretsOfBody(member, IsSecretName(name), found);
}

void AddSecretsOfOption(const std::string& value, PasswordOption::Form form,
                        std::vector<std::string>* found) {
  if (form == PasswordOption::kBody) return AddSecretsOfBody(TryParseJson(value), false, found);
  if (form == PasswordOption::kHeader) return found->push_back(SecretOfHeader(value));
  if (form != PasswordOption::kLogin) return found->push_back(value);
  const size_t colon = value.find(':');
  if (colon == std::string::npos) return;
  // A user without a password is a token.
  found->push_back(colon + 1 < value.size() ? value.substr(colon + 1) : value.substr(0, colon));
}

/// The words of a command, without their quotes and as the line spells them.
struct SpelledCommand {
  std::vector<std::string> words, spellings;
};

/// Unlike a shell, it refuses nothing and expands nothing.
std::vector<SpelledCommand> SpelledCommands(const std::string& line) {
  constexpr std::string_view kEnds = ";|&()`\n", kBlanks = " \t\r";
  std::vector<SpelledCommand> commands(1);
  for (size_t at = 0; at < line.size(); ++at) {
    const size_t begin = at;
    std::string word;
    for (char quote = 0; at < line.size(); ++at) {
      const char c = line[at];
      if (quote == 0 && (kEnds.contains(c) || kBlanks.contains(c))) break;
      if (c == '\\' && quote != '\'' && at + 1 < line.size()) {
        if (line[++at] != '\n') word += line[at];
      } else if (c == quote || (quote == 0 && (c == '"' || c == '\''))) {
        quote = quote == 0 ? c : '\0';
      } else {
        word += c;
      }
    }
    if (!word.empty()) {
      commands.back().words.push_back(std::move(word));
      commands.back().spellings.push_back(line.substr(begin, at - begin));
    }
    if (kEnds.contains(line[at])) commands.emplace_back();
  }
  return commands;
}

}  // namespace

std::vector<std::string> PasswordsOfClients(const std::vector<std::string>& words) {
  std::vector<std::string> found;
  for (const PasswordOption& option : PasswordOptions()) {
    const auto is_client = [&option](std::string_view word) {
      word.remove_prefix(word.rfind('/') + 1);
      return word.starts_with(option.program) && !word.contains(':');
    };
    for (auto at = std::ranges::find_if(words, is_client); at != words.end(); ++at) {
      for (const std::string_view name : option.names) {
        const std::optional<std::string> value = ValueOfOption({at, words.end()}, name, option);
        if (value) AddSecretsOfOption(*value, option.form, &found);
      }
    }
  }
  std::erase(found, "");
  return found;
}

std::vector<std::string> PasswordsOfClients(const std::string& line) {
  std::vector<std::string> found;
  if (!line.contains(' ')) return found;
  for (const auto& [words, spellings] : SpelledCommands(line)) {
    const size_t first = found.size();
    found.append_range(PasswordsOfClients(words));
    for (const std::string& word : words) found.append_range(PasswordsOfClients(word));
    // Backslashes or quotes within a password give it another spelling in the line.
    for (size_t i = first, end = found.size(); i < end; ++i) {
      for (size_t w = 0; w < words.size(); ++w) {
        if (words[w].contains(found[i]) && !spellings[w].contains(found[i]))
          found.push_back(spellings[w]);
      }
    }
  }
  return found;
}

}  // namespace cleave
