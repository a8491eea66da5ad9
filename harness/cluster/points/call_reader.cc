// See call_reader.h.
#include "harness/cluster/points/call_reader.h"

#include <netinet/in.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/syscall.h>

#include <algorithm>
#include <climits>
#include <cstring>

#include "harness/base/format.h"
#include "harness/base/split.h"
#include "harness/cluster/clock/node_clock.h"
#include "harness/cluster/points/log_write.h"
#include "harness/cluster/points/point.h"
#include "harness/run/faults/line_kind.h"

namespace cleave {
namespace {

constexpr UnmodelledCall kUnseenRing = {"io_uring", "its reads, writes and syncs are no points",
                                        false};
constexpr UnmodelledCall kUnseenAio = {"asynchronous I/O (io_submit)",
                                       "its writes and syncs are no points", false};
constexpr UnmodelledCall kUnseenMapping = {"a writable mapping of a data file",
                                           "writes to its memory are no points", false};
constexpr UnmodelledCall kUnseenProcess = {"a process that hides its descriptors",
                                           "its calls are no points", false};
constexpr int kOpenat2 = 437, kIoUringSetup = 425;  // older headers lack them
constexpr size_t kMostRemembered = 10'000;          // threads, or sockets
constexpr uint32_t kMakesOrEmpties = O_CREAT | O_TRUNC;
/// A file that is opened for writing may get the descriptor of a socket that was closed.
constexpr uint32_t kMayWrite = kMakesOrEmpties | O_ACCMODE;
/// Closing and duplicating are not watched, so what is known of a descriptor must expire.
constexpr std::chrono::milliseconds kTrustDescriptor{500};
constexpr int kFirstEphemeralPort = 32768;

/// The numbers are those of arguments; -1: it has none.
struct CallLayout {
  int number;
  const char* kind;
  int descriptor = 0;  // of the file, or of the folder in which `path` begins
  int path = -1;
  int to_folder = -1, to = -1;
  int flags = -1;  // of open
};

constexpr CallLayout kCallLayouts[] = {
    {SYS_write, "write"},
    {SYS_writev, "write"},
    {SYS_sendto, "write"},
    {SYS_sendmsg, "write"},
    {SYS_pwrite64, "write"},
    {SYS_fdatasync, "sync"},
    {SYS_fsync, "sync"},
    {SYS_pwritev, "write"},
    {SYS_pwritev2, "write"},
    {SYS_sendmmsg, "write"},
    {SYS_sendfile, "write"},
    {SYS_splice, "write", 2},
    {SYS_copy_file_range, "write", 2},
    {SYS_connect, "connect"},
    {SYS_syncfs, "sync"},
    {SYS_ftruncate, "truncate"},
    {SYS_truncate, "truncate", -1, 0},
    {SYS_fallocate, "allocate"},
    {SYS_openat, "create", 0, 1, -1, -1, 2},
    {kOpenat2, "create", 0, 1},
    {SYS_renameat2, "rename", 0, 1, 2, 3},
    {SYS_linkat, "link", 0, 1, 2, 3},
    {SYS_symlinkat, "link", 1, 2},
    {SYS_unlinkat, "remove", 0, 1},
    {SYS_mkdirat, "mkdir", 0, 1},
#ifdef SYS_renameat
    {SYS_renameat, "rename", 0, 1, 2, 3},
#endif
#ifdef SYS_open
    {SYS_open, "create", -1, 0, -1, -1, 1},
    {SYS_creat, "create", -1, 0},
    {SYS_rename, "rename", -1, 0, -1, 1},
    {SYS_link, "link", -1, 0, -1, 1},
    {SYS_symlink, "link", -1, 1},
    {SYS_unlink, "remove", -1, 0},
    {SYS_rmdir, "remove", -1, 0},
    {SYS_mkdir, "mkdir", -1, 0},
#endif
};

std::vector<CallRule> RulesFor(WatchedCalls watched) {
  std::vector<CallRule> rules;
  if (watched == WatchedCalls::kOutput) {
    for (const int number : kCallsOfLogs) {
      for (const uint32_t descriptor : {STDOUT_FILENO, STDERR_FILENO}) {
        rules.push_back({number, {{0, ~0u, descriptor}}});
      }
    }
    return rules;
  }
  for (const CallLayout& layout : kCallLayouts) {
    // An open may give the descriptor of a socket to a log file.
    const bool of_logs = std::ranges::contains(kCallsOfLogs, layout.number) ||
                         layout.kind == std::string_view("create");
    if (watched == WatchedCalls::kLogs && !of_logs) continue;
    rules.push_back({layout.number});
    if (layout.flags >= 0) rules.back().tests.push_back({layout.flags, kMayWrite, 0, false});
  }
  if (watched == WatchedCalls::kLogs) return rules;
  rules.push_back({SYS_sync});
  rules.push_back({SYS_msync, {{2, MS_SYNC, MS_SYNC}}});
  rules.push_back(
      {SYS_mmap, {{2, PROT_WRITE, PROT_WRITE}, {3, MAP_SHARED | MAP_ANONYMOUS, MAP_SHARED}}});
  rules.push_back({kIoUringSetup});
  rules.push_back({SYS_io_setup});
  return rules;
}

std::string TextInProc(int proc, pid_t thread, const char* name) {
  const ScopedFd file(openat(proc, (Format("{}/{}", thread, name)).c_str(), O_RDONLY | O_CLOEXEC));
  std::string text;
  char buffer[4096];
  for (ssize_t n; (n = read(file.get(), buffer, sizeof buffer)) > 0;) text.append(buffer, n);
  return text;
}

/// Reads page by page, because the next one may not exist.
std::string StringOfCaller(const HeldCall& call, uint64_t address) {
  constexpr size_t kPage = 4096;
  std::string text;
  char buffer[kPage];
  while (text.size() < PATH_MAX) {
    const size_t size = kPage - (address + text.size()) % kPage;
    if (!call.Read(address + text.size(), buffer, size)) break;
    const size_t length = strnlen(buffer, size);
    text.append(buffer, length);
    if (length < size) return text;
  }
  return "";
}

/// 0 for an address that is not of the internet. Both kinds have their port at the same place.
int PortOfAddress(const sockaddr_in6& address) {
  const bool internet = address.sin6_family == AF_INET || address.sin6_family == AF_INET6;
  return internet ? ntohs(address.sin6_port) : 0;
}

/// "tcp:2379". Of the two ports, the lower one is usually the server's.
std::string NameOfSocket(int socket, sockaddr_in6 peer) {
  sockaddr_in6 own = {};
  socklen_t size = sizeof own;
  getsockname(socket, reinterpret_cast<sockaddr*>(&own), &size);
  if (own.sin6_family != AF_INET && own.sin6_family != AF_INET6) return "";
  size = sizeof peer;
  if (peer.sin6_family == 0) getpeername(socket, reinterpret_cast<sockaddr*>(&peer), &size);
  int type = 0, port = kFirstEphemeralPort;
  size = sizeof type;
  getsockopt(socket, SOL_SOCKET, SO_TYPE, &type, &size);
  for (const int end : {PortOfAddress(own), PortOfAddress(peer)}) {
    if (end > 0) port = std::min(port, end);
  }
  return (type == SOCK_STREAM ? "tcp:" : "udp:") +
         (port < kFirstEphemeralPort ? std::to_string(port) : "#");
}

}  // namespace

ScopedFd DescriptorOfProcess(pid_t process, int descriptor) {
  const ScopedFd handle(static_cast<int>(syscall(SYS_pidfd_open, process, 0)));
  return ScopedFd(static_cast<int>(syscall(SYS_pidfd_getfd, handle.get(), descriptor, 0)));
}

CallReader::CallReader(const std::filesystem::path& data_directory, NodeCalls& calls,
                       WatchedCalls watched)
    : calls_(calls),
      roots_{std::filesystem::canonical(data_directory.parent_path()) / data_directory.filename(),
             data_directory.lexically_normal()},
      view_(ViewRecord::Read(data_directory.parent_path())) {
  if (view_) {
    const std::filesystem::path run = data_directory.parent_path().parent_path().parent_path();
    roots_.push_back(kRunInView / data_directory.lexically_relative(run));
    for (std::string& root : roots_) root = std::filesystem::path(root) / kOwnLayer;
  }
  for (CallRule& rule : RulesFor(watched)) calls.On(std::move(rule), &HeldCall::Continue);
}

std::string CallReader::Link(const HeldCall& call, int descriptor) const {
  const std::string link = std::to_string(call.thread()) +
                           (descriptor == AT_FDCWD ? "/cwd" : Format("/fd/{}", descriptor));
  char path[PATH_MAX];
  const ssize_t size = readlinkat(calls_.proc(), link.c_str(), path, sizeof path);
  if (size < 0 && errno == EACCES && call.Waits()) calls_.Note(kUnseenProcess);
  return {path, static_cast<size_t>(std::max<ssize_t>(0, size))};
}

std::string CallReader::PathIn(const HeldCall& call, int folder, int argument) const {
  std::filesystem::path path = StringOfCaller(call, call.argument(argument));
  if (path.is_relative()) {
    path = Link(call, folder < 0 ? AT_FDCWD : static_cast<int>(call.argument(folder))) / path;
  }
  return Below(path.lexically_normal());
}

std::string CallReader::MappedAt(const HeldCall& call) const {
  for (const std::string& line : SplitLines(TextInProc(calls_.proc(), call.thread(), "maps"))) {
    char* dash = nullptr;
    const uint64_t begin = std::strtoull(line.c_str(), &dash, 16);
    if (call.argument(0) < begin || call.argument(0) >= std::strtoull(dash + 1, nullptr, 16)) {
      continue;
    }
    return Below(line.substr(std::min(line.find('/'), line.size())));
  }
  return "";
}

std::string CallReader::Below(std::string path) const {
  constexpr std::string_view kDeleted = " (deleted)";
  if (path.ends_with(kDeleted)) path.resize(path.size() - kDeleted.size());
  if (path.ends_with('/')) path.pop_back();
  for (const std::string& root : roots_) {
    if (path == root) return ".";
    if (path.starts_with(root) && path[root.size()] == '/') return path.substr(root.size() + 1);
  }
  return view_ && view_->IsOnDisk(path) ? view_->NameOf(path) : "";
}

pid_t CallReader::ProcessOf(pid_t thread) {
  if (processes_.size() > kMostRemembered) processes_.clear();
  pid_t& process = processes_[thread];
  if (process != 0) return process;
  constexpr std::string_view kLabel = "\nTgid:";
  const std::string status = TextInProc(calls_.proc(), thread, "status");
  const size_t at = status.find(kLabel);
  if (at == std::string::npos) return thread;
  process = static_cast<pid_t>(std::strtol(status.c_str() + at + kLabel.size(), nullptr, 10));
  return process;
}

std::optional<SeenCall> CallReader::OnSocket(const HeldCall& call, const std::string& link) {
  const bool connects = call.number() == SYS_connect;
  SeenCall seen = {.kind = connects ? "connect" : "send", .socket = true};
  seen.process = ProcessOf(call.thread());
  if (sockets_.size() > kMostRemembered) sockets_.clear();
  const auto [known, is_new] = sockets_.try_emplace(link);
  if (is_new || connects) {
    sockaddr_in6 peer = {};
    if (connects) call.Read(call.argument(1), &peer, sizeof(sockaddr_in));
    const auto descriptor = static_cast<int>(call.argument(call.number() == SYS_splice ? 2 : 0));
    known->second = NameOfSocket(DescriptorOfProcess(seen.process, descriptor).get(), peer);
  }
  if (known->second.empty()) return std::nullopt;
  seen.file = seen.path = known->second;
  return seen;
}

std::optional<SeenCall> CallReader::OnFile(const HeldCall& call, SeenCall seen) {
  if (seen.path.empty()) return std::nullopt;
  seen.file = MaskNumbers(seen.path);
  seen.process = ProcessOf(call.thread());
  return seen;
}

std::optional<SeenCall> CallReader::OnDescriptor(const HeldCall& call, int descriptor,
                                                 SeenCall seen, bool exact_sockets) {
  const auto now = TrueSteadyTime();
  const uint64_t key =
      static_cast<uint64_t>(ProcessOf(call.thread())) << 32 | static_cast<uint32_t>(descriptor);
  const bool writes = seen.kind == "write";
  if (const auto known = elsewhere_.find(key); known != elsewhere_.end()) {
    if (writes && !exact_sockets && now < known->second.until) return known->second.seen;
    elsewhere_.erase(known);
  }
  std::string link = Link(call, descriptor);
  std::optional<SeenCall> other;
  if (link.starts_with("socket:")) other = OnSocket(call, link);
  seen.path = Below(std::move(link));
  if (!seen.path.empty()) return OnFile(call, std::move(seen));
  if (elsewhere_.size() > kMostRemembered) elsewhere_.clear();
  if (writes) elsewhere_[key] = {now + kTrustDescriptor, other};
  return other;
}

std::optional<SeenCall> CallReader::AsLogLine(const HeldCall& call,
                                              const std::optional<SeenCall>& seen) {
  const auto descriptor = static_cast<int>(call.argument(0));
  const bool output = descriptor == STDOUT_FILENO || descriptor == STDERR_FILENO;
  if (seen && (seen->kind != "write" || !(output || IsPathOfLog(seen->path)))) return std::nullopt;
  const uint64_t key =
      static_cast<uint64_t>(call.thread()) << 32 | static_cast<uint32_t>(descriptor);
  if (begun_.size() > kMostRemembered) begun_.clear();
  SeenCall line = {.kind = kLogCall, .path = LinesWrittenBy(call, &begun_[key])};
  if (line.path.empty()) return std::nullopt;
  if (!seen && !output && !IsPathOfLog(Link(call, descriptor))) return std::nullopt;
  return line;
}

std::optional<SeenCall> CallReader::Read(const HeldCall& call, bool exact_sockets) {
  if (call.foreign()) return std::nullopt;
  // Until its open was done, another thread may still have used the same descriptor.
  if (opening_.erase(call.thread()) > 0) elsewhere_.clear();
  const int number = call.number();
  const auto* layout = std::ranges::find(kCallLayouts, number, &CallLayout::number);
  SeenCall seen = {.kind = layout != std::end(kCallLayouts) ? layout->kind : "sync"};
  if (layout == std::end(kCallLayouts)) {
    if (number == SYS_sync) seen.path = ".";
    if (number == SYS_msync) seen.path = MappedAt(call);
    if (number == kIoUringSetup) calls_.Note(kUnseenRing);
    if (number == SYS_io_setup) calls_.Note(kUnseenAio);
    if (number == SYS_mmap && !Below(Link(call, static_cast<int>(call.argument(4)))).empty()) {
      calls_.Note(kUnseenMapping);
    }
  } else if (layout->path < 0) {
    const auto descriptor = static_cast<int>(call.argument(layout->descriptor));
    return OnDescriptor(call, descriptor, std::move(seen), exact_sockets);
  } else {
    uint64_t flags = layout->flags >= 0 ? call.argument(layout->flags) : kMakesOrEmpties;
    if (number == kOpenat2) call.Read(call.argument(2), &flags, sizeof flags);
    if (seen.kind == "create") {
      elsewhere_.clear();
      if (opening_.size() > kMostRemembered) opening_.clear();
      opening_.insert(call.thread());
    }
    if ((flags & kMakesOrEmpties) == 0) return std::nullopt;
    seen.path = PathIn(call, layout->descriptor, layout->path);
    if (layout->to >= 0) seen.to = PathIn(call, layout->to_folder, layout->to);
    if (seen.path.empty()) seen.path.swap(seen.to);  // it comes from outside
  }
  return OnFile(call, std::move(seen));
}

}  // namespace cleave
