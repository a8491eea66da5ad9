// See compose_service.h.
#include "harness/commands/init/stack/compose_service.h"

#include <ranges>
#include <set>

#include "harness/base/folders.h"
#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/base/user_text.h"

namespace cleave {
namespace {

namespace fs = std::filesystem;

/// A service may run the image that another one builds.
void ReadImageOfService(const ComposeModel& model, ComposeService* service) {
  service->image = {TextAt(service->json, "image")};
  for (const auto& [name, other] : model.json["services"].items()) {
    const bool shares = !service->json.contains("build") && other.contains("image") &&
                        other["image"] == At(service->json, "image");
    if (!other.contains("build") || (name != service->name && !shares)) continue;
    const Json& build = other["build"];
    const std::string place = Format("/services/{}/build", name);
    std::map<std::string, std::string> arguments;
    for (const auto& [key, value] : At(build, "args").items()) {
      if (!value.is_string()) continue;
      const std::string own = Format("{}/args/{}", place, key);
      arguments[key] =
          model.IsWritten(own) ? value.get<std::string>() : kMarkOfPlace + own + kMarkOfPlace;
    }
    const fs::path context = TextAt(build, "context"), file = context / TextAt(build, "dockerfile");
    const std::string text =
        is_regular_file(file) ? ReadUserText(file) : TextAt(build, "dockerfile_inline");
    service->built = true;
    service->folder = {context, place + "/context"};
    if (text.empty()) return;
    service->image = ReadDockerStage(text, TextAt(build, "target"), context, arguments);
    for (const auto& [there, here] : service->image.copies)
      service->files[there] = {here, place + "/context", true};
    return;
  }
}

void ReadFilesOfService(const ComposeModel& model, ComposeService* service) {
  for (const auto& [index, volume] : ListAt(service->json, "volumes").items()) {
    const std::string place = Format("{}/volumes/{}", service->place, index);
    const fs::path there = (fs::path(TextAt(volume, "target")) / "").parent_path();
    // A path of the Dockerfile is no secret, even if a variable names it too.
    ComposeService::File file = {.named = model.IsWritten(place + "/target") ||
                                          service->files.contains(there)};
    if (volume["type"] == "bind" && exists(fs::path(TextAt(volume, "source")))) {
      file.source = TextAt(volume, "source");
      file.place = place + "/source";
      std::erase_if(service->files, [&](const auto& other) {
        return file.named && other.second.copied && LiesIn(other.first, there.native());
      });
    }
    // A new volume has the files of the image.
    if (!file.source.empty() || service->Source(there).empty()) service->files[there] = file;
  }
  for (const std::string kind : {"secrets", "configs"}) {
    for (const Json& used : ListAt(service->json, kind)) {
      const std::string name = used["source"], place = Format("/{}/{}", kind, name);
      const Json& origin = model.json[kind][name];
      const fs::path there =
          fs::path(kind == "secrets" ? "/run/secrets" : "/") / TextAt(used, "target", name);
      if (origin.contains("file")) {
        service->files[there] = {TextAt(origin, "file"), place + "/file"};
      } else if (origin.contains("content")) {
        service->files[there] = {"", place + "/content"};
      } else if (origin.contains("environment")) {
        service->files[there] = {"", "/environment/" + TextAt(origin, "environment")};
      } else {
        service->unused.push_back(Format("the external {}", name));
      }
    }
  }
}

}  // namespace

std::vector<std::string> ComposeService::Command() const {
  return {std::from_range, command | std::views::transform(&Words::words) | std::views::join};
}

fs::path ComposeService::Source(const fs::path& path) const {
  std::map<fs::path, fs::path> places;
  for (const auto& [there, file] : files) {
    if (!file.source.empty()) places[there] = file.source;
  }
  return PathBehind(places, path);
}

ComposeService ReadComposeService(const ComposeModel& model, const std::string& name,
                                  const fs::path& folder) {
  static const std::set<std::string> kUsed = {
      "image",   "build",  "command",     "entrypoint", "environment", "working_dir",
      "volumes", "ports",  "expose",      "depends_on", "restart",     "deploy",
      "scale",   "labels", "pull_policy", "profiles",   "secrets",     "configs"};
  ComposeService service = {name, "/services/" + name, model.json["services"][name]};
  service.folder.source = folder;
  ReadImageOfService(model, &service);
  const auto add = [&](const std::string& key, const std::vector<std::string>& of_image) {
    const std::string place = Format("{}/{}", service.place, key);
    if (!At(service.json, key).is_array()) return service.command.push_back({of_image});
    service.command.push_back({service.json[key], model.IsWritten(place) ? "" : place});
  };
  add("entrypoint", service.image.entry_point);
  if (At(service.json, "entrypoint").is_array()) service.image.command.clear();
  add("command", service.image.command);
  for (const auto& [key, value] : At(service.json, "environment").items()) {
    if (!value.is_null()) service.image.environment.erase(key);
  }

  // A build usually leaves its results in the working directory, and by hand in the context.
  const fs::path inside = service.image.folder;
  if (inside != "/" && !is_directory(service.Source(inside)) &&
      !is_directory(service.Source(inside.parent_path()))) {
    service.files[inside] = {service.folder.source, service.folder.place, true};
  }
  ReadFilesOfService(model, &service);
  service.image.folder /= TextAt(service.json, "working_dir");
  for (const auto& [there, file] : service.files) {
    const fs::path here = service.Source(service.image.folder);
    if (LiesIn(service.image.folder, there.native()) && !file.source.empty() && is_directory(here))
      service.folder = {here, file.place};
  }

  for (const auto& [key, value] : service.json.items()) {
    // All roles share one network.
    const bool plain = key == "networks" && std::ranges::all_of(value, &Json::empty);
    if (!kUsed.contains(key) && !plain && !key.starts_with("x-")) service.unused.push_back(key);
  }
  if (!At(At(service.json, "deploy"), "resources").empty())
    service.unused.emplace_back("deploy.resources");
  return service;
}

}  // namespace cleave
