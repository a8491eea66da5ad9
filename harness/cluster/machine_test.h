// For tests: what this machine lacks, or "". A test skips only for these reasons. None of them runs
// the code of clusters or faults, so a defect there fails its tests.
#pragma once

#include <fcntl.h>

#include <cstdlib>
#include <string>

#include "harness/base/scoped_fd.h"
#include "harness/cluster/probe/probe.h"

namespace cleave {

/// `as` begins the command line, to ask for another user.
inline std::string WhyNoNamespaces(const std::string& as = "") {
  const std::string command = as + "unshare --map-root-user --net --pid --fork --mount-proc true";
  return std::system(command.c_str()) == 0 ? "" : "this machine forbids: " + command;
}

inline std::string WhyNoFuse() {
  const ScopedFd fuse(open("/dev/fuse", O_RDWR | O_CLOEXEC));
  return fuse.get() >= 0 ? "" : "this user cannot open /dev/fuse";
}

inline std::string WhyNoClocks() {
#ifdef __x86_64__
  for (const char* mechanism : {"ptrace", "seccomp user notification"}) {
    if (!Probe(mechanism).works) return std::string("this machine lacks ") + mechanism;
  }
  return "";
#else
  return "this machine is not an x86-64 one";
#endif
}

}  // namespace cleave
