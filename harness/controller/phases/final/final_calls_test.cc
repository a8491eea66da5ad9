// Tests which final reads the audit repeats on each replica.
#include "harness/controller/phases/final/final_calls.h"

#include <gtest/gtest.h>

#include "harness/run/memory_test.h"

namespace cleave {
namespace {

TEST(FinalCalls, AnAcknowledgedWriteThatTheLeaderLacksIsSoughtOnTheOthers) {
  const TemporaryDirectory folder;
  const MemoryNode n1("n1", folder), n2("n2", folder);
  FinalCalls notes;
  const auto call = [&](const char* f, const char* key, const Json& value, EventType end) {
    Event event;
    event.process = 0;
    event.node = "n1";
    event.f = f;
    event.key = key;
    event.value = value;
    for (const EventType type : {EventType::kInvoke, end}) {
      event.type = type;
      notes.Take(event, n1, value.is_null() ? RunPhase::kFinal : RunPhase::kMain);
    }
  };
  call("write", "k1200000001", 1, EventType::kOk);
  call("write", "k1200000002", 2, EventType::kInfo);
  call("read", "k1200000001", nullptr, EventType::kOk);
  call("read", "k1200000002", nullptr, EventType::kOk);
  ASSERT_EQ(notes.UnreadOn(n2).size(), 1U);
  EXPECT_EQ(DumpJson(notes.UnreadOn(n2)[0].key), R"("k1200000001")");
}

}  // namespace
}  // namespace cleave
