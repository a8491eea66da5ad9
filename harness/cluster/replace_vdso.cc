// The kernel tells a new program the address of its vDSO in the auxiliary vector, on the stack
// above the arguments and the environment (see getauxval(3) and vdso(7)). This maps our image and
// the clock page into the program, and puts the image's address there instead.
#include "harness/cluster/replace_vdso.h"

#ifdef __x86_64__

#include <elf.h>
#include <fcntl.h>
#include <sys/mman.h>
#include <sys/syscall.h>

#include <string_view>

#include "harness/base/scoped_fd.h"
#include "harness/cluster/elf_image.h"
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

/// Maps our image and the clock page behind it. Returns the address of the image.
uint64_t Map(TracedProcess& process, uint64_t kernels_vdso, const std::string& clock_page) {
  const std::string kernels = ReadImage(process, kernels_vdso);
  const size_t instruction = kernels.find("\x0f\x05");  // it falls back on real system calls
  if (instruction == std::string::npos) ThrowErrno("finding a syscall instruction", ENOSYS);
  const uint64_t syscall = kernels_vdso + instruction;
  const uint64_t size = (Image().size() + kPage - 1) / kPage * kPage;
  const uint64_t image = process.Call(syscall, SYS_mmap,
                                      {0, size + kPage, PROT_READ | PROT_WRITE,
                                       MAP_PRIVATE | MAP_ANONYMOUS, static_cast<uint64_t>(-1), 0});
  const uint64_t page = image + size;
  process.Write(image, {clock_page.c_str(), clock_page.size() + 1});
  const uint64_t file = process.Call(syscall, SYS_open, {image, O_RDONLY | O_CLOEXEC, 0});
  process.Call(syscall, SYS_mmap, {page, kPage, PROT_READ, MAP_SHARED | MAP_FIXED, file, 0});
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

void ReplaceVdso(TracedProcess& process, const std::string& clock_page) {
  const user_regs_struct registers = process.Registers();
  if (registers.cs != k64BitCode) return;
  const uint64_t entry = FindVdsoEntry(process, registers.rsp);
  if (entry == 0) return;
  process.Write(entry, AsBytes(Map(process, process.ReadWord(entry), clock_page)));
}

}  // namespace cleave

#else

namespace cleave {

bool HasVdso() { return false; }
void ReplaceVdso(TracedProcess&, const std::string&) {}

}  // namespace cleave

#endif
