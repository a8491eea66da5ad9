// See project_reads.h.
#include "harness/project/build/project_reads.h"

#include <sched.h>

#include "harness/base/child_mounts.h"
#include "harness/base/folders.h"
#include "harness/project/build/code_files.h"
#include "harness/project/build/file_hash.h"

namespace cleave {

namespace fs = std::filesystem;

ProjectReads::ProjectReads(const Build& build, const fs::path& top) : build_(build) {
  const std::string real = weakly_canonical(top);
  for (const auto& [name, file] : build.project->files()) {
    if (file.kind == FileArchive::File::kFolder && LiesIn(std::string(name), real))
      folders_.emplace_back(name);
  }
  for (const fs::path& folder : folders_) {
    std::error_code gone;
    for (fs::directory_iterator at(folder, gone), end; at != end; at.increment(gone)) {
      if (!at->is_symlink(gone)) continue;
      const std::string target = canonical(at->path(), gone);
      if (!gone) (LiesIn(target, real) ? inner_links_ : outer_links_)[at->path()] = target;
    }
  }
  if (build.script != nullptr) {
    opened_.insert(build.script->account().read.begin(), build.script->account().read.end());
    for (const std::string& file : build.script->account().emptied)
      emptied_folders_.insert(fs::path(file).parent_path());
    for (const fs::path& folder : folders_) emptied_folders_.erase(folder);
    folders_.append_range(emptied_folders_);
  }
  of_start_ = opened_;
  if (build.private_files) return;
  for (const fs::path& folder : folders_) watch_.Add(folder);
}

// Not every kernel tells the watch of a layer what is opened through an overlay.
void ProjectReads::WatchView(const std::string& view) {
  if (!build_.private_files || !views_.insert(view).second) return;
  std::map<std::string, std::string> environment;
  if (view != kClientsView) environment[kViewVariable] = view;
  const ScopedFd mounts = MountsFor(environment);
  if (mounts.get() < 0) return;
  WithOwnMounts([&] {
    Checked(setns(mounts.get(), CLONE_NEWNS), "entering the private files");
    for (const fs::path& folder : folders_) {
      // The view hides the folders of old data.
      if (std::error_code hidden; is_directory(folder, hidden))
        watch_.Add(folder, view != kClientsView);
    }
  });
}

const std::set<fs::path>& ProjectReads::Opened() {
  for (const fs::path& file : watch_.TakeOpened()) {
    if (build_.script != nullptr && build_.script->account().emptied.contains(file)) {
      lacked_.insert(file);
    } else if (!emptied_folders_.contains(file.parent_path())) {
      opened_.insert(SourceOfOpened(file));
    }
  }
  return opened_;
}

void ProjectReads::ClientsBegin() {
  if (!build_.private_files) of_start_ = Opened();
}

std::set<fs::path> ProjectReads::OfServers() {
  Opened();
  std::set<fs::path> files = of_start_;
  for (const fs::path& file : watch_.marked()) files.insert(SourceOfOpened(file));
  return files;
}

std::map<std::string, std::string> ProjectReads::Links() {
  std::map<std::string, std::string> links = outer_links_;
  const std::set<fs::path>& opened = Opened();
  for (const auto& [link, target] : inner_links_) {
    const auto first = opened.lower_bound(target);
    const bool used = first != opened.end() && (*first == target || LiesIn(*first, target));
    if (used || opened.contains(link)) links[link] = target;
  }
  return links;
}

std::set<std::string> ProjectReads::Lacked() {
  Opened();
  return lacked_;
}

std::map<std::string, std::string> ProjectReads::Hashes(int64_t began) {
  // People pass runs on, and a whole hash would confirm the guess of a password in such a file.
  constexpr size_t kDigitsOfSettings = 8;
  constexpr uintmax_t kLargestSettings = uintmax_t{16} << 20;
  std::map<std::string, std::string> hashes;
  for (const fs::path& file : Opened()) {
    const FileArchive::File* const copy = build_.project->Copy(file);
    const bool frozen = copy != nullptr && build_.private_files;
    if (watch_.made().contains(file) || (!frozen && ChangeTimeOf(file.c_str()) > began)) continue;
    if (build_.script != nullptr && build_.script->Code(file) != nullptr) continue;
    std::string hash;
    if (frozen || (copy != nullptr && ChangeTimeOf(file.c_str()) == copy->changed)) {
      hash = copy->hash.empty() ? Sha256OfText(copy->content).substr(0, kDigitsOfSettings)
                                : std::string(copy->hash);
    } else if (std::error_code none; file_size(file, none) <= kLargestSettings) {
      hash = Sha256OfFile(file).substr(0, IsCodeFile(file) ? hash.npos : kDigitsOfSettings);
    }
    if (!hash.empty()) hashes[file] = hash;
  }
  return hashes;
}

}  // namespace cleave
