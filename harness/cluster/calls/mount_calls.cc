// Notes a rename that fails only because a view has several mounts: see node_calls.h.
#include <linux/limits.h>

#include <array>

#include "harness/base/folders.h"
#include "harness/base/format.h"
#include "harness/cluster/calls/node_calls.h"
#include "harness/run/nodes/private_files.h"

namespace cleave {
namespace {

constexpr UnmodelledCall kRenameAcrossMounts = {
    "rename between your folder, your home, /tmp and {data}",
    "they are separate mounts in a node, so it fails with EXDEV", true};

/// "" if it cannot be read. It asks no file system, because the disk may be slow.
std::string RenamedPath(int proc, const HeldCall& call, int folder, uint64_t address) {
  std::string path;
  std::array<char, PATH_MAX> buffer = {};
  // A read must not cross into a page that is not mapped.
  constexpr size_t kPiece = 256;
  while (!path.contains('\0') && path.size() < buffer.size()) {
    const size_t size = kPiece - (address + path.size()) % kPiece;
    if (!call.Read(address + path.size(), buffer.data(), size)) return "";
    path.append(buffer.data(), size);
  }
  path.resize(std::min(path.find('\0'), path.size()));
  const std::string link =
      std::to_string(call.thread()) + (folder == AT_FDCWD ? "/cwd" : Format("/fd/{}", folder));
  const ssize_t size = readlinkat(proc, link.c_str(), buffer.data(), buffer.size());
  const std::filesystem::path start(std::string(buffer.data(), std::max<ssize_t>(size, 0)));
  return (start / path).lexically_normal();
}

/// "" for a place that is a mount of its own on the user's machine too, such as /dev/shm.
std::string MountOfPath(const std::vector<std::string>& mounts, const std::string& path) {
  std::string nearest;
  for (const std::string& mount : mounts) {
    if (LiesIn(path, mount) && mount.size() > nearest.size()) nearest = mount;
  }
  return nearest;
}

}  // namespace

void NoteRenamesAcrossMounts(const std::filesystem::path& data_directory, NodeCalls& calls) {
  const std::optional<ViewRecord> view = ViewRecord::Read(data_directory.parent_path());
  if (!view) return;
  const std::string run = data_directory.parent_path().parent_path().parent_path();
  std::vector<std::string> mounts = view->on_disk;
  mounts.insert(mounts.end(), {run, kRunInView});
  const auto answer = [mounts, run, &calls](const HeldCall& call, bool with_folders) {
    std::array<std::string, 2> ends;
    for (const int end : {0, 1}) {
      const int folder = with_folders ? static_cast<int>(call.argument(2 * end)) : AT_FDCWD;
      const uint64_t address = call.argument(with_folders ? 2 * end + 1 : end);
      ends[end] = MountOfPath(mounts, RenamedPath(calls.proc(), call, folder, address));
      if (ends[end] == run) ends[end] = kRunInView;
    }
    if (!ends[0].empty() && !ends[1].empty() && ends[0] != ends[1]) calls.Note(kRenameAcrossMounts);
    call.Continue();
  };
#ifdef SYS_rename
  calls.On({SYS_rename}, [answer](const HeldCall& call) { answer(call, false); });
#endif
  for (const int number : {SYS_renameat, SYS_renameat2}) {
    calls.On({number}, [answer](const HeldCall& call) { answer(call, true); });
  }
}

}  // namespace cleave
