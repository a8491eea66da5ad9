// The content of a file, as a value. Copies share their pages, and the hash follows each change, so
// a state that differs from another in one page costs about one page.
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <memory>
#include <string_view>
#include <vector>

#include "harness/cluster/disk/byte_range.h"

namespace cleave {

uint64_t MixedHash(uint64_t first, uint64_t second);

class FileBytes {
 public:
  struct Page {
    std::array<char, kDiskPage> bytes;
    uint64_t hash;
  };
  /// Null stands for zeros.
  using PagePtr = std::shared_ptr<const Page>;

  off_t size() const { return size_; }
  uint64_t Hash() const { return MixedHash(sum_, size_); }
  /// That hold something else than zeros.
  size_t pages() const { return pages_; }

  /// The offsets of these three are the beginnings of pages. They leave the size as it is.
  const PagePtr& PageAt(off_t offset) const;
  void SetPage(off_t offset, PagePtr page);
  static std::string_view View(const PagePtr& page);

  /// The file grows if it must.
  void Write(off_t offset, std::string_view bytes);
  void Resize(off_t size);

  /// Visits the pages below the size that differ from those of `other`, in their order.
  void EachPageUnlike(const FileBytes& other,
                      const std::function<void(off_t, std::string_view)>& visit) const;

 private:
  static constexpr off_t kPagesInChunk = 64, kChunkBytes = kPagesInChunk * kDiskPage;
  using Chunk = std::array<PagePtr, kPagesInChunk>;
  using Chunks = std::vector<std::pair<off_t, std::shared_ptr<Chunk>>>;

  const Chunk* ChunkAt(off_t offset) const;

  Chunks chunks_;  // sorted by their offsets; all bytes beyond the size are zero
  off_t size_ = 0;
  uint64_t sum_ = 0;
  size_t pages_ = 0;
};

}  // namespace cleave
