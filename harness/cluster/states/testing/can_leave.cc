// See can_leave.h.
#include "harness/cluster/states/testing/can_leave.h"

#include <format>
#include <ranges>

namespace cleave {
namespace {

void AddFilesOfTree(const FileTree& tree, const std::string& path, TreeNode::Entries* files) {
  (*files)[path] = tree;
  for (const auto& [name, node] : tree->All()) AddFilesOfTree(node, path + "/" + name, files);
}

TreeNode::Entries FilesOfTree(const FileTree& tree) {
  TreeNode::Entries files;
  AddFilesOfTree(tree, "", &files);
  return files;
}

Loss BothLosses(Loss loss, const Loss& more) {
  loss.insert(loss.end(), more.begin(), more.end());
  std::ranges::stable_sort(loss, {}, &LostPart::call);
  return loss;
}

/// The loss of one file's calls that comes nearest to `wanted`, if its size has stuck at the call
/// `stop`, and the journal has ended at `end`. Every sector is lost that has other bytes.
/// `zeroes`: lost truncations leave zeros.
Loss LossTowards(const CrashPoint& point, FileId id, size_t stop, size_t end, bool zeroes,
                 const FileBytes& wanted) {
  std::vector<ByteRange> zeroed;  // later, by truncations that are lost
  const auto sector = [&](const FileBytes::PagePtr& page, off_t at, off_t limit) {
    for (const ByteRange& range : zeroed) {
      if (at < range.end && range.begin < at + kDiskSector) limit = std::min(limit, range.begin);
    }
    FileBytes::Block spare;
    return std::string(FileBytes::View(page, &spare)
                           .substr(at % kDiskPage, std::clamp<off_t>(limit - at, 0, kDiskSector)));
  };
  Loss loss;
  off_t limit = wanted.size();  // what is cut off later may have any bytes
  const std::vector<Recording::Change>& changes = point.recording().files()[id].changes;
  for (auto change = changes.rbegin(); change != changes.rend(); ++change) {
    const size_t call = change->call;
    if (change->resizes && call < std::min(stop, end)) limit = std::min(limit, change->range.end);
    if (!std::ranges::binary_search(point.pending(), call)) continue;
    if (zeroes && call >= (point.InJournal(call) ? end : stop) && point.CutsWithinPage(call)) {
      loss.push_back({call, {}, true});
      zeroed.push_back({change->range.end, change->range.Pages().end});
    }
    if (point.InJournal(call)) continue;
    if (call == stop) {
      const off_t cut = change->resizes ? 0 : std::max(point.SizeBefore(call), wanted.size());
      loss.push_back({call, {.begin = cut}});
    }
    for (off_t at = change->range.begin - change->range.begin % kDiskSector;
         at < change->range.end && !change->resizes; at += kDiskSector) {
      if (sector(change->after, at, limit) == sector(wanted.PageAt(change->page()), at, limit)) {
        continue;
      }
      loss.push_back({call, {at, at + kDiskSector}, true});
    }
  }
  return loss;
}

/// With these names, the files are independent of each other, so each is looked for alone.
bool CanLeaveWith(const CrashPoint& point, Loss loss, const FileTree& wanted) {
  const size_t end = point.rules() == CrashRules::kExt4 && !loss.empty() ? loss[0].call : SIZE_MAX;
  const TreeNode::Entries named = FilesOfTree(point.Leave(loss)), files = FilesOfTree(wanted);
  const auto name = &TreeNode::Entries::value_type::first;
  if (!std::ranges::equal(named, files, {}, name, name)) return false;
  constexpr std::array kBoth = {false, true};
  std::vector<size_t> stops = point.pending();
  stops.push_back(SIZE_MAX);
  for (const auto& [path, file] : files) {
    const auto fits = [&](const Loss& one) {
      return file->IsFolder() || FilesOfTree(point.Leave(one))[path]->Hash() == file->Hash();
    };
    for (FileId id = 0; id < point.recording().files().size() && !fits(loss); ++id) {
      for (const auto& [zeroes, stop] : std::views::cartesian_product(kBoth, stops)) {
        if (stop != SIZE_MAX && point.recording().calls()[stop].file != id) continue;
        const Loss more = BothLosses(loss, LossTowards(point, id, stop, end, zeroes, file->bytes));
        if (!fits(more)) continue;
        loss = more;
        break;
      }
    }
  }
  return point.Leave(loss)->Hash() == wanted->Hash();
}

}  // namespace

bool CanLeave(const CrashPoint& point, const FileTree& wanted) {
  std::vector<Loss> of_names = {{}};
  for (const size_t call : point.pending()) {
    if (point.InJournal(call)) {
      of_names.push_back({{call}});
    } else if (point.recording().calls()[call].ChangesNames()) {
      for (const Loss& without : std::vector(of_names)) {
        of_names.push_back(BothLosses(without, {{call}}));
        if (point.MayKeepOldName(call)) of_names.push_back(BothLosses(without, {{call, {0, 1}}}));
      }
    }
  }
  return std::ranges::any_of(of_names,
                             [&](const Loss& loss) { return CanLeaveWith(point, loss, wanted); });
}

std::string TreeInWords(const FileTree& tree, const std::string& path) {
  std::string words = path + ":", bytes(tree->bytes.size(), '\0');
  tree->bytes.EachPageUnlike(
      {}, [&](off_t at, std::string_view page) { bytes.replace(at, page.size(), page); });
  for (size_t at = 0, end = 0; at < bytes.size(); at = end) {
    end = std::min(bytes.find_first_not_of(bytes[at], at), bytes.size());
    words += std::format(" {} until {}", bytes[at] == '\0' ? '0' : bytes[at], end);
  }
  words += "\n";
  for (const auto& [name, node] : tree->All()) words += TreeInWords(node, path + "/" + name);
  return words;
}

}  // namespace cleave
