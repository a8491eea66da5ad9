// See places.h.
#include "harness/commands/shrink/places.h"

#include <algorithm>

#include "harness/base/folders.h"

namespace cleave {
namespace {

namespace fs = std::filesystem;

bool IsOnThisMachine(const fs::path& path) {
  std::error_code unreadable;
  return fs::exists(path, unreadable);
}

/// With --cluster, the folders of a target's flags are on the nodes.
bool IsLocalPath(const GivenOption& given, const TestRequest& request) {
  const TestOption& option = *given.option;
  return option.Is(TestOption::kPath) && !option.Is(TestOption::kEachRun) &&
         given.text.starts_with('/') &&
         !(option.Is(TestOption::kOfTarget) && request.Has(&TestOptions::cluster));
}

std::vector<fs::path> FoldersOfCheckout(const fs::path& here) {
  std::vector<fs::path> folders;
  for (fs::path folder = here; folder.has_relative_path(); folder = folder.parent_path()) {
    folders.push_back(folder);
    if (IsOnThisMachine(folder / ".git")) return folders;
  }
  return {here};
}

ProjectMove MoveOfPath(const fs::path& path, const std::vector<fs::path>& folders) {
  // A file that is missing from this checkout was deleted, and another of its name is not it.
  if (IsOnThisMachine(path) || LiesIn(path, folders.back().native())) return {};
  fs::path from;
  for (const fs::path& part : path.parent_path()) {
    from /= part;
    for (const fs::path& folder : folders) {
      if (IsOnThisMachine(folder / path.lexically_relative(from))) return {from, folder};
    }
  }
  return {};
}

/// Each folder of dated runs has a link to the newest.
fs::path StoreAround(const fs::path& run) {
  const auto is_dated = [](const fs::path& folder) {
    std::error_code unreadable;
    return fs::is_symlink(folder / "latest", unreadable);
  };
  fs::path folder = run.parent_path();
  if (is_dated(folder) && is_dated(folder.parent_path())) return folder.parent_path();
  while (folder.has_relative_path() && !is_dated(folder)) folder = folder.parent_path();
  if (folder.filename() == "replay" || folder.filename() == "shrink") return folder.parent_path();
  folder = folder.parent_path();
  return folder.filename() == "suites" ? folder.parent_path() : fs::path();
}

}  // namespace

fs::path ProjectMove::Apply(const fs::path& path) const {
  if (from.empty() || !path.is_absolute() || IsOnThisMachine(path)) return path;
  const fs::path below = path.lexically_relative(from);
  return *below.begin() == ".." ? path : (to / below).lexically_normal();
}

TestRequest ProjectMove::Apply(const TestRequest& recorded) const {
  return recorded.Edited([&](GivenOption& given) {
    if (IsLocalPath(given, recorded)) given.text = Apply(fs::path(given.text));
    return true;
  });
}

ProjectMove FindProjectMove(const TestRequest& recorded, const fs::path& here) {
  const std::vector<fs::path> folders = FoldersOfCheckout(here);
  // The name of a target file says more than that of a folder such as bin.
  const fs::path target = recorded.options().target;
  if (target.is_absolute()) return MoveOfPath(target, folders);
  for (const GivenOption& given : recorded.given()) {
    if (!IsLocalPath(given, recorded)) continue;
    if (ProjectMove move = MoveOfPath(given.text, folders); !move.from.empty()) return move;
  }
  return {};
}

fs::path StoreOfRun(const fs::path& run, const fs::path& recorded, const fs::path& here) {
  const fs::path store = StoreAround(run);
  if (store.empty()) return "store";
  if (LiesIn(store, here.native())) return store.lexically_relative(here);
  std::error_code gone;
  return fs::equivalent(store, here / recorded, gone) ? recorded : "store";
}

}  // namespace cleave
