// The kinds of lines as the usual loggers write them.
#include "harness/run/faults/line_kind.h"

#include <gtest/gtest.h>

#include "harness/base/random.h"

namespace cleave {
namespace {

TEST(LineKind, IsTheBeginningOfTheMessage) {
  const std::pair<const char*, const char*> cases[] = {
      {"2026-01-02T10:00:01.123Z [INFO]  raft: entering follower state: follower=\"Node\" leader=",
       "raft: entering follower state"},
      {R"({"level":"info","ts":"2026-01-02T10:00:01Z","msg":"8e9e05 became leader at term 2"})",
       "became leader at term"},
      {R"(time=10:00:01 level=INFO msg="sent a snapshot" to=alpha)", "sent a snapshot"},
      {"7:M 31 Dec 2026 10:00:01.123 * Replica 10.0.0.2:6379 asks for synchronization",
       "Replica # asks for synchronization"},
      {"2026-01-02 10:00:01.123 UTC [17] LOG:  checkpoint starting: wal",
       "checkpoint starting: wal"},
      {"2026-01-02 10:00:01,123 [myid:1] - INFO [Peer[myid=1](secure=no):Leader@12] - LEADING",
       "LEADING"},
      {"2026-01-02 10:00:01.123456 I | etcdserver: saved snapshot at index 7",
       "etcdserver: saved snapshot at index"},
      {"the lease ends at 10:00:01", "the lease ends at"},
      {"Dec 31, 2026 1:02:03 PM Store put", "Store put"},
      {"[compacting]", "compacting"},
      {"a b c d e f g h i j k", "a b c d e f g h i j"},
      {"10:00:01 17 ... n1", ""},
      {"", ""}};
  for (const auto& [line, kind] : cases) EXPECT_EQ(KindOfLine(line), kind) << line;
}

TEST(LineKind, APartNamesWholeWordsInARow) {
  constexpr char kLine[] = "10:00:01 raft: n2 became leader at term=3";
  for (const char* part : {"became leader", "raft n7 became", "leader at term 9"}) {
    EXPECT_TRUE(LineHas(kLine, part)) << part;
  }
  for (const char* part : {"became lead", "raft leader", "n2", ""}) {
    EXPECT_FALSE(LineHas(kLine, part)) << part;
  }
}

TEST(LineKind, AMessageInALaterLineIsFound) {
  EXPECT_EQ(MainLineOf("Dec 31, 2026 1:02:03 PM Store put\nINFO: stored\n"), "INFO: stored");
  EXPECT_EQ(MainLineOf("info: Store[0]\r\n      stored\r\n"), "      stored");
  EXPECT_EQ(MainLineOf("-----\nstored\n"), "stored");
  EXPECT_EQ(MainLineOf("INFO: one\nINFO: two\n"), "INFO: one");
  constexpr char kTrace[] = "10:00:01 cannot store\n\tat Store.put\n\tat Main.run\n";
  EXPECT_EQ(MainLineOf(kTrace), "10:00:01 cannot store");
  EXPECT_EQ(MainLineOf(kTrace, {"absent", "Main.run"}), "\tat Main.run");
  EXPECT_EQ(MainLineOf("\n17\n"), "");
}

TEST(LineKind, EveryLineHasItsOwnKind) {
  const std::vector<std::string> pieces = {"a", "word", "7",  " ",    " ",        "[",      "]",
                                           "=", ":",    "\"", "INFO", "10:00:01", "msg=\"", "\\"};
  Random random(1);
  for (int i = 0; i < 20'000; ++i) {
    std::string line;
    for (uint64_t n = random.Below(16); n > 0; --n) line += pieces[random.Below(pieces.size())];
    const std::string kind = KindOfLine(line);
    ASSERT_TRUE(kind.empty() || LineHas(line, kind)) << line << " has the kind " << kind;
  }
}

}  // namespace
}  // namespace cleave
