// See state_watch.h.
#include "harness/controller/directory/state_watch.h"

#include <sys/inotify.h>

namespace cleave {

StateWatch::StateWatch(std::filesystem::path root)
    : root_(std::move(root)), events_(inotify_init1(IN_NONBLOCK | IN_CLOEXEC)) {}

void StateWatch::Watch(const std::filesystem::path& folder) {
  constexpr uint32_t kChanges = IN_MODIFY | IN_ATTRIB | IN_CLOSE_WRITE | IN_MOVE | IN_CREATE |
                                IN_DELETE | IN_DELETE_SELF | IN_MOVE_SELF;
  const std::filesystem::path path = root_ / folder;
  if (!is_directory(symlink_status(path))) return;
  folders_[Checked(inotify_add_watch(events_.get(), path.c_str(), kChanges), path)] = folder;
  for (const auto& entry : std::filesystem::directory_iterator(path)) {
    if (!entry.is_symlink() && entry.is_directory()) Watch(folder / entry.path().filename());
  }
}

bool StateWatch::Begin() {
  const std::optional<Changes> laid = End();
  try {
    for (const auto& [path, events] : laid.value_or(Changes{{"", IN_ISDIR}})) {
      if ((events & IN_ISDIR) != 0) Watch(path);
    }
  } catch (const std::system_error&) {
    return false;
  }
  lost_track_ = false;
  return true;
}

std::optional<StateWatch::Changes> StateWatch::End() {
  Changes changes;
  alignas(inotify_event) char block[1 << 14];
  for (ssize_t size = 0; (size = read(events_.get(), block, sizeof block)) > 0;) {
    for (const char* at = block; at < block + size;) {
      const auto& event = *reinterpret_cast<const inotify_event*>(at);
      at += sizeof event + event.len;
      const auto folder = folders_.find(event.wd);
      if (folder == folders_.end() || (event.len == 0 && folder->second.empty())) {
        lost_track_ = true;  // The queue was full, or the directory itself has changed.
      } else if (event.len > 0) {
        changes[folder->second / event.name] |= event.mask;
      }
      if ((event.mask & IN_IGNORED) != 0) folders_.erase(event.wd);
    }
  }
  if (lost_track_) return std::nullopt;
  return changes;
}

}  // namespace cleave
