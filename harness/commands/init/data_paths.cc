// A short rehearsal does not write every file that a store has, such as its snapshots. So a whole
// folder is hidden if it can be, and single files only if the folder also holds something else.
#include "harness/commands/init/data_paths.h"

#include <re2/re2.h>

#include <algorithm>
#include <fstream>

#include "harness/base/folders.h"
#include "harness/base/git.h"
#include "harness/base/split.h"
#include "targets/described/private_fields.h"

namespace cleave {
namespace {

namespace fs = std::filesystem;
using UserPaths = std::set<fs::path>;

/// The file itself, or the first files below the folder.
UserPaths OldFilesAt(const fs::path& path) {
  constexpr size_t kMostFiles = 10'000;
  std::error_code error, none;
  if (is_regular_file(path, none)) return {path};
  UserPaths files;
  for (fs::recursive_directory_iterator at(path, error), end;
       !error && at != end && files.size() < kMostFiles; at.increment(error)) {
    if (at->is_regular_file(none)) files.insert(at->path());
  }
  return files;
}

/// The user's files that an entry of "data_paths" hides. Only its last name may be a pattern.
UserPaths FilesHiddenBy(const fs::path& entry) {
  if (!entry.has_filename()) return OldFilesAt(entry);
  UserPaths files;
  std::error_code none;
  for (const auto& other : fs::directory_iterator(entry.parent_path(), none)) {
    const bool fits = NameFitsPattern(other.path().filename().native(), entry.filename().native());
    if (fits) files.merge(OldFilesAt(other));
  }
  return files;
}

/// Whether a person could have written it.
bool IsTextFile(const fs::path& path) {
  if (std::error_code none; !is_regular_file(path, none)) return false;
  std::string head(4096, '\0');
  head.resize(std::ifstream(path).read(head.data(), std::ssize(head)).gcount());
  return !head.empty() && !head.contains('\0');
}

UserPaths FilesUnderGit(const fs::path& folder) {
  UserPaths files;
  for (const std::string& name : SplitAt(GitOutput(folder, {"ls-files", "-z"}), '\0')) {
    // Files such as .gitkeep only make an empty folder a part of the repository.
    if (!fs::path(name).filename().native().starts_with(".git")) files.insert(folder / name);
  }
  return files;
}

class DataChoices {
 public:
  DataChoices(const Draft& draft, const FileSurvey& survey)
      : survey_(survey),
        made_(draft.made),
        names_{draft.folder, weakly_canonical(HomeOfUser())},
        sources_(FilesUnderGit(draft.folder)) {
    sources_.insert(draft.inputs.begin(), draft.inputs.end());
    for (std::string text : draft.words_of_servers) {
      text.erase(0, text.find('=') + 1);
      RE2::Replace(&text, R"(^\{home\})", "~");
      RE2::Replace(&text, R"(^\{dir\})", ".");
      RE2::GlobalReplace(&text, R"(\{\w+\})", "*");
      if (text != "*") named_.insert(names_.PathOf(text).lexically_normal());
    }
    // The standards XDG and FHS give these to all programs.
    for (const char* name :
         {".", "~/.cache", "~/.config", "~/.local/share", "~/.local/state", "/var/cache",
          "/var/lib", "/var/log", "/usr/local/var", "/mnt", "/opt", "/srv"}) {
      common_.insert(names_.PathOf(name));
    }
    for (const fs::path& folder : TemporaryFolders()) common_.insert(folder);
  }

  /// The first hides the most, and the last hides nothing that the user has now.
  std::vector<UserPaths> All() const {
    constexpr size_t kMostChoices = 8;
    std::vector<UserPaths> all = {Choice(kEmptyFolders), Choice(kNoFolders), Choice(kFiles)};
    for (const fs::path& file : survey_.in_service) {
      if (all.size() < kMostChoices && IsTextFile(file)) all.push_back(Choice(kFiles, file));
    }
    all.push_back(Choice(kOnlyNew));
    all.erase(std::unique(all.begin(), all.end()), all.end());
    return all;
  }

  /// A file of the user's that the server has rewritten at its start, and then left alone.
  bool IsConfiguration(const fs::path& file) const {
    return survey_.written.contains(file) && !survey_.in_service.contains(file) && IsTextFile(file);
  }

  /// The folders that a start command names, and that have old files but no source.
  UserPaths NamedFolders() const {
    UserPaths folders;
    for (const fs::path& word : named_) {
      const fs::path path = word.has_filename() ? word : word.parent_path();
      if (IsCommon(path) || FilesHiddenBy(path).empty() || HidesSource(path)) continue;
      if (std::error_code none; !is_regular_file(path, none)) folders.insert(path / "");
    }
    return folders;
  }

  std::set<std::string> Names(const UserPaths& paths) const {
    std::set<std::string> names;
    for (const fs::path& path : paths) names.insert(names_.NameOf(path));
    return names;
  }

 private:
  enum Reach : uint8_t { kEmptyFolders, kNoFolders, kFiles, kOnlyNew };

  bool IsCommon(const fs::path& place) const {
    const auto inside = [&](const fs::path& folder) { return LiesIn(folder, place.native()); };
    return std::ranges::any_of(common_, inside);
  }

  /// The user has committed the file, a start command names or reads it, or it is a program.
  bool IsSource(const fs::path& file) const {
    if (survey_.in_service.contains(file)) return false;
    // A database may leave its main file alone until a checkpoint.
    if (survey_.written.contains(file) && !IsTextFile(file)) return false;
    const auto names = [&](const fs::path& word) {
      return std::ranges::equal(file, word, [](const fs::path& name, const fs::path& pattern) {
        return NameFitsPattern(name.native(), pattern.native());
      });
    };
    const bool program = !survey_.written.contains(file) && access(file.c_str(), X_OK) == 0;
    return program || sources_.contains(file) || std::ranges::any_of(named_, names);
  }

  bool HidesSource(const fs::path& entry) const {
    const auto [known, is_new] = hides_source_.try_emplace(entry);
    const auto is_source = [this](const fs::path& file) { return IsSource(file); };
    if (is_new) known->second = std::ranges::any_of(FilesHiddenBy(entry), is_source);
    return known->second;
  }

  UserPaths Choice(Reach reach, const fs::path& spared = {}) const {
    UserPaths entries;
    for (const fs::path& path : survey_.written) {
      const bool cached =
          LiesIn(path, names_.home + "/.cache") && !survey_.in_service.contains(path);
      if (path != spared && !cached && !IsConfiguration(path)) AddEntry(path, reach, &entries);
    }
    return entries;
  }

  /// Adds the highest place on the way to `written` that can be hidden.
  void AddEntry(const fs::path& written, Reach reach, UserPaths* entries) const {
    fs::path place;
    for (const fs::path& name : written) {
      place /= name;
      if (IsCommon(place)) continue;
      std::error_code none;
      const bool is_old = exists(symlink_status(place, none));
      if (is_old && (reach == kOnlyNew || HidesSource(place))) continue;
      if (!is_old && HasRandomName(place)) return;
      if (!is_old || place == written) {
        entries->insert(reach == kOnlyNew ? place : WithAnyNumbers(place));
        return;
      }
      if (reach == kFiles) continue;
      entries->insert(reach == kNoFolders ? place : place / "");
      // A server need not make the folders that its README tells the user to make.
      const fs::path folder = written.parent_path();
      if (reach == kEmptyFolders && exists(folder, none)) entries->insert(folder / "");
      return;
    }
  }

  /// An earlier execution of the script has made another name of this length there, as mktemp does.
  bool HasRandomName(const fs::path& place) const {
    const auto is_twin = [&](const fs::path& made) {
      return made.parent_path() == place.parent_path() &&
             made.native().size() == place.native().size() && !survey_.written.contains(made);
    };
    return std::ranges::contains(TemporaryFolders(), place.parent_path()) &&
           !made_.contains(place) && std::ranges::any_of(made_, is_twin);
  }

  /// The next segment or snapshot has another number.
  fs::path WithAnyNumbers(const fs::path& path) const {
    std::string name = path.filename();
    RE2::GlobalReplace(&name, R"(\d+)", "#");
    const fs::path pattern = path.parent_path() / name;
    return HidesSource(pattern) ? path : pattern;
  }

  const FileSurvey& survey_;
  const UserPaths made_;
  const ViewRecord names_;
  UserPaths sources_, named_, common_;
  mutable std::map<fs::path, bool> hides_source_;
};

bool WorksAsWell(const FileSurvey& trial, const FileSurvey& first) {
  return trial.seen.started && (!trial.seen.writers.empty() || first.seen.writers.empty()) &&
         (!trial.in_service.empty() || first.in_service.empty());
}

/// A server may refuse old data before it has written anything.
void TryWithoutNamedFolders(const std::function<FileSurvey(const Draft&)>& survey, Draft* draft,
                            FileSurvey* first) {
  if (first->seen.started) return;
  const DataChoices choices(*draft, *first);
  Draft other = *draft;
  other.json["data_paths"] = choices.Names(choices.NamedFolders());
  if (other.json["data_paths"].empty()) return;
  const FileSurvey trial = survey(other);
  if (trial.seen.started) std::tie(*draft, *first) = std::tie(other, trial);
}

/// A client's command may need a socket or a token that its server has made.
void TryClientsOnNodes(const std::function<FileSurvey(const Draft&)>& survey, Draft* draft,
                       FileSurvey* first) {
  const Json& client = draft->json.at("client");
  const bool runs_command =
      client.is_array() || (client.is_object() && client.front().at("write").contains("command"));
  if (!runs_command || !first->seen.started || !first->seen.writers.empty()) return;
  Draft other = *draft;
  other.json["clients_see_node_files"] = true;
  other.comments["clients_see_node_files"] = "The client worked only with the files of its node.";
  const FileSurvey trial = survey(other);
  if (!trial.seen.writers.empty()) std::tie(*draft, *first) = std::tie(other, trial);
}

}  // namespace

Rehearsal FindDataPaths(const std::function<FileSurvey(const Draft&)>& survey, Draft* draft) {
  FileSurvey first = survey(*draft);
  if (first.seen.login_refused) return first.seen;
  TryWithoutNamedFolders(survey, draft, &first);
  TryClientsOnNodes(survey, draft, &first);
  const DataChoices choices(*draft, first);
  const Draft plain = *draft;
  std::optional<Rehearsal> chosen;
  for (const UserPaths& entries : choices.All()) {
    UserPaths hidden;
    for (const fs::path& entry : entries) hidden.merge(FilesHiddenBy(entry));
    if (hidden.empty() && chosen) break;
    Draft tried = plain;
    tried.json["data_paths"] = choices.Names(entries);
    const FileSurvey trial = hidden.empty() ? first : survey(tried);
    if (!hidden.empty() && !WorksAsWell(trial, first)) continue;

    // A server that does without its configuration would be tested with other settings.
    const bool lacks_configuration = std::ranges::any_of(hidden, [&](const fs::path& file) {
      return choices.IsConfiguration(file) && !trial.written.contains(file);
    });
    if (lacks_configuration && chosen) continue;
    if (!hidden.empty()) {
      tried.Note("each run begins without your " + FirstFewFiles(choices.Names(hidden)) +
                 R"(. Your files stay as they are. "data_paths" says what is hidden.)");
    }
    *draft = tried;
    chosen = trial.seen;
    if (!lacks_configuration) break;
  }
  if (chosen && !chosen->started) {
    chosen->Add(Rehearsal::kNote, "start",
                R"(the server sees your files. If it refuses old data, add that to "data_paths")");
  }
  return chosen.value_or(first.seen);
}

}  // namespace cleave
