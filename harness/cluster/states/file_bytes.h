// The content of a file, as a value. Copies share their pages, and the hash follows each change, so
// a state that differs from another in one page costs about one page.
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "harness/cluster/disk/byte_range.h"

namespace cleave {

uint64_t MixedHash(uint64_t first, uint64_t second);

class FileBytes {
 public:
  using Block = std::array<char, kDiskPage>;
  /// A log of small records has a version of its last page for each. So a page that differs little
  /// from an older one only has that difference.
  struct Page {
    std::shared_ptr<const Page> base;  // has all its bytes itself; null: zeros
    off_t begin = 0;
    std::string bytes;
    uint64_t hash = 0;
  };
  /// Null stands for zeros.
  using PagePtr = std::shared_ptr<const Page>;

  off_t size() const { return size_; }
  uint64_t Hash() const { return MixedHash(sum_, size_); }
  /// That hold something else than zeros.
  size_t pages() const { return pages_; }

  /// The offsets of these two are the beginnings of pages. They leave the size as it is.
  PagePtr PageAt(off_t offset) const;
  void SetPage(off_t offset, const PagePtr& page);
  /// The result may lie in `spare`.
  static std::string_view View(const PagePtr& page, Block* spare);

  /// The file grows if it must.
  void Write(off_t offset, std::string_view bytes);
  void Resize(off_t size);

  /// Visits the pages below the size that differ from those of `other`, in their order.
  void EachPageUnlike(const FileBytes& other,
                      const std::function<void(off_t, std::string_view)>& visit) const;

 private:
  /// A radix tree, so that a change of a copy costs the logarithm of the size. A link leads to a
  /// Page at height 0, and else to a Branch.
  static constexpr int kBitsOfLevel = 3;
  using Link = std::shared_ptr<const void>;
  using Branch = std::array<Link, 1 << kBitsOfLevel>;

  static off_t BytesBelow(int height) { return kDiskPage << (kBitsOfLevel * height); }
  static const Link& Below(const Link& link, size_t place);
  static void Put(Link& link, int height, off_t offset, const PagePtr& page);
  static void Compare(const Link& mine, const Link& theirs, int height, off_t at, ByteRange range,
                      const std::function<void(off_t)>& visit);
  void RaiseTo(int height);

  Link root_;  // all bytes beyond the size are zero
  int height_ = 0;
  off_t size_ = 0;
  uint64_t sum_ = 0;
  size_t pages_ = 0;
};

}  // namespace cleave
