// See settings.h.
#include "workloads/own/settings.h"

#include <algorithm>

#include "harness/base/format.h"
#include "harness/base/text.h"
#include "harness/record/logins/secrets.h"
#include "targets/described/description_reader.h"

namespace cleave {
namespace {

std::string VariableOfSetting(std::string name) {
  return kSettingVariable + Uppercase(std::move(name));
}

void GiveSetting(const std::string& name, const std::string& value, WorkloadFile* file) {
  if (IsSecretName(name)) AddSecret(value);
  file->values[name] = file->command.environment[VariableOfSetting(name)] = value;
}

}  // namespace

void ReadWorkloadSettings(const Json& answer, WorkloadFile* file) {
  const DescriptionReader in(file->path, answer);
  file->settings = in.Settings();
  for (const TargetFlag& setting : file->settings) {
    if (setting.name == "bin" || setting.name == "release" ||
        file->command.environment.contains(VariableOfSetting(setting.name))) {
      in.Fail(Format("the name of its setting {} is taken: choose another one", setting.name));
    }
    GiveSetting(setting.name, setting.values.front(), file);
  }
}

bool ChooseWorkloadSettings(const std::map<std::string, std::string>& given, WorkloadFile* file) {
  const std::map<std::string, std::string> before = file->values;
  for (const TargetFlag& setting : file->settings) {
    if (!given.contains(setting.name)) continue;
    std::string value = given.at(setting.name);
    if (setting.any.empty() && !std::ranges::contains(setting.values, value)) {
      throw UsageError(
          UnknownWord(Format("value of setting {}", setting.name), value, setting.values));
    }
    if (setting.any == "PATH" && !value.empty()) value = std::filesystem::absolute(value);
    GiveSetting(setting.name, value, file);
  }
  return file->values != before;
}

}  // namespace cleave
