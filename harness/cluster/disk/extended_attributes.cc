// Extended attributes on a node's disk. Like modes and owners, they are durable at once.
#include <sys/xattr.h>

#include "harness/cluster/disk/file_system.h"

namespace cleave {

/// A request without room asks for the size only.
static void ReplyExtended(fuse_req_t request, const std::string& room, ssize_t result) {
  const auto size = static_cast<size_t>(Checked(result, ""));
  room.empty() ? fuse_reply_xattr(request, size) : fuse_reply_buf(request, room.data(), size);
}

void FileSystem::GetExtended(fuse_req_t request, fuse_ino_t inode, const char* name, size_t size) {
  std::string value(size, '\0');
  ReplyExtended(request, value, lgetxattr(At(inode)->path().c_str(), name, value.data(), size));
}

void FileSystem::ListExtended(fuse_req_t request, fuse_ino_t inode, size_t size) {
  std::string names(size, '\0');
  ReplyExtended(request, names, llistxattr(At(inode)->path().c_str(), names.data(), size));
}

void FileSystem::SetExtended(fuse_req_t request, fuse_ino_t inode, const char* name,
                             const char* value, size_t size, int flags) {
  const bool of_overlay = std::string_view(name).starts_with("user.overlay.");
  const int error = of_overlay ? 0 : failures_.Next(false, *At(inode), {"setxattr"});
  if (error != 0) ThrowErrno("", error);
  Checked(lsetxattr(At(inode)->path().c_str(), name, value, size, flags), "");
  if (tree_.recorder) tree_.recorder->ChangedAttributes(*At(inode));
  fuse_reply_err(request, 0);
}

void FileSystem::RemoveExtended(fuse_req_t request, fuse_ino_t inode, const char* name) {
  Checked(lremovexattr(At(inode)->path().c_str(), name), "");
  if (tree_.recorder) tree_.recorder->ChangedAttributes(*At(inode));
  fuse_reply_err(request, 0);
}

}  // namespace cleave
