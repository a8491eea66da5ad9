// See option_files.h.
#include "targets/mariadb/option_files.h"

#include <unistd.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <filesystem>
#include <set>
#include <sstream>

#include "harness/base/environment.h"
#include "harness/base/format.h"
#include "harness/base/user_text.h"

namespace cleave {
namespace {

/// These change neither the account, nor the server, nor what protects the login.
constexpr std::string_view kHarmlessOptions =
    " abort-source-on-error auto-rehash auto-vertical-output batch beep binary-as-hex binary-mode "
    "character-sets-dir column-names column-type-info comments compress compression-algorithms "
    "connect-expired-password connect-timeout debug-check debug-info default-auth "
    "default-character-set delimiter force get-server-public-key histignore html i-am-a-dummy "
    "ignore-spaces init-command line-numbers local-infile max-allowed-packet max-join-size "
    "named-commands net-buffer-length pager plugin-dir print-query-on-error progress-reports "
    "prompt protocol quick quick-max-column-width raw reconnect safe-updates sandbox secure-auth "
    "select-limit show-warnings sigint-ignore silent table tee unbuffered verbose vertical wait "
    "xml ";

std::string WithoutBlanks(std::string text) {
  text.erase(text.find_last_not_of(" \t\r") + 1);
  return text.erase(0, text.find_first_not_of(" \t"));
}

/// Removes a comment, quotes and escapes.
std::string OptionValue(std::string text) {
  constexpr std::string_view kEscapes = "ntrbs\\'\"", kMeant = "\n\t\r\b \\'\"";
  const bool quoted = text.starts_with('"') || text.starts_with('\'');
  if (!quoted) text = WithoutBlanks(text.substr(0, text.find('#')));
  std::string value;
  size_t i = quoted ? 1 : 0;
  for (; i < text.size() && !(quoted && text[i] == text[0]); ++i) {
    const bool escape = text[i] == '\\' && kEscapes.contains(text[i + 1]);
    value += escape ? kMeant[kEscapes.find(text[++i])] : text[i];
  }
  if (quoted && i >= text.size()) throw std::runtime_error("a quote is not closed");
  return value;
}

bool CutOptionPrefix(std::string* name, std::initializer_list<const char*> prefixes) {
  const auto begins = [&](const char* prefix) { return name->starts_with(prefix); };
  if (std::ranges::none_of(prefixes, begins)) return false;
  name->erase(0, name->find('-') + 1);
  return true;
}

/// Adds the line to the options of its group.
void ReadOptionLine(const std::string& line, MariadbOptions* group) {
  const size_t end = std::min(line.find_first_of("=#"), line.size());
  const bool has_value = line[end] == '=';
  std::string name = OptionSpelling(WithoutBlanks(line.substr(0, end)));
  const bool loose = CutOptionPrefix(&name, {"loose-"});
  const bool off = !has_value && CutOptionPrefix(&name, {"skip-", "disable-", "no-"});
  CutOptionPrefix(&name, {"enable-"});
  const bool place = name == "host" || name == "port" || name == "database";
  if (!place && !std::ranges::contains(MariadbLoginOptions(), name)) {
    if (loose || kHarmlessOptions.contains(Format(" {} ", name))) return;
    // A word on a line of its own may be a password.
    throw std::runtime_error(Format("Cleave cannot honour {}", has_value ? name : "this option"));
  }
  if (!has_value && name == "password") return;  // which asks for a prompt
  std::string value = off ? "0" : "1";
  if (has_value) value = OptionValue(WithoutBlanks(line.substr(end + 1)));
  if (value.empty() && name.starts_with("ssl"))
    throw std::runtime_error(Format("{} is empty", name));
  if (group->emplace(name, value).first->second == value) return;
  throw std::runtime_error(Format("{} has two values", name));
}

bool IsGroupOfClients(const std::string& group) {
  const std::string suffix = OptionSpelling(EnvironmentVariable("MYSQL_GROUP_SUFFIX"));
  return std::ranges::any_of(
      std::array{"client", "client-server", "client-mariadb", "mysql", "mariadb-client"},
      [&](const char* name) { return group == name || group == name + suffix; });
}

struct OptionFileReader {
  void Read(const std::filesystem::path& file, int depth = 0) {
    constexpr int kDeepestInclude = 10;
    if (depth > kDeepestInclude) throw std::runtime_error("the includes form a circle");
    std::istringstream in(ReadUserText(file));
    std::string group;
    MariadbOptions of_group;
    int number = 0;
    for (std::string line; std::getline(in, line);) {
      ++number;
      try {
        ReadLine(WithoutBlanks(line), depth, &group, &of_group);
      } catch (const std::runtime_error& error) {
        throw std::runtime_error(Format("{}, line {}: {}", file.string(), number, error.what()));
      }
    }
  }

  /// As for the clients, only some accounts may read some of the usual files.
  bool ReadIfPossible(const std::filesystem::path& file, int depth = 0) {
    if (access(file.c_str(), R_OK) != 0) return false;
    Read(file, depth);
    return true;
  }

  void ReadLine(const std::string& line, int depth, std::string* group, MariadbOptions* of_group) {
    if (line.empty() || line[0] == '#' || line[0] == ';') return;
    const std::string argument = WithoutBlanks(line.substr(line.find(' ') + 1));
    if (line.starts_with("[") && line.contains(']')) {
      *group = OptionSpelling(WithoutBlanks(line.substr(1, line.find(']') - 1)));
      ++(IsGroupOfClients(*group) ? own_groups : other_groups);
      of_group->clear();
    } else if (line.starts_with("!include ")) {
      Read(argument, depth + 1);
    } else if (line.starts_with("!includedir ")) {
      std::error_code absent;
      const std::filesystem::directory_iterator folder(argument, absent);
      for (const auto& path : std::set<std::filesystem::path>(begin(folder), end(folder))) {
        if (path.extension() == ".cnf") ReadIfPossible(path, depth + 1);
      }
    } else if (group->empty() || line[0] == '[' || line[0] == '!') {
      throw std::runtime_error("a group such as [client] is expected");
    } else if (IsGroupOfClients(*group)) {
      ReadOptionLine(line, of_group);
      for (const auto& [name, value] : *of_group) options[name] = value;
    }
  }

  MariadbOptions options;
  int own_groups = 0, other_groups = 0;
};

}  // namespace

std::string OptionSpelling(std::string word) {
  for (char& c : word) {
    c = c == '_' ? '-' : static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  }
  return word;
}

std::vector<std::string> MariadbLoginOptions() {
  return {"user",
          "password",
          "socket",
          "ssl",
          "ssl-mode",
          "ssl-ca",
          "ssl-capath",
          "ssl-cert",
          "ssl-key",
          "ssl-crl",
          "ssl-verify-server-cert"};
}

MariadbOptions ReadOptionFiles(const StoreUrl& url) {
  OptionFileReader reader;
  reader.options = {{"password", EnvironmentVariable("MYSQL_PWD")},
                    {"host", EnvironmentVariable("MYSQL_HOST")},
                    {"port", EnvironmentVariable("MYSQL_TCP_PORT")}};
  const auto named = [&](const char* parameter) {
    const std::string file = url.Parameter(parameter);
    if (file.empty()) return;
    reader.own_groups = reader.other_groups = 0;
    reader.Read(file);
    if (reader.own_groups > 0 || reader.other_groups == 0) return;
    throw std::runtime_error(Format("{} has no group [client]", file));
  };
  const auto below = [&](const char* variable, const char* name) {
    const std::filesystem::path folder = EnvironmentVariable(variable);
    return !folder.empty() && reader.ReadIfPossible(folder / name);
  };
  const bool usual = !url.parameters.contains("defaults-file");
  named("defaults-file");
  if (usual) {
    for (const char* file : {"/etc/my.cnf", "/etc/mysql/my.cnf"}) reader.ReadIfPossible(file);
    if (!below("MARIADB_HOME", "my.cnf")) below("MYSQL_HOME", "my.cnf");
  }
  named("defaults-extra-file");
  if (usual) below("HOME", ".my.cnf");
  return reader.options;
}

}  // namespace cleave
