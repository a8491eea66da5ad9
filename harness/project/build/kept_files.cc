// See kept_files.h. A copy gets its name only once it is whole, so runs need no lock.
#include "harness/project/build/kept_files.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <array>
#include <cstdlib>
#include <fstream>
#include <map>

#include "harness/base/json_at.h"
#include "harness/base/read_file.h"
#include "harness/base/scoped_fd.h"
#include "harness/project/build/code_files.h"
#include "harness/project/build/file_hash.h"
#include "harness/record/logins/secrets.h"
#include "targets/common/cache.h"

namespace cleave {
namespace {

namespace fs = std::filesystem;

fs::path FolderOfKeptFiles() { return CachePath("builds"); }

/// Some file systems call every file executable, also a key or `.env`.
bool MayBeKept(const fs::path& file, const std::string& text) {
  if (text.starts_with("\177ELF")) return true;
  if (!text.starts_with("#!") && !HasEndingOfCode(file)) return false;
  return Redact(text) == text && !text.contains("PRIVATE KEY-----");
}

/// 1990, in seconds. ZIP, and so a jar or a wheel, has no dates before 1980.
constexpr time_t kOldestStamp = 631'152'000;

/// The time of access says when a run has last needed the copy. The time of modification follows
/// from the content, or Python might take the other build's bytecode for that of this source.
void StampKeptFile(const fs::path& copy, const std::string& hash) {
  const std::array<timespec, 2> times = {
      timespec{0, UTIME_NOW},
      timespec{kOldestStamp + std::stol(hash.substr(0, 7), nullptr, 16), 0}};
  utimensat(AT_FDCWD, copy.c_str(), times.data(), 0);
}

void KeepContent(const std::string& content, const std::string& hash, const fs::path& folder) {
  std::string part = folder / "part-XXXXXX";
  if (ScopedFd(mkstemp(part.data())).get() < 0) return;
  std::error_code failed;
  std::ofstream(part, std::ios::binary) << content;
  if (Sha256OfFile(part) == hash) {
    fs::permissions(part, fs::perms::owner_read | fs::perms::owner_exec, failed);
    fs::rename(part, folder / hash, failed);
  }
  fs::remove(part, failed);
}

void RemoveOldestKeptFiles(const fs::path& folder, uintmax_t room) {
  std::multimap<std::pair<time_t, int64_t>, std::pair<fs::path, uintmax_t>, std::greater<>> by_age;
  std::error_code gone;  // Another run may be at the same work.
  for (const fs::directory_entry& entry : fs::directory_iterator(folder, gone)) {
    struct stat file = {};
    if (stat(entry.path().c_str(), &file) != 0) continue;
    by_age.emplace(std::pair(file.st_atim.tv_sec, file.st_atim.tv_nsec),
                   std::pair(entry.path(), file.st_size));
  }
  uintmax_t used = 0;
  for (const auto& [age, copy] : by_age) {
    used += copy.second;
    if (used > room) fs::remove(copy.first, gone);
  }
}

}  // namespace

void KeepFiles(const Json& files, const KeptFilesLimits& limits, const CopyFinder& in_memory) {
  const fs::path folder = FolderOfKeptFiles();
  if (folder.empty() || !files.is_object() || files.empty()) return;
  std::error_code no_cache;  // A comparison says what it lacks.
  fs::create_directories(folder, no_cache);
  fs::permissions(folder, fs::perms::owner_all, no_cache);
  if (no_cache) return;
  uintmax_t used = 0;
  for (const auto& entry : files.items()) {
    const std::string hash = entry.value();
    const FileArchive::File* copy = in_memory ? in_memory(entry.key()) : nullptr;
    const bool frozen = copy != nullptr && copy->hash == hash;
    std::error_code gone;
    const uintmax_t size = frozen ? copy->content.size() : fs::file_size(entry.key(), gone);
    if (gone || used + size > limits.of_run) continue;
    if (KeptFile(hash).empty()) {
      const std::string content = frozen ? std::string(copy->content) : ContentOfFile(entry.key());
      if (MayBeKept(entry.key(), content)) KeepContent(content, hash, folder);
    }
    if (KeptFile(hash).empty()) continue;
    used += size;
    StampKeptFile(folder / hash, hash);
  }
  RemoveOldestKeptFiles(folder, limits.in_all);
}

void KeepFilesOfRun(const fs::path& run, const CopyFinder& in_memory) {
  const Json test = TryParseJson(ContentOfFile(run / "test.json"));
  KeepFiles(At(At(At(test, "target"), "build"), kOwnFilesKey), {}, in_memory);
}

fs::path KeptFile(const std::string& hash) {
  const fs::path folder = FolderOfKeptFiles();
  const bool is_hash = hash.find_first_not_of("0123456789abcdef") == std::string::npos;
  struct stat copy = {};
  if (folder.empty() || !is_hash || stat((folder / hash).c_str(), &copy) != 0) return {};
  if (!S_ISREG(copy.st_mode)) return {};
  // An older release has made it.
  if (copy.st_mtime < kOldestStamp) StampKeptFile(folder / hash, hash);
  return folder / hash;
}

}  // namespace cleave
