// See recording.h. What a kill leaves is the page cache, so those versions also serve as that.
#include "harness/cluster/states/recording.h"

#include <algorithm>
#include <ranges>

#include "harness/cluster/states/crash_point.h"

namespace cleave {

Recording::Recording(FileTree start, DiskLog log)
    : start_(std::move(start)), log_(std::move(log)), names_(log_.calls.size()) {
  for (const LoggedFile& logged : log_.files) AddFile(logged);
  if (start_->HasLinks()) AddOtherNames(kRootFolder);
  open_.resize(files_.size());
  for (size_t place = 0; place < log_.calls.size(); ++place) Take(place);
  open_.clear();
}

void Recording::AddFile(const LoggedFile& logged) {
  File file = {files_.empty() ? start_ : nullptr, {}, {}};
  if (const NameInFolder& origin = logged.origin; origin.folder != kNoFile) {
    const FileTree& folder = files_.at(origin.folder).original;
    file.original = folder ? folder->Find(origin.name) : nullptr;
    if (!file.original) throw std::runtime_error(origin.name + " came past the disk");
    file.link_group = file.original->link_group;
    first_names_[origin] = files_.size();
  }
  file.attributes = {{0, file.original ? file.original->attributes : logged.attributes}};
  file.durable.fill({{0, file.original ? file.original->bytes : FileBytes()}});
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

FileBytes& Recording::NewVersion(FileId file, CrashRules rules, size_t point) {
  Versions<FileBytes>& versions = files_[file].durable(rules);
  if (versions.back().first != point) versions.emplace_back(point, versions.back().second);
  return versions.back().second;
}

void Recording::Add(FileId file, Change change) {
  for (const CrashRules rules : {CrashRules::kExt4, CrashRules::kStrict}) {
    open_[file].pending(rules).push_back(files_[file].changes.size());
  }
  files_[file].changes.push_back(std::move(change));
}

void Recording::Write(size_t place) {
  const LoggedCall& call = log_.calls[place];
  FileBytes& cache = NewVersion(call.file, CrashRules::kKill, place + 1);
  const off_t end = call.offset + std::ssize(call.bytes);
  for (off_t at = call.offset; at < end;) {
    const off_t page = at - at % kDiskPage, next = std::min(end, page + kDiskPage);
    Change change = {place, false, {at, next}, cache.size(), cache.PageAt(page)};
    cache.Write(at, std::string_view(call.bytes).substr(at - call.offset, next - at));
    change.after = cache.PageAt(page);
    // The page is dirty again, with all that the failed sync has left in it.
    if (open_[call.file].failed_pages.erase(page) > 0) {
      change.range = {page, std::min(cache.size(), page + kDiskPage)};
    }
    Add(call.file, std::move(change));
    at = next;
  }
}

void Recording::Take(size_t place) {
  const LoggedCall& call = log_.calls[place];
  const size_t point = place + 1;
  names_[place] = {{point, kNever, kNever}};
  if (call.kind == LoggedCall::kWrite) Write(place);
  if (call.kind == LoggedCall::kResize || call.kind == LoggedCall::kEvict) {
    FileBytes& cache = NewVersion(call.file, CrashRules::kKill, point);
    Add(call.file, {place, true, {call.offset, call.offset}, cache.size()});
    cache.Resize(call.offset);
    std::set<off_t>& failed = open_[call.file].failed_pages;
    failed.erase(failed.lower_bound(call.kind == LoggedCall::kEvict ? 0 : call.offset),
                 failed.end());
  }
  if (call.kind == LoggedCall::kLine) output_ += call.bytes;
  if (call.kind == LoggedCall::kFailedSync) failed_sync_ = place;
  if (call.file != kNoFile) {
    File& file = files_[call.file];
    if (call.kind == LoggedCall::kAttributes) file.attributes.emplace_back(point, call.attributes);
    if (call.kind == LoggedCall::kLink && file.link_group == 0) {
      file.link_group = MixedHash(start_->Hash(), call.file);
    }
    if (!call.new_path.empty()) file.last_path = call.new_path;
    if (file.last_path.empty()) file.last_path = call.path;
  }
  for (const CallEffect& effect : call.effects) Take(effect, point);
  printed_.push_back(output_.size());
}

void Recording::Take(const CallEffect& effect, size_t point) {
  const auto name_is_durable = [&](CrashRules rules) {
    names_[effect.call](rules) = std::min(names_[effect.call](rules), point);
  };
  switch (effect.kind) {
    case CallEffect::kSaved: Save(effect, CrashRules::kStrict, point); [[fallthrough]];
    case CallEffect::kSavedByExt4: return Save(effect, CrashRules::kExt4, point);
    case CallEffect::kSettled: name_is_durable(CrashRules::kStrict); [[fallthrough]];
    case CallEffect::kCommitted: return name_is_durable(CrashRules::kExt4);
    case CallEffect::kReverted:
      return NewVersion(effect.file, CrashRules::kKill, point)
          .Write(effect.range.begin, effect.bytes);
    case CallEffect::kFailed:
      for (const size_t pending : open_[effect.file].pending(CrashRules::kExt4)) {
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
void Recording::Save(const CallEffect& effect, CrashRules rules, size_t point) {
  FileBytes& bytes = NewVersion(effect.file, rules, point);
  std::vector<Change>& changes = files_[effect.file].changes;
  std::vector<size_t>& pending = open_[effect.file].pending(rules);
  off_t later_cut = ByteRange().end;
  for (const size_t place : std::views::reverse(pending)) {
    Change& change = changes[place];
    const off_t page = change.page();
    if (change.resizes && change.range.end < change.size_before) {
      later_cut = std::min(later_cut, change.range.end);
    }
    if (change.resizes || change.failed_at != kNever || page + kDiskPage > later_cut ||
        (page >= effect.range.begin && page < effect.range.end)) {
      change.durable_at(rules) = point;
    }
  }
  std::erase_if(pending, [&](size_t place) {
    const Change& change = changes[place];
    if (change.durable_at(rules) == kNever) return false;
    const off_t end = std::max(change.range.end, change.size_before);
    bytes.Resize(change.resizes ? change.range.end : std::max(bytes.size(), end));
    if (!change.resizes && change.failed_at == kNever) bytes.SetPage(change.page(), change.after);
    return true;
  });
  bytes.Resize(effect.size);
}

FileTree Recording::End() const {
  return CrashPoint(*this, CrashRules::kKill, calls().size()).Leave({});
}

}  // namespace cleave
