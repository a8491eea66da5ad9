// See access.h.
#include "targets/postgres/access.h"

#include <vector>

#include "harness/base/format.h"
#include "harness/base/text.h"

namespace cleave {

void AddPostgresAccess(StoreUrl url, std::map<std::string, std::string>* access) {
  std::map<std::string, std::string>& values = *access;
  std::string& options = url.parameters["options"];
  options += options.empty() ? "" : " ";
  options += "-c default_transaction_isolation=";
  for (const char c : values.at("ISOLATION")) options += c == ' ' ? "\\ " : std::string(1, c);
  if (values.contains("SCHEMA")) options += Format(" -c search_path={}", values.at("SCHEMA"));
  values["URL"] = url.Text();
  values["DATABASE"] = url.path;
  values.emplace("PASSWORD", "");
  const std::pair<const char*, std::string> variables[] = {
      {"PGHOST", url.host},         {"PGPORT", url.port == 0 ? "" : std::to_string(url.port)},
      {"PGUSER", url.user},         {"PGDATABASE", url.path},
      {"PGPASSWORD", url.password}, {"PGOPTIONS", options},
      {"PGSSLMODE", url.parameters["sslmode"]}};
  for (const auto& [name, value] : variables) {
    if (!value.empty()) values[name] = value;  // Otherwise the caller's counts, as for Cleave.
  }
}

std::map<std::string, std::string> SettingsInOptions(const std::string& options) {
  std::vector<std::string> words(1);
  for (size_t i = 0; i < options.size(); ++i) {
    if (options[i] == ' ') {
      words.emplace_back();
      continue;
    }
    if (options[i] == '\\' && i + 1 < options.size()) ++i;
    words.back() += options[i];
  }
  std::map<std::string, std::string> settings;
  for (const std::string& word : words) {
    const size_t begin = word.starts_with('-') ? 2 : 0, equals = word.find('=', begin);
    if (equals == std::string::npos) continue;
    const std::string name = Lowercase(word.substr(begin, equals - begin));
    settings[WithReplaced(name, '-', '_')] = word.substr(equals + 1);
  }
  return settings;
}

}  // namespace cleave
