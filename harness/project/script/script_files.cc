// See script_files.h.
#include "harness/project/script/script_files.h"

#include <algorithm>
#include <stdexcept>

#include "harness/base/folders.h"
#include "harness/project/script/script_calls.h"

namespace cleave {
namespace {

namespace fs = std::filesystem;

/// The entry of the path, or else of the nearest folder above it; or the end.
template <class Paths>
auto NearestAbove(const Paths& paths, fs::path path) {
  while (!paths.contains(path) && path.has_relative_path()) path = path.parent_path();
  return paths.find(path);
}

class ScriptFileChoice {
 public:
  ScriptFileChoice(const SeenStart& seen, const LeftFiles& left, bool keeps_data)
      : seen_(seen), left_(left), keeps_data_(keeps_data) {
    for (const FileEdit& edit : seen.edits) NoteEdit(edit);
    for (int i = 0; i < std::ssize(seen.programs); ++i) {
      if (const std::optional<size_t> server = seen.ServerOf(i)) NoteReads(i, *server);
    }
    for (const ScriptCall& call : CallsOfScript(seen).calls) {
      for (int i = call.program; i < std::ssize(seen.programs); ++i) {
        if (seen.Descends(i, call.program)) NoteReads(i, kNoServer);
      }
    }
    for (const SeenServer& server : seen.servers)
      logs_.insert(seen.programs[server.program].errors);
    for (const fs::path& path : left.code) {
      if (IsCode(path)) NoteUser(path, kNoServer);
    }
  }

  ScriptFiles Choose() && {
    for (const ViewChange& change : left_.changes) {
      if (IsNew(change) || change.kind == ViewChange::kRemoved) Hide(change);
      if (change.kind != ViewChange::kRemoved) Place(change);
    }
    if (!keeps_data_) RestoreEarlierFiles();
    KeepWhatFits();
    return std::move(files_);
  }

 private:
  static constexpr size_t kNoServer = SIZE_MAX;

  void NoteEdit(const FileEdit& edit) {
    const std::optional<size_t> server = seen_.ServerOf(edit.program);
    if (edit.found == FileEdit::kNothing) created_.insert(edit.path);
    if (server) NoteUser(edit.path, *server);
    if (edit.found == FileEdit::kOfCommand) {
      if (server && !IsOfServer(edit.path)) earlier_.emplace(edit.path, &edit);
    } else if (!earlier_.contains(edit.path)) {
      made_by_server_[edit.path] = server.has_value();
    }
  }

  void NoteUser(fs::path path, size_t server) {
    while (users_[path].insert(server).second) path = path.parent_path();
  }

  void NoteReads(int program, size_t server) {
    for (const fs::path& path : seen_.programs[program].opened) readers_[path].insert(server);
  }

  bool IsOfServer(const fs::path& path) const {
    const auto maker = NearestAbove(made_by_server_, path);
    return maker != made_by_server_.end() && maker->second;
  }

  /// Many servers make their data executable.
  bool IsCode(const fs::path& path) const {
    return left_.code.contains(path) && !IsOfServer(path) && !earlier_.contains(path);
  }

  bool IsNew(const ViewChange& change) const {
    return !change.existed || created_.contains(change.path);
  }

  bool IsOnlyCached(const fs::path& path) const {
    return !left_.cache.empty() && LiesIn(path, left_.cache.native()) && !readers_.contains(path) &&
           !LiesIn(left_.project, left_.cache.native()) && !users_.contains(path);
  }

  void Hide(const ViewChange& change) {
    const fs::path& path = change.path;
    // A server that has removed a file of the user's will want to do so again.
    if (!keeps_data_ && change.existed && IsOfServer(path) && !created_.contains(path)) return;
    if (change.kind == ViewChange::kFile && !change.existed && LiesIn(path, left_.project.native()))
      return;
    if (!IsOnlyCached(path) && NearestAbove(files_.hidden, path) == files_.hidden.end())
      files_.hidden.insert(path);
  }

  /// A new folder belongs to a server as a whole, if only that writes there and it has no code.
  std::set<size_t> OwnersOf(const ViewChange& change) {
    const auto above = NearestAbove(owners_, change.path);
    if (above != owners_.end()) return {above->second};
    const auto users = users_.find(change.path);
    if (users == users_.end() || users->second.contains(kNoServer)) return {};
    if (change.kind == ViewChange::kFile) return users->second;
    if (users->second.size() > 1 || !IsNew(change)) return {};
    owners_[change.path] = *users->second.begin();
    return users->second;
  }

  void Place(const ViewChange& change) {
    const fs::path& path = change.path;
    ScriptFile file = {.servers = OwnersOf(change), .is_code = IsCode(path)};
    if (logs_.contains(path) || (!keeps_data_ && IsOfServer(path))) return;
    const auto readers = readers_.find(path);
    const bool is_read = readers != readers_.end();
    file.shared =
        file.servers.empty() || (is_read && !std::ranges::includes(file.servers, readers->second));
    if (is_read || !file.servers.empty()) {
      files_.kept[path] = file;
    } else if (!IsOnlyCached(path)) {
      spare_.push_back(&change);
    }
  }

  void RestoreEarlierFiles() {
    for (const auto& [path, edit] : earlier_) {
      if (logs_.contains(path)) continue;
      if (!edit->content) {
        throw std::runtime_error("a server has changed " + path.string() + ", which the script " +
                                 R"(had made. Add "keep_data": true to "script")");
      }
      ScriptFile& file = files_.kept[path];
      file.servers = users_.at(path);
      file.earlier = edit;
    }
  }

  /// A server may open a file only later, but most of a large build is never needed.
  void KeepWhatFits() {
    constexpr int64_t kRoomOfName = 1 << 10, kSmallFile = 64 << 10;
    std::multimap<std::tuple<bool, bool, bool, int64_t>, const ViewChange*> by_need;
    for (const ViewChange* change : spare_) {
      const fs::path& path = change->path;
      by_need.emplace(std::tuple(change->size > kSmallFile, !IsCode(path),
                                 !LiesIn(path, left_.project.native()), change->size),
                      change);
    }
    int64_t room = left_.room;
    for (const auto& [need, change] : by_need) {
      if (change->kind != ViewChange::kFile || change->size + kRoomOfName <= room) {
        room -= change->size + kRoomOfName;
        files_.kept[change->path] = {.shared = true, .is_code = IsCode(change->path)};
      } else {
        Hide(*change);  // The user's own copy is of an older build.
        files_.kept[change->path] = {.shared = true, .emptied = true};
      }
    }
  }

  const SeenStart& seen_;
  const LeftFiles& left_;
  const bool keeps_data_;
  std::set<fs::path> created_, logs_;
  std::map<fs::path, bool> made_by_server_;
  std::map<fs::path, const FileEdit*> earlier_;  // the first edit by a server of the script's file
  /// The servers that write at or below a path. kNoServer stands for code there.
  std::map<fs::path, std::set<size_t>> users_;
  std::map<fs::path, std::set<size_t>> readers_;  // kNoServer stands for a call
  std::map<fs::path, size_t> owners_;             // of whole folders
  std::vector<const ViewChange*> spare_;
  ScriptFiles files_;
};

}  // namespace

ScriptFiles ChooseScriptFiles(const SeenStart& seen, const LeftFiles& left, bool keeps_data) {
  // A replica would begin ahead of its primary.
  if (const int copier = CallsOfScript(seen).copier; copier >= 0 && !keeps_data) {
    throw std::runtime_error(
        "`" + seen.programs[copier].words.front() +
        R"(` makes files from a running server. Add "keep_data": true to "script")");
  }
  return ScriptFileChoice(seen, left, keeps_data).Choose();
}

}  // namespace cleave
