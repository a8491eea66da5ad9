// A file or folder of a node's disk, as the file system below stores it.
#pragma once

#include <fcntl.h>
#include <sys/stat.h>

#include <cstdint>
#include <string>

#include "harness/base/scoped_fd.h"

namespace cleave {

/// Its descriptors still lead to it when it is renamed or removed.
class Inode {
 public:
  Inode(ScopedFd place, ino_t number) : place_(std::move(place)), number_(number) {}

  int place() const { return place_.get(); }  // opened with O_PATH
  ino_t number() const { return number_; }
  /// For system calls that take no descriptor with O_PATH.
  std::string path() const { return "/proc/self/fd/" + std::to_string(place_.get()); }

  /// A descriptor that reads, and writes if the file allows it. It is opened on first use.
  int Contents() {
    if (contents_.get() >= 0) return contents_.get();
    const int writable = open(path().c_str(), O_RDWR | O_CLOEXEC);
    contents_ = ScopedFd(writable >= 0 ? writable
                                       : Checked(open(path().c_str(), O_RDONLY | O_CLOEXEC), ""));
    return contents_.get();
  }
  void CloseContents() { contents_.Close(); }

  struct stat Attributes() const {
    struct stat attributes = {};
    Checked(fstatat(place(), "", &attributes, AT_EMPTY_PATH), "");
    attributes.st_nlink -= removed_names;
    return attributes;
  }

  uint64_t lookups = 0;       // the kernel's references
  int opened = 0;             // by programs
  nlink_t removed_names = 0;  // that Unsynced keeps, because a power loss would bring them back

 private:
  ScopedFd place_, contents_;
  ino_t number_;
};

}  // namespace cleave
