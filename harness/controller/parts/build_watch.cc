// Observes which build a run tests, and writes it into test.json, beside the target's version:
//
//   "build": {"fingerprint": "3f2a…", "files": {PATH: SHA256}, "inputs": {PATH: SHA256}}
//
// "files" are what the servers execute, the scripts that "start" names, and what the run uses from
// --bin. The fingerprint is a hash of their hashes, without those of the system's programs that
// only start a server. "inputs" are the target file and the other files that its commands name.
// "own" are those of the files that are the user's own, and the code in the target file's
// folder: see kept_files.h. "read" are the files of that folder that the run has opened. "changed"
// names the code that was not frozen and has changed, or a file of the start script that Cleave
// could not keep. "git" has the "commit" of that folder or of
// --bin, its "subject", and whether tracked files were "edited". A suite shows the "warnings".
// "links" are the symbolic links that the run may have followed. "unserved" are the files that no
// server has run, and "store-keys" is a hash of the target file's keys that start the store.
//
// It also ends a run that uses nothing from --bin.
#include <fcntl.h>

#include <algorithm>
#include <chrono>
#include <ranges>

#include "harness/base/child_mounts.h"
#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/base/read_file.h"
#include "harness/base/scoped_fd.h"
#include "harness/base/split.h"
#include "harness/base/system_files.h"
#include "harness/base/words.h"
#include "harness/cluster/view/replaced_files.h"
#include "harness/controller/parts/parts.h"
#include "harness/controller/parts/record_part.h"
#include "harness/history/verdict_words.h"
#include "harness/project/build/code_changes.h"
#include "harness/project/build/code_files.h"
#include "harness/project/build/command_files.h"
#include "harness/project/build/file_hash.h"
#include "harness/project/build/folder_watch.h"
#include "harness/project/build/kept_files.h"
#include "harness/project/build/key_sides.h"
#include "harness/project/build/project_reads.h"
#include "harness/project/build/unserved_files.h"
#include "harness/record/logins/secrets.h"
#include "harness/record/request/run_place.h"
#include "harness/verdict/judge_run.h"
#include "targets/registry.h"

namespace cleave {
namespace {

namespace fs = std::filesystem;

using FileHashes = std::map<std::string, std::string>;  // by path

bool LiesBelow(const fs::path& file, const fs::path& folder) {
  return file.string().starts_with((folder / "").string());
}

/// A distribution spreads its programs over the folders beside its bin/.
bool BelongsToBin(const fs::path& file, const fs::path& bin) {
  if (LiesBelow(file, bin)) return true;
  if (bin.filename() != "bin" && bin.filename() != "sbin") return false;
  const auto beside = [&](const char* name) { return LiesBelow(file, bin.parent_path() / name); };
  return std::ranges::any_of(std::array{"bin", "sbin", "lib", "libexec", "root"}, beside);
}

/// Whether an interpreter looks for its libraries in the folder, as by PYTHONPATH.
bool SearchesForCodeIn(int pid, const fs::path& folder) {
  for (const std::string& variable :
       SplitAt(ContentOfFile(Format("/proc/{}/environ", pid)), '\0')) {
    const std::string name = variable.substr(0, variable.find('='));
    const bool of_libraries = name.ends_with("PATH") && name != "PATH";
    if (of_libraries && variable.contains(folder.string())) return true;
  }
  return false;
}

int64_t NanosecondsSince1970() {
  return std::chrono::system_clock::now().time_since_epoch() / std::chrono::nanoseconds(1);
}

class BuildWatch : public RecordPart {
 public:
  BuildWatch(const Plan& plan, const TestSetup& setup)
      : setup_(setup),
        description_(setup.target.Description()),
        sides_(SidesOfKeys(description_, plan.options.target_flags)),
        file_(plan.target->file),
        bin_(BinOfFlags(*plan.target, plan.options.target_flags)),
        build_(*plan.build) {
    if (!plan.options.run.empty()) commands_.emplace(plan.options);
    for (const fs::path& folder : {bin_, BinOfFlags(*plan.target, plan.options.upgrade_flags)}) {
      if (folder.empty()) continue;
      folders_.emplace_back(folder);
      // Two builds may have the same launcher, and differ only in the modules that it loads.
      const fs::path modules = folder.parent_path() / "lib";
      if (BelongsToBin(modules / "", folder) && modules != "/usr/lib" && modules != "/lib") {
        folders_.emplace_back(modules);
      }
    }
    for (const fs::path& file : FilesOfField(script_ != nullptr ? "script" : "start")) {
      if (IsCodeFile(file)) Note(file, &files_);
    }
    // No watch of the folder hears of a file that is mounted over one of its own, or elsewhere.
    for (const auto& [file, other] : plan.replaced_files) {
      if (bin_.empty()) break;
      if (LiesBelow(file, bin_)) from_bin_.insert(file);
      if (LiesBelow(other, bin_)) server_from_bin_ = true;
    }
    if (file_.empty()) return;
    Note(file_, &inputs_);
    for (const fs::path& file : FilesOfField("version")) Note(file, &inputs_);
    for (const fs::path& file : FilesNamedBy(description_, file_.parent_path())) {
      if (IsCodeFile(file) && !files_.contains(file)) Note(file, &inputs_);
    }
    if (script_ != nullptr) {
      for (const auto& [name, file] : script_->code()) modules_[name] = file->hash;
    }
    if (project_ == nullptr) return;
    for (const auto& [path, file] : project_->files()) {
      if (file.kind == FrozenProject::File::kCode) Note(path, &modules_);
    }
    reads_.emplace(build_, file_.parent_path()).WatchView(kClientsView);
  }

  void ServerStarts(const Node& node, const Program& program) override {
    if (program.server && use_.clients_began > 0)
      use_.first_restart = std::min(use_.first_restart, NanosecondsSince1970());
    if (!reads_) return;
    reads_->WatchView(node.name());
    reads_->Opened();
  }

  asio::awaitable<void> BeforeClients() override {
    use_.clients_began = NanosecondsSince1970();
    if (reads_) reads_->ClientsBegin();
    Look();
    NoteWritesOfStart();
    if (!MayUseBinLater()) RequireUseOfBin();
    co_return;
  }

  asio::awaitable<void> AfterFaults() override {
    Look();  // A fault may have upgraded the servers.
    co_return;
  }

  asio::awaitable<void> AtRest(const LastPhase&, Rest rest, TestOutcome*) override {
    Look();  // By now a server that was restarted has left its launcher behind.
    if (rest == kAfterLastWrites) RequireUseOfBin();
    co_return;
  }

  std::vector<std::string> Warnings() const override {
    std::vector<std::string> warnings;
    if (!changed_.empty()) warnings.push_back(changed_);
    if (ChecksBin() && !servers_.empty() && !server_from_bin_ && !refused_) {
      warnings.push_back(Format("the server does not come from --bin {}: it runs {}", bin_.string(),
                                Join({servers_.begin(), servers_.end()})));
    }
    return warnings;
  }

  void AddTo(Json* test) override {
    TakeOpened();
    std::set<std::string> hashes;
    for (const auto& [path, hash] : files_) hashes.insert(hash);
    for (const auto& [path, hash] : executed_) {
      // It is chance whether a look catches the shell that starts a server.
      if (!IsFileOfSystem(path) || last_executed_.contains(path)) hashes.insert(hash);
    }
    if (hashes.empty()) return;
    constexpr size_t kDigits = 16;
    Json& build = (*test)["target"]["build"];
    build["fingerprint"] = Sha256OfText(Join({hashes.begin(), hashes.end()})).substr(0, kDigits);
    if (!build_.checkout.commit.empty()) build["git"] = ToJson(build_.checkout);
    build["files"] = build["inputs"] = Json::object();
    for (const auto& [path, hash] : executed_) build["files"][Redact(path)] = hash;
    for (const auto& [path, hash] : files_) build["files"][Redact(path)] = hash;
    for (const auto& [path, hash] : inputs_) build["inputs"][Redact(path)] = hash;
    for (const auto& [path, hash] : OwnFiles()) build[kOwnFilesKey][Redact(path)] = hash;
    if (project_ != nullptr && project_->LacksCode()) {
      build[kOwnFilesGapKey] = "the project has more code than Cleave copies";
    }
    if (reads_) {
      build[kReadFilesKey] = Json::object();
      for (const auto& [path, hash] : reads_->Hashes(began_))
        build[kReadFilesKey][Redact(path)] = hash;
      for (const auto& [link, real] : reads_->Links()) build["links"][Redact(link)] = Redact(real);
      if (!reads_->complete() || project_->LacksCode()) build[kReadFilesGapKey] = true;
    }
    const CodeFiles of_commands = RecordFilesOfCommands(test);
    if (!file_.empty()) {
      CodeFiles served = FilesOfServers();
      for (const fs::path& file : of_commands) served.erase(file);
      RecordUnservedFiles({file_, bin_, sides_, served}, test);
    }
    for (const std::string& warning : build_.Warnings()) build["warnings"] += Redact(warning);
    changed_ = ChangeWords();
    if (!changed_.empty()) build[kChangedFilesKey] = Redact(changed_);
    for (const std::string& warning : Warnings()) (*test)["warnings"].push_back(Redact(warning));
  }

 private:
  /// --setup and the first --check run before the clients, so their files seem to be the servers'.
  CodeFiles RecordFilesOfCommands(Json* test) {
    if (!commands_) return {};
    CodeFiles store = FilesNamedBy(sides_.store, file_.parent_path());
    store.insert_range(std::views::keys(files_));
    store.insert_range(std::views::keys(executed_));
    std::erase_if(store, [this](const fs::path& file) {
      return !IsInProject(file) && (bin_.empty() || !BelongsToBin(file, bin_));
    });
    return commands_->RecordTest(store, reads_ ? reads_->Opened() : CodeFiles(), test);
  }

  /// A probe that runs on a node opens its files too, and so may a client that starts early.
  CodeFiles FilesOfServers() {
    CodeFiles files = reads_ ? reads_->OfServers() : CodeFiles();
    for (const auto& [path, hash] : files_) files.insert(path);
    const std::set<std::string> words = WordsOfCommands(sides_.test);
    std::erase_if(files, [&](const fs::path& file) { return words.contains(file.filename()); });
    for (const fs::path& file : FilesNamedBy(sides_.test, file_.parent_path())) files.erase(file);
    files.merge(FilesNamedBy(sides_.store, file_.parent_path()));
    for (const std::string& word : WordsOfCommands(sides_.store)) files.insert(bin_ / word);
    for (const auto& [path, hash] : executed_) files.insert(path);
    return files;
  }

  bool IsInProject(const fs::path& file) const {
    return project_ != nullptr && LiesBelow(file, file_.parent_path());
  }

  const FileArchive::File* MadeCode(const fs::path& file) const {
    return script_ != nullptr ? script_->Code(file) : nullptr;
  }

  FileHashes OwnFiles() const {
    FileHashes own = files_;
    own.insert(executed_.begin(), executed_.end());
    const auto is_near = [this](const auto& file) {
      return IsInProject(file.first) || MadeCode(file.first) != nullptr ||
             (!bin_.empty() && BelongsToBin(file.first, bin_));
    };
    // A program elsewhere is an interpreter, unless it is all that the servers run.
    if (project_ == nullptr || std::ranges::any_of(own, is_near))
      std::erase_if(own, std::not_fn(is_near));
    own.insert(modules_.begin(), modules_.end());
    std::erase_if(own, [](const auto& file) { return IsFileOfSystem(file.first); });
    return own;
  }

  /// Whether the servers see a copy of it, which the user cannot change.
  bool IsFrozen(const fs::path& file) const {
    return !FrozenRoot().empty() && project_->Copy(file) != nullptr;
  }

  void NoteWritesOfStart() {
    CodeFiles files = reads_ ? reads_->Opened() : CodeFiles();
    for (const FileHashes* hashes : {&files_, &executed_, &modules_}) {
      for (const auto& [path, hash] : *hashes) files.insert(path);
    }
    for (const fs::path& file : files) {
      if (ChangeTimeOf(file.c_str()) > began_) written_by_start_.insert(file);
    }
  }

  bool WasWritten(const fs::path& file, const std::string& hash) const {
    const int64_t written = ChangeTimeOf(file.c_str());
    if (written <= use_.clients_began) return false;
    // Each failed run renews the times of the copies that stand for an old build.
    if (IsFrozen(file) || ReplacedFiles().contains(file) || MadeCode(file) != nullptr) return false;
    // Some file systems call every file executable, also a store's data.
    const bool binary = IsBinaryProgram(file);
    const FileArchive::File* const copy = build_.Copy(file);
    const bool data = copy != nullptr && !binary && !HasEndingOfCode(file) &&
                      !copy->content.starts_with("#!") && !files_.contains(file);
    return !data && ChangesCode({written, Sha256OfFile(file) != hash, binary,
                                 written_by_start_.contains(file)},
                                use_);
  }

  std::string ChangeWords() {
    constexpr size_t kMostNamed = 3;
    if (const auto lacked = reads_ ? reads_->Lacked() : std::set<std::string>(); !lacked.empty()) {
      return Format(
          "the run has opened {}, which was empty, because the start script has made more files "
          "than Cleave keeps. Build before you call Cleave",
          *lacked.begin());
    }
    if (use_.clients_began == 0) return "";
    const auto is_edited_source = [this](const fs::path& file) {
      const FileArchive::File* const copy = project_->Copy(file);
      return copy != nullptr && !written_by_start_.contains(file) &&
             ChangeTimeOf(file.c_str()) > use_.clients_began;
    };
    use_.source_changed = reads_ && std::ranges::any_of(reads_->Opened(), is_edited_source);
    std::set<std::string> changed;
    for (const FileHashes* hashes : {&files_, &executed_, &modules_}) {
      for (const auto& [path, hash] : *hashes) {
        if (WasWritten(path, hash)) changed.insert(path);
      }
    }
    if (project_ != nullptr) {
      for (const auto& [path, file] : project_->files()) {
        if (!file.IsOnlyWatched() || MadeCode(path) != nullptr) continue;
        if (ReplacedFiles().contains(path)) continue;
        // Beside the frozen files, it must still be that of the command's beginning.
        const int64_t now = ChangeTimeOf(std::string(path).c_str());
        if (FrozenRoot().empty() ? now > use_.clients_began : now != file.changed)
          changed.emplace(path);
      }
    }
    if (changed.empty()) return "";
    std::vector<std::string> names(changed.begin(), changed.end());
    names.resize(std::min(names.size(), kMostNamed));
    if (changed.size() > kMostNamed)
      names.push_back(Format("{} more", Grouped(changed.size() - kMostNamed)));
    return Format("{} {} changed during the test", Join(names),
                  changed.size() == 1 ? "has" : "have");
  }

  CodeFiles FilesOfField(const char* field) const {
    return FilesNamedBy(At(description_, field), file_.parent_path());
  }

  /// Keeps the content that the run saw first. `source` is where to read it.
  void Note(const fs::path& file, FileHashes* hashes, const fs::path& source = {}) const {
    if (hashes->contains(file) || LiesBelow(file, run_)) return;
    if (const FileArchive::File* made = MadeCode(file)) {
      (*hashes)[script_->NameOf(file)] = made->hash;
      return;
    }
    const FrozenProject::File* copy = project_ != nullptr ? project_->Copy(file) : nullptr;
    const bool known = copy != nullptr && !copy->hash.empty() && source.empty() &&
                       !ReplacedFiles().contains(file) &&
                       (IsFrozen(file) || ChangeTimeOf(file.c_str()) == copy->changed);
    const std::string hash =
        known ? std::string(copy->hash) : Sha256OfFile(source.empty() ? file : source);
    if (!hash.empty()) (*hashes)[file] = hash;
  }

  void TakeOpened() {
    for (FolderWatch& folder : folders_) {
      for (const fs::path& opened : folder.TakeOpened()) {
        const fs::path file = SourceOfOpened(opened);
        // No list of endings knows every archive and script, so any file counts as a use.
        const bool of_cleave = file == file_ || LiesBelow(file, run_);
        if (!of_cleave && LiesBelow(file, bin_)) from_bin_.insert(file);
        if (IsCodeFile(file)) Note(file, &files_);
      }
    }
  }

  void Look() {
    TakeOpened();
    CodeFiles running;
    for (const auto& node : setup_.cluster.nodes()) {
      for (const ProcessState& process : node->Processes()) running.merge(LookAt(process.pid));
    }
    if (!running.empty()) last_executed_ = std::move(running);
    // A script of --bin may have replaced itself with the installed server.
    for (const std::string& word : WordsOfCommands(At(description_, "start"))) {
      server_from_bin_ = server_from_bin_ || from_bin_.contains(bin_ / word);
    }
  }

  /// Returns the files that the process executes.
  CodeFiles LookAt(int pid) {
    // The process may execute another program at any moment, so the name and the content must
    // come from one descriptor.
    const ScopedFd held(open((Format("/proc/{}/exe", pid)).c_str(), O_PATH | O_CLOEXEC));
    const fs::path link = Format("/proc/self/fd/{}", held.get());
    std::error_code gone;
    const fs::path program = read_symlink(link, gone);
    CodeFiles known = from_bin_;
    if (script_ != nullptr) {
      for (const auto& [name, file] : script_->code()) known.insert(name);
    }
    CodeFiles code = CodeOfProcess(pid, known);
    if (!gone) {
      Note(program, &executed_, link);
      code.insert(program);
      servers_.insert(program);
    }
    for (const fs::path& file : code) {
      Note(file, &executed_);
      const auto is_linked = [&](const fs::path& used) { return equivalent(used, file, gone); };
      if (bin_.empty() || LiesBelow(file, run_)) continue;
      if (BelongsToBin(file, bin_) || std::ranges::any_of(from_bin_, is_linked)) {
        server_from_bin_ = true;
      }
    }
    if (!from_bin_.empty() && SearchesForCodeIn(pid, bin_)) server_from_bin_ = true;
    return code;
  }

  /// A target in C++ has looked for each of its programs in the folder.
  bool ChecksBin() const { return !bin_.empty() && !file_.empty(); }

  /// Whether a command that has not run yet, or its script, names a program of the folder.
  bool MayUseBinLater() const {
    if (!ChecksBin()) return false;
    if (setup_.workload.file) return true;
    Json later = Json::array();
    for (const char* field : {"client", "leader", "actions", "join", "leave", "replace", "stop",
                              "audit", "api"}) {
      later.push_back(At(description_, field));
      for (const fs::path& file : FilesOfField(field)) {
        std::string text = ContentOfFile(file);
        if (!text.contains('\0')) later.push_back(std::move(text));
      }
    }
    return std::ranges::any_of(WordsOfCommands(later), [this](const std::string& word) {
      if (word.contains("CLEAVE_BIN")) return true;
      return !word.contains('/') && IsCodeFile(bin_ / word);
    });
  }

  void RequireUseOfBin() {
    if (!ChecksBin() || server_from_bin_ || !from_bin_.empty() || !folders_[0].complete()) return;
    refused_ = true;
    const Json& start = ListAt(description_, "start");
    const std::string program = start.empty() ? "" : Format(" It runs {} now.", DumpJson(start[0]));
    throw std::runtime_error(
        Format("the run uses nothing from --bin {}\n"
               "  Let {} name a program of that folder, without a path.{}",
               bin_.string(), script_ != nullptr ? "the script" : "\"start\"", program));
  }

  const TestSetup& setup_;
  const Json description_;
  const KeySides sides_;
  const fs::path file_, bin_;  // empty if there is no target file, or no --bin
  const Build& build_;
  const FrozenProject* const project_ = build_.project;
  const ScriptRecord* const script_ = build_.script;
  const int64_t began_ = NanosecondsSince1970();
  const fs::path run_ = weakly_canonical(setup_.directory.path());
  std::vector<FolderWatch> folders_;  // that of --bin first
  std::optional<ProjectReads> reads_;
  std::optional<CommandFiles> commands_;
  FileHashes files_, inputs_, modules_;
  FileHashes executed_;      // by the servers' processes
  CodeFiles last_executed_;  // at the last look that found any
  CodeFiles from_bin_, written_by_start_;
  std::set<std::string> servers_;  // the programs of their processes
  CodeUse use_;
  std::string changed_;
  bool server_from_bin_ = false, refused_ = false;
};

}  // namespace

void SetUpBuildWatch(const LiveRun& run) {
  if (!IsLocal(run.plan.options)) return;
  run.setup.parts.push_back(std::make_shared<BuildWatch>(run.plan, run.setup));
}

}  // namespace cleave
