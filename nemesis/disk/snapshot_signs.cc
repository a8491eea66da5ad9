// See snapshot_signs.h.
#include "nemesis/disk/snapshot_signs.h"

#include <re2/re2.h>
#include <sys/stat.h>

namespace cleave {

bool CompactionWatch::Look(const std::filesystem::path& folder) {
  namespace fs = std::filesystem;
  // Files with a term, a vote or a process id are smaller.
  constexpr uintmax_t kSmallestLog = 256;
  constexpr std::chrono::milliseconds kLifeOfDraft(100);
  std::map<fs::path, uintmax_t> sizes;
  std::error_code error, gone;
  bool replaced = false;
  for (fs::recursive_directory_iterator
           at(folder, fs::directory_options::skip_permission_denied, error),
       end;
       !error && at != end; at.increment(error)) {
    const uintmax_t size = at->file_size(gone);
    if (gone || size < kSmallestLog) continue;
    const auto written = at->last_write_time(gone);
    struct stat status = {};
    if (gone || stat(at->path().c_str(), &status) != 0) continue;
    sizes[*at] = size;
    File& file = files_[*at];
    replaced = replaced || (file.inode != 0 && file.inode != status.st_ino);
    file.inode = status.st_ino;
    file.largest = std::max(file.largest, size);
    file.lasted = file.lasted || fs::file_time_type::clock::now() - written > kLifeOfDraft;
  }
  if (error) return replaced;  // The files that it has not reached would seem to be gone.
  std::erase_if(files_, [&gone](const auto& file) {
    return !file.second.lasted && !exists(file.first, gone);
  });
  bool compacted = replaced;
  for (auto& [path, file] : files_) {
    file.smaller = 3 * sizes[path] < 2 * file.largest ? file.smaller + 1 : 0;
    compacted = compacted || file.smaller > 1;
  }
  return compacted;
}

SnapshotSigns::SnapshotSigns(const std::vector<Node*>& nodes, const SnapshotSources& sources)
    : sources_(sources) {
  for (const Node* node : nodes) {
    if (sources.marker.empty()) {
      disks_[node].Look(sources.data(*node));
    } else {
      logs_.emplace_back(node->log_directory(), Program().log);
    }
  }
}

bool SnapshotSigns::Seen() {
  for (auto& [node, disk] : disks_) seen_ = seen_ || disk.Look(sources_.data(*node));
  if (seen_ || logs_.empty()) return seen_;
  const RE2 marker(sources_.marker, RE2::Latin1);
  const auto take = [&](const ServerLogLine& line) {
    seen_ = seen_ || RE2::PartialMatch(line.text, marker);
  };
  for (ServerLogs& logs : logs_) logs.Read(false, take);
  return seen_;
}

}  // namespace cleave
