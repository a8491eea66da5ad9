// Reads the little of an ELF image that a vDSO has: one segment, and symbols. See elf(5).
#pragma once

#include <cstdint>
#include <string_view>

namespace cleave {

/// The bytes from the beginning of the image to the end of its segment. `image` must begin with the
/// headers; returns 0 if it is no 64-bit ELF image with a segment.
uint64_t ElfSize(std::string_view image);

/// Where the function or object lies, counted from the beginning of the image; 0 if there is none.
uint64_t ElfSymbol(std::string_view image, std::string_view name);

}  // namespace cleave
