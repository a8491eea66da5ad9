// Writes and reads frames with checksums, and syncs files.
#include "targets/embedded/server/storage.h"

#include <fcntl.h>
#include <sys/file.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <fstream>
#include <sstream>

#include "targets/embedded/code.h"
#include "targets/embedded/server/frame.h"

namespace cleave::embedded {
namespace {

constexpr std::string_view kMagic = "cleave-node 1\n";

/// How a log begins: the magic words, and how many bytes of the file were synced before it got its
/// name.
std::string Head(uint64_t synced) {
  Encoder size;
  size.U64(synced);
  return std::string(kMagic) + Frame(size.Take());
}
const size_t kHeadBytes = Head(0).size();

std::string FrameOf(const Write& write) {
  Encoder out;
  out.U32(static_cast<uint32_t>(write.records.size()));
  for (const std::string& record : write.records) out.Text(record);
  return Frame(out.Take());
}

/// Returns false when the content is not a write although its checksum is right.
bool TakeRecords(std::string_view content, std::vector<std::string>* records) {
  Decoder in(content);
  const uint32_t count = in.U32();
  for (uint32_t i = 0; i < count && in.ok(); ++i) records->push_back(in.Text());
  return in.ok() && in.AtEnd();
}

[[noreturn]] void Fail(const std::string& what, const std::filesystem::path& path) {
  throw StorageError(what + " " + path.string() + ": " + std::strerror(errno));
}

std::string ReadFile(const std::filesystem::path& path) {
  std::ifstream in(path, std::ios::binary);
  if (!in) Fail("cannot read", path);
  std::ostringstream out;
  out << in.rdbuf();
  if (in.bad()) Fail("cannot read", path);
  return std::move(out).str();
}

void WriteAll(int fd, std::string_view bytes, const std::filesystem::path& path) {
  while (!bytes.empty()) {
    const ssize_t n = write(fd, bytes.data(), bytes.size());
    if (n < 0 && errno == EINTR) continue;
    if (n < 0) Fail("cannot write", path);
    bytes.remove_prefix(static_cast<size_t>(n));
  }
}

void Sync(int fd, const std::filesystem::path& path) {
  if (fdatasync(fd) != 0) Fail("cannot sync", path);
}

void SyncDirectory(const std::filesystem::path& path) {
  const int fd = open(path.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  if (fd < 0) Fail("cannot open", path);
  const int result = fsync(fd);
  close(fd);
  if (result != 0) Fail("cannot sync", path);
}

}  // namespace

Storage::Storage(std::filesystem::path directory, Bug bug)
    : directory_(std::move(directory)), path_(directory_ / "log"), bug_(bug) {
  std::error_code error;
  std::filesystem::create_directories(directory_, error);
  if (error) throw StorageError("cannot make " + directory_.string() + ": " + error.message());
  const auto path = directory_ / "lock";
  lock_ = open(path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0644);
  if (lock_ < 0) Fail("cannot open", path);
  if (flock(lock_, LOCK_EX | LOCK_NB) != 0) {
    close(lock_);
    throw StorageError(directory_.string() + " is in use by another process");
  }
}

Storage::~Storage() {
  if (log_ >= 0) close(log_);
  close(lock_);
}

std::vector<std::string> Storage::Load() {
  std::filesystem::remove(directory_ / "log.new");
  if (!std::filesystem::exists(path_)) Replace("");
  const std::string bytes = ReadFile(path_);
  const auto head =
      ReadFrame(std::string_view(bytes).substr(std::min(bytes.size(), kMagic.size())), kNoBug);
  if (!bytes.starts_with(kMagic) || !head.content) {
    throw StorageError("corrupt: " + path_.string() + " is not a log of this program");
  }
  const uint64_t synced = Decoder(*head.content).U64();
  std::vector<std::string> records;
  size_t at = kHeadBytes;
  for (;;) {
    const FrontFrame frame = ReadFrame(std::string_view(bytes).substr(at), bug_);
    if (!frame.content) break;
    if (!TakeRecords(*frame.content, &records)) {
      throw StorageError("corrupt: " + path_.string() + ", the write at byte " +
                         std::to_string(at) + " makes no sense");
    }
    at += frame.size;
  }
  Open();
  if (at < std::max<size_t>(bytes.size(), synced)) CutOff(at, bytes, synced);
  log_bytes_ = at;
  return records;
}

/// The log is good up to byte `good`. Cuts off what follows if it is a torn write.
void Storage::CutOff(size_t good, const std::string& bytes, size_t synced) {
  const std::string place = "corrupt: " + path_.string() + ", the write at byte " +
                            std::to_string(good) + " fails its checksum";
  if (good < synced) throw StorageError(place + ", and it was complete once");
  // Without syncs, a power loss may keep a later write and leave zeros for an earlier one.
  for (size_t later = good + 1; later < bytes.size() && bug_ != kLogNotSynced; ++later) {
    if (!ReadFrame(std::string_view(bytes).substr(later), bug_).content) continue;
    throw StorageError(place + " and a good one follows at byte " + std::to_string(later));
  }
  mended_ = "cut off a torn write of " + std::to_string(bytes.size() - good) + " bytes";
  if (ftruncate(log_, static_cast<off_t>(good)) != 0) Fail("cannot truncate", path_);
  Sync(log_, path_);
}

void Storage::Write(const embedded::Write& write) {
  const std::string frame = FrameOf(write);
  if (write.replace) {
    Replace(frame);
    close(log_);
    Open();
    return;
  }
  WriteAll(log_, frame, path_);
  if (write.sync) Sync(log_, path_);
  log_bytes_ += frame.size();
}

void Storage::Open() {
  log_ = open(path_.c_str(), O_WRONLY | O_APPEND | O_CLOEXEC);
  if (log_ < 0) Fail("cannot open", path_);
}

void Storage::Replace(const std::string& frame) {
  const auto fresh = directory_ / "log.new";
  const int fd = open(fresh.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0644);
  if (fd < 0) Fail("cannot open", fresh);
  log_bytes_ = kHeadBytes + frame.size();
  try {
    WriteAll(fd, Head(log_bytes_), fresh);
    WriteAll(fd, frame, fresh);
    Sync(fd, fresh);
  } catch (...) {
    close(fd);
    throw;
  }
  close(fd);
  std::filesystem::rename(fresh, path_);
  SyncDirectory(directory_);
}

}  // namespace cleave::embedded
