// See disk_recorder.h.
#include "harness/cluster/disk/disk_recorder.h"

#include <linux/limits.h>
#include <sys/xattr.h>

#include <algorithm>
#include <csignal>

#include "harness/base/format.h"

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

void DiskRecorder::EndLine() {
  TakeOutput();
  if (begun_line_.empty()) return;
  Add({.kind = LoggedCall::kLine, .bytes = std::exchange(begun_line_, {})});
}

DiskLog DiskRecorder::Finish() {
  EndLine();
  DropUnseenFiles(temporary_, &log_);
  return std::move(log_);
}

void DiskRecorder::Restart(size_t life) {
  TakeOutput();
  if (!begun_line_.empty()) begun_line_ += '\n';
  EndLine();
  Add({.kind = LoggedCall::kRestart, .offset = static_cast<off_t>(life)});
}

std::string DiskRecorder::Lines() const {
  std::string lines;
  for (const LoggedCall& call : log_.calls) {
    if (call.kind == LoggedCall::kLine) lines += call.bytes;
  }
  return lines;
}

FileId DiskRecorder::IdOf(const Inode& file) {
  if (file.folder() == nullptr) return kRootFolder;
  if (const auto known = ids_.find(file.number()); known != ids_.end()) return known->second;
  const FileId folder = IdOf(*file.folder());
  if (folder == temporary_ || (folder == kRootFolder && file.name() == kTemporaryFolder)) {
    const FileId id = IdOfNew(file);
    return folder == kRootFolder ? temporary_ = id : id;
  }
  log_.files.push_back({{folder, file.name()}, {}});
  return ids_[file.number()] = log_.files.size() - 1;
}

FileId DiskRecorder::IdOfNew(const Inode& file) {
  log_.files.push_back({{}, FileAttributes::Of(file.path())});
  const FileId id = ids_[file.number()] = log_.files.size() - 1;
  Touched(file);
  return id;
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
  times_.push_back(std::chrono::steady_clock::now());
  return calls_++;
}

void DiskRecorder::Committed(std::chrono::steady_clock::time_point until) {
  const size_t calls = std::ranges::upper_bound(times_, until) - times_.begin();
  Add({.kind = CallEffect::kCommitted, .call = calls});
}

void DiskRecorder::Add(CallEffect effect) {
  if (!log_.calls.empty()) log_.calls.back().effects.push_back(std::move(effect));
}

void DiskRecorder::Touched(const Inode& file) {
  const timespec modified = file.Attributes().st_mtim;
  const int64_t time = modified.tv_sec * 1'000'000'000 + modified.tv_nsec;
  const FileId id = IdOf(file);
  auto& times = log_.files[id].times;
  if (times.empty() || times.back().second != time) times.emplace_back(log_.calls.size(), time);
}

/// The kernel may split a write into several requests. If a later one fails, the program learns
/// only how much the earlier ones took.
DiskRecorder::Room DiskRecorder::WillWrite(const Inode& file, ByteRange range) {
  const FileId id = IdOf(file);
  const bool chosen = ++writes_[id] == fault_.number && id == fault_.file;
  if (chosen && fault_.kind == DiskFault::kFailedWrite) return {range.begin, EIO};
  if (chosen && fault_.kind == DiskFault::kShortWrite) {
    end_of_short_write_ = range.begin + fault_.kept;
  }
  if (id == fault_.file && end_of_short_write_ && *end_of_short_write_ < range.end) {
    return {std::max(range.begin, *std::exchange(end_of_short_write_, {})), ENOSPC};
  }
  return {.end = range.end, .fills = chosen && fault_.kind == DiskFault::kFullDisk};
}

/// Requests are not calls. The kernel bundles the pages of a mapping, and it sends the first part
/// of a write alone if that lies in a page which it has not cached.
void DiskRecorder::Wrote(const Inode& file, off_t offset, std::string_view bytes, pid_t thread) {
  constexpr size_t kMostWriters = 64;
  bytes_ += bytes.size();
  const bool mapped = thread == 0;
  if (!mapped && output_ >= 0 && writers_.size() < kMostWriters && writers_.insert(thread).second) {
    std::error_code gone;
    const std::string output =
        read_symlink(std::filesystem::path(Format("/proc/{}/fd/1", thread)), gone);
    log_.piped = log_.piped || output.starts_with("pipe:") || output.starts_with("socket:");
  }
  if (std::exchange(last_writer_, thread) == thread && !mapped && offset % kDiskPage == 0) {
    LoggedCall& last = log_.calls.back();
    if (last.kind == LoggedCall::kWrite && !last.hole && last.file == IdOf(file) &&
        last.length < kDiskPage && last.offset + last.length == offset) {
      last.bytes += bytes;
      last.length += std::ssize(bytes);
      return Touched(file);
    }
  }
  const size_t step = mapped ? kDiskPage : bytes.size();
  for (size_t done = 0; done < bytes.size(); done += step) {
    LoggedCall call = CallOn(LoggedCall::kWrite, file);
    call.offset = offset + static_cast<off_t>(done);
    call.bytes = bytes.substr(done, step);
    call.length = std::ssize(call.bytes);
    call.mapped = mapped;
    call.number = writes_[call.file];
    Add(std::move(call));
  }
  Touched(file);
}

void DiskRecorder::Punched(const Inode& file, ByteRange range) {
  LoggedCall call = CallOn(LoggedCall::kWrite, file);
  call.offset = range.begin;
  call.length = range.end - range.begin;
  call.hole = true;
  Add(std::move(call));
  Touched(file);
}

void DiskRecorder::Refused(const Inode& file, const char* verb, int error, ByteRange range) {
  LoggedCall call = CallOn(LoggedCall::kRefused, file);
  call.offset = range.begin;
  call.length = range.end - range.begin;
  call.bytes = verb;
  call.error = error;
  // The rest of a short write has the number of that write.
  const LoggedCall* const last = log_.calls.empty() ? nullptr : &log_.calls.back();
  const bool follows = last != nullptr && last->kind == LoggedCall::kWrite &&
                       last->file == call.file && last->offset + last->length == call.offset;
  const bool is_rest =
      follows && call.length > 0 &&
      (last->number == writes_[call.file] || fault_.kind == DiskFault::kShortWrite);
  call.number = is_rest ? last->number : UINT32_MAX;
  Add(std::move(call));
  struck_ = true;
}

void DiskRecorder::Resized(const Inode& file, LoggedCall::Kind kind) {
  LoggedCall call = CallOn(kind, file);
  call.offset = file.Attributes().st_size;
  Add(std::move(call));
  Touched(file);
}

void DiskRecorder::ChangedAttributes(const Inode& file) {
  LoggedCall call = CallOn(LoggedCall::kAttributes, file);
  call.attributes = FileAttributes::Of(file.path());
  Add(std::move(call));
}

DiskRecorder::SyncFate DiskRecorder::WillSync(const Inode& file, pid_t caller) {
  LoggedCall call = CallOn(LoggedCall::kSync, file);
  call.number = ++syncs_[call.file];
  const bool chosen = call.file == fault_.file && call.number == fault_.number;
  if (chosen && fault_.kind == DiskFault::kKill && caller > 0 && group_ > 0) {
    kill(-group_, SIGKILL);
    kill(caller, SIGKILL);  // It may have left the group, and must never hear the answer.
    struck_ = true;
    return SyncFate::kSkipped;
  }
  const bool fails = chosen && fault_.kind == DiskFault::kFailedSync;
  if (fails) {
    call.kind = LoggedCall::kFailedSync;
    struck_ = true;
  }
  Add(std::move(call));
  return fails ? SyncFate::kFails : SyncFate::kDone;
}

}  // namespace cleave
