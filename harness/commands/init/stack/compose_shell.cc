// See compose_shell.h. It is bash, because dash drops variables with names such as a.b.
#include "harness/commands/init/stack/compose_shell.h"

#include <re2/re2.h>
#include <unistd.h>

#include <ranges>

#include "harness/base/folders.h"
#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/base/shell_word.h"
#include "harness/base/text.h"
#include "harness/base/words.h"
#include "targets/described/placeholders.h"

namespace cleave {
namespace {

namespace fs = std::filesystem;

bool MayLookLikePlaceholder(const std::string& text) { return text.contains('{'); }

/// A node has its own /run. Elsewhere "data_paths" makes room, which hides what the machine has.
bool MakeRoomOnNode(const fs::path& path, Draft* draft) {
  std::error_code none;
  const bool taken = is_symlink(path, none) || (exists(path, none) && !is_empty(path, none));
  if (path.native().find_first_of("{*#") != std::string::npos) return false;
  if (LiesIn(path, "/run")) return path != "/run";
  if (taken || LiesIn(path, "/dev") || LiesIn(path, "/proc") || LiesIn(path, "/sys")) return false;
  Json& paths = draft->json["data_paths"];
  if (!std::ranges::contains(paths, Json(path))) paths.push_back(path);
  return true;
}

}  // namespace

std::string ShellWordInDraft(const std::string& text) {
  if (RE2::FullMatch(text, R"([\w/.,:=@%+-]+)")) return text;
  std::string word;
  for (const char c : QuotedForSh(text)) word += c == '{' ? "{''" : std::string(1, c);
  return word;
}

std::string PathInDraft(const fs::path& path, const Draft& draft, Json* role) {
  const fs::path below = path.lexically_relative(draft.folder);
  if (std::ranges::count(below, "..") == std::ranges::distance(draft.folder.relative_path()))
    return ShellWordInDraft(path);
  (*role)["environment"]["CLEAVE_DIR"] = "{dir}";
  return "\"$CLEAVE_DIR\"" + (below == "." ? "" : ShellWordInDraft("/" + below.string()));
}

void NoteDifference(const std::string& service, const std::string& words, Draft* draft) {
  const std::string text = Format("{}: {}", service, words);
  if (!std::ranges::contains(draft->notes, text)) draft->json["differences"].push_back(text);
  draft->Note(text);
}

std::string ComposeShell::Variable(const std::string& place, Json* role) const {
  std::string name = Uppercase(place);
  RE2::GlobalReplace(&name, R"(^/SERVICES/|\W)", "_");
  (*role)["environment"][name.insert(0, "CLEAVE")] = Reference(place);
  return name;
}

std::string ComposeShell::Word(const std::string& text, Json* role) const {
  std::string word;
  for (const auto [index, range] : text | std::views::split(kMarkOfPlace) | std::views::enumerate) {
    const std::string part(std::from_range, range);
    if (part.empty()) continue;
    word += index % 2 == 0 ? ShellWordInDraft(part) : Format("\"${}\"", Variable(part, role));
  }
  return word.empty() ? "''" : word;
}

std::string ComposeShell::Path(const ComposeService::File& file, Json* role) const {
  if (file.place.empty() || model.IsWritten(file.place))
    return PathInDraft(file.source, draft, role);
  const std::string top = model.json[Json::json_pointer(file.place)];
  const std::string below = file.source.lexically_relative(top);
  return Word(kMarkOfPlace + file.place + kMarkOfPlace + (below == "." ? "" : "/" + below), role);
}

std::vector<std::string> ComposeShell::Enter(const ComposeService& service, Json* role) const {
  std::vector<std::string> steps;
  std::map<fs::path, fs::path> linked;
  for (const auto& [there, file] : service.files) {
    const fs::path shown = PathBehind(linked, there);
    if (file.source == (shown.empty() ? there : shown)) continue;
    const bool named = file.named && !there.native().contains(kMarkOfPlace);
    // A link cannot take the place of a folder, and a text would change the user's file.
    const bool fits = shown.empty() || (!is_directory(shown) && !file.source.empty());
    if (!named || !fits || (shown.empty() && !MakeRoomOnNode(there, &draft))) {
      const std::string name = named ? there.string() : "a path from a variable";
      NoteDifference(service.name, Format("{} does not have the files of the container.", name),
                     &draft);
      continue;
    }
    const std::string path = ShellWordInDraft(there);
    const fs::path folder = file.place.empty() && file.source.empty() ? there : there.parent_path();
    if (folder != "/") steps.push_back("mkdir -p " + ShellWordInDraft(folder));
    if (!file.source.empty()) {
      const bool copy =
          file.copied && shown.empty() && !LiesIn(service.image.folder, there.native());
      steps.push_back(Format("{} {} {}", copy ? "cp -RfT" : "ln -sfT", Path(file, role), path));
      linked[there] = file.source;
    } else if (!file.place.empty()) {
      steps.push_back(Format("printf %s \"${}\" > {}", Variable(file.place, role), path));
    }
  }
  if (service.folder.source != draft.folder)
    steps.push_back(Format("cd {}", Path(service.folder, role)));
  // A Dockerfile often makes its scripts executable itself.
  for (const ComposeService::Words& part : service.command) {
    if (part.words.empty() || !part.place.empty() || !part.words[0].contains('/')) continue;
    const fs::path script =
        service.Source((service.image.folder / part.words[0]).lexically_normal());
    if (is_regular_file(script) && access(script.c_str(), X_OK) != 0)
      steps.push_back("chmod +x " + ShellWordInDraft(part.words[0]));
  }
  if (exists(service.folder.source / "package.json"))
    steps.emplace_back(R"(PATH="$PWD/node_modules/.bin:$PATH")");
  return steps;
}

std::string ComposeShell::Line(const ComposeService& service, bool own_role, Json* role) const {
  std::vector<std::string> steps = Enter(service, role), words;
  const auto add_from = [&](const std::string& place) {
    if (!words.empty()) steps.push_back("set -- " + Join(words, " "));
    steps.push_back(Format(R"(eval "set -- \"\$@\" ${}")", Variable(place, role)));
    words = {"\"$@\""};
  };
  if (!own_role) words = {"-i", "PATH=\"$PATH\"", "HOME=\"$HOME\""};
  for (const auto& [name, value] : service.image.environment) {
    if (name == "PATH") {
      // The user's environment comes first, and the rest of this PATH is that of the base image.
      std::string folders = value;
      RE2::GlobalReplace(&folders, "^:+|:+$|(:):+", R"(\1)");
      if (!folders.empty()) words.push_back("PATH=\"$PATH\":" + Word(folders, role));
    } else if (own_role && !MayLookLikePlaceholder(value) && !value.contains(kMarkOfPlace)) {
      (*role)["environment"][name] = value;
    } else {
      words.push_back(Word(Format("{}={}", name, value), role));
    }
  }
  const std::string variables = service.place + "/environment";
  if (service.json.contains("environment") && own_role) (*role)["env_file"] = Reference(variables);
  if (service.json.contains("environment") && !own_role) add_from(variables);
  for (const auto& [name, value] : At(service.json, "environment").items()) {
    std::string host;
    RE2::PartialMatch(TextAt(service.json["environment"], name), R"(^[\w+]+://[^/]*@([\w.-]+))",
                      &host);
    if (!logins.contains(host)) continue;
    words.push_back(Format(R"({0}="${{{1}%%://*}}://{2}${{{1}##*@}}")", ShellWordInDraft(name),
                           Variable(Format("{}/{}", variables, name), role), logins.at(host)));
    NoteDifference(service.name, Format("{} has the login of Cleave's server.", name), &draft);
  }
  const bool sets_variables = !words.empty();
  for (const ComposeService::Words& part : service.command) {
    if (!part.place.empty()) add_from(part.place);
    if (part.place.empty()) words.append_range(std::views::transform(part.words, ShellWordInDraft));
  }
  steps.push_back((sets_variables ? "exec env " : "exec ") + Join(words, " "));
  return Join(steps, " && ");
}

Json ComposeShell::Start(const ComposeService& service, Json* role) const {
  const std::string line = Line(service, true, role);
  const std::vector<std::string> words = service.Command();
  const auto quoted = words | std::views::transform(ShellWordInDraft);
  const bool plain = line == Format("exec {}", Join({quoted.begin(), quoted.end()}, " ")) &&
                     std::ranges::none_of(words, MayLookLikePlaceholder);
  return plain ? Json(words) : Json::array({"bash", "-c", line});
}

std::string ComposeShell::Setup(const ComposeService& service, const std::string& words,
                                Json* role) const {
  return Format("({}{})", Line(service, false, role), words);
}

}  // namespace cleave
