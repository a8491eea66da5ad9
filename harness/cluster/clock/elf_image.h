// Reads a little of an ELF image: a vDSO's segment and symbols, and a program's loader. See elf(5).
#pragma once

#include <cstdint>
#include <string_view>

namespace cleave {

/// The bytes from the beginning of the image to the end of its segment. `image` must begin with the
/// headers; returns 0 if it is no 64-bit ELF image with a segment.
uint64_t ElfSize(std::string_view image);

/// Where the function or object lies, counted from the beginning of the image; 0 if there is none.
uint64_t ElfSymbol(std::string_view image, std::string_view name);

/// The path of a program's loader, with its NUL; empty for a static program, or for any other file.
std::string_view ElfInterpreter(std::string_view image);

}  // namespace cleave
