// Tests in which forms a key is found, and which of its steps are recorded.
#include "harness/cluster/disk/key_follower.h"

#include <gtest/gtest.h>

#include "harness/base/base64.h"
#include "harness/base/temporary_directory_test.h"

namespace cleave {
namespace {

TEST(FollowedKeys, AreFoundAsTextInHexadecimalAndInBase64) {
  const std::string key = "k1200000042";
  std::vector<std::string> forms = {key, "put " + key + "500042", "6B31323030303030303432"};
  for (const std::string before : {"", "a", "ab", "abc"}) {
    for (const char* after : {"", "x", "xyz"}) forms.push_back(Base64Encode(before + key + after));
  }
  for (const std::string& form : forms) {
    const auto keys = FindFollowedKeys(form);
    ASSERT_EQ(keys.size(), 1U) << form;
    EXPECT_EQ(keys[0].number, 1'200'000'042) << form;
  }
  for (const char* other : {"", "k12000", "k120000004 2", "k1200100042", "azEy", "3132303030"}) {
    EXPECT_TRUE(FindFollowedKeys(other).empty()) << other;
  }
}

/// A follower on plain files.
struct FollowedFolder {
  InodePtr Append(const std::string& name, const std::string& bytes) {
    std::ofstream(root / name, std::ios::app) << bytes;
    InodePtr file = files.emplace_back(inodes.Find(inodes.root(), name));
    follower.Wrote(file, file->Attributes().st_size - std::ssize(bytes), bytes);
    return file;
  }
  /// "w:log s:log "
  std::string Steps() const {
    std::ifstream lines(beside / "keys");
    std::string steps;
    for (std::string time, step, number, file; lines >> time >> step >> number >> file;)
      steps.append(step).append(":").append(file).append(" ");
    return steps;
  }

  TemporaryDirectory root, beside;
  Inodes inodes{root, beside / "removed"};
  std::vector<InodePtr> files;
  KeyFollower follower{beside / "keys"};
};

TEST(FollowedKeys, AreFoundWhereverAWriteIsSplit) {
  const std::string key = "put k1200000042=1";
  for (const std::string& form : {key, Base64Encode(key), std::string("6B31323030303030303432")}) {
    for (size_t size = 1; size < form.size(); ++size) {
      FollowedFolder disk;
      for (size_t at = 0; at < form.size(); at += size) disk.Append("log", form.substr(at, size));
      disk.follower.Synced(*disk.files[0]);
      EXPECT_EQ(disk.Steps(), "w:log s:log ") << form << " in parts of " << size;
    }
  }
}

TEST(FollowedKeys, HaveTheirOwnStepsInEachFile) {
  FollowedFolder disk;
  disk.follower.Synced(*disk.Append("requests", "k1200000042"));
  disk.Append("journal", "k1200000042");
  disk.follower.Synced(*disk.Append("term", "7"));
  disk.root.Write("journal", "");
  disk.follower.LostPower();
  EXPECT_EQ(disk.Steps(), "w:requests s:requests w:journal o:term l:journal ");
}

}  // namespace
}  // namespace cleave
