// See file_bytes.h.
#include "harness/cluster/states/file_bytes.h"

#include <algorithm>
#include <cstring>
#include <vector>

namespace cleave {
namespace {

constexpr std::array<char, kDiskPage> kZeroPage = {};

/// Four independent sums, so that the processor need not wait for each product.
uint64_t HashOfPage(const std::array<char, kDiskPage>& bytes) {
  uint64_t a = 1, b = 2, c = 3, d = 4;
  const auto add = [](uint64_t sum, const char* at) {
    uint64_t word = 0;
    std::memcpy(&word, at, sizeof word);
    const __uint128_t product = __uint128_t{sum ^ word} * 0x9e3779b97f4a7c15;
    return static_cast<uint64_t>(product) ^ static_cast<uint64_t>(product >> 64);
  };
  for (const char* at = bytes.data(); at < bytes.data() + kDiskPage; at += 32) {
    a = add(a, at);
    b = add(b, at + 8);
    c = add(c, at + 16);
    d = add(d, at + 24);
  }
  return MixedHash(MixedHash(a, b), MixedHash(c, d));
}

}  // namespace

uint64_t MixedHash(uint64_t first, uint64_t second) {
  const auto spread = [](uint64_t x) {  // the last step of splitmix64
    x = (x ^ (x >> 30)) * 0xbf58476d1ce4e5b9;
    x = (x ^ (x >> 27)) * 0x94d049bb133111eb;
    return x ^ (x >> 31);
  };
  return spread(spread(first + 0x9e3779b97f4a7c15) + second);
}

std::string_view FileBytes::View(const PagePtr& page, Block* spare) {
  if (!page) return {kZeroPage.data(), kDiskPage};
  if (page->bytes.size() == kDiskPage) return page->bytes;
  View(page->base, nullptr).copy(spare->data(), kDiskPage);
  page->bytes.copy(spare->data() + page->begin, page->bytes.size());
  return {spare->data(), kDiskPage};
}

const FileBytes::Link& FileBytes::Below(const Link& link, size_t place) {
  return link ? (*static_cast<const Branch*>(link.get()))[place] : link;
}

FileBytes::PagePtr FileBytes::PageAt(off_t offset) const {
  if (offset >= BytesBelow(height_)) return nullptr;
  const Link* link = &root_;
  for (int height = height_; height-- > 0;) {
    link = &Below(*link, offset / BytesBelow(height) % Branch().size());
  }
  return std::static_pointer_cast<const Page>(*link);
}

void FileBytes::RaiseTo(int height) {
  for (; height_ < height; ++height_) {
    if (root_) root_ = std::make_shared<Branch>(Branch{std::move(root_)});
  }
}

void FileBytes::Put(Link& link, int height, off_t offset, const PagePtr& page) {
  if (height == 0) return void(link = page);
  if (link.use_count() != 1) {
    link = std::make_shared<Branch>(link ? *static_cast<const Branch*>(link.get()) : Branch());
  }
  Branch& branch = *const_cast<Branch*>(static_cast<const Branch*>(link.get()));
  Put(branch[offset / BytesBelow(height - 1) % branch.size()], height - 1, offset, page);
  if (!page && branch == Branch()) link = nullptr;
}

void FileBytes::SetPage(off_t offset, const PagePtr& page) {
  const PagePtr old = PageAt(offset);
  if (old == page) return;
  while (offset >= BytesBelow(height_)) RaiseTo(height_ + 1);
  if (old) sum_ -= MixedHash(old->hash, offset), --pages_;
  if (page) sum_ += MixedHash(page->hash, offset), ++pages_;
  Put(root_, height_, offset, page);
}

void FileBytes::Write(off_t offset, std::string_view bytes) {
  constexpr off_t kLargestDifference = 512;
  if (!bytes.empty()) size_ = std::max(size_, offset + std::ssize(bytes));
  for (Block block; !bytes.empty();) {
    const off_t within = offset % kDiskPage, begin = offset - within;
    const PagePtr before = PageAt(begin);
    const std::string_view part = bytes.substr(0, kDiskPage - within), old = View(before, &block);
    bytes.remove_prefix(part.size());
    offset += std::ssize(part);
    if (old.substr(within, part.size()) == part) continue;
    if (part.size() < kDiskPage && old.data() != block.data()) old.copy(block.data(), kDiskPage);
    part.copy(block.data() + within, part.size());
    PagePtr base = before;
    ByteRange own = {within, within + std::ssize(part)};
    if (before && before->bytes.size() < kDiskPage) {
      base = before->base;
      own = {std::min(own.begin, before->begin),
             std::max(own.end, before->begin + std::ssize(before->bytes))};
    }
    if (own.end - own.begin > kLargestDifference) base = nullptr, own = {0, kDiskPage};
    const std::string_view stored(&block[own.begin], own.end - own.begin);
    const auto page =
        std::make_shared<Page>(base, own.begin, std::string(stored), HashOfPage(block));
    SetPage(begin, block == kZeroPage ? nullptr : page);
  }
}

void FileBytes::Compare(const Link& mine, const Link& theirs, int height, off_t at, ByteRange range,
                        const std::function<void(off_t)>& visit) {
  if (mine == theirs || at >= range.end || at + BytesBelow(height) <= range.begin) return;
  if (height == 0) {
    const auto hash = [](const Link& page) { return static_cast<const Page*>(page.get())->hash; };
    if (!mine || !theirs || hash(mine) != hash(theirs)) visit(at);
    return;
  }
  for (size_t place = 0; place < Branch().size(); ++place, at += BytesBelow(height - 1)) {
    Compare(Below(mine, place), Below(theirs, place), height - 1, at, range, visit);
  }
}

void FileBytes::Resize(off_t size) {
  if (size < size_) {
    const off_t kept = ByteRange{size, size}.Pages().end;
    Write(size, View(nullptr, nullptr).substr(0, kept - size));
    std::vector<off_t> cut;
    Compare(root_, nullptr, height_, 0, {.begin = kept}, [&](off_t page) { cut.push_back(page); });
    for (const off_t page : cut) SetPage(page, nullptr);
  }
  size_ = size;
}

void FileBytes::EachPageUnlike(const FileBytes& other,
                               const std::function<void(off_t, std::string_view)>& visit) const {
  FileBytes mine = *this, theirs = other;
  mine.RaiseTo(theirs.height_);
  theirs.RaiseTo(mine.height_);
  Block spare;
  Compare(mine.root_, theirs.root_, mine.height_, 0, {0, size_},
          [&](off_t at) { visit(at, View(PageAt(at), &spare).substr(0, size_ - at)); });
}

}  // namespace cleave
