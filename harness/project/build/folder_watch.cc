// See folder_watch.h, and inotify(7).
#include "harness/project/build/folder_watch.h"

#include <sys/inotify.h>
#include <unistd.h>

#include <array>
#include <deque>

#include "harness/project/build/project_files.h"

namespace cleave {
namespace {

namespace fs = std::filesystem;

/// The folder may be a whole project, and all programs of a user share a limit.
constexpr size_t kMostWatches = 1000;

}  // namespace

FolderWatch::FolderWatch() : events_(inotify_init1(IN_NONBLOCK | IN_CLOEXEC)) {}

FolderWatch::FolderWatch(const fs::path& folder) : FolderWatch() {
  for (std::deque<fs::path> open = {folder}; !open.empty() && complete_; open.pop_front()) {
    Add(open.front());
    std::error_code unreadable;
    for (const auto& entry : fs::directory_iterator(open.front(), unreadable)) {
      const bool hidden = entry.path().filename().string().starts_with('.');
      if (entry.is_symlink(unreadable)) {
        if (entry.is_regular_file(unreadable)) Add(entry.path());
      } else if (entry.is_directory(unreadable) && !hidden && !HoldsResults(entry.path())) {
        open.push_back(entry.path());
      }
    }
  }
}

void FolderWatch::Add(const fs::path& path, bool marked) {
  const bool full = watched_.size() >= kMostWatches;
  const int number =
      full ? -1 : inotify_add_watch(events_.get(), path.c_str(), IN_OPEN | IN_CREATE);
  if (number < 0) {
    complete_ = false;
    return;
  }
  watched_.emplace(number, path);
  if (marked) marked_watches_.insert(number);
}

std::set<fs::path> FolderWatch::TakeOpened() {
  std::set<fs::path> opened;
  alignas(inotify_event) std::array<char, 4096> buffer = {};
  for (ssize_t size = 0; (size = read(events_.get(), buffer.data(), buffer.size())) > 0;) {
    for (const char* at = buffer.data(); at < buffer.data() + size;) {
      const auto* event = reinterpret_cast<const inotify_event*>(at);
      at += sizeof(inotify_event) + event->len;
      if ((event->mask & IN_Q_OVERFLOW) != 0) complete_ = false;
      if (event->mask == IN_CREATE) made_.insert(watched_.at(event->wd) / event->name);
      if (event->mask != IN_OPEN) continue;  // A folder has IN_ISDIR as well.
      const fs::path& watched = watched_.at(event->wd);
      const fs::path file = event->len == 0 ? watched : watched / event->name;
      opened.insert(file);
      if (marked_watches_.contains(event->wd)) marked_.insert(file);
    }
  }
  return opened;
}

}  // namespace cleave
