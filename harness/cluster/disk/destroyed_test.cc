// A disk says what a power loss or a trouble has destroyed.
#include "harness/cluster/disk/disk_test_fixture.h"

namespace cleave {
namespace {

/// The entries as lines of JSON, without their times.
std::string Timeless(Json entries) {
  std::string lines;
  for (Json& entry : entries) {
    for (const char* time : {"written-ms-ago", "ms-ago", "first-ms"}) entry.erase(time);
    lines += nlohmann::json(entry).dump() + "\n";
  }
  return lines;
}

TEST_F(DiskTest, APowerLossNamesTheRangesOfAFileThatItAlsoBringsBack) {
  Write("log", 0, std::string(10'000, 'a'), fsync);
  Write("log", 4000, std::string(200, 'b'));
  Write("log", 10'000, "end");
  std::filesystem::remove(At("log"));
  const Json destroyed = LosePower().destroyed;
  EXPECT_EQ(Timeless(destroyed["files"]),
            R"({"bytes":203,"file":"log","ranges":[[4000,4200],[10000,10003]],)"
            R"("size-after":10000,"size-before":10003})"
            "\n");
  EXPECT_EQ(Timeless(destroyed["names"]), "{\"file\":\"log\",\"undone\":\"remove\"}\n");
}

TEST_F(DiskTest, APowerLossNamesWhatItUndoes) {
  std::filesystem::create_directory(At("wal"));
  disk_->Sync();
  Write("wal/new", 0, "");
  std::filesystem::rename(At("wal/new"), At("head"));
  EXPECT_EQ(Timeless(LosePower().destroyed["names"]),
            R"({"file":"wal/new","to":"head","undone":"rename"}
{"file":"wal/new","undone":"create"}
)");
}

TEST_F(DiskTest, ATroubleNamesTheCallsThatItStruck) {
  const ScopedFd file(open(At("log").c_str(), O_WRONLY | O_CREAT, 0600));
  disk_->failures().Begin({.kind = DiskTrouble::kErrors});
  for (const off_t offset : {0, 8192}) EXPECT_EQ(pwrite(file.get(), "x", 1, offset), -1);
  EXPECT_EQ(mkdir(At("wal").c_str(), 0700), -1);
  EXPECT_EQ(Timeless(disk_->failures().StruckCalls(DiskTrouble::kErrors)),
            R"({"call":"write","count":2,"file":"log","offsets":[0,8192]}
{"call":"create","count":1,"file":"wal"}
)");
}

}  // namespace
}  // namespace cleave
