// See crash_point.h.
#include "harness/cluster/states/crash_point.h"

#include <sys/stat.h>

#include <algorithm>
#include <span>

namespace cleave {
namespace {

using PartsOfCall = std::span<const LostPart>;

template <class T>
const T& VersionAt(const Recording::Versions<T>& versions, size_t point) {
  const auto later = std::ranges::upper_bound(versions, point, {}, &std::pair<size_t, T>::first);
  return std::prev(later)->second;
}

PartsOfCall PartsOf(const Loss& loss, size_t call) {
  const auto parts = std::ranges::equal_range(loss, call, {}, &LostPart::call);
  return {parts.begin(), parts.end()};
}

/// The first lost byte of the range, or its end.
off_t FirstLost(PartsOfCall parts, ByteRange range) {
  for (const LostPart& part : parts) {
    if (part.bytes.end <= range.begin) continue;
    range.end = std::min(range.end, std::max(range.begin, part.bytes.begin));
  }
  return range.end;
}

/// Gives a file the changes that a crash has kept, in their order.
class DamagedFile {
 public:
  explicit DamagedFile(FileBytes* bytes) : bytes_(*bytes) {}

  /// Whether a size was lost, and with it all later ones.
  bool stuck() const { return stuck_; }
  void LoseLaterSizes() { stuck_ = true; }

  void Resize(const Recording::Change& change, bool lost) {
    stuck_ = stuck_ || lost;
    if (!stuck_) return bytes_.Resize(change.range.end);
    if (change.range.end < change.size_before) lost_cut_ = std::min(lost_cut_, change.range.end);
  }

  void Write(const Recording::Change& change, PartsOfCall lost, bool failed) {
    const off_t old_size = bytes_.size(), page = change.page();
    if (!stuck_ && change.range.end > std::max(old_size, change.size_before)) {
      bytes_.Resize(FirstLost(lost, {old_size, change.range.end}));
      stuck_ = bytes_.size() < change.range.end;
    }
    if (failed) return;
    const off_t end = std::min(bytes_.size(), lost_cut_);
    if (lost.empty() && bytes_.PageAt(page) == change.before &&
        end >= std::max(change.range.end, std::min(change.size_before, page + kDiskPage))) {
      return bytes_.SetPage(page, change.after);
    }
    const off_t first = change.range.begin - change.range.begin % kDiskSector;
    off_t kept_from = first, sector = first;
    for (; sector < change.range.end; sector += kDiskSector) {
      const bool appended = bytes_.size() > old_size && sector + kDiskSector > old_size;
      const ByteRange overwritten = {std::max(sector, change.range.begin),
                                     std::min({sector + kDiskSector, change.range.end, old_size})};
      if (appended || FirstLost(lost, overwritten) == overwritten.end) continue;
      Keep(change, {kept_from, std::min(sector, end)});
      kept_from = sector + kDiskSector;
    }
    Keep(change, {kept_from, std::min(sector, end)});
  }

 private:
  void Keep(const Recording::Change& change, ByteRange range) {
    if (range.begin >= range.end) return;
    const std::string_view page = FileBytes::View(change.after);
    bytes_.Write(range.begin, page.substr(range.begin - change.page(), range.end - range.begin));
  }

  FileBytes& bytes_;
  bool stuck_ = false;
  off_t lost_cut_ = ByteRange().end;  // later writes beyond it went to blocks that the file lacks
};

}  // namespace

CrashPoint::CrashPoint(const Recording& recording, CrashRules rules, size_t point)
    : recording_(recording), rules_(rules), point_(point), durable_names_(recording.first_names()) {
  for (size_t place = 0; place < point; ++place) {
    const LoggedCall& call = recording.calls()[place];
    if (!call.ChangesNames()) continue;
    if (recording.NameDurableAt(place, rules) > point) {
      pending_names_.push_back(place);
    } else {
      Rename(call, &durable_names_);
    }
  }
  pending_ = pending_names_;
  for (FileId id = 0; id < recording.files().size(); ++id) {
    for (const Recording::Change& change : recording.files()[id].changes) {
      if (change.call >= point) break;
      if (change.durable_at(rules) <= point) continue;
      changes_[id].push_back(&change);
      if (sizes_before_.emplace(change.call, change.size_before).second) {
        pending_.push_back(change.call);
      }
    }
  }
  std::ranges::sort(pending_);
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
  node.bytes = VersionAt(file.durable(rules_), point_);
  node.link_group = file.link_group;
  return node;
}

size_t CrashPoint::EndOfJournal(const Loss& loss) const {
  const auto is_lost = [&loss](size_t call) { return !PartsOf(loss, call).empty(); };
  const auto first = std::ranges::find_if(pending_names_, is_lost);
  return rules_ == CrashRules::kExt4 && first != pending_names_.end() ? *first : Recording::kNever;
}

FileTree CrashPoint::FileAfter(FileId id, const Loss& loss, Loss* all) const {
  const auto node = std::make_shared<TreeNode>(DurableNode(id));
  const auto changes = changes_.find(id);
  if (changes == changes_.end()) return node;
  DamagedFile file(&node->bytes);
  size_t last_call = Recording::kNever;
  const size_t end_of_journal = EndOfJournal(loss);
  for (const Recording::Change* change : changes->second) {
    if (change->call > end_of_journal) file.LoseLaterSizes();
    const PartsOfCall lost = PartsOf(loss, change->call);
    const bool sets_size = change->resizes || change->range.end > change->size_before;
    if (all != nullptr && file.stuck() && sets_size && lost.empty() &&
        std::exchange(last_call, change->call) != change->call) {
      const bool overwrites =
          !change->resizes && SizeBefore(change->call) > recording_.calls()[change->call].offset;
      all->push_back({change->call, {.begin = overwrites ? change->size_before : 0}});
    }
    if (change->resizes) {
      file.Resize(*change, !lost.empty());
    } else {
      file.Write(*change, lost, change->failed_at <= point_);
    }
  }
  return node;
}

FileTree CrashPoint::Build(FileId id, const Names& names, const Nodes& damaged) const {
  if (id == kNoFile) return nullptr;
  if (const auto file = damaged.find(id); file != damaged.end()) return file->second;
  if (!S_ISDIR(recording_.files()[id].attributes.front().second.mode)) {
    FileTree& file = unharmed_[id];
    return file ? file : file = FileAfter(id, {}, nullptr);
  }
  const auto folder = std::make_shared<TreeNode>(DurableNode(id));
  for (auto at = names.lower_bound({id}); at != names.end() && at->first.folder == id; ++at) {
    folder->Put(at->first.name, Build(at->second, names, damaged));
  }
  return folder;
}

FileTree CrashPoint::WithLaterBytes(FileId file, size_t later) const {
  const auto node = std::make_shared<TreeNode>(DurableNode(file));
  node->bytes = VersionAt(recording_.files()[file].durable(CrashRules::kKill), later);
  return Build(kRootFolder, NamesAfter({}, nullptr), {{file, node}});
}

CrashPoint::Names CrashPoint::NamesAfter(const Loss& loss, Loss* all) const {
  Names names = durable_names_;
  bool names_end = false;
  for (const size_t call : pending_names_) {
    const bool lost = !PartsOf(loss, call).empty();
    if (names_end && !lost && all != nullptr) all->push_back({call});
    names_end = names_end || lost;
    if (!names_end) Rename(recording_.calls()[call], &names);
  }
  return names;
}

FileTree CrashPoint::Leave(const Loss& loss, Loss* all) const {
  if (all != nullptr) *all = loss;
  const Names names = NamesAfter(loss, all);
  Nodes damaged;
  for (const LostPart& part : loss) {
    const FileId id = recording_.calls()[part.call].file;
    if (!sizes_before_.contains(part.call) || damaged.contains(id)) continue;
    damaged[id] = FileAfter(id, loss, all);
  }
  const size_t end_of_journal = EndOfJournal(loss);
  for (const auto& [id, changes] : changes_) {
    if (changes.back()->call > end_of_journal && !damaged.contains(id))
      damaged[id] = FileAfter(id, loss, all);
  }
  if (all != nullptr) std::ranges::stable_sort(*all, {}, &LostPart::call);
  return Build(kRootFolder, names, damaged);
}

}  // namespace cleave
