// See disk_room.h.
#include "harness/run/nodes/disk_room.h"

#include <fcntl.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>

#include "harness/base/format.h"
#include "harness/base/scoped_fd.h"

namespace cleave {
namespace {

constexpr uint64_t kLittleRoom = uint64_t{1} << 30, kNoRoom = 64 << 10, kFewInodes = 4;

/// The free room that statvfs reports leaves out the reserve of root, and knows no quota.
bool RefusesAFile(const std::filesystem::path& directory) {
  const std::filesystem::path probe = directory / ".room";
  const ScopedFd file(open(probe.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600));
  const int error = file.get() < 0 ? errno : posix_fallocate(file.get(), 0, kNoRoom);
  unlink(probe.c_str());
  return error == ENOSPC || error == EDQUOT;
}

}  // namespace

uint64_t RoomForEvidence(const std::filesystem::path& directory) {
  std::error_code unknown;
  const std::filesystem::space_info disk = std::filesystem::space(directory, unknown);
  const uint64_t reserve = std::clamp<uint64_t>(disk.capacity / 10, kLittleRoom, 4 * kLittleRoom);
  return unknown || disk.available < reserve ? 0 : disk.available - reserve;
}

std::string LackOfRoom(const std::filesystem::path& directory, bool server_complains) {
  struct statvfs disk = {};
  if (statvfs(directory.c_str(), &disk) != 0) return "";
  const uint64_t room = uint64_t{disk.f_bavail} * disk.f_frsize;
  const bool no_inodes = disk.f_files > 0 && disk.f_favail < kFewInodes;
  const bool suspect = server_complains || no_inodes || room < kNoRoom;
  const bool enough = !no_inodes && room >= kLittleRoom;
  if (!suspect || ((enough || !server_complains) && !RefusesAFile(directory))) return "";
  const std::string lack = no_inodes        ? "no inodes"
                           : room < kNoRoom ? "no space"
                                            : "too little space";
  return Format("{} left for {}", lack, directory.string());
}

}  // namespace cleave
