// See fail_call.h.
#include "harness/cluster/points/fail_call.h"

#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/uio.h>

#include <cstdlib>
#include <memory>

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
  return "a short write of " + std::to_string(written) +
         (plain ? " of " + std::to_string(part.size) : "") + " bytes";
}

}  // namespace

std::string FailCall(const HeldCall& call, const SeenCall& seen, const std::string& how) {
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
  if (how == "eio") return fail(EIO, "EIO");
  const std::string half = how == "short-write" ? WriteOnlyHalf(call, seen.process) : "";
  return half.empty() ? fail(ENOSPC, "ENOSPC") : half;
}

}  // namespace cleave
