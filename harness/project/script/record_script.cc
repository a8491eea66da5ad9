// See record_script.h.
#include "harness/project/script/record_script.h"

#include <sys/stat.h>
#include <sys/wait.h>

#include <algorithm>

#include "harness/base/folders.h"
#include "harness/base/format.h"
#include "harness/base/suggest.h"
#include "harness/cluster/view/view_mounts.h"
#include "harness/project/build/code_files.h"
#include "harness/project/script/failed_step.h"
#include "harness/project/script/script_calls.h"
#include "harness/project/script/script_files.h"
#include "harness/project/script/script_secrets.h"
#include "harness/record/logins/secrets.h"
#include "targets/common/cache.h"

namespace cleave {
namespace {

namespace fs = std::filesystem;

ScriptProgram ProgramOfScript(const SeenProgram& seen) {
  // The kernel has put the interpreter of a script before its arguments.
  ScriptProgram program = {seen.folder, seen.RunsAsScript() ? seen.words[0] : seen.file.string(),
                           seen.input, seen.words};
  for (const auto& [name, value] : seen.variables)
    program.variables.push_back(Format("{}={}", name, value));
  return program;
}

constexpr size_t kShownOutputOfScript = 300;

std::set<std::string> FilesReadByScript(const SeenStart& seen) {
  std::set<std::string> files;
  const auto is_index = [](const fs::path& file) { return file.native().ends_with(".git/index"); };
  for (int i = 0; i < std::ssize(seen.programs); ++i) {
    // A build may ask git for its version, and git then reads every file of the frozen project.
    if (seen.InServer(i) || std::ranges::any_of(seen.programs[i].opened, is_index)) continue;
    for (const fs::path& file : OldFilesOpenedBy(seen, i, fs::current_path())) {
      if (!file.native().contains("/.git/")) files.insert(file);
    }
  }
  return files;
}

/// A script that has failed or is not done may have left another cluster than its author thinks.
std::string WarningOnExit(const SeenStart& seen, const FailedStep& failed,
                          const std::vector<std::string>& may_fail) {
  const auto name = [&seen](int program) {
    return Format("`{}`", seen.programs[program].words[0]);
  };
  if (!failed.program.empty()) {
    return Format(
        "the start script went on after `{}` had failed, so this may test an old build. Begin the "
        "script with `set -e`, or list that program in \"may_fail\". {}",
        failed.program, EndOfOutput(seen, kShownOutputOfScript));
  }
  for (const ScriptCall& call : CallsOfScript(seen).calls) {
    const std::vector<std::string>& words = seen.programs[call.program].words;
    if (call.outcome != ScriptCall::kFailed || IsListed(words[0], may_fail)) continue;
    return Format(
        "the start script went on after its call `{}` had failed, so the cluster may be "
        "incomplete. If that is harmless, list the program in \"may_fail\"",
        Join(words, " "));
  }
  for (const int program : seen.unfinished) {
    if (seen.StartsServer(program)) continue;
    return Format("the start script still ran {}, so the test lacks whatever follows that",
                  name(program));
  }
  for (const SeenProgram& program : seen.programs) {
    const int status = program.status.value_or(0);
    if (program.parent >= 0 || !WIFEXITED(status) || status == 0) continue;
    return Format("the start script has exited with {}, so the cluster may be incomplete. {}",
                  WEXITSTATUS(status), EndOfOutput(seen, kShownOutputOfScript));
  }
  return "";
}

class ScriptRecorder {
 public:
  ScriptRecorder(const SeenStart& seen, fs::path disk, FileArchive* archive, ScriptAccount* account)
      : seen_(seen), disk_(std::move(disk)), archive_(*archive), account_(*account) {}

  void AddFiles(std::vector<ViewChange> changes, bool keeps_data) {
    LeftFiles left = {std::move(changes), {}, project_, cache_};
    for (const ViewChange& change : left.changes) {
      const fs::path stored = StoredAt(disk_, change.path);
      if (!is_symlink(stored) && IsCodeFile(stored)) left.code.insert(change.path);
    }
    const ScriptFiles files = ChooseScriptFiles(seen_, left, keeps_data);
    account_.hidden.assign(files.hidden.begin(), files.hidden.end());
    for (const auto& [path, file] : files.kept) {
      for (const size_t server : file.servers) AddFile(ScriptRecord::PartOf(server), path, file);
      if (file.shared) AddFile(ScriptRecord::kShared, path, file);
    }
  }

  void AddPrograms() {
    for (const SeenServer& server : seen_.servers) {
      const SeenProgram& seen = seen_.programs[server.program];
      ScriptProgram& program = account_.servers.emplace_back(ProgramOfScript(seen));
      program.ports.assign(server.ports.begin(), server.ports.end());
      program.detaches = seen.status == 0;
      const fs::path& path = seen.executable;
      if (seen.is_gone)
        throw std::runtime_error(Format("the script removes its server {}", path.string()));
      if (!IsTemporary(path)) continue;
      const std::string number = std::to_string(account_.servers.size());
      account_.temporary[Format("server-{}/{}", number, path.filename().string())] = path;
      if (!added_.contains(ScriptRecord::kShared + path.native())) Replace(path, SourceOf(path));
    }
    for (const ScriptCall& call : CallsOfScript(seen_).calls) {
      account_.calls.push_back(ProgramOfScript(seen_.programs[call.program]));
      account_.calls.back().pause = call.pause;
      account_.calls.back().failed = call.outcome != ScriptCall::kSucceeded;
    }
  }

  void Replace(const std::string& name, const fs::path& other) {
    const fs::path path = account_.temporary.contains(name) ? account_.temporary.at(name) : name;
    if (path.is_relative())
      throw std::runtime_error(Format("the script no longer builds {}", name));
    archive_.AddCopy(NewName(ScriptRecord::kShared, path), canonical(other), true);
    account_.hidden.push_back(path);
  }

 private:
  bool IsTemporary(const fs::path& program) const {
    std::vector<fs::path> folders = TemporaryFolders();
    if (!cache_.empty()) folders.push_back(cache_);
    return std::ranges::any_of(folders, [&](const fs::path& folder) {
      const bool of_project =
          LiesIn(program, project_.native()) && LiesIn(project_, folder.native());
      return LiesIn(program, folder.native()) && !of_project;
    });
  }

  fs::path SourceOf(const fs::path& path) const {
    const fs::path stored = StoredAt(disk_, path);
    return exists(symlink_status(stored)) ? stored : path;
  }

  /// Also adds the folders on the way.
  std::string NewName(const std::string& part, const fs::path& path) {
    for (fs::path above = path.parent_path(); added_.insert(part + above.native()).second;) {
      archive_.Add(part + above.native(), FileArchive::File::kFolder, SourceOf(above));
      above = above.parent_path();
    }
    return *added_.insert(part + path.native()).first;
  }

  void AddFile(const std::string& part, const fs::path& path, const ScriptFile& file) {
    const fs::path stored = StoredAt(disk_, path);
    if (file.emptied) {
      account_.emptied.insert(path);
      return archive_.Add(NewName(part, path), FileArchive::File::kPlain, stored);
    }
    if (file.earlier == nullptr) return archive_.AddCopy(NewName(part, path), stored, file.is_code);
    const bool folder = S_ISDIR(file.earlier->mode);
    archive_.Add(NewName(part, path),
                 folder ? FileArchive::File::kFolder : FileArchive::File::kPlain, stored,
                 file.earlier->content.value_or(""));
  }

  const SeenStart& seen_;
  const fs::path disk_, project_ = fs::current_path();
  const fs::path cache_ = CachePath("builds").parent_path().parent_path();
  FileArchive& archive_;
  ScriptAccount& account_;
  std::set<std::string> added_;
};

}  // namespace

void RecordScript(WatchedLines watched, const std::map<std::string, std::string>& replaced,
                  const fs::path& scratch, FileArchive* archive) {
  ScriptAccount account;
  const auto keep = [&](const SeenStart& seen, std::vector<ViewChange> changes,
                        const fs::path& disk) {
    ScriptRecorder recorder(seen, disk, archive, &account);
    recorder.AddFiles(std::move(changes), watched.stop_signal != 0);
    recorder.AddPrograms();
    for (const auto& [name, other] : replaced) recorder.Replace(name, other);
  };
  const SeenStart seen = WatchStart(&watched, scratch, keep);
  for (const auto& [name, value] :
       SecretsOfStart(seen, Join(watched.lines) + watched.public_text)) {
    AddSecret(value);
    account.secrets.push_back(value);
  }
  account.error = CheckStarted(seen, watched).error_or("");
  if (const std::string program = ProgramThatRejectedCode(seen, fs::current_path());
      !program.empty() && !account.error.empty()) {
    constexpr size_t kShownOutputOfBuild = 1500;
    account.build_failed = true;
    account.error = Format("`{}` failed in the start script, so no server listens. {}", program,
                           EndOfOutput(seen, kShownOutputOfBuild));
  }
  const FailedStep failed = FindFailedStep(seen, fs::current_path(), watched.may_fail);
  if (account.error.empty() && failed.is_build) {
    account.build_failed = true;
    account.error = Format(
        "the start script went on after `{}` had failed, so a run would test an old build. If that "
        "program builds nothing, list it in \"may_fail\" of \"script\". {}",
        failed.program, EndOfOutput(seen, kShownOutputOfScript));
  }
  account.warning = WarningOnExit(seen, failed, watched.may_fail);
  account.read = FilesReadByScript(seen);
  ScriptRecord::AddAccount(account, archive);
}

}  // namespace cleave
