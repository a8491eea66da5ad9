// See script_secrets.h.
#include "harness/project/script/script_secrets.h"

#include <re2/re2.h>

#include <algorithm>

#include "harness/base/folders.h"
#include "harness/base/format.h"
#include "harness/base/read_file.h"
#include "harness/record/logins/secrets.h"
#include "targets/described/dot_env.h"

namespace cleave {

namespace {

/// As `release` does in `out/$PROFILE`. A run must know its files by their names.
bool NamesFile(const SeenStart& seen, const std::string& value) {
  const std::string project = std::filesystem::current_path();
  const auto is_named = [&](const std::filesystem::path& file) {
    return file.native().contains(value) &&
           (LiesIn(file, project) ||
            std::ranges::find(seen.edits, file, &FileEdit::path) != seen.edits.end());
  };
  return std::ranges::any_of(seen.servers, [&](const SeenServer& server) {
    return std::ranges::any_of(seen.programs[server.program].opened, is_named);
  });
}

}  // namespace

bool MayBeSecret(const std::string& value, const std::set<int>& ports) {
  static const RE2 kAddresses(
      R"((?:(?:\w+=)?(?:\w+://)?(?:localhost|127\.[\d.]+|0\.0\.0\.0)(?::\d+[\w/.-]*)?,?)+)");
  std::string rest = value + ",";
  for (const int port : ports) RE2::Replace(&rest, Format(R"(\b{},)", port), "");
  std::error_code none;
  return !rest.empty() && !RE2::FullMatch(value, kAddresses) &&
         !std::filesystem::exists(value, none);
}

std::set<int> PortsOfStart(const SeenStart& seen) {
  std::set<int> ports = seen.past_ports;
  for (const SeenServer& server : seen.servers) ports.insert_range(server.ports);
  return ports;
}

std::string SourcesOfProgram(const SeenProgram& program) {
  constexpr size_t kLargestSource = 256 << 10, kEnough = 2 << 20;
  const std::string folder = std::filesystem::current_path();
  std::string text;
  for (const std::filesystem::path& path : program.opened) {
    if (!LiesIn(path, folder) || text.size() > kEnough) continue;
    // Libraries name many variables that say nothing about the store.
    static const RE2 kLibrary("/(node_modules|site-packages)/");
    if (RE2::PartialMatch(path.native(), kLibrary)) continue;
    if (std::error_code none; file_size(path, none) <= kLargestSource) text += ContentOfFile(path);
  }
  return text;
}

std::set<std::pair<std::string, std::string>> SecretsOfStart(const SeenStart& seen,
                                                             const std::string& typed) {
  std::set<std::pair<std::string, std::string>> variables, secrets;
  if (seen.programs.empty()) return secrets;
  std::string scripts = typed;
  for (int i = 0; i < std::ssize(seen.programs); ++i) {
    if (!seen.InServer(i)) scripts += SourcesOfProgram(seen.programs[i]);
    variables.insert(seen.programs[i].variables.begin(), seen.programs[i].variables.end());
  }
  VariableValues of_user = seen.programs.front().variables;
  for (const auto& [name, value] : DotEnvOfProject()) {
    if (!RE2::PartialMatch(scripts, R"(\$[{(]?)" + name + R"(\b)")) continue;
    variables.emplace(name, value);
    of_user.emplace(name, value);
  }
  static const RE2 kName(R"([A-Za-z]\w*)");
  for (const auto& [name, value] : variables) {
    if (value.empty() || !RE2::FullMatch(name, kName) || name.ends_with("PWD")) continue;
    const bool inherited = of_user.contains(name) && of_user.at(name) == value;
    const bool expanded = inherited && !name.ends_with("PATH") &&
                          RE2::PartialMatch(scripts, R"(\$[{(]?)" + name + R"(\b)");
    const bool marked = (IsSecretName(name) && value.size() >= 4) || !SecretsIn(value).empty();
    if (typed.contains(value)) continue;
    // A shorter value is part of many words by chance.
    const bool stands_out = value.size() >= 4 && MayBeSecret(value, PortsOfStart(seen));
    if (!marked && !(expanded && stands_out)) continue;
    if (!marked && NamesFile(seen, value)) continue;
    if (expanded || (value != "true" && value != "false")) secrets.emplace(name, value);
  }
  return secrets;
}

}  // namespace cleave
