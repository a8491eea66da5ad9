// See published_logs.h. During the run, a thread copies the whole lines that the logs gain. At the
// end, every file is copied anew, because a log may have been rotated or a secret learnt late.
#include "harness/run/nodes/published_logs.h"

#include <fcntl.h>
#include <sys/mount.h>
#include <sys/stat.h>

#include <condition_variable>

#include "harness/base/format.h"
#include "harness/base/write_file.h"
#include "harness/record/data_folder.h"
#include "harness/record/logins/secrets.h"
#include "harness/run/nodes/crash_evidence.h"
#include "harness/run/nodes/old_lines.h"
#include "harness/run/nodes/server_logs.h"

namespace cleave {
namespace {

namespace fs = std::filesystem;

constexpr std::chrono::milliseconds kBetweenLogCopies(100);
constexpr uint64_t kEndOfDataLog = 256 << 10;
constexpr size_t kMostDataLogs = 64;
/// In a node's folder. The disk faults keep a store's files in the last two.
constexpr std::string_view kFoldersOfData[] = {"data", kCoresFolder, "removed", "before-damage"};

/// Follows no link, which may lead to a file that does not belong to the run.
class FileOfNode {
 public:
  explicit FileOfNode(const fs::path& path)
      : file_(Checked(open(path.c_str(), O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC), path)) {
    Checked(fstat(file_.get(), &status_), path);
  }

  uint64_t size() const { return status_.st_size; }
  ino_t inode() const { return status_.st_ino; }

  std::string Bytes(uint64_t begin, uint64_t end) const {
    std::string bytes(end - begin, '\0');
    bytes.resize(Checked(pread(file_.get(), bytes.data(), bytes.size(), begin), "reading a log"));
    return bytes;
  }

  /// Each block is read with its surroundings, so that it shows every secret that reaches into it.
  void CopyClean(uint64_t begin, uint64_t end, const fs::path& to, int mode) const {
    constexpr uint64_t kBlock = 1 << 20;
    fs::create_directories(to.parent_path());
    const ScopedFd out(Checked(open(to.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC | mode, 0666), to));
    const uint64_t margin = SizeOfLongestSecret();
    for (uint64_t at = begin; at < end; at += kBlock) {
      const uint64_t before = std::min(at, margin), size = std::min(kBlock, end - at);
      const std::string clean = WithSecretsMasked(Bytes(at - before, at + size + margin));
      if (clean.size() < before) return;  // The file has shrunk.
      for (auto rest = std::string_view(clean).substr(before, size); !rest.empty();) {
        rest.remove_prefix(Checked(write(out.get(), rest.data(), rest.size()), to));
      }
    }
  }

 private:
  ScopedFd file_;
  struct stat status_ = {};
};

bool IsPlainFile(const fs::directory_entry& entry) {
  std::error_code gone;
  return is_regular_file(entry.symlink_status(gone));
}

/// A store's binary journal may be called *.log too.
void PublishLogsOfData(const fs::path& data, const fs::path& project, const fs::path& to) {
  std::error_code error;
  std::vector<EndOfDataLog> logs;
  constexpr auto kOptions = fs::directory_options::skip_permission_denied;
  for (fs::recursive_directory_iterator at(data, kOptions, error), end;
       at != end && logs.size() < kMostDataLogs; at.increment(error)) {
    if (at->path().extension() != ".log" || !IsPlainFile(*at)) continue;
    if (access(at->path().c_str(), R_OK) != 0) continue;
    const FileOfNode log(*at);
    const uint64_t begin = log.size() - std::min(log.size(), kEndOfDataLog);
    std::string text = log.Bytes(begin, log.size());
    if (!text.contains('\0')) logs.push_back({*at, begin, std::move(text)});
  }
  RemoveOldLines(data, project, &logs);
  for (const EndOfDataLog& log : logs) {
    const fs::path copy = to / log.file.lexically_relative(data);
    fs::create_directories(copy.parent_path());
    WriteFile(copy, WithSecretsMasked(log.text));
  }
}

}  // namespace

PublishedLogs::PublishedLogs(const fs::path& run, bool mount, fs::path project)
    : run_(absolute(run)),
      data_(MakeDataFolder(run_)),
      project_(std::move(project)),
      mounted_(mount) {
  const fs::path results = run_ / "nodes", nodes = data_ / "nodes";
  fs::create_directories(results);
  fs::create_directory(nodes);
  results_ = ScopedFd(Checked(open(results.c_str(), O_PATH | O_CLOEXEC), results));
  if (mounted_) {
    Checked(::mount(nodes.c_str(), results.c_str(), nullptr, MS_BIND, nullptr), "mounting");
  } else {
    ShowPathAs(nodes, results);
  }
  follower_ = std::jthread([this](const std::stop_token& stop) {
    std::mutex mutex;
    std::unique_lock lock(mutex);
    std::condition_variable_any stopped;
    while (
        !stopped.wait_for(lock, stop, kBetweenLogCopies, [&] { return stop.stop_requested(); })) {
      FollowLogs();
    }
  });
}

PublishedLogs::~PublishedLogs() { Publish(); }

void PublishedLogs::CopyNewLines(const fs::path& file) try {
  constexpr uint64_t kLongestLine = 64 << 10;
  const FileOfNode log(file);
  Progress& done = progress_[file];
  if (done.file != log.inode() || done.copied > log.size()) done = {log.inode(), 0};
  // The last line may end in the first half of a secret.
  const uint64_t from = std::max(done.copied + kLongestLine, log.size()) - kLongestLine;
  const size_t last = log.Bytes(from, log.size()).rfind('\n');
  if (last == std::string::npos) return;
  const uint64_t begin = std::exchange(done.copied, from + last + 1);
  const fs::path results = Format("/proc/self/fd/{}", results_.get());
  log.CopyClean(begin, done.copied, results / file.lexically_relative(data_ / "nodes"),
                begin == 0 ? O_TRUNC : O_APPEND);
} catch (const std::system_error&) {
  return;  // The last copy tries again, and reports what is still wrong.
}

void PublishedLogs::FollowLogs() {
  std::error_code gone;
  for (fs::directory_iterator node(data_ / "nodes", gone), end; node != end; node.increment(gone)) {
    for (fs::directory_iterator at(*node, gone); at != end; at.increment(gone)) {
      if (at->path().extension() == ".log" && IsPlainFile(*at)) CopyNewLines(*at);
    }
  }
}

void PublishedLogs::PublishNode(const fs::path& node, std::vector<std::string>* problems) const {
  const fs::path to = run_ / "nodes" / node.filename();
  fs::create_directories(to);
  constexpr auto kOptions = fs::directory_options::skip_permission_denied;
  for (fs::recursive_directory_iterator at(node, kOptions), end; at != end; ++at) {
    const fs::path name = at->path().lexically_relative(node);
    if (std::ranges::contains(kFoldersOfData, name.native())) at.disable_recursion_pending();
    // Secrets cannot be found in a packed file.
    if (!IsPlainFile(*at) || IsNameOfPackedFile(name)) continue;
    try {
      const FileOfNode file(*at);
      file.CopyClean(0, file.size(), to / name, O_TRUNC);
      fs::remove(*at);
    } catch (const std::system_error& error) {
      problems->push_back(Format("cannot copy a log from {}: {}", data_.string(), error.what()));
    }
  }
  PublishLogsOfData(node / "data", project_, to / kLogsOfData);
}

std::vector<std::string> PublishedLogs::Publish() {
  if (!follower_.joinable()) return {};
  follower_ = {};
  if (mounted_) umount2((run_ / "nodes").c_str(), MNT_DETACH);
  std::vector<std::string> problems;
  std::error_code error;
  for (fs::directory_iterator node(data_ / "nodes", error), end; node != end;
       node.increment(error)) {
    try {
      if (node->is_directory()) PublishNode(*node, &problems);
    } catch (const std::system_error& failure) {
      problems.push_back(
          Format("cannot copy the logs from {}: {}", data_.string(), failure.what()));
    }
  }
  if (!mounted_ && problems.empty()) RemoveServerData(run_);  // The data is on other machines.
  return problems;
}

}  // namespace cleave
