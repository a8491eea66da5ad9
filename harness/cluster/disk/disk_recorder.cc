// See disk_recorder.h.
#include "harness/cluster/disk/disk_recorder.h"

#include <linux/limits.h>
#include <sys/xattr.h>

namespace cleave {

FileAttributes FileAttributes::Of(const std::string& path) {
  struct stat status = {};
  Checked(lstat(path.c_str(), &status), path);
  FileAttributes attributes = {status.st_mode};
  if (S_ISLNK(status.st_mode)) attributes.target = std::filesystem::read_symlink(path);
  std::string names(std::max<ssize_t>(0, llistxattr(path.c_str(), nullptr, 0)), '\0');
  if (!names.empty()) Checked(llistxattr(path.c_str(), names.data(), names.size()), path);
  for (size_t at = 0; at < names.size(); at = names.find('\0', at) + 1) {
    const std::string name = names.c_str() + at;
    if (!name.starts_with("user.")) continue;
    std::string& value = attributes.extended[name];
    value.resize(XATTR_SIZE_MAX);
    value.resize(Checked(lgetxattr(path.c_str(), name.c_str(), value.data(), value.size()), path));
  }
  return attributes;
}

void DiskRecorder::TakeOutput() {
  // A terminal holds less than this, so a program that prints for ever cannot keep the disk here.
  constexpr size_t kMostAtOnce = 1 << 17;
  char block[4096];
  ssize_t size = 0;
  for (size_t taken = 0; output_ >= 0 && taken < kMostAtOnce; taken += size) {
    if ((size = read(output_, block, sizeof block)) <= 0) return;
    bytes_ += size;
    for (const char byte : std::string_view(block, size)) {
      begun_line_ += byte;
      if (byte == '\n') Add({.kind = LoggedCall::kLine, .bytes = std::exchange(begun_line_, {})});
    }
  }
}

DiskLog DiskRecorder::Finish() {
  TakeOutput();
  if (!begun_line_.empty()) Add({.kind = LoggedCall::kLine, .bytes = std::move(begun_line_)});
  return std::move(log_);
}

FileId DiskRecorder::IdOf(const Inode& file) {
  if (file.folder() == nullptr) return kRootFolder;
  if (const auto known = ids_.find(file.number()); known != ids_.end()) return known->second;
  const FileId folder = IdOf(*file.folder());
  log_.files.push_back({{folder, file.name()}, {}});
  return ids_[file.number()] = log_.files.size() - 1;
}

FileId DiskRecorder::IdOfNew(const Inode& file) {
  log_.files.push_back({{}, FileAttributes::Of(file.path())});
  return ids_[file.number()] = log_.files.size() - 1;
}

LoggedCall DiskRecorder::CallOn(LoggedCall::Kind kind, const Inode& file) {
  return {.kind = kind, .file = IdOf(file), .path = file.StoredName()};
}

LoggedCall DiskRecorder::CallOnName(LoggedCall::Kind kind, const Inode& file, const Inode* from,
                                    const std::string& old_name, const Inode* to,
                                    const std::string& new_name) {
  LoggedCall call = CallOn(kind, file);
  if (from != nullptr) {
    call.from = {IdOf(*from), old_name};
    call.path = from->StoredName(old_name);
  }
  if (to != nullptr) {
    call.to = {IdOf(*to), new_name};
    call.new_path = to->StoredName(new_name);
  }
  return call;
}

size_t DiskRecorder::Add(LoggedCall call) {
  log_.calls.push_back(std::move(call));
  return calls_++;
}

void DiskRecorder::Add(CallEffect effect) {
  if (!log_.calls.empty()) log_.calls.back().effects.push_back(std::move(effect));
}

/// Requests are not calls. The kernel bundles the pages of a mapping, and it sends the first part
/// of a write alone if that lies in a page which it has not cached.
void DiskRecorder::Wrote(const Inode& file, off_t offset, std::string_view bytes, pid_t thread) {
  bytes_ += bytes.size();
  const bool mapped = thread == 0;
  if (std::exchange(last_writer_, thread) == thread && !mapped && offset % kDiskPage == 0) {
    LoggedCall& last = log_.calls.back();
    if (last.kind == LoggedCall::kWrite && last.file == IdOf(file) &&
        std::ssize(last.bytes) < kDiskPage && last.offset + std::ssize(last.bytes) == offset) {
      last.bytes += bytes;
      return;
    }
  }
  const size_t step = mapped ? kDiskPage : bytes.size();
  for (size_t done = 0; done < bytes.size(); done += step) {
    LoggedCall call = CallOn(LoggedCall::kWrite, file);
    call.offset = offset + static_cast<off_t>(done);
    call.bytes = bytes.substr(done, step);
    call.mapped = mapped;
    Add(std::move(call));
  }
}

void DiskRecorder::Resized(const Inode& file, LoggedCall::Kind kind) {
  LoggedCall call = CallOn(kind, file);
  call.offset = file.Attributes().st_size;
  Add(std::move(call));
}

void DiskRecorder::ChangedAttributes(const Inode& file) {
  LoggedCall call = CallOn(LoggedCall::kAttributes, file);
  call.attributes = FileAttributes::Of(file.path());
  Add(std::move(call));
}

bool DiskRecorder::SyncFails(const Inode& file) {
  const bool fails = ++syncs_ == failing_sync_;
  Add(CallOn(fails ? LoggedCall::kFailedSync : LoggedCall::kSync, file));
  return fails;
}

}  // namespace cleave
