// Follows the paths at which programs write their assertions.
//
// Old SDKs truncate the file at each start, and then write from its beginning. Go's gives up if it
// cannot truncate, so a named pipe will not do. Instead, each process gets a file of its own: a
// lease (see fcntl(2)) holds its `open` until a thread has put a new file at the path.
//
// Processes that open the path in the same instant share a file, as all do where the file system
// has no leases. Such a file is read again whenever its beginning has changed.
#pragma once

#include <chrono>
#include <filesystem>
#include <functional>
#include <list>
#include <mutex>
#include <thread>
#include <vector>

#include "harness/base/scoped_fd.h"
#include "harness/controller/own_command/sdk_lines.h"

namespace cleave {

class AssertionFiles {
 public:
  /// Makes the folders with their files, or throws. Another thread calls `at_news` when TakeNews
  /// has something.
  AssertionFiles(const std::vector<std::filesystem::path>& folders, std::function<void()> at_news);
  /// Removes the folders.
  ~AssertionFiles();

  /// Reads all that was written in this folder. Its writers must be gone.
  void CatchUp(size_t folder);
  /// See KnownAssertions.
  void ForgetHeld(size_t folder);
  /// What is new in each folder.
  std::vector<SdkNews> TakeNews();

 private:
  struct File {
    ScopedFd fd;
    bool leased = false;
    std::chrono::steady_clock::time_point replaced = {};
    std::string head = {};  // its first bytes, as they were read
    uint64_t read = 0, freed = 0;
    SdkLines lines = {};
  };
  struct Place {
    std::filesystem::path path;
    std::list<File> files = {};  // The last one is at the path.
    SdkNews news = {};
  };

  static void PutNewFile(Place* place);
  static void ReplaceIfOpened(Place* place);
  /// Reads one block, and returns whether it was a full one.
  static bool Read(File* file, SdkNews* news);
  /// Returns how soon the place needs another look.
  static std::chrono::milliseconds Look(Place* place);
  void Follow(const std::stop_token& stop);

  const std::function<void()> at_news_;
  std::mutex mutex_;
  std::vector<Place> places_;
  bool announced_ = false;
  std::jthread thread_;
};

}  // namespace cleave
