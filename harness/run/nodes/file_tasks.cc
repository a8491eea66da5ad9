// See file_tasks.h. The callers in on_node.cc and upload.cc show the members of a task.
#include "harness/run/nodes/file_tasks.h"

#include <fcntl.h>
#include <sys/stat.h>

#include <map>

#include "harness/base/base64.h"
#include "harness/base/format.h"
#include "harness/base/scoped_fd.h"
#include "harness/base/write_file.h"
#include "harness/run/faults/file_damage.h"
#include "harness/run/nodes/durable_file.h"

namespace cleave {
namespace file_tasks {
namespace {

namespace fs = std::filesystem;

fs::path PathIn(const Json& task, const char* member = "path") {
  return task.at(member).get<std::string>();
}

/// Follows symbolic links: a store may have linked somebody's files into its data directory.
bool Within(const fs::path& folder, const fs::path& path) {
  if (folder.empty()) return false;
  const fs::path way = fs::weakly_canonical(path).lexically_relative(fs::weakly_canonical(folder));
  return !way.empty() && *way.begin() != "..";
}

fs::path Owned(const OwnFolders& own, const fs::path& path) {
  if (Within(own.data, path) || Within(own.scratch, path)) return path;
  throw std::runtime_error(Format(
      "Cleave does not change {}, which lies outside the folders that it made", path.string()));
}

std::string Encoded(const fs::path& file, off_t offset, size_t most) {
  const ScopedFd fd(Checked(open(file.c_str(), O_RDONLY | O_CLOEXEC), file));
  std::string bytes(most, '\0');
  bytes.resize(Checked(pread(fd.get(), bytes.data(), most, offset), file));
  return Base64Encode(bytes);
}

std::string Decoded(const Json& task) {
  if (auto bytes = Base64Decode(task.at("bytes").get<std::string>())) return std::move(*bytes);
  throw std::runtime_error("the content of a file is not Base64");
}

Json Look(const OwnFolders&, const Json& task) {
  const fs::path path = PathIn(task);
  struct stat status = {};
  if (stat(path.c_str(), &status) != 0) {
    // A file on a failing disk is not missing.
    if (errno == EIO) ThrowErrno(path);
    return nullptr;
  }
  Json entries = Json::array();
  std::error_code ignored;
  for (const auto& entry : fs::directory_iterator(path, ignored)) {
    entries.push_back(entry.path().filename().string());
  }
  return {{"executable", S_ISREG(status.st_mode) && access(path.c_str(), X_OK) == 0},
          {"resolved", fs::canonical(path, ignored).string()},
          {"modified", status.st_mtime},
          {"entries", entries}};
}

Json Read(const OwnFolders&, const Json& task) {
  return fs::exists(PathIn(task)) ? Encoded(PathIn(task), 0, 65'536) : "";
}

Json Write(const OwnFolders& own, const Json& task) {
  const fs::path file = Owned(own, PathIn(task));
  ReplaceFile(file, Decoded(task));
  return {{"synced", SyncWithName(file)}};
}

Json Remove(const OwnFolders& own, const Json& task) {
  return fs::remove_all(Owned(own, PathIn(task)));
}

Json Wipe(const OwnFolders& own, const Json&) {
  int64_t files = 0;
  for (const auto& entry : fs::recursive_directory_iterator(own.data)) {
    files += entry.is_regular_file();
  }
  const std::vector<fs::path> entries(fs::directory_iterator(own.data), {});
  for (const fs::path& entry : entries) fs::remove_all(entry);
  return {{"files", files}, {"synced", false}};
}

/// A piece is a part of a file, a link, or a folder.
Json Unpack(const OwnFolders& own, const Json& task) {
  for (const Json& piece : task.at("pieces")) {
    const fs::path path = PathIn(piece);
    fs::create_directories(Owned(own, path.parent_path()));
    if (piece.contains("bytes")) {
      const std::string bytes = Decoded(piece);
      const off_t offset = piece.at("offset");
      const int flags = O_WRONLY | O_CREAT | O_CLOEXEC | (offset == 0 ? O_TRUNC : 0);
      const int mode = piece.at("mode").get<int>() | S_IWUSR;
      const ScopedFd fd(Checked(open(Owned(own, path).c_str(), flags, mode), path));
      const ssize_t written = Checked(pwrite(fd.get(), bytes.data(), bytes.size(), offset), path);
      if (written != std::ssize(bytes)) ThrowErrno(path, ENOSPC);
    } else if (!piece.contains("link")) {
      fs::create_directory(path);
    } else if (!fs::is_symlink(path)) {
      fs::create_symlink(PathIn(piece, "link"), path);
    }
  }
  return nullptr;
}

/// Where files are kept as they were before they were damaged.
fs::path Copies(const OwnFolders& own) { return own.scratch / "before-damage"; }

Json ChooseDamage(const OwnFolders& own, const Json& task) {
  Json parameters = task.at("parameters");
  Random random(task.at("seed").get<uint64_t>());
  const bool copies = parameters.at("kind") == "old-copy" && fs::exists(Copies(own));
  CompleteDamage(copies ? Copies(own) : own.data, random, &parameters);
  return parameters;
}

Json Damage(const OwnFolders& own, const Json& task) {
  const Json& parameters = task.at("parameters");
  const fs::path file = PathIn(parameters, "file");
  Json shown = {{"file", file.string()}};
  shown.update(DamageAndCompare(Owned(own, own.data / file), Copies(own) / file, parameters));
  return shown;
}

Json UndoDamage(const OwnFolders& own, const Json& task) {
  const fs::path name = PathIn(task, "file"), file = Owned(own, own.data / name);
  fs::copy_file(Copies(own) / name, file, fs::copy_options::overwrite_existing);
  return {{"synced", SyncWithName(file)}};
}

}  // namespace
}  // namespace file_tasks

Json DoFileTask(const OwnFolders& own, const Json& task) {
  static const std::map<std::string, decltype(&DoFileTask)> kTasks = {
      {"look", file_tasks::Look},
      {"read", file_tasks::Read},
      {"write", file_tasks::Write},
      {"remove", file_tasks::Remove},
      {"unpack", file_tasks::Unpack},
      {"wipe", file_tasks::Wipe},
      {"choose-damage", file_tasks::ChooseDamage},
      {"damage", file_tasks::Damage},
      {"undo-damage", file_tasks::UndoDamage}};
  const auto found = kTasks.find(task.at("do").get<std::string>());
  if (found == kTasks.end())
    throw std::runtime_error(Format("there is no task {}", DumpJson(task.at("do"))));
  return found->second(own, task);
}

}  // namespace cleave
