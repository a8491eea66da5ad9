// See description_secrets.h.
#include "targets/described/description_secrets.h"

#include <algorithm>

#include "harness/record/logins/client_passwords.h"
#include "harness/record/logins/secrets.h"
#include "targets/described/placeholders.h"

namespace cleave {
namespace {

/// A secret may consist of a setting, and of text around placeholders.
void AddSecretWithSettings(const std::string& text, const Json& settings) {
  Placeholders gaps;
  for (const std::string& name : PlaceholdersIn(text)) {
    gaps[name] = "\n";
    if (!settings.contains(name)) continue;
    for (const Json& value : settings[name]) {
      if (value.is_string()) AddSecret(value.get<std::string>());
    }
  }
  if (gaps.empty()) AddSecret(text);
  const std::string rest = Fill(text, gaps);
  if (rest.find_first_not_of('\n') != std::string::npos) AddSecret(rest);
}

/// `secret`: the name of `json` says that it is one.
void AddSecretsBelow(const Json& json, bool secret, const Json& settings) {
  if (json.is_string()) {
    const auto& text = json.get_ref<const std::string&>();
    if (secret) AddSecretWithSettings(text, settings);
    for (const std::string& part : SecretsIn(text)) AddSecretWithSettings(part, settings);
  } else if (json.is_object()) {
    for (const auto& [name, value] : json.items())
      AddSecretsBelow(value, IsSecretName(name), settings);
  } else if (json.is_array()) {
    if (std::all_of(json.begin(), json.end(), std::mem_fn(&Json::is_string))) {
      for (const std::string& password : PasswordsOfClients(json.get<std::vector<std::string>>()))
        AddSecretWithSettings(password, settings);
    }
    bool announced = false;  // by the word before: "--password"
    for (const Json& value : json) {
      const std::string word = value.is_string() ? value.get<std::string>() : "";
      const bool option = word.starts_with("-");
      AddSecretsBelow(value, secret || (announced && !option), settings);
      const size_t equals = word.find('=');
      announced = option && IsSecretName(word.substr(0, equals));
      if (!announced || equals == std::string::npos) continue;
      AddSecretWithSettings(word.substr(equals + 1), settings);
      announced = false;
    }
  }
}

/// In "values": {"token": "$.token"}, the path is no secret.
void DropPathsOfValues(Json* json) {
  if (!json->is_structured()) return;
  if (json->contains("url") || json->contains("command")) return void(json->erase("values"));
  for (Json& part : *json) DropPathsOfValues(&part);
}

}  // namespace

void AddSecretsOf(const Json& description) {
  Json searched = description;
  searched.erase("from_setup");  // It names secrets, and holds none.
  if (searched["connect"].is_object()) searched["connect"].erase("takes");  // So does this.
  // Their members have the names of operations and markers, such as "rotate-key", not of values.
  for (const char* path : {"/actions", "/paths", "/audit/backups"}) {
    const Json::json_pointer place(path);
    if (!searched.contains(place) || !searched[place].is_object()) continue;
    Json members = Json::array();
    for (const Json& member : searched[place]) members.push_back(member);
    searched[place] = std::move(members);
  }
  DropPathsOfValues(&searched);
  AddSecretsBelow(searched, false, description.value("settings", Json()));
}

}  // namespace cleave
