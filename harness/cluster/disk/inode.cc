// See inode.h.
#include "harness/cluster/disk/inode.h"

#include <stdio.h>

#include "harness/base/format.h"
#include "harness/run/nodes/private_files.h"

namespace cleave {

static constexpr size_t kMostDescriptors = 128;

Inode::~Inode() {
  if (discarded_) remove(path().c_str());
  CloseContents();
  all_.known_.erase(number_);
}

std::string Inode::ShownPath() const {
  if (folder_) return Format("{}/{}", folder_->ShownPath(), name_);
  return this == all_.root_.get() ? all_.root_path_.string() : name_;
}

std::string Inode::NameOnDisk(const std::string& name) const {
  return all_.layers ? all_.layers->name(StoredName(name)) : StoredName(name);
}

DiskRecorder* Inode::recorder() const { return all_.recorder; }

bool Inode::IsWork() const {
  constexpr int kDepth = 3;  // work/NUMBER/work
  if (!all_.layers) return false;
  const Inode* above = this;
  for (int i = 0; i < kDepth && above != nullptr; ++i, above = above->folder()) {
    if (above->folder_ == all_.root_) return above->name_ == kWorkLayer;
  }
  return false;
}

bool Inode::IsWhiteout() const { return all_.layers && S_ISCHR(Attributes().st_mode); }

std::string Inode::StoredName(const std::string& name) const {
  if (folder_) return folder_->StoredName(name.empty() ? name_ : Format("{}/{}", name_, name));
  return Removed() ? "(a removed file)" : name.empty() ? "." : name;
}

bool Inode::Removed() const { return folder_ ? folder_->Removed() : this != all_.root_.get(); }

int Inode::Contents() {
  auto& descriptors = all_.descriptors_;
  const auto found = descriptors.find(number_);
  if (found != descriptors.end()) return found->second.get();
  if (descriptors.size() >= kMostDescriptors) descriptors.clear();
  int file = open(path().c_str(), O_RDWR | O_NOFOLLOW | O_CLOEXEC);
  if (file < 0) file = Checked(open(path().c_str(), O_RDONLY | O_NOFOLLOW | O_CLOEXEC), "");
  descriptors.emplace(number_, file);
  return file;
}

void Inode::CloseContents() { all_.descriptors_.erase(number_); }

struct stat Inode::Attributes() const {
  struct stat attributes = {};
  const auto file = all_.descriptors_.find(number_);
  Checked(file != all_.descriptors_.end() ? fstat(file->second.get(), &attributes)
                                          : lstat(path().c_str(), &attributes),
          "");
  attributes.st_nlink -= removed_names;
  if (S_ISDIR(attributes.st_mode) && removed_names > 0) attributes.st_nlink = 0;
  return attributes;
}

void Inode::Discard(const std::string& name) {
  if (folder_ == all_.removed_ && name_ == name) {
    discarded_ = true;
    return;
  }
  remove(all_.removed_->PathOf(name).c_str());
  --removed_names;
}

void Inode::ReachBy(InodePtr folder, std::string name) {
  folder_ = std::move(folder);
  const std::string before = std::exchange(name_, std::move(name));
  if (std::exchange(discarded_, false)) Discard(before);
}

Inodes::Inodes(const std::filesystem::path& root, std::filesystem::path removed)
    : root_path_(root),
      removed_path_(std::move(removed)),
      below_(Checked(open(root.c_str(), O_PATH | O_DIRECTORY | O_CLOEXEC), root)),
      root_(std::make_shared<Inode>(*this, 0)),
      removed_(std::make_shared<Inode>(*this, 0)) {
  std::filesystem::create_directories(removed_path_);
  root_->name_ = Format("/proc/thread-self/fd/{}/.", below_.get());
  removed_->name_ = std::filesystem::absolute(removed_path_);
}

Inodes::~Inodes() {
  std::error_code ignored;
  std::filesystem::remove_all(removed_path_, ignored);
}

InodePtr Inodes::Lookup(const InodePtr& folder, const std::string& name) {
  struct stat attributes = {};
  if (lstat(folder->PathOf(name).c_str(), &attributes) < 0) {
    if (errno == ENOENT) return nullptr;
    ThrowErrno(name);
  }
  InodePtr inode = known_[attributes.st_ino].lock();
  if (!inode) known_[attributes.st_ino] = inode = std::make_shared<Inode>(*this, attributes.st_ino);
  inode->ReachBy(folder, name);
  return inode;
}

InodePtr Inodes::Find(const InodePtr& folder, const std::string& name) {
  InodePtr inode = Lookup(folder, name);
  if (!inode) ThrowErrno(name, ENOENT);
  return inode;
}

void Inodes::Move(const InodePtr& from, const std::string& old_name, const InodePtr& to,
                  const std::string& new_name, unsigned flags) {
  const InodePtr moved = Find(from, old_name);
  const InodePtr other = flags & RENAME_EXCHANGE ? Find(to, new_name) : nullptr;
  Checked(renameat2(AT_FDCWD, from->PathOf(old_name).c_str(), AT_FDCWD,
                    to->PathOf(new_name).c_str(), flags),
          old_name);
  moved->ReachBy(to, new_name);
  if (other) other->ReachBy(from, old_name);
  if (to == removed_) ++moved->removed_names;
  if (from == removed_) --moved->removed_names;
}

}  // namespace cleave
