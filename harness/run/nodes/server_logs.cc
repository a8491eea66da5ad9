// See server_logs.h.
#include "harness/run/nodes/server_logs.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <fstream>

#include "harness/base/format.h"
#include "harness/run/nodes/last_words.h"

namespace cleave {
namespace {

/// Also "store.log.1" and "store.log-20250101", which may come and go between two looks.
bool IsNameOfServerLog(const std::string& name) {
  if (name.starts_with("client.log") || name.starts_with("operator.log")) return false;
  if (IsNameOfPackedFile(name)) return false;
  return name.ends_with(".log") || name.contains(".log.") ||
         name.contains(".log-");
}

std::filesystem::path PathOfOpenLog(const ScopedFd& file) {
  return Format("/proc/self/fd/{}", file.get());
}

/// "" if the file ends earlier.
std::string BytesOfLogBefore(const ScopedFd& file, uint64_t end) {
  constexpr uint64_t kTailBytes = 256;
  std::string bytes(std::min(end, kTailBytes), '\0');
  const auto from = static_cast<off_t>(end - bytes.size());
  return pread(file.get(), bytes.data(), bytes.size(), from) == std::ssize(bytes) ? bytes : "";
}

}  // namespace

bool IsNameOfPackedFile(const std::string& name) {
  constexpr const char* kEndings[] = {".gz", ".bz2", ".xz", ".zst", ".zip"};
  return std::ranges::any_of(kEndings, [&](const char* end) { return name.ends_with(end); });
}

ServerLogs::ServerLogs(std::filesystem::path folder, std::string output, Others others)
    : folder_(std::move(folder)), output_(std::move(output)), others_(others), logs_(Open()) {
  for (Log& log : logs_) {
    log.read = SizeOfLog(PathOfOpenLog(log.file));
    log.tail = BytesOfLogBefore(log.file, log.read);
  }
}

std::vector<ServerLogs::Log> ServerLogs::Open() const {
  std::vector<Log> logs;
  std::error_code ignored;
  for (const auto& entry : std::filesystem::directory_iterator(folder_, ignored)) {
    const std::string name = entry.path().filename();
    const bool followed = name == output_ || others_ == kAllFiles ||
                          (others_ == kLogFiles && IsNameOfServerLog(name));
    if (!followed || !entry.is_regular_file(ignored)) continue;
    ScopedFd file(open(entry.path().c_str(), O_RDONLY | O_CLOEXEC));
    struct stat status = {};
    if (fstat(file.get(), &status) != 0) continue;
    if (std::ranges::contains(logs, status.st_ino, &Log::inode)) continue;  // a link to a log
    logs.push_back({name, std::move(file), status.st_ino});
  }
  std::ranges::stable_partition(logs, [this](const Log& log) { return log.name == output_; });
  return logs;
}

uint64_t ServerLogs::PlaceIn(const Log& log) const {
  const auto continues = [&log](const Log& known) {
    return !known.tail.empty() && BytesOfLogBefore(log.file, known.read) == known.tail;
  };
  const auto same = std::ranges::find(logs_, log.inode, &Log::inode);
  if (same != logs_.end() && continues(*same)) return same->read;
  const auto original = std::ranges::find_if(logs_, continues);
  return original != logs_.end() ? original->read : 0;
}

void ServerLogs::Read(bool ended, const std::function<void(const ServerLogLine&)>& take) {
  std::vector<Log> logs = Open();
  for (Log& log : logs) log.read = PlaceIn(log);
  // A log that was moved away or removed may have got lines since the last look.
  const size_t present = logs.size();
  for (Log& known : logs_) {
    if (!std::ranges::contains(logs, known.inode, &Log::inode)) logs.push_back(std::move(known));
  }

  for (size_t i = 0; i < logs.size(); ++i) {
    Log& log = logs[i];
    const bool complete = ended || i >= present;
    ServerLogLine line = {"", log.name, PathOfOpenLog(log.file), log.read};
    std::ifstream in(line.content, std::ios::binary);
    in.seekg(static_cast<std::streamoff>(log.read));
    while (std::getline(in, line.text) && (complete || !in.eof())) {
      take(line);
      line.offset += line.text.size() + (in.eof() ? 0 : 1);
    }
    log.read = line.offset;
    log.tail = BytesOfLogBefore(log.file, log.read);
  }
  logs.erase(logs.begin() + static_cast<ptrdiff_t>(present), logs.end());
  logs_ = std::move(logs);
}

}  // namespace cleave
