// See saved_data.h.
#include "harness/controller/scene/saved_data.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <sys/xattr.h>

#include <algorithm>

#include "harness/base/format.h"
#include "harness/base/scoped_fd.h"
#include "harness/base/sparse_copy.h"
#include "harness/base/write_file.h"
#include "harness/history/verdict_words.h"
#include "harness/run/nodes/disk_room.h"

namespace cleave {
namespace {

namespace fs = std::filesystem;

constexpr uint64_t kRoomOfName = 4096;  // what even an empty file or folder takes

uint64_t CopyFilledParts(const fs::path& from, const fs::path& to, off_t size) {
  const ScopedFd in(Checked(open(from.c_str(), O_RDONLY | O_CLOEXEC), from));
  const int flags = O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC;
  const ScopedFd out(to.empty() ? -1 : Checked(open(to.c_str(), flags, 0600), to));
  return CopySparsely({in.get()}, {out.get()}, size, to.empty() ? from : to);
}

/// In a view, an attribute says that the folder has replaced one of the user's.
void CopyFolderItself(const fs::path& from, const fs::path& to) {
  constexpr const char* kOpaque = "user.overlay.opaque";
  fs::create_directories(to);
  if (char value = 0; getxattr(from.c_str(), kOpaque, &value, 1) == 1) {
    Checked(setxattr(to.c_str(), kOpaque, &value, 1, 0), to);
  }
}

std::string Mebibytes(uint64_t bytes) { return Grouped((bytes + (1 << 20) - 1) >> 20) + " MiB"; }

}  // namespace

uint64_t CopyData(const DataSource& from, const fs::path& to) {
  struct stat status = {};
  Checked(lstat(from.files.c_str(), &status), from.files);
  const bool planted = from.planted && (*from.planted)(from.files);
  if (planted && !S_ISDIR(status.st_mode)) return 0;
  uint64_t bytes = planted ? 0 : kRoomOfName;
  if (S_ISDIR(status.st_mode)) {
    if (!to.empty()) CopyFolderItself(from.files, to);
    for (const fs::directory_entry& entry : fs::directory_iterator(from.files)) {
      const auto inside = [&](const fs::path& folder) {
        return folder.empty() ? folder : folder / entry.path().filename();
      };
      bytes +=
          CopyData({entry.path(), inside(from.mount), from.abandoned, from.planted}, inside(to));
    }
    if (planted && !to.empty() && rmdir(to.c_str()) == 0) return bytes;
    status.st_mode |= S_IRWXU;  // Otherwise the copy could not be removed.
  } else if (S_ISREG(status.st_mode)) {
    // FUSE writes a file's mapped pages whenever somebody closes it.
    if (!from.mount.empty()) ScopedFd(open(from.mount.c_str(), O_RDONLY | O_CLOEXEC)).Close();
    bytes += CopyFilledParts(from.files, to, status.st_size);
  } else if (S_ISLNK(status.st_mode) && !to.empty()) {
    fs::copy_symlink(from.files, to);
  } else if (S_ISCHR(status.st_mode) && status.st_rdev == 0 && !to.empty()) {
    Checked(mknod(to.c_str(), S_IFCHR, 0), to);  // a whiteout: the node has removed a user's file
  }
  if (from.abandoned != nullptr && *from.abandoned) ThrowErrno("the server started", ECANCELED);
  if (to.empty() || !(S_ISDIR(status.st_mode) || S_ISREG(status.st_mode))) return bytes;
  (void)!chown(to.c_str(), status.st_uid, status.st_gid);
  chmod(to.c_str(), status.st_mode & 0777);
  const timespec times[] = {status.st_atim, status.st_mtim};
  utimensat(AT_FDCWD, to.c_str(), times, 0);
  return bytes;
}

std::string SavedData::Save(const std::string& name,
                            const std::map<std::string, DataSource>& nodes) {
  const std::lock_guard lock(mutex_);
  try {
    uint64_t most = 0, bytes = 0;
    for (const auto& [node, source] : nodes) most += CopyData(source);
    if (most > limit_) {
      return Format("the data takes {}, and --save-data allows {}", Mebibytes(most),
                    Mebibytes(limit_));
    }
    if (most > RoomForEvidence(folder_.parent_path())) return "the disk of the data is too full";
    MakeRoom(most);
    Json names = Json::array();
    for (const auto& [node, source] : nodes) {
      bytes += CopyData({source.files, {}, source.abandoned, source.planted},
                        folder_ / name / node / "data");
      names.push_back(node);
    }
    copies_.push_back({{"name", name}, {"nodes", names}, {"bytes", bytes}});
    WriteIndex();
    return "";
  } catch (const std::system_error& error) {
    std::error_code ignored;
    fs::remove_all(folder_ / name, ignored);
    return error.what();
  }
}

void SavedData::MakeRoom(uint64_t bytes) {
  constexpr size_t kMostCopies = 20;
  for (const Json& copy : copies_) bytes += copy["bytes"].get<uint64_t>();
  while (bytes > limit_ || copies_.size() >= kMostCopies) {
    const Json oldest = copies_.front();
    copies_.erase(copies_.begin());
    WriteIndex();
    fs::remove_all(folder_ / oldest["name"].get<std::string>());
    bytes -= oldest["bytes"].get<uint64_t>();
  }
}

void SavedData::WriteIndex() const {
  const Json index = {{"version", 1}, {"copies", copies_}};
  ReplaceFile(folder_ / "index.json", DumpJson(index, 1) + "\n");
}

}  // namespace cleave
