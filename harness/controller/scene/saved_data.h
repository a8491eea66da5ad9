// Copies of the data directories of a local run: saved/NAME/NODE/data, listed in saved/index.json.
//
// Invariant: all copies together stay within the run's limit, and leave RoomForEvidence's reserve
// of the disk free. A new copy displaces the oldest ones. A copy is listed only once it is whole.
#pragma once

#include <atomic>
#include <filesystem>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <string>

#include "harness/base/json.h"

namespace cleave {

/// Where the files of a data directory are.
struct DataSource {
  std::filesystem::path files;
  /// If a server still runs on a disk of its own: the mount, which may have newer mapped pages.
  std::filesystem::path mount = {};
  /// Set before the files change. The copy then fails.
  const std::atomic<bool>* abandoned = nullptr;
  /// Which files, and which folders without other files, are left out. May be null.
  std::shared_ptr<const std::function<bool(const std::filesystem::path&)>> planted = nullptr;
};

/// Copies a folder with its modes, owners, times, links and holes into a new or empty one, and
/// returns the bytes that this takes. Without `to`, it only returns the most that a copy would
/// take. Leaves out sockets and pipes. Throws std::system_error.
uint64_t CopyData(const DataSource& from, const std::filesystem::path& to = {});

class SavedData {
 public:
  SavedData(const std::filesystem::path& run, uint64_t limit)
      : folder_(run / "saved"), limit_(limit) {}

  /// Returns why the nodes' data could not be saved; "" if it was. Any thread may call it.
  std::string Save(const std::string& name, const std::map<std::string, DataSource>& nodes);

 private:
  void MakeRoom(uint64_t bytes);
  void WriteIndex() const;

  const std::filesystem::path folder_;
  const uint64_t limit_;
  std::mutex mutex_;
  Json copies_ = Json::array();  // the oldest first
};

}  // namespace cleave
