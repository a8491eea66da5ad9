// See data_directory.h.
#include "targets/common/data_directory.h"

#include <fcntl.h>
#include <stdlib.h>  // mkdtemp
#include <unistd.h>

#include "targets/common/cache.h"
#include "targets/common/programs.h"

namespace cleave {
namespace {

namespace fs = std::filesystem;

/// Writes the copy to disk before it gets its final name. Otherwise a crash of the machine could
/// leave an incomplete copy under that name for good.
void Sync(const fs::path& directory) {
  const int fd = open(directory.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  if (fd < 0) return;
  syncfs(fd);
  close(fd);
}

/// When two processes do this at once, the second finds the name taken and deletes its own copy.
void KeepTemplate(const fs::path& data, const fs::path& kept) {
  std::error_code error;
  fs::create_directories(kept.parent_path(), error);
  std::string unique = kept.string() + ".XXXXXX";
  if (error || mkdtemp(unique.data()) == nullptr) return;
  fs::copy(data, unique, fs::copy_options::recursive, error);
  Sync(unique);
  if (!error) fs::rename(unique, kept, error);
  if (error) fs::remove_all(unique, error);
}

}  // namespace

asio::awaitable<void> MakeDataDirectory(Node& node, fs::path data, std::string name,
                                        Program install) {
  const fs::path kept = node.site().remote ? fs::path() : CachePath(name);
  std::error_code error;
  if (!kept.empty() && fs::exists(kept, error)) {
    fs::copy(kept, data, fs::copy_options::recursive);
  } else {
    co_await RunToEnd(node, install);
    if (!kept.empty()) KeepTemplate(data, kept);
  }
  node.SyncDisk();
}

}  // namespace cleave
