// The kernel tells a new program the address of its vDSO in the auxiliary vector, on the stack
// above the arguments and the environment (see getauxval(3) and vdso(7)). This maps our image and
// the clock page into the program, and puts the image's address there instead.
#include "harness/cluster/clock/replace_vdso.h"

#ifdef __x86_64__

#include <elf.h>
#include <fcntl.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/syscall.h>

#include <cstddef>
#include <cstring>
#include <string_view>

#include "harness/base/scoped_fd.h"
#include "harness/cluster/calls/held_call.h"
#include "harness/cluster/clock/elf_image.h"
#include "harness/cluster/vdso/links.h"

namespace cleave {
namespace {

constexpr uint64_t kPage = 4096;
constexpr uint64_t k64BitCode = 0x33;  // the segment cs of 64-bit programs

const unsigned char kImageFile[] = {
#include "vdso_image.inc"
};

/// Our vDSO, without the parts of the file that are not mapped.
std::string_view Image() {
  const std::string_view file(reinterpret_cast<const char*>(kImageFile), sizeof kImageFile);
  return file.substr(0, ElfSize(file));
}

/// Where the auxiliary vector has the address of the vDSO; 0 if the program has none.
uint64_t FindVdsoEntry(const TracedProcess& process, uint64_t stack) {
  uint64_t place = stack + (process.ReadWord(stack) + 2) * sizeof(uint64_t);  // after the arguments
  while (process.ReadWord(place) != 0) place += sizeof(uint64_t);
  for (place += sizeof(uint64_t);; place += sizeof(Elf64_auxv_t)) {
    const uint64_t type = process.ReadWord(place);
    if (type == AT_SYSINFO_EHDR) return place + sizeof(uint64_t);
    if (type == AT_NULL) return 0;
  }
}

std::string ReadImage(const TracedProcess& process, uint64_t address) {
  return process.Read(address, ElfSize(process.Read(address, kPage)));
}

template <class T>
std::string_view AsBytes(const T& value) {
  return {reinterpret_cast<const char*>(&value), sizeof value};
}

/// A message of one byte and one descriptor, for sendmsg and recvmsg.
struct DescriptorMessage {
  /// `address` is where it will lie in the process that uses it.
  DescriptorMessage(uint64_t address, int descriptor) : descriptor(descriptor) {
    const auto at = [&](size_t offset) { return reinterpret_cast<void*>(address + offset); };
    part = {at(offsetof(DescriptorMessage, byte)), 1};
    header.msg_iov = static_cast<iovec*>(at(offsetof(DescriptorMessage, part)));
    header.msg_iovlen = 1;
    header.msg_control = at(offsetof(DescriptorMessage, length));
    header.msg_controllen = CMSG_SPACE(sizeof(int));
  }

  msghdr header = {};
  iovec part = {};
  // These four are a cmsghdr with its data.
  size_t length = CMSG_LEN(sizeof(int));
  int level = SOL_SOCKET, type = SCM_RIGHTS;
  int descriptor;
  int byte = 0;
};

/// Gives the process a copy of our descriptor, through a pair of sockets that it makes. `scratch`
/// is writable memory of the process. Returns the number of the copy.
uint64_t HandOver(TracedProcess& process, uint64_t syscall, uint64_t scratch, int descriptor) {
  process.Call(syscall, SYS_socketpair, {AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0, scratch});
  const uint64_t ends = process.ReadWord(scratch), from = ends >> 32, to = ends & UINT32_MAX;
  const ScopedFd sender = CopyDescriptorOf(process.pid(), static_cast<int>(from));
  process.Call(syscall, SYS_close, {from});
  const DescriptorMessage sent(reinterpret_cast<uint64_t>(&sent), descriptor);
  const bool has_sent = ::syscall(SYS_sendmsg, sender.get(), &sent.header, 0, 0, 0, kPassMark) == 1;
  if (has_sent) {
    process.Write(scratch, AsBytes(DescriptorMessage(scratch, -1)));
    process.Call(syscall, SYS_recvmsg, {to, scratch, MSG_DONTWAIT | MSG_CMSG_CLOEXEC});
  }
  process.Call(syscall, SYS_close, {to});
  if (!has_sent) ThrowErrno("handing the clock over", EPERM);
  return process.ReadWord(scratch + offsetof(DescriptorMessage, descriptor)) & UINT32_MAX;
}

/// Returns the process's descriptor of the clock's file.
uint64_t OpenClock(TracedProcess& process, uint64_t syscall, uint64_t scratch,
                   const NodeClock& clock) {
  const std::string path = clock.file();
  process.Write(scratch, {path.c_str(), path.size() + 1});
  try {
    return process.Call(syscall, SYS_open, {scratch, O_RDONLY | O_CLOEXEC, 0});
  } catch (const std::system_error&) {
    // The server has a /tmp or a root of its own, or is another user. This way needs Linux 5.6.
    return HandOver(process, syscall, scratch, clock.descriptor());
  }
}

/// Maps our image and the clock page behind it. Returns the address of the image.
uint64_t Map(TracedProcess& process, uint64_t kernels_vdso, const NodeClock& clock) {
  const std::string kernels = ReadImage(process, kernels_vdso);
  const size_t instruction = kernels.find("\x0f\x05");  // it falls back on real system calls
  if (instruction == std::string::npos) ThrowErrno("finding a syscall instruction", ENOSYS);
  const uint64_t syscall = kernels_vdso + instruction;
  const uint64_t size = (Image().size() + kPage - 1) / kPage * kPage;
  const uint64_t image = process.Call(syscall, SYS_mmap,
                                      {0, size + kClockFileSize, PROT_READ | PROT_WRITE,
                                       MAP_PRIVATE | MAP_ANONYMOUS, static_cast<uint64_t>(-1), 0});
  const uint64_t page = image + size;
  const uint64_t file = OpenClock(process, syscall, image, clock);
  process.Call(syscall, SYS_mmap,
               {page, kClockFileSize, PROT_READ, MAP_SHARED | MAP_FIXED, file, 0});
  process.Call(syscall, SYS_close, {file});

  const auto address = [&](const char* name) { return kernels_vdso + ElfSymbol(kernels, name); };
  const uint64_t links[] = {address("__vdso_clock_gettime"), address("__vdso_getcpu"), page};
  static_assert(sizeof links == sizeof(VdsoLinks));
  process.Write(image, Image());
  process.Write(image + ElfSymbol(Image(), "cleave_links"), AsBytes(links));
  process.Call(syscall, SYS_mprotect, {image, size, PROT_READ | PROT_EXEC});
  return image;
}

}  // namespace

bool HasVdso() { return true; }

void ReplaceVdso(TracedProcess& process, const NodeClock& clock) {
  const user_regs_struct registers = process.Registers();
  if (registers.cs != k64BitCode) return;
  const uint64_t entry = FindVdsoEntry(process, registers.rsp);
  if (entry == 0) return;
  process.Write(entry, AsBytes(Map(process, process.ReadWord(entry), clock)));
}

}  // namespace cleave

#else

namespace cleave {

bool HasVdso() { return false; }
void ReplaceVdso(TracedProcess&, const NodeClock&) {}

}  // namespace cleave

#endif
