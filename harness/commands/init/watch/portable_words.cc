// See portable_words.h.
#include "harness/commands/init/watch/portable_words.h"

#include <re2/re2.h>

#include <algorithm>

#include "harness/base/environment.h"
#include "harness/base/folders.h"
#include "harness/base/format.h"
#include "harness/base/split.h"
#include "harness/project/script/script_secrets.h"
#include "harness/record/logins/secrets.h"
#include "targets/common/programs.h"
#include "targets/described/dot_env.h"
#include "targets/described/placeholders.h"
#include "targets/described/private_fields.h"

namespace cleave {
namespace {

namespace fs = std::filesystem;

/// Whether a node runs this file if a command has only the name.
bool IsFoundByNodes(const std::string& name, const fs::path& file) {
  for (const fs::path& place : PlacesOfProgram(name, {}, MinimalEnvironment({}).at("PATH"))) {
    if (std::error_code none; exists(place, none)) return place == file;
  }
  return false;
}

}  // namespace

PortableWords::PortableWords(const SeenStart& seen, std::string typed, StoreLayout* layout)
    : typed_(std::move(typed)),
      dot_env_(DotEnvOfProject()),
      ports_(PortsOfStart(seen)),
      layout_(*layout) {
  if (seen.programs.empty()) return;
  inherited_ = seen.programs.front().variables;
  std::erase_if(inherited_, [](auto& one) { return std::getenv(one.first.c_str()) == nullptr; });
  for (const auto& [name, value] : SecretsOfStart(seen, typed_)) {
    const bool inherited = inherited_.contains(name) && inherited_[name] == value;
    // Each node may have another value.
    const auto has_name = [&own = name](const auto& secret) { return secret.second == own; };
    const bool taken = std::ranges::any_of(secrets_, has_name);
    if (inherited || !secrets_.contains(value))
      secrets_[value] = taken ? Format("{}_{}", name, secrets_.size()) : name;
    AddSecret(value);
  }
}

/// A program finds its own installation without a variable. Many variables name the project's
/// folder or one above it, so that counts only in a list to be searched, such as PYTHONPATH.
bool PortableWords::LeadsToFilesOf(const SeenProgram& program, const std::string& name,
                                   const std::string& value) const {
  for (std::string& place : SplitAt(value, ':')) {
    if (place.ends_with("/*")) place.pop_back();  // as in CLASSPATH
    if (!place.starts_with('/') || LiesIn(program.executable, place)) continue;
    if (LiesIn(folder_, place) && !name.ends_with("PATH")) continue;
    const auto is_file_there = [&place](const fs::path& path) {
      std::error_code none;
      return LiesIn(path, place) && is_regular_file(path, none);
    };
    if (std::ranges::any_of(program.opened, is_file_there)) return true;
  }
  return false;
}

std::string PortableWords::Word(std::string text) {
  const auto is_typed = [this](const std::string& name) {
    return RE2::PartialMatch(typed_, R"((^|[^$])\{)" + name + R"(\})");
  };
  if (const auto assigned = assignments_.find(text); assigned != assignments_.end()) {
    layout_.secrets.insert(assigned->second);
    return assigned->second + "={" + assigned->second + "}";
  }
  if (!std::ranges::all_of(PlaceholdersIn(text), is_typed)) text = WithoutPlaceholders(text);
  for (const auto& [value, name] : secrets_) {
    if (RE2::GlobalReplace(&text, RE2::QuoteMeta(value), "{" + name + "}") == 0) continue;
    if (!inherited_.contains(name) && dot_env_.contains(name) && dot_env_.at(name) == value) {
      layout_.needs_dot_env = true;
      continue;
    }
    if (!layout_.secrets.insert(name).second || inherited_.contains(name)) continue;
    setenv(name.c_str(), value.c_str(), 1);
    layout_.notes.push_back(
        Format("the file leaves out the secret {}. Export it for each run.", name));
  }
  for (const auto& [path, name] : {std::pair(folder_, "{dir}"), {HomeOfUser(), "{home}"}}) {
    if (path == "/") continue;
    RE2::GlobalReplace(&text,
                       R"((^|^-\w|[^\w.}-]))" + RE2::QuoteMeta(path.native()) + R"(($|[^\w.-]))",
                       std::string("\\1") + name + "\\2");
  }
  return text;
}

std::string PortableWords::Path(const fs::path& path) const {
  return LiesIn(path, folder_.native()) ? path.lexically_relative(folder_) : path;
}

std::vector<std::string> PortableWords::CommandOf(const SeenProgram& program) const {
  std::vector<std::string> words = program.words;
  std::string& name = words.front();
  if (!name.contains('/') && !IsFoundByNodes(name, program.file))
    name = program.file;
  return words;
}

std::vector<std::string> PortableWords::VariablesOf(const SeenProgram& program) {
  // Shells keep these for themselves, and each node gets its own of the others.
  static const RE2 kOfShell("_|PWD|OLDPWD|SHLVL|PATH|LANG|BASH_FUNC_.*|PYTHONDONTWRITEBYTECODE");
  // make and npm give these to every command.
  static const RE2 kOfLauncher("MAKE.*|MFLAGS|npm_.*|INIT_CWD|COLOR|EDITOR");
  const std::string sources = SourcesOfProgram(program);
  std::vector<std::string> variables;
  for (const auto& [name, value] : program.variables) {
    const bool inherited = inherited_.contains(name) && inherited_[name] == value;
    if (RE2::FullMatch(name, kOfShell) || (inherited && (name == "HOME" || name == "TMPDIR")))
      continue;
    if (name == "NODE" && program.variables.contains("npm_execpath") && value.starts_with('/'))
      continue;
    const std::string quoted = RE2::QuoteMeta(name);
    if (dot_env_.contains(name) && dot_env_.at(name) == value) {
      layout_.needs_dot_env = true;
      continue;
    }
    if (inherited || RE2::FullMatch(name, kOfLauncher)) {
      const bool typed = RE2::PartialMatch(typed_, Format("\\b{}=", quoted));
      const bool read = program.read_by_shim.contains(name) ||
                        RE2::PartialMatch(sources, R"((["']|env\.))" + quoted + "\\b");
      const bool of_paths = inherited && LeadsToFilesOf(program, name, value);
      if (!typed && !read && !of_paths) continue;
      const std::string assignment = Format("{}={}", name, value);
      if (inherited && !of_paths && !typed_.contains(assignment) && MayBeSecret(value, ports_))
        assignments_.emplace(assignment, name);
    }
    variables.push_back(name);
    variables.back() += "=" + value;
  }
  return variables;
}

}  // namespace cleave
