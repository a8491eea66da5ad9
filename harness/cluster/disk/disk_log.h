// What programs did to a disk, call by call, and what each call made durable. The disk's own rules
// decide the latter, so a reader of the log needs no rule about syncs.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "harness/cluster/disk/byte_range.h"

namespace cleave {

/// A place in DiskLog::files.
using FileId = uint32_t;
inline constexpr FileId kRootFolder = 0, kNoFile = UINT32_MAX;

struct FileAttributes {
  mode_t mode = 0;                                   // with the type
  std::string target = {};                           // of a symbolic link
  std::map<std::string, std::string> extended = {};  // those of the class "user."

  /// Does not follow a symbolic link. Throws std::system_error.
  static FileAttributes Of(const std::string& path);
  bool operator==(const FileAttributes& other) const = default;
};

struct NameInFolder {
  FileId folder = kNoFile;
  std::string name = {};
  auto operator<=>(const NameInFolder& other) const = default;
};

struct LoggedFile {
  NameInFolder origin;        // where it was when the log began; no folder if it was made later
  FileAttributes attributes;  // of one that was made later
};

struct CallEffect {
  enum Kind : uint8_t {
    kSaved,        // the pages of `range` are durable, and so is `size`
    kSavedByExt4,  // the same, but not in strict mode
    kFailed,       // the dirty pages of `range` are clean, and were not written
    kReverted,     // programs now read `bytes` at the begin of `range`
    kCommitted,    // the name of `call` is durable, but not in strict mode
    kSettled,      // it is durable
  };
  Kind kind;
  FileId file = kNoFile;
  ByteRange range = {};
  off_t size = 0;
  size_t call = 0;
  std::string bytes = {};
};

struct LoggedCall {
  enum Kind : uint8_t {
    kCreate,
    kLink,
    kRemove,
    kRename,
    kExchange,
    kWrite,
    kResize,
    kEvict,  // the pages of a failed sync leave the cache, and the file gets the size `offset`
    kAttributes,
    kSync,
    kSyncAll,
    kFailedSync,
    kLine,  // of the program's output
  };
  Kind kind;
  FileId file = kNoFile;
  FileId other = kNoFile;  // that had the new name
  NameInFolder from = {}, to = {};
  std::string path = {}, new_path = {};  // at that time, for people
  off_t offset = 0;                      // of a write; or the new size
  std::string bytes = {};                // that were written or printed
  bool mapped = false;                   // the kernel has written a page of a mapping
  FileAttributes attributes = {};
  std::vector<CallEffect> effects = {};

  bool ChangesNames() const { return kind <= kExchange; }
  bool ChangesData() const { return kind <= kResize; }
};

struct DiskLog {
  std::vector<LoggedFile> files = {{}};  // the first is the root
  std::vector<LoggedCall> calls = {};
};

}  // namespace cleave
