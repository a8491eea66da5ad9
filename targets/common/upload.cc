// See upload.h. Small files share a message, and large ones take several.
#include "targets/common/upload.h"

#include <fstream>

#include "harness/base/base64.h"
#include "harness/base/format.h"

namespace cleave {
namespace {

namespace fs = std::filesystem;

constexpr size_t kUploadPiece = 262'144;
constexpr uintmax_t kMostUploadedMegabytes = 500;

bool StaysOnController(const fs::path& path) {
  std::error_code ignored;
  const bool run = fs::exists(path / "test.json", ignored) && fs::exists(path / "nodes", ignored);
  return run || path.filename().string().starts_with('.');
}

/// Folders come before their entries. A link to a file counts as that file.
std::vector<fs::path> EntriesToUpload(const fs::path& top) {
  std::vector<fs::path> entries = {top};
  if (!fs::is_directory(top)) return entries;
  uintmax_t bytes = 0;
  for (fs::recursive_directory_iterator it(top), end; it != end; ++it) {
    if (StaysOnController(*it)) {
      it.disable_recursion_pending();
      continue;
    }
    if (it->is_regular_file()) bytes += it->file_size();
    if (it->is_regular_file() || it->is_directory()) entries.push_back(*it);
    if (bytes <= kMostUploadedMegabytes * 1'000'000) continue;
    throw std::runtime_error(
        Format("{} has more than {} MB, too much to copy to every node: move the target file and "
               "the files that its commands need into a folder of their own",
               top.string(), kMostUploadedMegabytes));
  }
  return entries;
}

class UploadMessages {
 public:
  explicit UploadMessages(Node& node) : node_(node) {}

  asio::awaitable<void> AddFile(fs::path file, Json piece) {
    std::ifstream in(file, std::ios::binary);
    piece["mode"] = static_cast<int>(fs::status(file).permissions() & fs::perms::all);
    std::string bytes(kUploadPiece, '\0');
    for (size_t offset = 0; !in.eof(); offset += kUploadPiece) {
      in.read(bytes.data(), kUploadPiece);
      if (!in && !in.eof()) throw std::runtime_error(Format("cannot read {}", file.string()));
      const auto size = static_cast<size_t>(in.gcount());
      piece["offset"] = offset;
      piece["bytes"] = Base64Encode(std::string_view(bytes).substr(0, size));
      co_await Add(piece, size);
    }
  }

  asio::awaitable<void> Add(Json piece, size_t size) {
    size_ += size + piece["path"].get<std::string>().size();
    pieces_.push_back(std::move(piece));
    if (size_ >= kUploadPiece) co_await Send();
  }

  asio::awaitable<Json> Send() {
    size_ = 0;
    return node_.Perform({{"do", "unpack"}, {"pieces", std::exchange(pieces_, Json::array())}});
  }

 private:
  Node& node_;
  Json pieces_ = Json::array();
  size_t size_ = 0;
};

}  // namespace

bool TakesUploads(const Node& node) {
  const NodeSite site = node.site();
  return site.remote && !site.scratch.empty();
}

fs::path UploadedPath(const Node& node, const fs::path& path) {
  if (!TakesUploads(node)) return path;
  return node.site().scratch / "uploads" / fs::absolute(path).lexically_normal().relative_path();
}

asio::awaitable<void> Upload(Node& node, fs::path path) {
  if (!TakesUploads(node)) co_return;
  UploadMessages messages(node);
  const std::vector<fs::path> entries = EntriesToUpload(path);
  for (const fs::path& entry : entries) {
    Json piece = {{"path", UploadedPath(node, entry).string()}};
    if (fs::is_regular_file(entry)) {
      co_await messages.AddFile(entry, piece);
      continue;
    }
    if (entry != path && fs::is_symlink(entry)) piece["link"] = fs::read_symlink(entry).string();
    co_await messages.Add(piece, 0);
  }
  co_await messages.Send();
}

}  // namespace cleave
