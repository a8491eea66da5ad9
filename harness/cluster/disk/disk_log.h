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
  /// Each time of its last modification, in nanoseconds, after the number of calls that gave it.
  std::vector<std::pair<size_t, int64_t>> times = {};
};

struct CallEffect {
  enum Kind : uint8_t {
    kSaved,      // the pages of `range` are durable, and so is `size`
    kFailed,     // the dirty pages of `range` are clean, and were not written
    kReverted,   // programs now read `bytes` at the begin of `range`
    kCommitted,  // ext4's journal has all names, truncations and holes before `call`
    kSettled,    // the name of `call` is durable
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
    kRefused,  // with `error`; `bytes` has the verb, and a write has `offset` and `length`
    kLine,     // of the program's output
    kRestart,  // the program was killed, and its life `offset` begins; 0: the check does
  };
  Kind kind;
  FileId file = kNoFile;
  FileId other = kNoFile;  // that had the new name
  NameInFolder from = {}, to = {};
  std::string path = {}, new_path = {};  // at that time, for people
  off_t offset = 0;                      // of a write; or the new size
  off_t length = 0;                      // of a write
  std::string bytes = {};                // that were written or printed
  bool mapped = false;                   // the kernel has written a page of a mapping
  bool hole = false;                     // the write stands for a hole that was punched
  int error = 0;
  uint32_t number = 0;  // among the file's writes, or among its syncs: see DiskFault
  FileAttributes attributes = {};
  std::vector<size_t> needs = {};  // the older names without which this one cannot reach the disk
  std::vector<CallEffect> effects = {};

  bool ChangesNames() const { return kind <= kExchange; }
  bool ChangesData() const { return kind <= kResize; }
  bool Failed() const { return kind == kFailedSync || kind == kRefused; }
};

struct DiskLog {
  std::vector<LoggedFile> files = {{}};  // the first is the root
  std::vector<LoggedCall> calls = {};
  bool piped = false;  // the standard output of a process that wrote was a pipe or a socket
};

/// Leaves out the calls on files that never got from this folder, or from nowhere, into the root.
void DropUnseenFiles(FileId temporary, DiskLog* log);

}  // namespace cleave
