// What a node's disk does as the upper layer of an overlay. A power loss must leave what it would
// leave without the overlay, so the overlay's own steps do not count as the server's:
//
// - Its work folders never fail, and their names are durable at once.
// - A copy-up is durable at once, because the user's file was. It makes nothing else durable.
// - Anything else that leaves a work folder is a creation or, as a whiteout, a removal.
#include <sys/xattr.h>

#include "harness/cluster/disk/file_system.h"

namespace cleave {

std::filesystem::path FileSystem::LowerFile(const Inode& folder, const char* name) const {
  if (!tree_.layers) return {};
  std::filesystem::path lower = tree_.layers->lower(folder.StoredName(name));
  if (std::error_code none; !exists(symlink_status(lower, none))) return {};
  for (const Inode* above = &folder; above != nullptr; above = above->folder()) {
    if (lgetxattr(above->path().c_str(), "user.overlay.opaque", nullptr, 0) > 0) return {};
  }
  return lower;
}

void FileSystem::FinishCopyUp(const InodePtr& copy, const Inode& folder, const char* name) {
  copy->staged = false;
  copy->changed = copy->remapped = {};
  if (!S_ISREG(copy->Attributes().st_mode)) return;
  // For O_TRUNC the overlay copies no bytes. It truncates afterwards, which a power loss may undo.
  const std::filesystem::path lower = LowerFile(folder, name);
  if (copy->Attributes().st_size == 0 && !lower.empty()) {
    copy_file(lower, copy->path(), std::filesystem::copy_options::overwrite_existing);
  }
  unsynced_.Forget(*copy);
}

void FileSystem::RenameFromWork(const InodePtr& work, const char* name, const InodePtr& folder,
                                const char* new_name, unsigned flags) {
  const InodePtr file = tree_.Find(work, name);
  if (folder->IsWork()) return tree_.Move(work, name, folder, new_name, flags);
  if (file->IsWhiteout() || tree_.Lookup(folder, new_name)) {
    unsynced_.names().Publish(work, name, folder, new_name, flags);
    // A further name of an old file changes only its count of links.
    return file->Attributes().st_nlink > 1 ? file->Changed() : file->Remapped();
  }
  FinishCopyUp(file, *folder, new_name);
  tree_.Move(work, name, folder, new_name, flags);
}

}  // namespace cleave
