// See compose_service.h.
#include "harness/commands/init/stack/compose_service.h"

#include <re2/re2.h>

#include <algorithm>
#include <sstream>

#include "harness/base/json_at.h"
#include "harness/base/text.h"
#include "harness/base/user_text.h"
#include "targets/described/requests/response_value.h"

namespace cleave {
namespace {

/// Compose splits a text at blanks outside quotes, and runs no shell.
std::vector<std::string> WordsOfService(const JsonReader& in, const std::string& key,
                                        const VariableMarks& marks) {
  static const RE2 kWord(R"re(\s*((?:[^\s"'\\]|\\.|"(?:[^"\\]|\\.)*"|'[^']*')+))re");
  static const RE2 kPiece(R"re(\\(.)|"((?:[^"\\]|\\.)*)"|'([^']*)'|([^"'\\]+))re");
  if (!At(in.json(), key).is_string())
    return At(in.json(), key).empty() ? std::vector<std::string>() : in.Texts(key);
  const std::string text = in.Text(key);
  std::vector<std::string> words;
  re2::StringPiece rest = text;
  for (re2::StringPiece word; RE2::Consume(&rest, kWord, &word);) {
    std::string& plain = words.emplace_back();
    for (std::string escaped, quoted, literal, bare;
         RE2::Consume(&word, kPiece, &escaped, &quoted, &literal, &bare);) {
      RE2::GlobalReplace(&quoted, R"re(\\(["\\]))re", R"(\1)");
      plain.append(escaped).append(quoted).append(literal).append(marks.Unquoted(bare));
    }
  }
  if (!RE2::FullMatch(rest, R"(\s*)")) in.Fail('"' + key + "\" has a quote without an end");
  return words;
}

/// What the last stage of a Dockerfile says about its program.
struct ImageOfDockerfile {
  std::vector<std::string> entry_point, command;
  std::string folder;
  std::map<std::string, std::string> environment;
};

ImageOfDockerfile ReadDockerfile(const std::filesystem::path& file) {
  ImageOfDockerfile image;
  if (!is_regular_file(file)) return image;
  std::string text = ReadUserText(file), instruction, rest;
  RE2::GlobalReplace(&text, R"(\\[ \t]*\r?\n)", " ");
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line);) {
    if (!RE2::FullMatch(line, R"(\s*(\w+)\s+(.*?)\s*)", &instruction, &rest)) continue;
    instruction = Uppercase(instruction);
    const Json list = TryParseJson(rest);
    const bool is_list =
        list.is_array() && std::all_of(list.begin(), list.end(), std::mem_fn(&Json::is_string));
    const auto words =
        is_list ? list.get<std::vector<std::string>>() : std::vector<std::string>{"sh", "-c", rest};
    if (instruction == "CMD") image.command = words;
    if (instruction == "ENTRYPOINT") image.entry_point = words;
    if (instruction == "WORKDIR") image.folder = std::filesystem::path(image.folder) / rest;
    if (instruction != "ENV") continue;
    re2::StringPiece pairs = rest;
    for (std::string name, quoted, bare;
         RE2::Consume(&pairs, R"re(\s*(\w+)[= ](?:"([^"]*)"|(\S*)))re", &name, &quoted, &bare);) {
      // The image's folders of programs do not exist here.
      if (name != "PATH" && !(quoted + bare).contains('$')) image.environment[name] = quoted + bare;
    }
  }
  return image;
}

void ReadServiceVariables(const JsonReader& in, const std::filesystem::path& folder,
                          ComposeService* service) {
  const Json& variables = At(in.json(), "environment");
  for (const auto& [key, value] : variables.items()) {
    const std::string text = value.is_string() ? value.get<std::string>() : "";
    const size_t equals = variables.is_array() ? text.find('=') : std::string::npos;
    const std::string name = variables.is_array() ? text.substr(0, equals) : key;
    if (variables.is_array() ? equals == std::string::npos : value.is_null()) {
      service->from_caller.push_back(name);
    } else {
      service->environment[name] = text.substr(equals + 1);
    }
  }
  const Json& files = At(in.json(), "env_file");
  for (const Json& file : files.is_string() ? Json::array({files}) : files) {
    const std::filesystem::path path =
        folder / (file.is_string() ? file.get<std::string>() : TextAt(file, "path"));
    if (exists(path) || At(file, "required") != "false") service->env_files.push_back(path);
  }
}

void ReadServiceMounts(const JsonReader& in, const std::filesystem::path& folder,
                       ComposeService* service) {
  for (const Json& volume : ListAt(in.json(), "volumes")) {
    std::string source = TextAt(volume, "source"), target = TextAt(volume, "target");
    if (volume.is_string())
      RE2::PartialMatch(volume.get<std::string>(), "^([^:]*):([^:]*)", &source, &target);
    if (source.starts_with('.') || source.starts_with('/')) {
      service->mounts[target] = (folder / source).lexically_normal();
    } else if (!std::ranges::contains(service->unused, "named volumes")) {
      service->unused.emplace_back("named volumes");
    }
  }
}

/// The port inside the container: the last number of "8080:80".
std::string PortOfService(const JsonReader& in, const VariableMarks& marks) {
  for (const char* key : {"ports", "expose"}) {
    for (const Json& entry : ListAt(in.json(), key)) {
      std::string port;
      const std::string text =
          entry.is_string() ? entry.get<std::string>() : TextAt(entry, "target");
      if (!RE2::PartialMatch(marks.WithValues(text), R"((?:^|:)(\d{1,5})(?:-\d+)?(?:/tcp)?$)",
                             &port))
        continue;
      const size_t begin = text.rfind(':') + 1;
      const std::string marked = text.substr(begin, text.find('/', begin) - begin);
      return marks.WithValues(marked) == port ? marked : port;
    }
  }
  return "";
}

/// Fills in the values that only `init` needs, and notes the paths among them.
void PutValuesIntoService(const VariableMarks& marks, const std::filesystem::path& folder,
                          Json* json, ComposeService* service) {
  if (json->is_structured()) {
    for (Json& part : *json) PutValuesIntoService(marks, folder, &part, service);
  }
  if (!json->is_string()) return;
  const std::string text = *json, source = text.substr(0, text.find(':'));
  *json = marks.WithValues(text);
  if (const std::string path = marks.WithValues(source); path != source)
    service->marked_paths[(folder / path / "").lexically_normal().parent_path()] = source;
}

}  // namespace

ComposeService ReadComposeService(const JsonReader& file, const std::string& name,
                                  const std::filesystem::path& folder, const VariableMarks& marks) {
  static const std::vector<std::string> kUsed = {
      "image",      "build",       "command", "entrypoint", "environment",
      "env_file",   "working_dir", "volumes", "ports",      "expose",
      "depends_on", "restart",     "deploy",  "scale",      "profiles"};
  Json json = file.json()["services"][name];
  const JsonReader in = file.Part(name, json);
  if (!json.is_object()) in.Fail("it must be a mapping");
  ComposeService service = {name, marks.WithValues(in.Text("image"))};
  for (const auto& [key, value] : json.items()) {
    const bool keeps_marks = key == "command" || key == "entrypoint" || key == "environment" ||
                             key == "ports" || key == "expose";
    if (!keeps_marks) PutValuesIntoService(marks, folder, &value, &service);
  }
  for (const auto& member : json.items()) {
    const std::string& key = member.key();
    for (const char* needed :
         {"extends", "secrets", "configs", "network_mode", "volumes_from", "pid"}) {
      if (key == needed)
        in.Fail("Cleave cannot run a service with \"" + key +
                "\". Take that key out of a copy of the file");
    }
    if (!std::ranges::contains(kUsed, key) && !key.starts_with("x-")) service.unused.push_back(key);
  }

  const Json& build = At(json, "build");
  service.built = !build.is_null();
  const std::filesystem::path context =
      folder / (build.is_string() ? in.Text("build") : TextAt(build, "context"));
  const ImageOfDockerfile image =
      service.built ? ReadDockerfile(context / TextAt(build, "dockerfile", "Dockerfile"))
                    : ImageOfDockerfile();
  service.command =
      in.Find("entrypoint") ? WordsOfService(in, "entrypoint", marks) : image.entry_point;
  const auto arguments = in.Find("command") || in.Find("entrypoint")
                             ? WordsOfService(in, "command", marks)
                             : image.command;
  service.command.insert(service.command.end(), arguments.begin(), arguments.end());
  service.environment = image.environment;
  ReadServiceVariables(in, folder, &service);

  service.folder = context.lexically_normal();
  if (!image.folder.empty()) service.mounts[image.folder] = service.folder;
  ReadServiceMounts(in, folder, &service);
  const std::filesystem::path inside = in.Text("working_dir", image.folder);
  for (const auto& [there, here] : service.mounts) {
    const std::filesystem::path below = inside.lexically_relative(there);
    if (!below.empty() && *below.begin() != "..")
      service.folder = (here / below).lexically_normal();
  }

  service.port = PortOfService(in, marks);
  const Json& deploy = At(json, "deploy");
  const std::string replicas = TextAt(deploy, "replicas", in.Text("scale", "1"));
  constexpr int kMostReplicas = 50;
  service.replicas = in.Number("replicas", TryParseJson(replicas), kMostReplicas);
  service.restarts = in.Text("restart", "no") != "no" || deploy.contains("restart_policy");
  const Json& needs = At(json, "depends_on");
  for (const auto& [key, value] : needs.items()) {
    service.needs.push_back(needs.is_array() ? PlainText(value) : key);
    if (At(value, "condition") == "service_completed_successfully")
      service.needs_completed.push_back(key);
  }
  return service;
}

}  // namespace cleave
