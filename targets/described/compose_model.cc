// See compose_model.h.
#include "targets/described/compose_model.h"

#include <re2/re2.h>
#include <sys/mman.h>
#include <unistd.h>

#include <mutex>
#include <ranges>

#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/base/program_output.h"
#include "harness/base/read_file.h"
#include "harness/base/suggest.h"
#include "harness/base/text.h"
#include "harness/base/words.h"
#include "harness/record/logins/secrets.h"

namespace cleave {
namespace {

namespace fs = std::filesystem;

struct AnswerOfCompose {
  std::string output, errors;
};

AnswerOfCompose AskCompose(std::vector<std::string> words, const fs::path& folder) {
  const ScopedFd errors(Checked(memfd_create("compose", MFD_CLOEXEC), "memfd_create"));
  ChildOptions options = {std::move(words), {}, folder, -1, -1, errors.get()};
  for (char** entry = environ; *entry != nullptr; ++entry) {
    const std::string pair = *entry;
    options.environment.emplace(pair.substr(0, pair.find('=')), pair.substr(pair.find('=') + 1));
  }
  std::string output = OutputOfProgram(options, std::chrono::minutes(1));
  std::string said = ContentOfFile(Format("/proc/self/fd/{}", errors.get()));
  RE2::GlobalReplace(&said, R"re(time="[^"]*" level=\w+ msg="(.*)")re", R"(\1)");
  RE2::GlobalReplace(&said, R"(\\")", "\"");
  return {std::move(output), WithoutLastBlanks(said)};
}

std::vector<std::string> CommandOfCompose(const fs::path& file) {
  std::vector<std::string> words = {FindUserProgram("docker"), "compose", "version"};
  const bool plugin = !words[0].empty() && !AskCompose(words, "/").output.empty();
  words.pop_back();
  if (!plugin) words = {FindUserProgram("docker-compose")};
  if (words[0].empty()) {
    throw UsageError(
        "Cleave asks Compose to read this file, but there is neither `docker compose` nor "
        "docker-compose. Install Docker's Compose plugin, or the package docker-compose of "
        "conda-forge. It needs no engine");
  }
  // Only a file that Compose finds by itself gets its override file, and COMPOSE_FILE.
  const auto usual = {"compose.yaml", "compose.yml", "docker-compose.yml", "docker-compose.yaml"};
  const auto found =
      std::ranges::find_if(usual, [&](auto name) { return exists(file.parent_path() / name); });
  if (found == usual.end() || file.filename() != *found) words.push_back("--file=" + file.string());
  words.emplace_back("config");
  return words;
}

/// Compose prints $$ for $, so that its output is a Compose file again.
std::string WithSingleDollars(std::string text) {
  RE2::GlobalReplace(&text, R"(\$\$)", "$");
  return text;
}

/// A line without a name goes on with the value before it.
Json VariablesOfLines(const std::vector<std::string>& lines) {
  static const RE2 kPair(R"(([\w.-]+)=(.*))", RE2::Latin1);
  Json variables = Json::object();
  std::string name, value;
  for (const std::string& line : lines) {
    if (RE2::FullMatch(line, kPair, &name, &value)) {
      variables[name] = value;
    } else if (!name.empty()) {
      variables[name] = value += "\n" + line;
    }
  }
  return variables;
}

/// A mount may be the project's folder, which messages and results must be able to name.
void HideValueOfVariable(const std::string& text) {
  if (std::error_code none; !text.starts_with('/') || !fs::exists(text, none)) AddSecret(text);
}

ComposeModel ReadComposeModel(const fs::path& file) {
  if (!is_regular_file(file))
    throw UsageError(Format("there is no Compose file {}", file.string()));
  const std::vector<std::string> command = CommandOfCompose(file);
  const auto ask = [&](std::initializer_list<std::string> options) {
    std::vector<std::string> words = command;
    words.append_range(options);
    return AskCompose(words, file.parent_path());
  };
  const AnswerOfCompose config = ask({"--format=json"});
  ComposeModel model = {TryParseJson(WithSingleDollars(config.output)), {}, config.errors};
  const AnswerOfCompose variables = model.json.is_object() ? ask({"--environment"}) : config;
  if (!model.json.is_object() || variables.output.empty()) {
    throw UsageError(Format("{}: `{}` says: {}", file.filename().string(), Join(command, " "),
                            variables.errors));
  }
  model.json["environment"] =
      VariablesOfLines(variables.output.substr(0, variables.output.size() - 1) |
                       std::views::split('\n') | std::ranges::to<std::vector<std::string>>());
  const Json written = TryParseJson(ask({"--format=json", "--no-interpolate"}).output);
  if (!At(written, "services").is_object()) return model;
  model.written = written;
  for (Json& service : model.written["services"]) {
    if (!At(service, "environment").is_array()) continue;
    Json by_name = Json::object();
    for (const std::string pair : service["environment"]) {
      const size_t equals = pair.find('=');
      by_name[pair.substr(0, equals)] =
          equals == std::string::npos ? Json() : Json(pair.substr(equals + 1));
    }
    service["environment"] = by_name;
  }
  return model;
}

}  // namespace

const ComposeModel& ComposeModel::Of(const fs::path& file) {
  static std::mutex mutex;
  static std::map<fs::path, ComposeModel> models;
  const std::lock_guard lock(mutex);
  const fs::path whole = absolute(file).lexically_normal();
  if (!models.contains(whole)) models.emplace(whole, ReadComposeModel(whole));
  return models.at(whole);
}

bool ComposeModel::IsWritten(const std::string& place) const {
  const Json::json_pointer pointer(place);
  if (!written.contains(pointer) || written[pointer].is_null()) return false;
  std::string text = DumpJson(written[pointer]);
  RE2::GlobalReplace(&text, R"(\$\$)", "");
  const bool texts = written[pointer].is_string() && json[pointer].is_string();
  return !text.contains('$') && (!texts || json[pointer] == WithSingleDollars(written[pointer]));
}

Json ComposeModel::Take(const std::string& place) const {
  const Json::json_pointer pointer(place);
  if (!json.contains(pointer)) return nullptr;
  Json value = json[pointer];
  if (value.is_object()) {
    Json members = Json::object();
    for (const auto& [name, member] : value.items()) {
      if (!member.is_null()) members[name] = Take((pointer / name).to_string());
    }
    return members;
  }
  const std::string text = value.is_array()    ? Join(value, " ")
                           : value.is_string() ? value.get<std::string>()
                                               : "";
  for (const std::string& part : SecretsIn(text)) AddSecret(part);
  if (!value.is_array() && (!IsWritten(place) || IsSecretName(pointer.back())))
    HideValueOfVariable(text);
  if (IsWritten(place)) return value;
  const std::string file = DumpJson(written);
  for (const auto& [name, variable] : json["environment"].items()) {
    const auto& part = variable.get_ref<const std::string&>();
    if (text.contains(part) && (written.is_null() || HasWholeWord(file, name)))
      HideValueOfVariable(part);
  }
  return value;
}

}  // namespace cleave
