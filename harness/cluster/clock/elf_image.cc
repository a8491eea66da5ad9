// See elf_image.h.
#include "harness/cluster/clock/elf_image.h"

#include <elf.h>

#include <cstring>
#include <span>

namespace cleave {
namespace {

/// `count` structures at an offset; none if they are not all inside the image.
template <class T>
std::span<const T> At(std::string_view image, uint64_t offset, uint64_t count) {
  if (offset > image.size() || count > (image.size() - offset) / sizeof(T)) return {};
  return {reinterpret_cast<const T*>(image.data() + offset), count};
}

std::span<const Elf64_Phdr> Segments(std::string_view image) {
  const auto header = At<Elf64_Ehdr>(image, 0, 1);
  if (header.empty() || memcmp(header[0].e_ident, ELFMAG, SELFMAG) != 0) return {};
  if (header[0].e_ident[EI_CLASS] != ELFCLASS64) return {};
  return At<Elf64_Phdr>(image, header[0].e_phoff, header[0].e_phnum);
}

const Elf64_Phdr* Segment(std::string_view image, uint32_t type) {
  for (const Elf64_Phdr& segment : Segments(image)) {
    if (segment.p_type == type) return &segment;
  }
  return nullptr;
}

/// The value of an entry of the dynamic section; 0 if there is none.
uint64_t DynamicValue(std::string_view image, int64_t tag) {
  const Elf64_Phdr* segment = Segment(image, PT_DYNAMIC);
  if (segment == nullptr) return 0;
  const uint64_t count = segment->p_filesz / sizeof(Elf64_Dyn);
  for (const Elf64_Dyn& entry : At<Elf64_Dyn>(image, segment->p_offset, count)) {
    if (entry.d_tag == tag) return entry.d_un.d_val;
  }
  return 0;
}

}  // namespace

std::string_view ElfInterpreter(std::string_view image) {
  const Elf64_Phdr* segment = Segment(image, PT_INTERP);
  if (segment == nullptr) return {};
  const auto path = At<char>(image, segment->p_offset, segment->p_filesz);
  return {path.data(), path.size()};
}

uint64_t ElfSize(std::string_view image) {
  const Elf64_Phdr* segment = Segment(image, PT_LOAD);
  return segment == nullptr ? 0 : segment->p_offset + segment->p_filesz;
}

uint64_t ElfSymbol(std::string_view image, std::string_view name) {
  const Elf64_Phdr* segment = Segment(image, PT_LOAD);
  if (segment == nullptr) return 0;
  // Addresses in the image count from its segment's.
  const uint64_t base = segment->p_vaddr - segment->p_offset;
  const uint64_t names = DynamicValue(image, DT_STRTAB) - base;
  const uint64_t symbols = DynamicValue(image, DT_SYMTAB) - base;
  // The table of names follows the table of symbols, in the kernel's vDSO as in ours.
  if (names <= symbols) return 0;
  const uint64_t count = (names - symbols) / sizeof(Elf64_Sym);
  for (const Elf64_Sym& symbol : At<Elf64_Sym>(image, symbols, count)) {
    const uint64_t begin = names + symbol.st_name;
    if (begin >= image.size()) return 0;
    const std::string_view rest = image.substr(begin);
    if (rest.substr(0, rest.find('\0')) == name) return symbol.st_value - base;
  }
  return 0;
}

}  // namespace cleave
