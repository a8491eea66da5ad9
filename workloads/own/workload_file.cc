// See workload_file.h.
#include "workloads/own/workload_file.h"

#include <unistd.h>

#include <iostream>
#include <map>

#include "checkers/checker_names.h"
#include "harness/base/format.h"
#include "harness/base/json_reader.h"
#include "harness/base/read_file.h"
#include "harness/base/split.h"
#include "harness/base/suggest.h"
#include "harness/base/write_file.h"
#include "harness/record/data_folder.h"
#include "harness/record/logins/secrets.h"
#include "harness/record/run_directory.h"
#include "targets/common/cache.h"
#include "targets/registry.h"
#include "workloads/own/program.h"
#include "workloads/own/settings.h"

namespace cleave {
namespace {

namespace fs = std::filesystem;

constexpr uintmax_t kLargestStoredModule = 1 << 20;

fs::path FindWorkloadPath(const fs::path& path) {
  std::error_code error;
  const fs::path examples = TargetsFolder() / "clients/examples";
  const bool shipped = !path.has_parent_path() && !exists(path, error);
  const fs::path file = shipped ? examples / path : path;
  if (is_regular_file(file, error) && access(file.c_str(), R_OK) == 0) {
    return fs::canonical(fs::absolute(file).parent_path()) / file.filename();
  }
  if (exists(file, error))
    throw UsageError(Format("{} is no file that can be read", path.string()));
  throw UsageError(
      Format("there is no file {}{}", path.string(),
             shipped ? Format(" here, or among the examples in {}", examples.string()) : ""));
}

/// Unlike a server, the file is part of the user's own project, so it gets their environment.
std::map<std::string, std::string> EnvironmentOfWorkload(const std::string& store) {
  std::map<std::string, std::string> environment = CallersVariables();
  const auto append = [&](const char* variable, const std::string& folder) {
    std::string& list = environment[variable];
    list += (list.empty() ? "" : ":") + folder;
  };
  append("PATH", "/usr/bin:/bin");
  append("PYTHONPATH", TargetsFolder() / "clients");
  append("NODE_PATH", TargetsFolder() / "clients");
  if (!store.empty()) append("NODE_PATH", ProgramsFolder(store) / "node_modules");
  environment.emplace("PYTHONDONTWRITEBYTECODE", "1");
  environment.emplace("PYTHONHASHSEED", "0");  // The order in a set must not change the operations.
  return environment;
}

/// The programs of this name that exist, in the order of the folders.
std::vector<std::string> InterpretersIn(const std::string& folders, const std::string& name) {
  std::vector<std::string> found;
  for (const std::string& folder : SplitAt(folders, ':')) {
    const std::string program = fs::absolute(fs::path(folder) / name);
    if (access(program.c_str(), X_OK) == 0 && !std::ranges::contains(found, program)) {
      found.push_back(program);
    }
  }
  return found;
}

/// The ways to start the file. If the first Python lacks a library, the one that `cleave install`
/// has fetched or the system's may have it.
std::vector<std::vector<std::string>> CommandsOfWorkload(const fs::path& file,
                                                         const std::string& folders,
                                                         const std::string& store) {
  const std::string source = ContentOfFile(file), type = file.extension();
  const bool program = access(file.c_str(), X_OK) == 0 &&
                       (source.starts_with("#!") || source.starts_with("\177ELF"));
  const bool alone = program && !source.contains("cleave_workload");
  if ((type == ".sh" || (alone && source.starts_with("#!"))) &&
      source.substr(0, source.find('\n')).ends_with('\r')) {
    throw WorkloadError(
        Format("{} has the line ends of Windows (CRLF), so it cannot run. Convert it: sed -i "
               "'s/\\r$//' {}",
               file.string(), file.string()));
  }
  if (alone) return {{file}};
  const bool python = type == ".py", node = type == ".js" || type == ".cjs" || type == ".mjs";
  if (!python && !node && program) return {{file}};
  if (!python && !node && type != ".sh") {
    throw UsageError(
        Format("{} cannot be a workload: its name must end in .py, .js or .sh, or it must be a "
               "program, with a line #! and chmod +x",
               file.string()));
  }
  const std::string name = python ? "python3" : node ? "node" : "sh";
  const std::string fetched = store.empty() ? "" : (ProgramsFolder(store) / "bin:").string();
  std::vector<std::string> interpreters = InterpretersIn(folders, name);
  if (interpreters.size() > 1) interpreters.resize(1);
  for (const std::string& other : InterpretersIn(fetched + "/usr/bin", name)) {
    if (!std::ranges::contains(interpreters, other)) interpreters.push_back(other);
  }
  if (interpreters.empty()) {
    throw WorkloadError(
        Format("{} needs {}, which is not in PATH: install it", file.string(), name));
  }
  const std::string host = TargetsFolder() / "clients/cleave_workload_host";
  std::vector<std::vector<std::string>> commands;
  for (const std::string& interpreter : interpreters) {
    std::vector<std::string>& command = commands.emplace_back(1, interpreter);
    if (python || node) command.push_back(host + (python ? ".py" : ".js"));
    command.push_back(file);
  }
  return commands;
}

/// The keys that a program's answer and workload.json share.
void ReadWorkloadCheck(const JsonReader& in, WorkloadFile* file) {
  if (const Json* version = in.Find("version"); version == nullptr || *version != 1) {
    in.Fail("\"version\" must be 1, the only version of workloads that this Cleave knows");
  }
  file->check = in.Text("check");
  if (file->check.empty()) {
    in.Fail(
        "it has no check: give it a function `check`, a model with `initial` and `step`, or "
        "the name of one of `cleave list checkers` as `check`");
  }
  if (!file->HasOwnCheck() && FindChecker(file->check) == nullptr) {
    in.Fail(UnknownWord("checker", file->check, CheckerNames()));
  }
  if (const Json* initial = in.Find("initial")) file->initial = DumpJson(*initial);
  if (const Json* permits = in.Find("permits")) file->permits = in.Number("permits", *permits, 999);
}

void ReadWorkloadAnswer(const Json& answer, WorkloadFile* file) {
  const JsonReader in(answer, file->path, [](const Json& value) { return DumpJson(value); });
  ReadWorkloadCheck(in, file);
  if (file->HasCommands()) in.Fail(UnknownWord("checker", file->check, CheckerNames()));
  in.RequireKeys({"id", "version", "check", "initial", "permits", "ops", "final", "client", "setup",
                  "keyed", "by_process", "threads", "data_type", "reads", "refusals", "files",
                  "interpreter", "settings", "notes"});
  const auto names = [&in](const char* key, const std::vector<std::string>& otherwise) {
    if (in.Find(key) == nullptr) return otherwise;
    return in.Find(key)->empty() ? std::vector<std::string>() : in.Texts(key);
  };
  file->has_ops = in.Flag("ops");
  file->has_final = in.Flag("final");
  file->has_client = in.Flag("client");
  file->has_setup = in.Flag("setup");
  file->keyed = in.Find("keyed") == nullptr || in.Flag("keyed");
  file->by_process = in.Flag("by_process");
  if (const Json* count = in.Find("threads")) file->threads = in.Number("threads", *count, 10'000);
  file->data_type = in.Text("data_type");
  file->reads = names("reads", file->reads);
  file->refusals = names("refusals", {});
  for (const std::string& module : names("files", {})) {
    file->modules.push_back((file->path.parent_path() / module).lexically_normal());
  }
  // The wrapper of a version manager takes longer to start than Python itself.
  const std::string real = in.Text("interpreter");
  if (!real.empty() && file->path.extension() == ".py" && file->command.argv.size() > 1) {
    file->command.argv[0] = real;
  }
}

WorkloadFile AskWorkloadFile(const fs::path& path, const std::string& store) {
  WorkloadFile file{.path = path};
  file.command.environment = EnvironmentOfWorkload(store);
  file.command.directory = path.parent_path();
  std::exception_ptr missing;
  for (const auto& argv : CommandsOfWorkload(path, file.command.environment.at("PATH"), store)) {
    file.command.argv = argv;
    try {
      const Json answer = WorkloadProgram(file).description();
      ReadWorkloadAnswer(answer, &file);
      ReadWorkloadSettings(answer, &file);
      const JsonReader in(answer, path);
      for (const std::string& note : in.Texts("notes")) {
        std::cerr << "cleave: note: " << path.string() << ": " << note << "\n";
      }
      return file;
    } catch (const MissingLibrary&) {
      if (!missing) missing = std::current_exception();
    } catch (const UsageError& error) {
      throw WorkloadError(error.what());
    }
  }
  std::rethrow_exception(missing);
}

}  // namespace

ChildOptions WorkloadFile::CommandFor(const std::string& role) const {
  ChildOptions child = command;
  child.argv.push_back(role);
  return child;
}

std::map<std::string, std::string> CallersVariables() {
  std::map<std::string, std::string> environment;
  for (char** entry = environ; *entry != nullptr; ++entry) {
    const std::string variable = *entry;
    const size_t equals = variable.find('=');
    if (equals == std::string::npos || variable.starts_with("STORE_")) continue;
    if (variable.starts_with(kSettingVariable)) continue;  // A replay would not repeat it.
    environment[variable.substr(0, equals)] = variable.substr(equals + 1);
  }
  return environment;
}

bool IsWorkloadPath(const std::string& word) {
  return word.find_first_of("./") != std::string::npos;
}

std::shared_ptr<const WorkloadFile> LoadWorkloadFile(
    const fs::path& path, const std::string& store,
    const std::map<std::string, std::string>& given) {
  // A suite or a search plans the same test many times.
  static std::map<std::string, std::shared_ptr<const WorkloadFile>> loaded;
  const fs::path found = FindWorkloadPath(path);
  auto& file = loaded[Format("{}:{}", store, found.string())];
  if (!file) file = std::make_shared<const WorkloadFile>(AskWorkloadFile(found, store));
  WorkloadFile chosen = *file;
  if (!ChooseWorkloadSettings(given, &chosen)) return file;
  auto& other = loaded[store + ":" + found.string() + DumpJson(Json(chosen.values))];
  if (other) return other;
  // Its threads and its check may depend on the settings.
  chosen.model_program = nullptr;
  chosen.modules.clear();
  ReadWorkloadAnswer(WorkloadProgram(chosen).description(), &chosen);
  return other = std::make_shared<const WorkloadFile>(std::move(chosen));
}

/// Returns whether the copy has secrets, or lacks them because of `hide`.
static bool CopyWorkloadFile(const WorkloadFile& file, const fs::path& run, bool hide) {
  bool has_secrets = false;
  const auto stored = [&](const std::string& whole, const std::string& clean) {
    has_secrets = has_secrets || whole != clean;
    return hide ? clean : whole;
  };
  std::vector<fs::path> files = file.modules;
  if (!file.HasCommands()) files.push_back(file.path);
  for (const fs::path& source : files) {
    const fs::path name = source.lexically_relative(file.path.parent_path());
    std::error_code error;
    const bool large = source != file.path && file_size(source, error) > kLargestStoredModule;
    if (name.empty() || *name.begin() == ".." || large) continue;
    const fs::path copy = run / "workload" / name;
    create_directories(copy.parent_path());
    const std::string text = ContentOfFile(source);
    WriteFile(copy, stored(text, WithAliases(text)));
    permissions(copy, (status(source).permissions() & fs::perms::all) | fs::perms::owner_write);
  }
  Json json = {{"version", 1}, {"file", file.name()}, {"check", file.check}};
  if (!file.initial.empty()) json["initial"] = ParseJson(file.initial);
  if (file.permits > 0) json["permits"] = file.permits;
  for (const auto& [name, value] : file.values) {
    json["settings"][name] = stored(value, IsSecretName(name) ? kRedacted : Redact(value));
  }
  ReplaceFile(run / "workload.json", DumpJson(json, 2) + "\n");
  return has_secrets;
}

void StoreWorkloadFile(const WorkloadFile& file, const fs::path& run) {
  if (CopyWorkloadFile(file, run, /*hide=*/true) && DataOfRun(run) != run)
    CopyWorkloadFile(file, DataOfRun(run), /*hide=*/false);
}

std::shared_ptr<const WorkloadFile> StoredWorkloadFile(const fs::path& results) {
  const fs::path data = DataOfRun(results), run = exists(data / "workload.json") ? data : results;
  const Json json = ReadJson(run / "workload.json");
  if (json.is_null()) return nullptr;
  const JsonReader in(json, run / "workload.json");
  WorkloadFile file;
  ReadWorkloadCheck(in, &file);
  file.has_client = file.HasCommands();
  file.path = fs::absolute(run) / "workload" / fs::path(in.Text("file")).filename();
  return std::make_shared<const WorkloadFile>(std::move(file));
}

bool IsUnchanged(const WorkloadFile& stored, const fs::path& original) {
  std::error_code error;
  const fs::path folder = stored.path.parent_path();
  if (original.filename() != stored.path.filename() || !exists(stored.path, error)) return false;
  for (const auto& copy : fs::recursive_directory_iterator(folder)) {
    const fs::path source = original.parent_path() / copy.path().lexically_relative(folder);
    if (!copy.is_regular_file()) continue;
    if (!is_regular_file(source, error) || ContentOfFile(source) != ContentOfFile(copy))
      return false;
  }
  return true;
}

}  // namespace cleave
