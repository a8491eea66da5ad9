// See log_tail.h.
#include "harness/cluster/remote/agent/log_tail.h"

#include <fcntl.h>
#include <sys/stat.h>

#include <fstream>

#include "harness/base/base64.h"
#include "harness/base/format.h"
#include "harness/base/scoped_fd.h"

namespace cleave {

static constexpr uint64_t kLogPiece = 64 << 10, kMostLogBacklog = 32 << 20;

void LogTail::Walk(const std::filesystem::path& below, bool whole) {
  if (folder_.empty()) return;
  std::error_code gone, ignored;
  for (std::filesystem::directory_iterator entry(folder_ / below, gone), end; !gone && entry != end;
       entry.increment(gone)) {
    const std::filesystem::path name = below / entry->path().filename();
    // LocalNode keeps its disk and its clock here.
    if (name == "data" || name == "removed" || name == "clock" || name == "clock.log") continue;
    if (entry->is_symlink(ignored)) continue;
    if (entry->is_directory(ignored)) Walk(name, whole);
    if (entry->is_regular_file(ignored)) Follow(name, whole);
  }
}

void LogTail::Follow(const std::filesystem::path& name, bool whole) {
  const ScopedFd file(open((folder_ / name).c_str(), O_RDONLY | O_NOFOLLOW | O_CLOEXEC));
  struct stat status = {};
  if (fstat(file.get(), &status) != 0) return;
  const auto size = static_cast<uint64_t>(status.st_size);
  const auto send = [&](std::string_view bytes, bool anew) {
    send_({{"file", name.string()}, {"anew", anew}, {"bytes", Base64Encode(bytes)}});
  };
  Place& place = places_[name];
  if (place.inode != status.st_ino || size < place.sent) {
    send("", place.sent > 0);
    place = {status.st_ino, 0};
  }
  if (whole && size - place.sent > kMostLogBacklog) {
    const uint64_t skipped = size - place.sent - kMostLogBacklog;
    send(Format("\ncleave: {} bytes came too fast and are left out\n", skipped), false);
    place.sent += skipped;
  }
  while (place.sent < size) {
    std::string bytes(std::min(kLogPiece, size - place.sent), '\0');
    const ssize_t got = pread(file.get(), bytes.data(), bytes.size(), off_t(place.sent));
    if (got <= 0) return;
    bytes.resize(got);
    send(bytes, false);
    place.sent += got;
    if (!whole) return;
  }
}

void WriteLogPiece(const std::filesystem::path& folder, const Json& piece) {
  const auto name = std::filesystem::path(piece.value("file", "")).lexically_normal();
  const auto bytes = Base64Decode(piece.value("bytes", ""));
  if (!bytes || name.empty() || name.is_absolute() || *name.begin() == "..") {
    throw std::runtime_error(Format("it sent a wrong piece of the log {}", name.string()));
  }
  const std::filesystem::path file = folder / name;
  if (name.has_parent_path()) create_directories(file.parent_path());
  std::ofstream out(file, piece.value("anew", false) ? std::ios::trunc : std::ios::app);
  if (!(out << *bytes << std::flush)) ThrowErrno(Format("writing {}", file.string()));
}

}  // namespace cleave
