// See chosen_keys.h.
#include "targets/described/chosen_keys.h"

#include <algorithm>
#include <sstream>

#include "harness/base/format.h"
#include "harness/base/split.h"
#include "harness/base/words.h"
#include "targets/described/description.h"

namespace cleave {
namespace {

constexpr char kWhenExpected[] =
    R"(keys by their conditions, e.g. {"level=one": {"promises": "eventual"}})";

/// It holds if the setting has one of the values.
struct SettingCondition {
  TargetFlag setting;
  std::set<std::string> values = {};
};

std::vector<SettingCondition> ReadSettingConditions(const DescriptionReader& in,
                                                    const std::string& text) {
  const std::vector<TargetFlag> settings = in.Settings();
  std::vector<std::string> names(settings.size());
  std::ranges::transform(settings, names.begin(), &TargetFlag::name);
  std::vector<SettingCondition> conditions;
  for (const std::string& word : SplitWords(text)) {
    const size_t equals = word.find('=');
    if (equals >= word.size() - 1) in.Expect("when", kWhenExpected, text);
    const std::string name = word.substr(0, equals);
    const auto setting = std::ranges::find(settings, name, &TargetFlag::name);
    if (setting == settings.end()) in.Fail(UnknownWord("setting in \"when\"", name, names));
    conditions.push_back({*setting});
    std::istringstream values(word.substr(equals + 1));
    for (std::string value; std::getline(values, value, '|');) {
      if (setting->any.empty() && !std::ranges::contains(setting->values, value)) {
        in.Fail(UnknownWord(Format("value of {} in \"when\"", name), value, setting->values));
      }
      conditions.back().values.insert(value);
    }
  }
  if (conditions.empty()) in.Expect("when", kWhenExpected, text);
  return conditions;
}

void RequireChoosableKeys(const JsonReader& entry) {
  entry.RequireKeys(UserDescriptionFields());
  // Commands such as `cleave install` read these before they know any setting.
  for (const std::string key : {"name", "settings", "when", "workloads", "script", "packages",
                                "conda", "install", "releases", "maven"}) {
    if (entry.json().contains(key)) entry.Fail(Format("no setting can change \"{}\"", key));
  }
}

}  // namespace

Json WithChosenKeys(const std::filesystem::path& file, const Json& json,
                    const std::map<std::string, std::string>& settings) {
  const DescriptionReader in(file, json);
  const auto holds = [&settings](const SettingCondition& condition) {
    const auto given = settings.find(condition.setting.name);
    const std::string& usual = condition.setting.values.front();
    return condition.values.contains(given == settings.end() ? usual : given->second);
  };
  Json chosen = json;
  for (const auto& [text, keys] : in.Object("when", kWhenExpected).items()) {
    if (!keys.is_object()) in.Expect("when", kWhenExpected, keys);
    RequireChoosableKeys(in.Part("when." + text, keys));
    if (!std::ranges::all_of(ReadSettingConditions(in, text), holds)) continue;
    for (const auto& [key, value] : keys.items()) {
      chosen[key] = value;
      if (value.is_null()) chosen.erase(key);
    }
  }
  return chosen;
}

std::set<std::string> SettingsThatChooseKeys(const DescriptionReader& in) {
  std::set<std::string> names;
  for (const auto& entry : in.Object("when", kWhenExpected).items()) {
    for (const SettingCondition& condition : ReadSettingConditions(in, entry.key())) {
      names.insert(condition.setting.name);
    }
  }
  return names;
}

}  // namespace cleave
