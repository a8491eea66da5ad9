// See file_tree.h.
#include "harness/cluster/states/file_tree.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <sys/uio.h>
#include <sys/xattr.h>

#include <set>

#include "harness/base/scoped_fd.h"

namespace cleave {
namespace {

uint64_t HashOfText(const std::string& text) { return std::hash<std::string>()(text); }

class TreeReader {
 public:
  explicit TreeReader(uint64_t most) : most_(most) {}

  FileTree Read(const std::string& path, const FileTree& like) {
    const auto node = std::make_shared<TreeNode>();
    node->attributes = FileAttributes::Of(path);
    if (node->IsFolder()) {
      for (const auto& entry : std::filesystem::directory_iterator(path)) {
        const std::string name = entry.path().filename();
        node->Put(name, Read(entry.path(), like ? like->Find(name) : nullptr));
      }
      node->Share();
    } else if (S_ISREG(node->attributes.mode)) {
      ReadFile(path, like ? like->bytes : FileBytes(), node.get());
    }
    return node;
  }

 private:
  void ReadFile(const std::string& path, const FileBytes& like, TreeNode* node) {
    const ScopedFd file(Checked(open(path.c_str(), O_RDONLY | O_NOFOLLOW | O_CLOEXEC), path));
    struct stat status = {};
    Checked(fstat(file.get(), &status), path);
    if (status.st_nlink > 1) node->link_group = status.st_ino;
    for (off_t at = 0; (at = lseek(file.get(), at, SEEK_DATA)) >= 0;) {
      const ssize_t size = Checked(pread(file.get(), block_.data(), block_.size(), at), path);
      if (size == 0) break;
      for (off_t page = at; page % kDiskPage == 0 && page + kDiskPage <= at + size;
           page += kDiskPage) {
        node->bytes.SetPage(page, like.PageAt(page));
      }
      node->bytes.Write(at, {block_.data(), static_cast<size_t>(size)});
      at += size;
      if (weight_ + node->Weight() > most_) throw std::length_error(path);
    }
    node->bytes.Resize(status.st_size);
    weight_ += node->Weight();
  }

  const uint64_t most_;
  uint64_t weight_ = 0;
  std::string block_ = std::string(size_t{1} << 17, '\0');
};

class TreeWriter {
 public:
  explicit TreeWriter(timespec modified) : times_{modified, modified} {}

  void Lay(const std::string& path, const TreeNode* present, const TreeNode* wanted) {
    if (present != nullptr && wanted != nullptr && present->attributes == wanted->attributes) {
      const bool links = present->HasLinks() || wanted->HasLinks();
      if (!links && present->Hash() == wanted->Hash()) return;
      if (wanted->IsFolder()) return Fill(path, *present, *wanted);
      if (!links) return Write(path, O_WRONLY, present->bytes, wanted->bytes);
    }
    if (present != nullptr) std::filesystem::remove_all(path);
    if (wanted != nullptr) Make(path, *wanted);
  }

 private:
  void Make(const std::string& path, const TreeNode& node) {
    const FileAttributes& attributes = node.attributes;
    if (node.link_group != 0) {
      const auto [first, is_first] = linked_.try_emplace(node.link_group, path);
      if (!is_first) return void(Checked(link(first->second.c_str(), path.c_str()), path));
    }
    if (node.IsFolder()) {
      Checked(mkdir(path.c_str(), 0700), path);
      Fill(path, {}, node);
    } else if (S_ISREG(attributes.mode)) {
      Write(path, O_WRONLY | O_CREAT | O_EXCL, {}, node.bytes);
    } else if (S_ISLNK(attributes.mode)) {
      return void(Checked(symlink(attributes.target.c_str(), path.c_str()), path));
    } else {
      Checked(mknod(path.c_str(), attributes.mode, 0), path);
    }
    for (const auto& [name, value] : attributes.extended) {
      Checked(lsetxattr(path.c_str(), name.c_str(), value.data(), value.size(), 0), path);
    }
    Checked(chmod(path.c_str(), attributes.mode & ALLPERMS), path);
  }

  void Fill(const std::string& path, const TreeNode& present, const TreeNode& wanted) {
    const std::string folder = path + "/";
    for (const std::string& name : wanted.NamesUnlike(present)) {
      Lay(folder + name, present.Find(name).get(), wanted.Find(name).get());
    }
  }

  void Write(const std::string& path, int flags, const FileBytes& present,
             const FileBytes& wanted) {
    constexpr size_t kMostPagesAtOnce = 256;
    const ScopedFd file(Checked(open(path.c_str(), flags | O_NOFOLLOW | O_CLOEXEC, 0600), path));
    std::vector<iovec> pages;
    ByteRange range = {0, 0};
    const auto flush = [&] {
      if (pages.empty()) return;
      const ssize_t done =
          Checked(pwritev(file.get(), pages.data(), std::ssize(pages), range.begin), path);
      if (done != range.end - range.begin) ThrowErrno(path, ENOSPC);
      pages.clear();
    };
    wanted.EachPageUnlike(present, [&](off_t offset, std::string_view bytes) {
      if (offset != range.end || pages.size() == kMostPagesAtOnce) flush();
      range = {pages.empty() ? offset : range.begin, offset + std::ssize(bytes)};
      pages.push_back({const_cast<char*>(bytes.data()), bytes.size()});
    });
    flush();
    if (std::max(range.end, present.size()) != wanted.size()) {
      Checked(ftruncate(file.get(), wanted.size()), path);
    }
    Checked(futimens(file.get(), times_), path);
  }

  const timespec times_[2];
  std::map<uint64_t, std::string> linked_;  // the first name of each group
};

}  // namespace

bool TreeNode::IsFolder() const { return S_ISDIR(attributes.mode); }

uint64_t TreeNode::Hash() const {
  uint64_t hash = MixedHash(bytes.Hash() + sum_, attributes.mode);
  if (!attributes.target.empty()) hash = MixedHash(hash, HashOfText(attributes.target));
  for (const auto& [name, value] : attributes.extended) {
    hash = MixedHash(hash, MixedHash(HashOfText(name), HashOfText(value)));
  }
  return hash;
}

uint64_t TreeNode::Weight() const {
  constexpr uint64_t kPagesOfName = 4;
  return weight_ + (kPagesOfName + bytes.pages()) * kDiskPage;
}

FileTree TreeNode::Find(const std::string& name) const {
  for (const Entries* entries : {&changed_, shared_.get()}) {
    if (entries == nullptr) break;
    if (const auto found = entries->find(name); found != entries->end()) return found->second;
  }
  return nullptr;
}

void TreeNode::Put(const std::string& name, FileTree node) {
  const FileTree old = Find(name);
  if (old == node) return;
  const auto count = [&](const FileTree& entry, int64_t sign) {
    if (!entry) return;
    sum_ += sign * MixedHash(HashOfText(name), entry->Hash());
    weight_ += sign * entry->Weight();
    linked_ += entry->HasLinks() ? sign : 0;
  };
  count(old, -1);
  count(node, 1);
  changed_[name] = std::move(node);
}

TreeNode::Entries TreeNode::All() const {
  Entries all = changed_;
  if (shared_) all.insert(shared_->begin(), shared_->end());
  std::erase_if(all, [](const auto& entry) { return !entry.second; });
  return all;
}

void TreeNode::Share() {
  shared_ = std::make_shared<const Entries>(All());
  changed_.clear();
}

std::vector<std::string> TreeNode::NamesUnlike(const TreeNode& other) const {
  std::set<std::string> names;
  const bool all = shared_ != other.shared_ || HasLinks() || other.HasLinks();
  for (const TreeNode* folder : {this, &other}) {
    for (const auto& [name, node] : folder->changed_) names.insert(name);
    if (!all || !folder->shared_) continue;
    for (const auto& [name, node] : *folder->shared_) names.insert(name);
  }
  return {names.begin(), names.end()};
}

FileTree ReadTree(const std::filesystem::path& path, uint64_t most, const FileTree& like) {
  return TreeReader(most).Read(path, like);
}

void LayTree(const std::filesystem::path& path, const FileTree& present, const FileTree& wanted,
             timespec modified) {
  TreeWriter(modified).Lay(path, present.get(), wanted.get());
}

std::string FirstDifference(const FileTree& one, const FileTree& other, const std::string& path) {
  if (!one || !other) return one == other ? "" : path;
  if (one->Hash() == other->Hash()) return "";
  for (const std::string& name : one->NamesUnlike(*other)) {
    const std::string inner = (std::filesystem::path(path) / name).lexically_normal();
    const std::string found = FirstDifference(one->Find(name), other->Find(name), inner);
    if (!found.empty()) return found;
  }
  return path;
}

}  // namespace cleave
