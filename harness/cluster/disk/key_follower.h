// Looks for the keys that are written only once in all that a node writes, and records when each
// reaches a file, is synced, or is lost: see followed_keys.h. It knows no file format.
#pragma once

#include <fstream>
#include <map>
#include <set>
#include <string_view>
#include <vector>

#include "harness/cluster/disk/unsynced_file.h"
#include "harness/record/followed_keys.h"

namespace cleave {

struct KeyInBytes {
  int64_t number;
  std::string_view bytes;  // a part of those that were searched
};

/// As text, in hexadecimal and in base64.
std::vector<KeyInBytes> FindFollowedKeys(std::string_view bytes);

class KeyFollower {
 public:
  /// The file is made at the first key.
  explicit KeyFollower(std::filesystem::path record) : path_(std::move(record)) {}

  /// Call it once the file has the bytes.
  void Wrote(const InodePtr& file, off_t offset, std::string_view bytes);
  void Synced(const Inode& file, ByteRange range = {});
  /// Call it once the unsynced contents are gone, and while their files still exist.
  void LostPower();

 private:
  struct Place {
    std::weak_ptr<Inode> file;
    ino_t inode;
    off_t offset;
    std::string bytes, name;
    bool synced = false;
  };

  void Follow(const InodePtr& file, off_t offset, const KeyInBytes& key);
  void Record(KeyStep step, int64_t number, const std::string& file);

  std::filesystem::path path_;
  std::ofstream record_;
  std::map<int64_t, std::vector<Place>> places_;  // of each key, one in each file
  std::map<ino_t, std::set<int64_t>> unsynced_;   // for each file that has shown a key
  int64_t other_syncs_ = 0;
};

}  // namespace cleave
