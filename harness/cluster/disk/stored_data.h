// Tells whether a disk holds data of the store. A server that keeps its data elsewhere still
// writes some files at each start, such as its pid file and the counters of its runtime. So the
// disk learns what the first start writes, and counts only the changes that go beyond that.
//
// An access log grows with the requests too. A store may encode its values in any way, so the disk
// goes by how a file is used: a log is only appended to, and its server neither syncs nor reads it.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <map>
#include <set>
#include <string>

namespace cleave {

class StoredData {
 public:
  /// The store is ready, and the clients come next. Only the first call after a start counts.
  void Prepared();
  void ServerStarts();
  enum class Change : uint8_t { kMade, kAppended, kOverwritten };
  /// A program has made or written this file. `thread` is 0 if the kernel wrote a mapping back.
  void Changed(const std::string& file, Change change, pid_t thread);
  /// A program has synced this file, or has come to read it.
  void ReliedOn(const std::string& file);

  /// True as long as nothing is known of a start.
  bool any() const { return !prepared_ || found_; }
  bool certain() const { return found_; }

 private:
  using Changes = std::map<std::string, uint64_t>;  // by the file's name without its digits

  Changes of_first_start_, since_start_;
  Changes made_;                             // since the start, beyond those of the first one
  std::set<std::string> grown_, relied_on_;  // named like Changes
  std::set<std::string> of_processes_;
  bool started_ = false, prepared_ = false, found_ = false;
};

}  // namespace cleave
