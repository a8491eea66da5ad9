// See damaged_file.h.
#include "harness/cluster/states/damaged_file.h"

namespace cleave {
namespace {

/// The first byte of the range that one of the chosen parts loses, or its end.
off_t FirstLost(std::span<const LostPart> parts, ByteRange range, auto chosen) {
  for (const LostPart& part : parts) {
    if (part.bytes.end <= range.begin || !chosen(part)) continue;
    range.end = std::min(range.end, std::max(range.begin, part.bytes.begin));
  }
  return range.end;
}

}  // namespace

DamagedFile::DamagedFile(FileBytes* bytes, CrashRules rules, off_t sector)
    : bytes_(*bytes),
      ext4_(rules == CrashRules::kExt4),
      sector_(std::min(sector, kDiskPage)),
      written_(bytes->size()) {}

void DamagedFile::Resize(const Recording::Change& change, bool lost, bool zeros) {
  stuck_ = stuck_ || lost;
  if (stuck_) {
    const off_t cut = change.range.end;
    if (cut >= change.size_before) return;
    lost_cut_ = std::min(lost_cut_, zeros ? change.range.Pages().end : cut);
    const off_t end = std::min(lost_cut_, bytes_.size());
    if (cut < end) bytes_.Write(cut, FileBytes::View(nullptr, nullptr).substr(0, end - cut));
    return;
  }
  bytes_.Resize(change.range.end);
  written_ = std::min(written_, change.range.end);
}

void DamagedFile::Write(const Recording::Change& change, std::span<const LostPart> lost, bool sized,
                        bool failed) {
  const off_t old_size = bytes_.size(), page = change.page();
  const auto cuts = [sized](const LostPart& part) { return !part.zeros && !sized; };
  if (!stuck_ && change.range.end > std::max(old_size, change.size_before)) {
    const off_t size = FirstLost(lost, {old_size, change.range.end}, cuts);
    stuck_ = size < change.range.end;
    // The size of ext4 is that after a write, or the end of a page.
    bytes_.Resize(stuck_ && ext4_ ? std::max(old_size, size - size % kDiskPage) : size);
  }
  if (failed) return;
  const off_t end = std::min(bytes_.size(), lost_cut_);
  if (lost.empty() && bytes_.PageAt(page) == change.before &&
      end >= std::max(change.range.end, std::min(change.size_before, page + kDiskPage))) {
    return bytes_.SetPage(page, change.after);
  }
  // ext4 shows a new block only when all of it is written.
  const off_t unit = ext4_ && page >= written_ ? kDiskPage : sector_;
  off_t kept_from = change.range.begin - change.range.begin % unit, sector = kept_from;
  for (; sector < change.range.end; sector += unit) {
    const bool appended = bytes_.size() > old_size && sector + unit > old_size;
    const ByteRange touched = {std::max(sector, change.range.begin),
                               std::min({sector + unit, change.range.end, bytes_.size()})};
    const auto counts = [&](const LostPart& part) { return !appended || !cuts(part); };
    const bool beyond = touched.begin >= touched.end;
    if (beyond ? lost.empty() : FirstLost(lost, touched, counts) == touched.end) continue;
    Keep(change, {kept_from, std::min(sector, end)});
    kept_from = sector + unit;
  }
  Keep(change, {kept_from, std::min(sector, end)});
}

void DamagedFile::Keep(const Recording::Change& change, ByteRange range) {
  if (range.begin >= range.end) return;
  FileBytes::Block spare;
  const std::string_view page = FileBytes::View(change.after, &spare);
  bytes_.Write(range.begin, page.substr(range.begin - change.page(), range.end - range.begin));
}

}  // namespace cleave
