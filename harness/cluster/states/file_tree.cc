// See file_tree.h.
#include "harness/cluster/states/file_tree.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <sys/xattr.h>

#include <chrono>
#include <set>

#include "harness/base/scoped_fd.h"

namespace cleave {
namespace {

constexpr int64_t kNanosecondsOfSecond = 1'000'000'000;

uint64_t HashOfText(const std::string& text) { return std::hash<std::string>()(text); }

class TreeReader {
 public:
  explicit TreeReader(uint64_t most) : most_(most) {}

  FileTree Read(const std::string& path, const FileTree& like) {
    const auto node = std::make_shared<TreeNode>();
    node->attributes = FileAttributes::Of(path);
    struct stat status = {};
    Checked(lstat(path.c_str(), &status), path);
    node->modified = status.st_mtim.tv_sec * kNanosecondsOfSecond + status.st_mtim.tv_nsec;
    if (node->IsFolder()) {
      for (const auto& entry : std::filesystem::directory_iterator(path)) {
        const std::string name = entry.path().filename();
        node->Put(name, Read(entry.path(), like ? like->Find(name) : nullptr));
      }
      node->Share();
    } else if (S_ISREG(node->attributes.mode)) {
      ReadFile(path, status, like ? like->bytes : FileBytes(), node.get());
    }
    return node;
  }

 private:
  void ReadFile(const std::string& path, const struct stat& status, const FileBytes& like,
                TreeNode* node) {
    const ScopedFd file(Checked(open(path.c_str(), O_RDONLY | O_NOFOLLOW | O_CLOEXEC), path));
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
  void Lay(const std::string& path, const TreeNode* present, const TreeNode* wanted) {
    if (present != nullptr && wanted != nullptr && present->attributes == wanted->attributes) {
      const bool links = present->HasLinks() || wanted->HasLinks();
      const bool equal = !links && present->Hash() == wanted->Hash();
      if (equal && present->HashOfTimes() == wanted->HashOfTimes()) return;
      if (wanted->IsFolder()) Fill(path, *present, *wanted);
      if (!wanted->IsFolder() && !links && !equal) {
        Write(path, O_WRONLY, present->bytes, wanted->bytes);
      }
      if (wanted->IsFolder() || !links) return SetTime(path, *wanted);
    }
    if (present != nullptr) std::filesystem::remove_all(path);
    if (wanted != nullptr) Make(path, *wanted);
  }

 private:
  static void SetTime(const std::string& path, const TreeNode& node) {
    const auto seconds =
        std::chrono::floor<std::chrono::seconds>(std::chrono::nanoseconds(node.modified)).count();
    const timespec time = {seconds, node.modified - seconds * kNanosecondsOfSecond};
    const timespec times[] = {time, time};
    Checked(utimensat(AT_FDCWD, path.c_str(), times, AT_SYMLINK_NOFOLLOW), path);
  }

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
      Checked(symlink(attributes.target.c_str(), path.c_str()), path);
      return SetTime(path, node);
    } else {
      Checked(mknod(path.c_str(), attributes.mode, 0), path);
    }
    for (const auto& [name, value] : attributes.extended) {
      Checked(lsetxattr(path.c_str(), name.c_str(), value.data(), value.size(), 0), path);
    }
    Checked(chmod(path.c_str(), attributes.mode & ALLPERMS), path);
    SetTime(path, node);
  }

  void Fill(const std::string& path, const TreeNode& present, const TreeNode& wanted) {
    const std::string folder = path + "/";
    for (const std::string& name : wanted.NamesUnlike(present)) {
      Lay(folder + name, present.Find(name).get(), wanted.Find(name).get());
    }
  }

  void Write(const std::string& path, int flags, const FileBytes& present,
             const FileBytes& wanted) {
    constexpr size_t kMostBytesAtOnce = 1 << 16;
    const ScopedFd file(Checked(open(path.c_str(), flags | O_NOFOLLOW | O_CLOEXEC, 0600), path));
    off_t end = 0;
    const auto flush = [&] {
      if (run_.empty()) return;
      const ssize_t size = std::ssize(run_);
      if (Checked(pwrite(file.get(), run_.data(), size, end - size), path) != size) {
        ThrowErrno(path, ENOSPC);
      }
      run_.clear();
    };
    wanted.EachPageUnlike(present, [&](off_t offset, std::string_view bytes) {
      if (offset != end || run_.size() >= kMostBytesAtOnce) flush();
      run_ += bytes;
      end = offset + std::ssize(bytes);
    });
    flush();
    if (std::max(end, present.size()) != wanted.size()) {
      Checked(ftruncate(file.get(), wanted.size()), path);
    }
  }

  std::string run_;                         // of adjacent pages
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
    sum_of_times_ += sign * MixedHash(HashOfText(name), entry->HashOfTimes());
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

void LayTree(const std::filesystem::path& path, const FileTree& present, const FileTree& wanted) {
  TreeWriter().Lay(path, present.get(), wanted.get());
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
