// See access_sources.h.
#include "targets/described/access/access_sources.h"

#include <re2/re2.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>

#include "harness/base/environment.h"
#include "harness/base/format.h"
#include "harness/base/suggest.h"
#include "harness/base/user_text.h"
#include "harness/record/logins/secrets.h"

namespace cleave {
namespace {

/// A client gets the text in a variable, and Linux allows 128 KiB for one.
constexpr size_t kLargestSettings = 127 << 10;

/// A shell expands no ~ inside a URL.
std::string PathOfUser(const std::string& path) {
  if (path.starts_with("~/")) return EnvironmentVariable("HOME") + path.substr(1);
  return std::filesystem::absolute(path);
}

std::string ValueOfSource(const std::string& source) {
  const size_t slash = source.find('/');
  std::string value = source.starts_with('~') ? "~" : "";
  if (source.starts_with('$')) value = EnvironmentVariable(source.substr(1, slash - 1).c_str());
  if (value.empty() || slash == std::string::npos) return value;
  value += source.substr(slash);
  std::error_code absent;
  return std::filesystem::is_regular_file(PathOfUser(value), absent) ? value : "";
}

std::string TextOfAccessFile(const std::string& path) {
  try {
    return ReadUserText(path);
  } catch (const std::runtime_error& error) {
    RefuseAccess(error.what());
  }
}

/// An empty file is what a failed login leaves, and a second line may be anything.
std::string LineOfFile(const std::string& path) {
  static const RE2 kOneLine(R"(\s*(\S(?:[^\r\n]*\S)?)\s*)", RE2::Latin1);
  std::string line;
  if (RE2::FullMatch(TextOfAccessFile(path), kOneLine, &line)) return line;
  RefuseAccess(Format("the file {} must have exactly one line", path));
}

void AddSecretsOfSettings(const std::string& text) {
  static const RE2 kSetting(R"re(([\w.-]+)[ \t]*[=:][ \t]*(?:"([^"\n]*)"|'([^'\n]*)'|(\S*)))re",
                            RE2::Latin1);
  re2::StringPiece rest(text);
  std::string name, quoted, single, plain;
  while (RE2::FindAndConsume(&rest, kSetting, &name, &quoted, &single, &plain)) {
    const std::string value = quoted + single + plain;
    if (!value.empty() && IsSecretName(name)) AddSecret(value);
  }
}

}  // namespace

void RefuseAccess(const std::string& why) { throw UsageError(Format("--connect: {}", why)); }

bool IsAmbient(const std::string& source) { return source.find_first_of("$~<!") == 0; }

std::string ReadablePath(const std::string& what, const std::string& given) {
  std::string path = PathOfUser(given);
  if (access(path.c_str(), R_OK) == 0 && std::filesystem::is_regular_file(path)) return path;
  RefuseAccess(Format("cannot read the file {} ({})", path, what));
}

std::string AmbientValue(const std::vector<std::string>& sources, const std::string& field) {
  for (const std::string& source : sources) {
    const bool content = source.starts_with('<'), refused = source.starts_with('!');
    const std::string place = source.substr(content || refused ? 1 : 0);
    std::string value = ValueOfSource(place);
    if (value.empty()) continue;
    if (refused) {
      RefuseAccess(Format("the store's own tool would use {}, and Cleave cannot: remove it{}",
                          place, field.empty() ? "" : Format(", or give ?{}= in the URL", field)));
    }
    return content ? LineOfFile(ReadablePath(place, value)) : value;
  }
  return "";
}

SettingsFile ReadSettingsFile(const std::string& path) {
  if (path.empty()) return {};
  SettingsFile file = {PathOfUser(path), ""};
  if (std::error_code absent; !std::filesystem::exists(file.path, absent)) return file;
  file.text = TextOfAccessFile(file.path);
  if (file.text.size() > kLargestSettings) {
    RefuseAccess(
        Format("{} has more than 127 KiB: name a file with only the settings in use", file.path));
  }
  AddSecretsOfSettings(file.text);
  return file;
}

SettingsFile ReadSettingsFile(const std::vector<std::string>& sources, const std::string& config) {
  constexpr std::string_view kInConfig = "config:";
  for (const std::string& source : sources) {
    std::string path = source.starts_with('~') ? source : ValueOfSource(source);
    if (source.starts_with(kInConfig)) {
      const std::string name = RE2::QuoteMeta(source.substr(kInConfig.size()));
      const RE2 setting(R"((?mi)^[ \t]*)" + name + R"([ \t]*[=:][ \t]*(.*\S))", RE2::Latin1);
      if (RE2::PartialMatch(config, setting, &path)) path = ReadablePath(source, path);
    }
    if (!path.empty()) return ReadSettingsFile(path);
  }
  return {};
}

}  // namespace cleave
