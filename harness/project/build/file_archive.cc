// The archive is a row of records: a header, the name, the hash and the content. Only the same
// program reads it.
#include "harness/project/build/file_archive.h"

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/stat.h>

#include <array>
#include <cstring>

#include "harness/base/environment.h"
#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/base/read_file.h"
#include "harness/base/sparse_copy.h"
#include "harness/project/build/file_hash.h"

namespace cleave {
namespace {

namespace fs = std::filesystem;

constexpr int64_t kNanosecondsOfSecond = 1'000'000'000;
constexpr const char* kArchiving = "keeping files in memory";
/// JSON with a link in /proc for each key.
constexpr char kArchivesVariable[] = "CLEAVE_ARCHIVES";

struct ArchiveHeader {
  FileArchive::File::Kind kind;
  uint32_t mode, owner, group;
  int64_t modified, changed;
  size_t name, hash, content;  // bytes
};

int64_t NanosecondsOfStamp(const timespec& time) {
  return time.tv_sec * kNanosecondsOfSecond + time.tv_nsec;
}

void WriteAllBytes(int file, std::string_view bytes, const std::string& what) {
  while (!bytes.empty())
    bytes.remove_prefix(Checked(write(file, bytes.data(), bytes.size()), what));
}

off_t SeekEndOf(const ScopedFd& file) {
  return Checked(lseek(file.get(), 0, SEEK_END), kArchiving);
}

}  // namespace

FileArchive::FileArchive()
    : archive_(Checked(memfd_create("cleave-files", MFD_CLOEXEC), kArchiving)) {}

FileArchive::FileArchive(ScopedFd archive) : archive_(std::move(archive)) { Index(); }

FileArchive::~FileArchive() { munmap(const_cast<char*>(mapped_.data()), mapped_.size()); }

ScopedFd FileArchive::Inherited(const std::string& key) {
  const std::string link = TextAt(TryParseJson(EnvironmentVariable(kArchivesVariable)), key);
  // The shell of a held run outlives the command, whose process id is then free for others.
  std::error_code gone;
  const bool is_ours = fs::read_symlink(link, gone).native().starts_with("/memfd:cleave-");
  return ScopedFd(is_ours ? open(link.c_str(), O_RDONLY | O_CLOEXEC) : -1);
}

void FileArchive::Share(const std::string& key) const {
  Json links = TryParseJson(EnvironmentVariable(kArchivesVariable));
  if (!links.is_object()) links = Json::object();
  links[key] = Format("/proc/{}/fd/{}", getpid(), archive_.get());
  setenv(kArchivesVariable, DumpJson(links).c_str(), 1);
}

void FileArchive::AddHead(const std::string& name, File::Kind kind, const fs::path& like,
                          const std::string& hash, size_t size) {
  struct stat file = {};
  if (stat(like.c_str(), &file) != 0) file.st_mode = kind == File::kPlain ? 0644 : 0755;
  const ArchiveHeader header = {kind,
                                file.st_mode & 01777,
                                file.st_uid,
                                file.st_gid,
                                NanosecondsOfStamp(file.st_mtim),
                                NanosecondsOfStamp(file.st_ctim),
                                name.size(),
                                hash.size(),
                                size};
  const std::string head(reinterpret_cast<const char*>(&header), sizeof header);
  SeekEndOf(archive_);
  WriteAllBytes(archive_.get(), head + name + hash, kArchiving);
}

void FileArchive::Add(const std::string& name, File::Kind kind, const fs::path& like,
                      std::string_view content) {
  AddHead(name, kind, like, kind == File::kCode ? Sha256OfText(content) : "", content.size());
  WriteAllBytes(archive_.get(), content, kArchiving);
}

void FileArchive::AddCopy(const std::string& name, const fs::path& source, bool is_code) {
  const fs::file_status status = symlink_status(source);
  if (is_directory(status)) return Add(name, File::kFolder, source);
  if (is_symlink(status)) return Add(name, File::kLink, {}, read_symlink(source).native());
  if (!is_regular_file(status)) return;
  if (is_code) return Add(name, File::kCode, source, ContentOfFile(source));
  const ScopedFd in(Checked(open(source.c_str(), O_RDONLY | O_CLOEXEC), source));
  const off_t size = SeekEndOf(in);
  AddHead(name, File::kPlain, source, "", size);
  CopySparsely({in.get()}, {archive_.get(), SeekEndOf(archive_)}, size, kArchiving);
}

void FileArchive::Index() {
  munmap(const_cast<char*>(mapped_.data()), mapped_.size());
  mapped_ = {};
  files_.clear();
  const size_t size = SeekEndOf(archive_);
  if (size == 0) return;
  const void* const bytes = mmap(nullptr, size, PROT_READ, MAP_SHARED, archive_.get(), 0);
  if (bytes == MAP_FAILED) ThrowErrno(kArchiving);
  mapped_ = {static_cast<const char*>(bytes), size};
  for (std::string_view rest = mapped_; rest.size() >= sizeof(ArchiveHeader);) {
    ArchiveHeader header = {};
    std::memcpy(&header, rest.data(), sizeof header);
    const std::string_view name = rest.substr(sizeof header, header.name);
    rest = rest.substr(sizeof header + header.name);
    files_[name] = {header.kind,
                    header.mode,
                    header.owner,
                    header.group,
                    header.modified,
                    header.changed,
                    rest.substr(0, header.hash),
                    rest.substr(header.hash, header.content)};
    rest = rest.substr(header.hash + header.content);
  }
}

const FileArchive::File* FileArchive::Copy(const fs::path& name) const {
  const auto found = files_.find(name.native());
  const bool copied = found != files_.end() &&
                      (found->second.kind == File::kCode || found->second.kind == File::kPlain);
  return copied ? &found->second : nullptr;
}

void FileArchive::WriteContent(const File& file, const std::string& path) const {
  // The search for a hole may pass through the whole archive.
  constexpr size_t kLargestWithoutHoles = 1 << 20;
  const ScopedFd out(Checked(creat(path.c_str(), S_IRWXU), path));
  if (file.content.size() <= kLargestWithoutHoles)
    return WriteAllBytes(out.get(), file.content, path);
  CopySparsely({archive_.get(), file.content.data() - mapped_.data()}, {out.get()},
               std::ssize(file.content), path);
}

void FileArchive::Unpack(const fs::path& root, const std::string& part) const {
  const std::string start = part + "/";
  for (auto at = files_.lower_bound(start); at != files_.end(); ++at) {
    const auto& [name, file] = *at;
    if (!name.starts_with(start)) break;
    if (file.IsOnlyWatched()) continue;
    const std::string copy = root.native() + std::string(name.substr(part.size()));
    unlink(copy.c_str());  // A link there might lead to a file of the user's.
    if (file.kind == File::kLink) {
      fs::create_symlink(file.content, copy);
      continue;
    }
    if (file.kind == File::kFolder) {
      mkdir(copy.c_str(), S_IRWXU);
    } else {
      WriteContent(file, copy);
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
