// See fail_call.h.
#include "harness/cluster/points/fail_call.h"

#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/uio.h>

#include <cstdlib>
#include <memory>

#include "harness/base/format.h"
#include "harness/cluster/disk/sync_request.h"

namespace cleave {
namespace {

constexpr size_t kShortWriteBlock = 4096, kLongestShortWrite = 1 << 20;

/// A filter cannot change the arguments of a call. So the launcher writes the first half itself,
/// through the caller's own open file. Returns "" if there is no half.
std::string WriteOnlyHalf(const HeldCall& call, pid_t process) {
  const int number = call.number();
  const bool plain = number == SYS_write || number == SYS_pwrite64;
  if (!plain && number != SYS_writev && number != SYS_pwritev && number != SYS_pwritev2) return "";
  struct {
    uint64_t address, size;  // as in iovec
  } part = {call.argument(1), call.argument(2)};
  if (!plain && (part.size == 0 || !call.Read(call.argument(1), &part, sizeof part))) return "";
  size_t half = std::min<size_t>(part.size / 2, kLongestShortWrite);
  if (half > kShortWriteBlock) half -= half % kShortWriteBlock;
  // Aligned, for files with O_DIRECT.
  const std::unique_ptr<void, void (*)(void*)> bytes(
      std::aligned_alloc(kShortWriteBlock, kLongestShortWrite), std::free);
  if (half == 0 || !bytes || !call.Read(part.address, bytes.get(), half)) return "";
  const ScopedFd file = DescriptorOfProcess(process, static_cast<int>(call.argument(0)));
  const auto offset = static_cast<int64_t>(call.argument(3));
  const bool placed = number != SYS_write && number != SYS_writev && offset >= 0;
  const long written = syscall(placed ? SYS_pwrite64 : SYS_write, file.get(), bytes.get(), half,
                               offset, 0, kPassMark);
  if (written <= 0) return "";
  call.Return(written);
  return Format("a short write of {}{} bytes", written, plain ? Format(" of {}", part.size) : "");
}

/// A sync that fails marks its pages clean, which only the disk can do. So the launcher makes that
/// sync itself, through the caller's own open file. An msync has none, and goes on to fail on the
/// disk. Returns whether the call has its answer.
bool FailSyncOnDisk(const HeldCall& call, pid_t process, const std::filesystem::path& disk) {
  const int number = call.number();
  if (number != SYS_fsync && number != SYS_fdatasync && number != SYS_msync) return false;
  const ScopedFd root(open(disk.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  const long thread = number == SYS_msync ? call.thread() : gettid();
  if (ioctl(root.get(), kFailSyncRequest, thread) < 0) return false;
  if (number == SYS_msync) {
    call.Continue();
    return true;
  }
  const ScopedFd file = DescriptorOfProcess(process, static_cast<int>(call.argument(0)));
  syscall(number, file.get(), 0, 0, 0, 0, kPassMark);
  ioctl(root.get(), kFailSyncRequest, 0L);
  return false;
}

}  // namespace

std::string FailCall(const HeldCall& call, const SeenCall& seen, const std::string& how,
                     const std::filesystem::path& disk) {
  if (!call.Waits()) return "";
  const auto fail = [&call](int error, const char* name) {
    call.Return(-error);
    return name;
  };
  if (seen.kind == "connect") return fail(ECONNREFUSED, "ECONNREFUSED");
  if (seen.socket && seen.path.starts_with("udp")) return fail(ENETUNREACH, "ENETUNREACH");
  if (seen.socket) {
    // The connection must really end. No network loses bytes in the middle of a stream.
    const auto socket = static_cast<int>(call.argument(call.number() == SYS_splice ? 2 : 0));
    shutdown(DescriptorOfProcess(seen.process, socket).get(), SHUT_RDWR);
    return fail(ECONNRESET, "ECONNRESET");
  }
  if (FailSyncOnDisk(call, seen.process, disk)) return "EIO";
  if (how == "eio") return fail(EIO, "EIO");
  const std::string half = how == "short-write" ? WriteOnlyHalf(call, seen.process) : "";
  return half.empty() ? fail(ENOSPC, "ENOSPC") : half;
}

}  // namespace cleave
