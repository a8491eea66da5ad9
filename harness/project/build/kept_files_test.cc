// Tests the bounds of the copies that failed runs keep.
#include "harness/project/build/kept_files.h"

#include <fcntl.h>
#include <gtest/gtest.h>
#include <sys/stat.h>

#include <array>
#include <cstdlib>
#include <fstream>

#include "harness/project/build/file_hash.h"

namespace cleave {
namespace {

class KeptFiles : public testing::Test {
 protected:
  KeptFiles() {
    EXPECT_NE(mkdtemp(folder_.data()), nullptr);
    if (const char* cache = std::getenv("XDG_CACHE_HOME")) cache_ = cache;
    setenv("XDG_CACHE_HOME", folder_.c_str(), 1);
  }
  ~KeptFiles() override {
    setenv("XDG_CACHE_HOME", cache_.c_str(), 1);
    if (cache_.empty()) unsetenv("XDG_CACHE_HOME");
    std::filesystem::remove_all(folder_);
  }

  /// Scripts of 100 bytes, one for each letter.
  Json Scripts(const std::string& letters) const {
    Json files;
    for (const char letter : letters) {
      const std::string path = folder_ + "/" + letter + ".py";
      std::ofstream(path) << std::string(100, letter);
      files[path] = Sha256OfFile(path);
    }
    return files;
  }
  static std::filesystem::path CopyOf(char letter) {
    return KeptFile(Sha256OfText(std::string(100, letter)));
  }
  static std::string Kept() {
    std::string letters = "abcd";
    std::erase_if(letters, [](char letter) { return CopyOf(letter).empty(); });
    return letters;
  }

  std::string folder_ = testing::TempDir() + "kept-XXXXXX", cache_;
};

TEST_F(KeptFiles, ARunKeepsNoMoreThanItsShare) {
  KeepFiles(Scripts("abc"), {.of_run = 250});
  EXPECT_EQ(Kept(), "ab");
}

TEST_F(KeptFiles, TheCopyThatWasNeededLongestAgoMakesRoom) {
  KeepFiles(Scripts("abc"));
  const std::array<timespec, 2> long_ago = {};
  ASSERT_EQ(utimensat(AT_FDCWD, CopyOf('b').c_str(), long_ago.data(), 0), 0);
  KeepFiles(Scripts("d"), {.in_all = 350});
  EXPECT_EQ(Kept(), "acd");
}

TEST_F(KeptFiles, AFileThatHasChangedSinceTheRunIsNotKept) {
  const Json files = Scripts("ab");
  std::ofstream(folder_ + "/a.py") << "mended";
  KeepFiles(files);
  EXPECT_EQ(Kept(), "b");
}

}  // namespace
}  // namespace cleave
