// See outward_links.h.
#include "harness/controller/directory/outward_links.h"

#include <fcntl.h>
#include <sys/mount.h>
#include <sys/syscall.h>

#include <algorithm>
#include <climits>
#include <mutex>
#include <ranges>
#include <set>

#include "harness/base/folders.h"
#include "harness/base/format.h"
#include "harness/base/scoped_fd.h"
#include "harness/cluster/disk/disk_recorder.h"
#include "harness/cluster/view/read_only.h"
#include "harness/cluster/view/view_plan.h"

namespace cleave {
namespace {

namespace fs = std::filesystem;

std::mutex outward_link_mutex;
std::string first_outward_link;

/// The memory may end behind the text, so no read crosses a page.
std::string TextOfCall(const HeldCall& call, int argument) {
  constexpr uint64_t kPiece = 256;
  std::string text;
  for (uint64_t at = call.argument(argument); text.size() < PATH_MAX && !text.contains('\0');) {
    std::string piece(kPiece - at % kPiece, '\0');
    call.Read(at, piece.data(), piece.size());
    text += piece;
    at += piece.size();
  }
  return text.substr(0, text.find('\0'));
}

/// The folder in which the link is made, and its name there.
fs::path PlaceOfNewLink(const HeldCall& call) {
  const bool has_folder = call.number() == SYS_symlinkat;
  const int folder = has_folder ? static_cast<int>(call.argument(1)) : AT_FDCWD;
  const fs::path start = folder == AT_FDCWD ? Format("/proc/{}/cwd", call.thread())
                                            : Format("/proc/{}/fd/{}", call.thread(), folder);
  const fs::path link = start / TextOfCall(call, has_folder ? 2 : 1);
  std::error_code gone;
  return canonical(link.parent_path(), gone) / link.filename();
}

bool IsStoredLink(const fs::path& link, const fs::path& data) {
  return LiesIn(link, data.native()) && !LiesIn(link, (data / kTemporaryFolder).native());
}

void NoteLink(const fs::path& link, const fs::path& data, std::string_view words) {
  const std::lock_guard lock(outward_link_mutex);
  if (!first_outward_link.empty()) return;
  const std::string name = IsStoredLink(link, data)
                               ? "{data}/" + link.lexically_relative(data).string()
                               : Format("{} in $TMPDIR", link.filename().string());
  first_outward_link = Format("{} {}", name, words);
}

/// The file that a write to this path would change or create. It is empty after a loop of links.
fs::path EndOfLinks(fs::path path) {
  constexpr int kMostLinks = 40;  // as in Linux
  std::error_code error;
  for (int link = 0; link < kMostLinks; ++link) {
    path = weakly_canonical(path, error);
    if (!path.has_filename()) path = path.parent_path();
    if (!is_symlink(path, error)) return path;
    path = path.parent_path() / read_symlink(path, error);
  }
  return {};
}

/// The places that a write through a link to `target` can change: the target, or its folder if it
/// is missing, and the same for each link in it. Throws if there are too many files to look at.
std::set<fs::path> PlacesBehind(const fs::path& target, const fs::path& own) {
  constexpr size_t kMostFiles = 200'000;
  std::set<fs::path> places, seen;
  std::error_code none;
  size_t files = 0;
  for (std::vector<fs::path> open = {target}; !open.empty();) {
    const fs::path next = std::move(open.back());
    open.pop_back();
    if (LiesIn(next, own.native()) || !seen.insert(next).second) continue;
    const fs::path place = exists(next, none) ? next : next.parent_path();
    if (is_regular_file(place, none) || is_directory(place, none)) places.insert(place);
    fs::recursive_directory_iterator file(next, fs::directory_options::skip_permission_denied,
                                          none);
    for (; file != fs::recursive_directory_iterator(); file.increment(none)) {
      if (++files > kMostFiles) throw std::system_error(E2BIG, std::generic_category());
      if (file->path() == own) file.disable_recursion_pending();
      if (file->is_symlink(none)) open.push_back(EndOfLinks(*file));
    }
  }
  return places;
}

void ProtectPlace(const fs::path& place, const fs::path& own) {
  if (access(place.c_str(), W_OK) == 0) {
    Checked(mount(place.c_str(), place.c_str(), nullptr, MS_BIND | MS_REC, nullptr), place);
  }
  for (const fs::path& point : MountPoints()) {
    const bool below = LiesIn(point, place.native()) && !LiesIn(point, own.native());
    if (below && access(point.c_str(), W_OK) == 0) MakeMountReadOnly(point);
  }
}

void ProtectTargetOfLink(const fs::path& link, const fs::path& target, const fs::path& data,
                         std::string_view verb) {
  thread_local std::set<fs::path> guarded;  // Each thread has its own mounts.
  if (std::error_code none; !exists(target.parent_path(), none) || guarded.contains(target)) return;
  if (std::error_code none; is_other(target, none)) return;  // such as /dev/null
  NoteLink(link, data, Format("{} a link out of {{data}}, to {}", verb, target.string()));
  for (const fs::path& place : PlacesBehind(target, data.parent_path()))
    ProtectPlace(place, data.parent_path());
  guarded.insert(target);
}

/// The meaning of NAME/.. changes when NAME becomes a link, or another link.
bool ClimbsFromName(const fs::path& text) {
  auto rest = text | std::views::drop_while([](auto& part) { return part == ".." || part == "."; });
  return std::ranges::contains(rest, "..");
}

/// Renames are not held, because a held call can fail with EINTR. So this protects every place to
/// which the link would lead from any folder. Returns false if there is no end to those.
bool GuardLink(const fs::path& link, const fs::path& text, const fs::path& data) {
  const fs::path own = data.parent_path();
  if ((text.is_relative() || LiesIn(text, own.native())) && ClimbsFromName(text)) {
    NoteLink(link, data, Format("may become a link out of {{data}}, by {}", text.string()));
    return false;
  }
  const fs::path target = EndOfLinks(link.parent_path() / text);
  if (!LiesIn(target, (IsStoredLink(link, data) ? data : own).native()))
    ProtectTargetOfLink(link, target, data, "is");
  for (fs::path rest = text.lexically_normal(); !rest.empty() && *rest.begin() == "..";
       rest = std::ranges::fold_left(rest | std::views::drop(1), fs::path(), std::divides())) {
    const fs::path later = EndOfLinks(data / rest);
    // Most links that climb within {data} would name a missing file in /tmp or /, and the commands
    // may need to write there.
    std::error_code none;
    const bool beside = !exists(later, none) && LiesIn(own, later.parent_path().native());
    if (!beside && !LiesIn(later, own.native()))
      ProtectTargetOfLink(link, later, data, "may become");
  }
  return true;
}

}  // namespace

std::vector<CallRule> CallsThatMakeLinks() {
#ifdef SYS_symlink
  return {{SYS_symlinkat}, {SYS_symlink}};
#else
  return {{SYS_symlinkat}};
#endif
}

bool GuardNewLink(const HeldCall& call, const fs::path& data) {
  if (call.foreign() ||
      !std::ranges::contains(CallsThatMakeLinks(), call.number(), &CallRule::number))
    return false;
  try {
    const fs::path link = PlaceOfNewLink(call);
    const fs::path real = weakly_canonical(data), own = real.parent_path();
    // A link in TMPDIR counts too, because a rename can bring it into {data}. Both lie in a folder
    // of Cleave's, which has Cleave's own links at its top.
    const bool guarded = LiesIn(link, own.native()) && link.parent_path() != own;
    !guarded || GuardLink(link, TextOfCall(call, 0), real) ? call.Continue() : call.Return(-EPERM);
  } catch (const std::system_error&) {
    call.Return(-EPERM);
  }
  return true;
}

std::string FirstOutwardLink() {
  const std::lock_guard lock(outward_link_mutex);
  return first_outward_link;
}

}  // namespace cleave
