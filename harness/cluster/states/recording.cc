// See recording.h.
#include "harness/cluster/states/recording.h"

#include <malloc.h>
#include <sys/stat.h>

#include <ranges>

#include "harness/base/format.h"
#include "harness/cluster/states/crash_point.h"

namespace cleave {
namespace {

FileBytes& NewVersion(Recording::Versions<FileBytes>& versions, size_t point) {
  if (versions.back().first != point) versions.emplace_back(point, versions.back().second);
  return versions.back().second;
}

}  // namespace

Recording::Recording(FileTree start, DiskLog log, std::string_view lines, off_t sector)
    : start_(std::move(start)),
      log_(std::move(log)),
      sector_(sector),
      settled_(log_.calls.size(), kNever),
      output_(lines),
      printed_{lines.size()} {
  for (const LoggedFile& logged : log_.files) AddFile(logged);
  if (start_->HasLinks()) AddOtherNames(kRootFolder);
  open_.resize(files_.size());
  for (size_t place = 0; place < log_.calls.size(); ++place) Take(place);
  open_.clear();
}

void Recording::AddFile(const LoggedFile& logged) {
  File file = {files_.empty() ? start_ : nullptr};
  if (const NameInFolder& origin = logged.origin; origin.folder != kNoFile) {
    const FileTree& folder = files_.at(origin.folder).original;
    file.original = folder ? folder->Find(origin.name) : nullptr;
    if (!file.original) throw std::runtime_error(Format("{} came past the disk", origin.name));
    file.link_group = file.original->link_group;
    first_names_[origin] = files_.size();
  }
  file.attributes = {{0, file.original ? file.original->attributes : logged.attributes}};
  file.times = {{0, file.original ? file.original->modified : 0}};
  file.times.append_range(logged.times);
  file.cached = file.durable = {{0, file.original ? file.original->bytes : FileBytes()}};
  files_.push_back(std::move(file));
}

/// Adds the hard links that the run has never used, because a write shows under every name.
void Recording::AddOtherNames(FileId folder) {
  for (const auto& [name, node] : files_[folder].original->All()) {
    if (!node->HasLinks()) continue;
    const NameInFolder place = {folder, name};
    if (!first_names_.contains(place)) {
      const auto same = std::ranges::find(files_, node->link_group, &File::link_group);
      if (node->IsFolder()) AddFile({place, {}});
      if (!node->IsFolder() && same != files_.end()) first_names_[place] = same - files_.begin();
    }
    if (node->IsFolder()) AddOtherNames(first_names_[place]);
  }
}

void Recording::Add(FileId file, Change change) {
  open_[file].pending.push_back(files_[file].changes.size());
  files_[file].changes.push_back(std::move(change));
}

void Recording::Write(size_t place) {
  constexpr uint64_t kBytesBetweenTrims = 16 << 20;
  LoggedCall& call = log_.calls[place];
  FileBytes& cache = NewVersion(files_[call.file].cached, place + 1);
  const std::string bytes = std::move(call.bytes);
  const off_t end = call.offset + call.length;
  files_[call.file].appends += end > cache.size();
  // The pages take the place of the log's bytes, which another thread's heap would keep.
  const uint64_t before = std::exchange(written_, written_ + bytes.size());
  if (before / kBytesBetweenTrims != written_ / kBytesBetweenTrims) malloc_trim(0);
  for (off_t at = call.offset; at < end;) {
    const off_t page = at - at % kDiskPage, next = std::min(end, page + kDiskPage);
    Change change = {place, false, {at, next}, cache.size(), cache.PageAt(page)};
    const std::string_view rest = call.hole ? FileBytes::View(nullptr, nullptr)
                                            : std::string_view(bytes).substr(at - call.offset);
    cache.Write(at, rest.substr(0, next - at));
    change.after = cache.PageAt(page);
    // The page is dirty again, with all that the failed sync has left in it.
    if (open_[call.file].failed_pages.erase(page) > 0) {
      change.range = {page, std::min(cache.size(), page + kDiskPage)};
    }
    Add(call.file, std::move(change));
    at = next;
  }
}

void Recording::FollowOldNames(size_t place) {
  const LoggedCall& call = log_.calls[place];
  auto& open = open_old_names_;
  const auto end = [&](auto first, auto last) {
    for (; first != last; first = open.erase(first)) old_names_[first->second].gone_at = place + 1;
  };
  if (call.kind == LoggedCall::kSyncAll) end(open.begin(), open.end());
  if (call.kind == LoggedCall::kSync) {
    end(open.lower_bound({call.file}), open.lower_bound({call.file + 1}));
  }
  if (const auto [first, last] = open.equal_range(call.to); first != last) {
    size_t& reused_by = old_names_[std::prev(last)->second].reused_by;
    reused_by = std::min(reused_by, place);
  }
  if (call.kind != LoggedCall::kRename || call.from.folder == call.to.folder ||
      S_ISDIR(files_[call.file].attributes.front().second.mode)) {
    return;
  }
  open.emplace(call.from, place);
  old_names_[place] = {};
}

void Recording::Take(size_t place) {
  const LoggedCall& call = log_.calls[place];
  const size_t point = place + 1;
  if (call.kind == LoggedCall::kWrite) Write(place);
  FollowOldNames(place);
  if (call.kind == LoggedCall::kResize || call.kind == LoggedCall::kEvict) {
    FileBytes& cache = NewVersion(files_[call.file].cached, point);
    Add(call.file, {place, true, {call.offset, call.offset}, cache.size()});
    cache.Resize(call.offset);
    std::set<off_t>& failed = open_[call.file].failed_pages;
    failed.erase(failed.lower_bound(call.kind == LoggedCall::kEvict ? 0 : call.offset),
                 failed.end());
  }
  if (call.kind == LoggedCall::kLine) output_ += call.bytes;
  if (call.Failed() && !failure_) failure_ = place;
  if (call.kind == LoggedCall::kRestart) restart_ = place;
  if (call.file != kNoFile) {
    File& file = files_[call.file];
    if (call.kind == LoggedCall::kAttributes) file.attributes.emplace_back(point, call.attributes);
    if (call.kind == LoggedCall::kLink && file.link_group == 0) {
      file.link_group = MixedHash(start_->Hash(), call.file);
    }
    if (call.kind == LoggedCall::kRename && call.other != kNoFile) {
      file.replacements.push_back(place);
    }
    if (!call.new_path.empty()) file.last_path = call.new_path;
    if (file.last_path.empty()) file.last_path = call.path;
  }
  for (const CallEffect& effect : call.effects) Take(effect, point);
  printed_.push_back(output_.size());
}

void Recording::Take(const CallEffect& effect, size_t point) {
  switch (effect.kind) {
    case CallEffect::kSaved: return Save(effect, point);
    case CallEffect::kCommitted: return committed_.push_back({point, effect.call});
    case CallEffect::kSettled:
      settled_[effect.call] = std::min(settled_[effect.call], point);
      return;
    case CallEffect::kReverted:
      return NewVersion(files_[effect.file].cached, point).Write(effect.range.begin, effect.bytes);
    case CallEffect::kFailed:
      for (const size_t pending : open_[effect.file].pending) {
        Change& change = files_[effect.file].changes[pending];
        const off_t page = change.page();
        if (change.resizes || page < effect.range.begin || page >= effect.range.end) continue;
        change.failed_at = std::min(change.failed_at, point);
        open_[effect.file].failed_pages.insert(page);
      }
  }
}

/// Applies a sync. A sync of any range also saves the earlier changes of the size, so truncations
/// become durable too.
void Recording::Save(const CallEffect& effect, size_t point) {
  FileBytes& bytes = NewVersion(files_[effect.file].durable, point);
  std::vector<Change>& changes = files_[effect.file].changes;
  std::vector<size_t>& pending = open_[effect.file].pending;
  off_t later_cut = ByteRange().end;
  for (const size_t place : std::views::reverse(pending)) {
    Change& change = changes[place];
    const off_t page = change.page();
    if (change.resizes && change.range.end < change.size_before) {
      later_cut = std::min(later_cut, change.range.end);
    }
    if (change.resizes || change.failed_at != kNever || page + kDiskPage > later_cut ||
        (page >= effect.range.begin && page < effect.range.end)) {
      change.durable_at = point;
    }
  }
  std::erase_if(pending, [&](size_t place) {
    const Change& change = changes[place];
    if (change.durable_at == kNever) return false;
    const off_t end = std::max(change.range.end, change.size_before);
    bytes.Resize(change.resizes ? change.range.end : std::max(bytes.size(), end));
    if (!change.resizes && change.failed_at == kNever) bytes.SetPage(change.page(), change.after);
    return true;
  });
  bytes.Resize(effect.size);
}

size_t Recording::CommittedAt(size_t point) const { return VersionAt(committed_, point); }

const Recording::OldName* Recording::OldNameOf(size_t call) const {
  const auto found = old_names_.find(call);
  return found == old_names_.end() ? nullptr : &found->second;
}

uint64_t Recording::Weight() const {
  constexpr uint64_t kBytesOfCall = 1200;
  return written_ + output_.size() + calls().size() * kBytesOfCall;
}

FileTree Recording::CacheAt(size_t point) const {
  return CrashPoint(*this, CrashRules::kKill, point).Leave({});
}

}  // namespace cleave
