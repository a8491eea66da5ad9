// See frozen_project.h. The archive is a row of records: a header, the path with a zero byte, the
// hash and the content. Only the same program reads it.
#include "harness/controller/fingerprint/frozen_project.h"

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/stat.h>

#include <array>
#include <cstring>

#include "harness/base/read_file.h"
#include "harness/controller/fingerprint/file_hash.h"
#include "harness/controller/fingerprint/project_files.h"

namespace cleave {
namespace {

namespace fs = std::filesystem;

constexpr int64_t kNanosecondsOfSecond = 1'000'000'000;

struct FrozenHeader {
  FrozenProject::File::Kind kind;
  bool lacking;  // own code that did not fit
  uint32_t mode, owner, group;
  int64_t modified, changed;
  size_t path, hash, content;  // bytes
};

int64_t NanosecondsOfStamp(const timespec& time) {
  return time.tv_sec * kNanosecondsOfSecond + time.tv_nsec;
}

void WriteAllBytes(int file, std::string_view bytes, const std::string& what) {
  while (!bytes.empty())
    bytes.remove_prefix(Checked(write(file, bytes.data(), bytes.size()), what));
}

class FrozenWriter {
 public:
  using File = FrozenProject::File;

  explicit FrozenWriter(int archive) : archive_(archive) {}

  void Watch(const fs::path& path, bool lacking = false) {
    Add(path, File::kOnlyWatched, "", lacking);
  }
  void AddFolder(const fs::path& path) { Add(path, File::kFolder, "", false); }

  /// Returns false if it has no `room`, or if somebody writes to it.
  bool Copy(const fs::path& path, File::Kind kind, uintmax_t* room) {
    std::error_code gone;
    const uintmax_t size = fs::file_size(path, gone);
    if (gone || size > *room || access(path.c_str(), R_OK) != 0) return false;
    const int64_t before = ChangeTimeOf(path.c_str());
    const std::string content = ContentOfFile(path);
    if (content.size() != size || ChangeTimeOf(path.c_str()) != before) return false;
    *room -= size;
    Add(path, kind, content, false);
    return true;
  }

 private:
  void Add(const fs::path& path, File::Kind kind, const std::string& content, bool lacking) {
    struct stat file = {};
    if (stat(path.c_str(), &file) != 0) return;
    const std::string hash = kind == File::kCode ? Sha256OfText(content) : "";
    const FrozenHeader header = {kind,
                                 lacking,
                                 file.st_mode & 0777,
                                 file.st_uid,
                                 file.st_gid,
                                 NanosecondsOfStamp(file.st_mtim),
                                 NanosecondsOfStamp(file.st_ctim),
                                 path.native().size(),
                                 hash.size(),
                                 content.size()};
    const std::string head(reinterpret_cast<const char*>(&header), sizeof header);
    WriteAllBytes(archive_, head + path.native() + '\0' + hash, "copying the project");
    WriteAllBytes(archive_, content, "copying the project");
  }

  const int archive_;
};

}  // namespace

FrozenProject::FrozenProject(const fs::path& target_file, const Json& description,
                             const FrozenLimits& limits)
    : archive_(Checked(memfd_create("cleave-project", MFD_CLOEXEC), "copying the project")) {
  const ProjectFiles project = ListProject(target_file, description, limits.of_plain_file);
  FrozenWriter writer(archive_.get());
  uintmax_t room = limits.of_named;
  for (const fs::path& file : project.named) {
    if (!writer.Copy(file, IsCodeFile(file) ? File::kCode : File::kPlain, &room))
      writer.Watch(file);
  }
  room = limits.of_others;
  size_t copies = 0;
  for (const fs::path& file : project.code) {
    if (++copies > limits.files || !writer.Copy(file, File::kCode, &room)) writer.Watch(file, true);
  }
  for (const fs::path& file : project.plain) {
    if (++copies <= limits.files) writer.Copy(file, File::kPlain, &room);
  }
  for (const fs::path& file : project.of_packages) writer.Watch(file);
  Index();
  std::set<fs::path> folders;
  for (const auto& [path, file] : files_) {
    if (file.kind == File::kOnlyWatched) continue;
    for (fs::path above = fs::path(path).parent_path(); folders.insert(above).second;) {
      above = above.parent_path();
    }
  }
  for (const fs::path& folder : folders) writer.AddFolder(folder);
  Index();
}

FrozenProject::FrozenProject(ScopedFd archive) : archive_(std::move(archive)) { Index(); }

FrozenProject::~FrozenProject() { munmap(const_cast<char*>(mapped_.data()), mapped_.size()); }

void FrozenProject::Index() {
  munmap(const_cast<char*>(mapped_.data()), mapped_.size());
  mapped_ = {};
  files_.clear();
  const size_t size = Checked(lseek(archive_.get(), 0, SEEK_END), "reading the project's copy");
  if (size == 0) return;
  const void* const bytes = mmap(nullptr, size, PROT_READ, MAP_SHARED, archive_.get(), 0);
  if (bytes == MAP_FAILED) ThrowErrno("reading the project's copy");
  mapped_ = {static_cast<const char*>(bytes), size};
  for (std::string_view rest = mapped_; rest.size() >= sizeof(FrozenHeader);) {
    FrozenHeader header = {};
    std::memcpy(&header, rest.data(), sizeof header);
    const std::string_view path = rest.substr(sizeof header, header.path);
    rest = rest.substr(sizeof header + header.path + 1);
    files_[path] = {header.kind,
                    header.mode,
                    header.owner,
                    header.group,
                    header.modified,
                    header.changed,
                    rest.substr(0, header.hash),
                    rest.substr(header.hash, header.content)};
    lacks_code_ = lacks_code_ || header.lacking;
    rest = rest.substr(header.hash + header.content);
  }
}

const FrozenProject::File* FrozenProject::Copy(const fs::path& path) const {
  const auto found = files_.find(path.native());
  const bool copied = found != files_.end() &&
                      (found->second.kind == File::kCode || found->second.kind == File::kPlain);
  return copied ? &found->second : nullptr;
}

void FrozenProject::Unpack(const fs::path& root) const {
  for (const auto& [path, file] : files_) {
    if (file.kind == File::kOnlyWatched) continue;
    const std::string copy = root.native() + std::string(path);
    if (file.kind == File::kFolder) {
      mkdir(copy.c_str(), S_IRWXU);
    } else {
      const ScopedFd out(Checked(creat(copy.c_str(), S_IRWXU), copy));
      WriteAllBytes(out.get(), file.content, copy);
    }
    // Only root may keep the owner. `make` and Python's bytecode rely on the time.
    (void)!chown(copy.c_str(), file.owner, file.group);
    chmod(copy.c_str(), file.mode | (file.kind == File::kFolder ? S_IRWXU : 0));
    const timespec time = {file.modified / kNanosecondsOfSecond,
                           file.modified % kNanosecondsOfSecond};
    utimensat(AT_FDCWD, copy.c_str(), std::array{time, time}.data(), 0);
  }
}

int64_t ChangeTimeOf(const char* file) {
  struct stat status = {};
  return stat(file, &status) == 0 ? NanosecondsOfStamp(status.st_ctim) : -1;
}

}  // namespace cleave
