// Tests the data directory: written data is found again, torn tails are cut off, and corruption is
// refused.
#include "targets/embedded/server/storage.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fstream>

#include "harness/base/temporary_directory_test.h"

namespace cleave::embedded {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

class NodeStorage : public testing::Test {
 protected:
  static Write Add(std::vector<std::string> records) {
    Write write;
    write.records = std::move(records);
    return write;
  }
  static Write Replace(std::vector<std::string> records) {
    Write write = Add(std::move(records));
    write.replace = true;
    return write;
  }
  void Store(const std::vector<Write>& writes) {
    Storage storage(directory_);
    storage.Load();
    for (const Write& write : writes) storage.Write(write);
  }
  std::vector<std::string> Read() { return Storage(directory_).Load(); }
  std::string Refusal() {
    try {
      Read();
    } catch (const StorageError& error) {
      return error.what();
    }
    return "";
  }
  std::string Bytes() {
    std::ifstream in(directory_ / "log", std::ios::binary);
    std::ostringstream out;
    out << in.rdbuf();
    return out.str();
  }
  void SetBytes(const std::string& bytes) { directory_.Write("log", bytes); }

  TemporaryDirectory directory_;
};

TEST_F(NodeStorage, FreshDirectoryIsEmpty) { EXPECT_THAT(Read(), IsEmpty()); }

TEST_F(NodeStorage, WrittenRecordsAreFoundAgainInTheirOrder) {
  Store({Add({"a", ""}), Add({"b"})});
  Store({Add({"c"})});
  EXPECT_THAT(Read(), ElementsAre("a", "", "b", "c"));
}

TEST_F(NodeStorage, ReplacedRecordsAreGone) {
  Store({Add({"a"}), Replace({"b", "c"}), Add({"d"})});
  EXPECT_THAT(Read(), ElementsAre("b", "c", "d"));
}

TEST_F(NodeStorage, TornTailIsCutAtEveryLength) {
  Store({Add({"a"})});
  const size_t whole = Bytes().size();
  Store({Add({"b", "c"})});
  const std::string bytes = Bytes();
  for (size_t n = whole; n < bytes.size(); ++n) {
    SetBytes(bytes.substr(0, n));
    EXPECT_THAT(Read(), ElementsAre("a"));
    EXPECT_EQ(Bytes().size(), whole);
  }
}

TEST_F(NodeStorage, WritingContinuesAfterATornTail) {
  Store({Add({"a"})});
  SetBytes(Bytes() + "torn");
  Store({Add({"b"})});
  EXPECT_THAT(Read(), ElementsAre("a", "b"));
}

TEST_F(NodeStorage, ZerosAtTheEndAreATornTail) {
  Store({Add({"a"})});
  SetBytes(Bytes() + std::string(4096, '\0'));
  EXPECT_THAT(Read(), ElementsAre("a"));
}

TEST_F(NodeStorage, DamageBeforeAGoodWriteIsRefused) {
  Store({Add({"a"})});
  const size_t first = Bytes().size();
  Store({Add({"b"})});
  std::string bytes = Bytes();
  bytes[first - 1] ^= 1;
  SetBytes(bytes);
  EXPECT_THAT(Refusal(), HasSubstr("fails its checksum and a good one follows"));
}

TEST_F(NodeStorage, DamageOfWhatReplacedTheRecordsIsNotATornTail) {
  Store({Replace({"a"})});
  const std::string whole = Bytes();
  std::string bytes = whole;
  bytes.back() ^= 1;
  SetBytes(bytes);
  EXPECT_THAT(Refusal(), HasSubstr("fails its checksum, and it was complete once"));
  SetBytes(whole.substr(0, whole.size() - 3));
  EXPECT_THAT(Refusal(), HasSubstr("it was complete once"));
}

TEST_F(NodeStorage, ForeignLogIsRefused) {
  for (const char* bytes : {"", "something else", "cleave-node 1\n"}) {
    SetBytes(bytes);
    EXPECT_THAT(Refusal(), HasSubstr("is not a log of this program")) << bytes;
  }
}

TEST_F(NodeStorage, DirectoryIsUsedByOneProcessAtATime) {
  Storage first(directory_);
  EXPECT_THROW(Storage second(directory_), StorageError);
}

TEST_F(NodeStorage, AFileInsteadOfTheDirectoryIsRefused) {
  directory_.Write("file", "");
  EXPECT_THROW(Storage(directory_ / "file"), StorageError);
}

}  // namespace
}  // namespace cleave::embedded
