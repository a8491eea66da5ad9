// See crash_point.h.
#include "harness/cluster/states/crash_point.h"

#include <sys/stat.h>

#include <ranges>

#include "harness/cluster/states/damaged_file.h"

namespace cleave {

CrashPoint::CrashPoint(const Recording& recording, CrashRules rules, size_t point)
    : recording_(recording),
      rules_(rules),
      point_(point),
      committed_(rules == CrashRules::kKill   ? point
                 : rules == CrashRules::kExt4 ? recording.CommittedAt(point)
                                              : 0),
      durable_names_(recording.first_names()) {
  for (size_t place = 0; place < point; ++place) {
    const LoggedCall& call = recording.calls()[place];
    if (call.kind == LoggedCall::kSync && rules == CrashRules::kStrict)
      syncs_.emplace(call.file, place);
    if (!call.ChangesNames()) continue;
    if (MayKeepOldName(place) && recording.NameSettledAt(place) <= point) pending_.push_back(place);
    if (place >= committed_ && recording.NameSettledAt(place) > point) {
      pending_names_.push_back(place);
    } else {
      Rename(call, &durable_names_);
    }
  }
  pending_.append_range(pending_names_);
  for (FileId id = 0; rules != CrashRules::kKill && id < recording.files().size(); ++id) {
    for (const Recording::Change& change : recording.files()[id].changes) {
      if (change.call >= point) break;
      if (change.durable_at <= point) continue;
      changes_[id].push_back(&change);
      if (change.call < committed_ && InJournal(change.call)) continue;
      if (sizes_before_.emplace(change.call, change.size_before).second) {
        pending_.push_back(change.call);
      }
    }
  }
  std::ranges::sort(pending_);
}

bool CrashPoint::Appends(size_t place) const {
  const LoggedCall& call = recording_.calls()[place];
  return call.kind == LoggedCall::kWrite && call.offset + call.length > SizeBefore(place);
}

bool CrashPoint::CutsWithinPage(size_t place) const {
  const LoggedCall& call = recording_.calls()[place];
  return call.kind == LoggedCall::kResize && call.offset < SizeBefore(place) &&
         call.offset % kDiskPage != 0;
}

bool CrashPoint::MayKeepOldName(size_t call) const {
  const Recording::OldName* const old = recording_.OldNameOf(call);
  return rules_ == CrashRules::kStrict && old != nullptr && old->gone_at > point_ &&
         (old->reused_by >= point_ || recording_.NameSettledAt(old->reused_by) > point_);
}

bool CrashPoint::InJournal(size_t place) const {
  const LoggedCall& call = recording_.calls()[place];
  return rules_ == CrashRules::kExt4 &&
         (call.ChangesNames() || call.kind == LoggedCall::kResize || call.hole);
}

void CrashPoint::Rename(const LoggedCall& call, Names* names) const {
  if (call.kind == LoggedCall::kExchange) {
    (*names)[call.from] = call.other;
  } else if (recording_.first_names().contains(call.from)) {
    (*names)[call.from] = kNoFile;
  } else {
    names->erase(call.from);
  }
  if (call.to.folder != kNoFile) (*names)[call.to] = call.file;
}

TreeNode CrashPoint::DurableNode(FileId id) const {
  const Recording::File& file = recording_.files()[id];
  TreeNode node = file.original ? *file.original : TreeNode();
  node.attributes = VersionAt(file.attributes, point_);
  node.modified = VersionAt(file.times, point_);
  node.bytes = VersionAt(rules_ == CrashRules::kKill ? file.cached : file.durable, point_);
  node.link_group = file.link_group;
  return node;
}

size_t CrashPoint::SizedUntil(FileId id, size_t end) const {
  if (rules_ != CrashRules::kExt4) return 0;
  const std::vector<size_t>& replacements = recording_.files()[id].replacements;
  const auto later = std::ranges::lower_bound(replacements, std::min(end, point_));
  size_t until = later == replacements.begin() ? 0 : *std::prev(later);
  for (const Recording::Change* change : changes_.at(id)) {
    if (change->resizes && change->call < end && InJournal(change->call)) {
      until = std::max(until, change->call);
    }
  }
  return until;
}

FileTree CrashPoint::FileAfter(FileId id, const Loss& loss, size_t end, Loss* all) const {
  const auto node = std::make_shared<TreeNode>(DurableNode(id));
  const auto changes = changes_.find(id);
  if (changes == changes_.end()) return node;
  DamagedFile file(&node->bytes, rules_, recording_.sector());
  const size_t sized_until = SizedUntil(id, end);
  size_t last_call = Recording::kNever, kept_until = point_;
  for (const Recording::Change* change : changes->second) {
    const size_t call = change->call;
    if (call >= end) file.LoseLaterSizes();
    const LostPart whole[] = {{call}};
    std::span<const LostPart> lost = PartsOf(loss, call);
    const bool sets_size = change->resizes || change->range.end > change->size_before;
    const bool follows = InJournal(call) ? call >= end : file.stuck() && sets_size;
    if (all != nullptr && follows && lost.empty() && std::exchange(last_call, call) != call) {
      const bool overwrites = !InJournal(call) && !change->resizes &&
                              SizeBefore(call) > recording_.calls()[call].offset;
      all->push_back({call, {.begin = overwrites ? change->size_before : 0}});
    }
    if (InJournal(call)) lost = std::span(whole).first(call >= end ? 1 : 0);
    kept_until = !lost.empty() && lost[0].IsWhole() ? std::min(kept_until, call) : point_;
    if (change->resizes) {
      const bool zeros = std::ranges::any_of(PartsOf(loss, call), &LostPart::zeros);
      file.Resize(*change, !lost.empty() && call >= sized_until, zeros);
    } else {
      file.Write(*change, lost, call < sized_until, change->failed_at <= point_);
    }
  }
  node->modified = VersionAt(recording_.files()[id].times, kept_until);
  return node;
}

FileTree CrashPoint::Build(FileId id, const Names& names, const Nodes& damaged) const {
  if (id == kNoFile) return nullptr;
  if (const auto file = damaged.find(id); file != damaged.end()) return file->second;
  if (!S_ISDIR(recording_.files()[id].attributes.front().second.mode)) {
    FileTree& file = unharmed_[id];
    return file ? file : file = FileAfter(id, {}, Recording::kNever, nullptr);
  }
  const auto folder = std::make_shared<TreeNode>(DurableNode(id));
  for (auto at = names.lower_bound({id}); at != names.end() && at->first.folder == id; ++at) {
    folder->Put(at->first.name, Build(at->second, names, damaged));
  }
  return folder;
}

FileTree CrashPoint::WithBytes(FileId file, const FileBytes& bytes) const {
  const auto node = std::make_shared<TreeNode>(DurableNode(file));
  node->bytes = bytes;
  return Build(kRootFolder, NamesAfter({}, Recording::kNever, nullptr), {{file, node}});
}

CrashPoint::Names CrashPoint::NamesAfter(const Loss& loss, size_t end, Loss* all) const {
  Names names = durable_names_;
  std::vector<size_t> lost;
  const auto is_lost = [&lost](size_t call) { return std::ranges::binary_search(lost, call); };
  for (const size_t place : pending_names_) {
    const LoggedCall& call = recording_.calls()[place];
    const std::span<const LostPart> parts = PartsOf(loss, place);
    const bool chosen = !parts.empty() && (parts[0].IsWhole() || !MayKeepOldName(place));
    if (!chosen && place < end && std::ranges::none_of(call.needs, is_lost)) {
      Rename(call, &names);
      continue;
    }
    lost.push_back(place);
    // The file systems that reorder names save that of a new file with its sync.
    const auto sync = syncs_.lower_bound({call.file, place});
    if (call.kind == LoggedCall::kCreate && sync != syncs_.end() && sync->first == call.file)
      end = std::min(end, sync->second);
    if (parts.empty() && all != nullptr) all->push_back({place});
  }
  for (const LostPart& part : loss) {
    if (!MayKeepOldName(part.call) || is_lost(part.call)) continue;
    const LoggedCall& call = recording_.calls()[part.call];
    const size_t reuse = recording_.OldNameOf(part.call)->reused_by;
    if (reuse >= point_ || is_lost(reuse)) names[call.from] = call.file;
  }
  return names;
}

FileTree CrashPoint::Leave(const Loss& loss, Loss* all) const {
  const auto ends_journal = [this](const LostPart& part) {
    return InJournal(part.call) && std::ranges::binary_search(pending_, part.call);
  };
  const auto first = std::ranges::find_if(loss, ends_journal);
  const size_t end = first == loss.end() ? Recording::kNever : first->call;
  if (all != nullptr) *all = loss;
  const Names names = NamesAfter(loss, end, all);
  Nodes damaged;
  for (const LostPart& part : loss) {
    const FileId id = recording_.calls()[part.call].file;
    if (!sizes_before_.contains(part.call) || damaged.contains(id)) continue;
    damaged[id] = FileAfter(id, loss, end, all);
  }
  for (const auto& [id, changes] : changes_) {
    if (changes.back()->call > end && !damaged.contains(id)) {
      damaged[id] = FileAfter(id, loss, end, all);
    }
  }
  if (all != nullptr) {
    std::ranges::stable_sort(*all, {}, &LostPart::call);
    std::map<FileId, size_t> sized_until;
    for (const auto& [id, file] : damaged) sized_until[id] = SizedUntil(id, end);
    for (LostPart& part : *all) {
      if (!sizes_before_.contains(part.call) || !Appends(part.call)) continue;
      part.zeros = part.zeros || part.call < sized_until[recording_.calls()[part.call].file];
    }
  }
  return Build(kRootFolder, names, damaged);
}

}  // namespace cleave
