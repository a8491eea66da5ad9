// See description_reader.h.
#include "targets/described/description_reader.h"

#include <re2/re2.h>

#include <cstdlib>
#include <format>
#include <map>

#include "harness/base/json_at.h"
#include "harness/base/piped.h"
#include "harness/base/shell_word.h"
#include "harness/base/user_json.h"
#include "harness/base/user_text.h"
#include "harness/base/words.h"
#include "harness/record/logins/secrets.h"
#include "targets/described/compose_model.h"
#include "targets/described/description.h"
#include "targets/described/description_secrets.h"
#include "targets/described/dot_env.h"
#include "targets/described/requests/response_value.h"

namespace cleave {

/// Drafts, and what came from a pipe, which can be read only once.
static std::map<std::string, Json>& DescriptionsInMemory() {
  static std::map<std::string, Json> all;
  return all;
}

/// Fills in only these placeholders. Capitals tell them from those of the nodes.
static std::string WithTakenVariables(const std::string& text,
                                      const std::map<std::string, std::string>& taken) {
  static const RE2 kPart(R"((?s)(\{\{\w+\}\}|\{([A-Z]\w*)\}|.))", RE2::Latin1);
  std::string filled;
  re2::StringPiece rest = text;
  for (std::string part, name; RE2::Consume(&rest, kPart, &part, &name);)
    filled += taken.contains(name) ? taken.at(name) : part;
  return filled;
}

void AssumeDescriptionFile(const std::filesystem::path& file, Json json) {
  DescriptionsInMemory()[absolute(file)] = json;
  DescriptionsInMemory()[file] = std::move(json);
}

std::filesystem::path DescriptionPath(const std::filesystem::path& file) {
  if (!IsPiped(file) && DescriptionsInMemory().contains(file)) return absolute(file);
  return IsPiped(file) ? std::filesystem::current_path() / file.filename() : canonical(file);
}

Json ReadDescriptionFile(const std::filesystem::path& file) {
  std::map<std::string, Json>& known = DescriptionsInMemory();
  Json json;
  try {
    json = known.contains(file) ? known.at(file) : ReadUserJson(file == "-" ? "/dev/stdin" : file);
    if (IsPiped(file)) known.insert({{file, json}, {DescriptionPath(file), json}});
  } catch (const std::runtime_error& error) {
    throw DescriptionError(error.what());
  }
  if (json.is_object()) {
    AddSecretsOf(json);
    return json;
  }
  throw DescriptionError(file.string() + ": must be an object that describes a store");
}

DescriptionReader::DescriptionReader(const std::filesystem::path& file, const Json& json)
    : JsonReader(json, file, [](const Json& value) { return Redact(DumpJson(value)); }),
      file_(file) {}

bool DescriptionReader::IsName(const std::string& text) {
  static const RE2 kName("[A-Za-z][A-Za-z0-9_]*");
  return RE2::FullMatch(text, kName);
}

std::vector<std::string> DescriptionReader::CommandOf(const std::string& field,
                                                      const Json& found) const {
  return Words(field, kCommandExpected, found);
}

std::vector<std::string> DescriptionReader::CommandOf(const std::string& field) const {
  const Json* found = Find(field);
  return found == nullptr ? std::vector<std::string>() : CommandOf(field, *found);
}

std::string DescriptionReader::Name() const {
  static const RE2 kTargetName("[A-Za-z0-9][A-Za-z0-9._-]{0,63}");
  const std::string what = "a short name of letters, digits, '.', '_' and '-'";
  Require("name", what);
  std::string name = Text("name", "");
  if (!RE2::FullMatch(name, kTargetName)) Expect("name", what, name);
  return name;
}

std::vector<TargetFlag> DescriptionReader::Settings() const {
  const std::string what = R"(the values of each setting, the default first, or the default of )"
                           R"(a free text or path, e.g. {"quorum": ["1", "2"], "cache": "64m", )"
                           R"("config": {"path": "my.conf"}})";
  std::vector<TargetFlag> settings;
  for (const auto& [name, values] : Object("settings", what).items()) {
    if (!IsName(name))
      Expect("settings", "names of letters, digits and _, such as max_memory", name);
    TargetFlag& setting = settings.emplace_back();
    setting.name = name;
    if (values.is_string()) {
      setting.any = "TEXT";
      setting.values = {values.get<std::string>()};
    } else if (values.size() == 1 && values.contains("path") && values["path"].is_string()) {
      const auto path = values["path"].get<std::string>();
      setting.any = "PATH";
      setting.values = {path.empty() ? "" : (DescriptionPath(file_).parent_path() / path).string()};
    } else {
      setting.values = Words("settings", what, values);
    }
  }
  return settings;
}

bool DescriptionReader::IsReference(const Json& value) {
  const size_t members = At(value, "file").is_string() || At(value, "compose").is_string() ? 2 : 1;
  return At(value, "from").is_string() && value.size() == members;
}

Json DescriptionReader::FromCompose(const std::string& field, const Json& reference) const {
  const std::string place = TextAt(reference, "from"), file = TextAt(reference, "compose");
  Json value;
  try {
    value = ComposeModel::Of(Folder() / file).Take(place);
  } catch (const std::exception& error) {
    Fail(std::format("\"{}\": {}", field, error.what()));
  }
  if (value.is_null()) Fail(std::format("\"{}\": {} has no {}", field, file, place));
  return value;
}

std::map<std::string, std::string> DescriptionReader::EnvFile() const {
  const Json& given = At(json(), "env_file");
  std::map<std::string, std::string> variables;
  if (IsReference(given) && given.contains("compose")) {
    const Json values = FromCompose("env_file", given);
    if (!values.is_object()) Expect("env_file", "the place of a service's environment", given);
    for (const auto& [name, value] : values.items()) variables[name] = PlainText(value);
    return variables;
  }
  const bool of_foreman = given.size() == 1 && At(given, "foreman").is_string();
  const std::filesystem::path file =
      Folder() / (of_foreman ? TextAt(given, "foreman") : Text("env_file", ""));
  if (std::error_code none; !is_regular_file(file, none)) {
    Fail("\"env_file\": there is no file " + file.string());
  }
  variables = (of_foreman ? ParseForemanEnv : ParseDotEnv)(ReadUserText(file));
  for (const auto& [name, value] : variables) {
    AddSecret(value);  // Its name need not show that it is one.
    for (const std::string& part : SecretsIn(value)) AddSecret(part);
  }
  return variables;
}

std::string DescriptionReader::FromCaller(const std::string& field, const Json& reference) const {
  if (reference.contains("compose")) {
    const Json value = FromCompose(field, reference);
    if (!value.is_structured()) return PlainText(value);
    std::vector<std::string> words;
    for (const auto& [name, part] : value.items())
      words.push_back(QuotedForSh((value.is_object() ? name + "=" : "") + PlainText(part)));
    return Join(words, " ");
  }
  const std::string name = TextAt(reference, "from"), file = TextAt(reference, "file");
  const std::filesystem::path path = DescriptionPath(file_).parent_path() / file;
  std::map<std::string, std::string> variables;
  if (std::error_code none; is_regular_file(path, none))
    variables = ParseDotEnv(ReadUserText(path));
  if (const char* exported = std::getenv(name.c_str())) variables[name] = exported;
  if (!variables.contains(name)) {
    Fail(std::format("\"{}\" needs the variable {}, which is not set: export it{}", field, name,
                     file.empty() ? "" : ", or put it into " + file));
  }
  const std::string& value = variables.at(name);
  AddSecret(value);
  for (const std::string& part : SecretsIn(value)) AddSecret(part);
  return value;
}

std::map<std::string, std::string> DescriptionReader::Environment() const {
  const std::string what = R"(texts by the variable's name, e.g. {"LOG_LEVEL": "debug", )"
                           R"("TOKEN": {"from": "MY_TOKEN"}})";
  const Json& json = Object("environment", what);
  std::map<std::string, std::string> taken, environment;
  for (const auto& [name, value] : json.items()) {
    if (!(value.is_string() || IsReference(value)) || name.empty() || name.contains('=')) {
      Expect("environment", what, Json{{name, value}});
    }
    if (!value.is_string()) taken[name] = WithoutPlaceholders(FromCaller("environment", value));
  }
  for (const auto& [name, value] : json.items()) {
    environment[name] = value.is_string() ? WithTakenVariables(value, taken) : taken.at(name);
  }
  return environment;
}

std::map<std::string, int> DescriptionReader::Ports(
    std::map<std::string, int>* steps, std::map<std::string, std::vector<int>>* lists) const {
  const std::string what = R"(port numbers by the placeholder that is to stand for them, e.g. )"
                           R"({"port": 7000})";
  std::map<std::string, int> ports;
  for (const auto& [name, port] : Object("ports", what).items()) {
    if (!IsName(name)) Expect("ports", what, name);
    if (port.is_array() && !port.empty() && lists != nullptr) {
      for (const Json& each : port) (*lists)[name].push_back(Number("ports", each, 65535));
      ports[name] = lists->at(name).front();
      continue;
    }
    if (IsReference(port)) {
      ports[name] = Number("ports", TryParseJson(FromCaller("ports", port)), 65535);
      continue;
    }
    const bool differs = port.is_object() && steps != nullptr;
    if (differs) Part("ports", port).RequireKeys({"first", "step"}, {"first"});
    ports[name] = Number("ports", differs ? port["first"] : port, 65535);
    if (differs) (*steps)[name] = Number("step", port.value("step", Json(1)), 10'000);
  }
  return ports;
}

std::vector<std::string> DescriptionReader::Packages() const {
  const Json* packages = Find("packages");
  if (packages == nullptr || *packages == Json::array()) return {};
  return Words("packages", R"(a list of Debian packages, e.g. ["redis-server"])", *packages);
}

}  // namespace cleave
