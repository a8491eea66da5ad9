// See file_bytes.h.
#include "harness/cluster/states/file_bytes.h"

#include <algorithm>
#include <cstring>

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

std::string_view FileBytes::View(const PagePtr& page) {
  return {page ? page->bytes.data() : kZeroPage.data(), kDiskPage};
}

const FileBytes::Chunk* FileBytes::ChunkAt(off_t offset) const {
  const off_t begin = offset - offset % kChunkBytes;
  const auto found = std::ranges::lower_bound(chunks_, begin, {}, &Chunks::value_type::first);
  return found != chunks_.end() && found->first == begin ? found->second.get() : nullptr;
}

const FileBytes::PagePtr& FileBytes::PageAt(off_t offset) const {
  static const PagePtr kZeros;
  const Chunk* const chunk = ChunkAt(offset);
  return chunk == nullptr ? kZeros : (*chunk)[offset % kChunkBytes / kDiskPage];
}

void FileBytes::SetPage(off_t offset, PagePtr page) {
  if (PageAt(offset) == page) return;
  const off_t begin = offset - offset % kChunkBytes;
  auto chunk = std::ranges::lower_bound(chunks_, begin, {}, &Chunks::value_type::first);
  if (chunk == chunks_.end() || chunk->first != begin) {
    chunk = chunks_.emplace(chunk, begin, std::make_shared<Chunk>());
  } else if (chunk->second.use_count() > 1) {
    chunk->second = std::make_shared<Chunk>(*chunk->second);
  }
  PagePtr& place = (*chunk->second)[offset % kChunkBytes / kDiskPage];
  if (place) sum_ -= MixedHash(place->hash, offset), --pages_;
  place = std::move(page);
  if (place) sum_ += MixedHash(place->hash, offset), ++pages_;
}

void FileBytes::Write(off_t offset, std::string_view bytes) {
  if (!bytes.empty()) size_ = std::max(size_, offset + std::ssize(bytes));
  while (!bytes.empty()) {
    const off_t within = offset % kDiskPage, begin = offset - within;
    const std::string_view part = bytes.substr(0, kDiskPage - within), old = View(PageAt(begin));
    bytes.remove_prefix(part.size());
    offset += std::ssize(part);
    if (old.substr(within, part.size()) == part) continue;
    const auto page = std::make_shared_for_overwrite<Page>();
    if (part.size() < kDiskPage) old.copy(page->bytes.data(), kDiskPage);
    part.copy(page->bytes.data() + within, part.size());
    page->hash = HashOfPage(page->bytes);
    SetPage(begin, View(page) == View(nullptr) ? nullptr : page);
  }
}

void FileBytes::Resize(off_t size) {
  if (size < size_) {
    const off_t kept = ByteRange{size, size}.Pages().end;
    Write(size, View(nullptr).substr(0, kept - size));
    for (; !chunks_.empty(); chunks_.pop_back()) {
      const off_t begin = chunks_.back().first;
      for (off_t page = std::max(begin, kept); page < begin + kChunkBytes; page += kDiskPage) {
        SetPage(page, nullptr);
      }
      if (begin < kept) break;
    }
  }
  size_ = size;
}

void FileBytes::EachPageUnlike(const FileBytes& other,
                               const std::function<void(off_t, std::string_view)>& visit) const {
  std::vector<off_t> begins;
  for (const auto& [begin, chunk] : chunks_) {
    if (other.ChunkAt(begin) != chunk.get()) begins.push_back(begin);
  }
  for (const auto& [begin, chunk] : other.chunks_) {
    if (ChunkAt(begin) == nullptr) begins.push_back(begin);
  }
  std::ranges::sort(begins);
  for (const off_t begin : begins) {
    for (off_t at = begin; at < std::min(begin + kChunkBytes, size_); at += kDiskPage) {
      const PagePtr &mine = PageAt(at), &theirs = other.PageAt(at);
      if (mine == theirs || (mine && theirs && mine->hash == theirs->hash)) continue;
      visit(at, View(mine).substr(0, size_ - at));
    }
  }
}

}  // namespace cleave
