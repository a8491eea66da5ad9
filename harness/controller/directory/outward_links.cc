// See outward_links.h.
#include "harness/controller/directory/outward_links.h"

#include <fcntl.h>
#include <sys/mount.h>
#include <sys/syscall.h>

#include <algorithm>
#include <climits>
#include <format>
#include <mutex>

#include "harness/base/folders.h"
#include "harness/base/scoped_fd.h"
#include "harness/cluster/disk/disk_recorder.h"
#include "harness/cluster/view/read_only.h"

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
  const fs::path start = folder == AT_FDCWD ? std::format("/proc/{}/cwd", call.thread())
                                            : std::format("/proc/{}/fd/{}", call.thread(), folder);
  const fs::path link = start / TextOfCall(call, has_folder ? 2 : 1);
  std::error_code gone;
  return canonical(link.parent_path(), gone) / link.filename();
}

bool IsStoredLink(const fs::path& link, const fs::path& data) {
  return LiesIn(link, data.native()) && !LiesIn(link, (data / kTemporaryFolder).native());
}

/// A write can also create the file that a link names, so then its folder is protected.
void ProtectTargetOfLink(const fs::path& link, fs::path target, const fs::path& data) {
  std::error_code none;
  if (!exists(target, none)) target = target.parent_path();
  const fs::file_status found = status(target, none);
  if (!is_regular_file(found) && !is_directory(found)) return;
  {
    const std::lock_guard lock(outward_link_mutex);
    if (first_outward_link.empty()) {
      const std::string name = IsStoredLink(link, data)
                                   ? "{data}/" + link.lexically_relative(data).string()
                                   : link.filename().string() + " in $TMPDIR";
      first_outward_link =
          std::format("{} is a link out of {{data}}, to {}", name, target.string());
    }
  }
  // The folder above {data} is Cleave's own.
  if (target == data.parent_path() || access(target.c_str(), W_OK) != 0) return;
  Checked(mount(target.c_str(), target.c_str(), nullptr, MS_BIND | MS_REC, nullptr), target);
  MakeMountReadOnly(target);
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
    std::error_code loop;
    const fs::path text = TextOfCall(call, 0);
    const fs::path target = weakly_canonical(link.parent_path() / text, loop);
    const fs::path real = weakly_canonical(data);
    // A link in TMPDIR counts too, because a rename can bring it into {data}. Both lie in a folder
    // of Cleave's, which has Cleave's own links at its top.
    const fs::path own = real.parent_path(), allowed = IsStoredLink(link, real) ? real : own;
    const bool guarded = LiesIn(link, own.native()) && link.parent_path() != own;
    if (guarded && !loop && !LiesIn(target, allowed.native()))
      ProtectTargetOfLink(link, target, real);
    // A relative link leads elsewhere once a rename has moved it up.
    for (fs::path up = link.parent_path().parent_path(); guarded && up != own;
         up = up.parent_path()) {
      const fs::path later = canonical(up / text, loop);
      if (!loop && !LiesIn(later, own.native())) ProtectTargetOfLink(link, later, real);
    }
    call.Continue();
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
