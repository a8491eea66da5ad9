// Makes net namespaces, and puts the calling thread into them.
#pragma once

#include <fcntl.h>
#include <sched.h>

#include "harness/base/check.h"
#include "harness/base/scoped_fd.h"

namespace cleave {

inline ScopedFd CurrentNetNamespace() {
  return ScopedFd(Checked(open("/proc/thread-self/ns/net", O_RDONLY | O_CLOEXEC), "net namespace"));
}

/// Puts the calling thread into another net namespace, and back.
class InNetNamespace {
 public:
  explicit InNetNamespace(int target) : before_(CurrentNetNamespace()) {
    Checked(setns(target, CLONE_NEWNET), "joining a net namespace");
  }
  ~InNetNamespace() { CHECK(setns(before_.get(), CLONE_NEWNET) == 0) << "left a net namespace"; }

 private:
  ScopedFd before_;
};

inline ScopedFd MakeNetNamespace() {
  const ScopedFd before = CurrentNetNamespace();
  Checked(unshare(CLONE_NEWNET), "making a node's net namespace");
  ScopedFd made = CurrentNetNamespace();
  CHECK(setns(before.get(), CLONE_NEWNET) == 0) << "left a net namespace";
  return made;
}

}  // namespace cleave
