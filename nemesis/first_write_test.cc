// The first fault waits for data that it can damage.
#include "nemesis/first_write.h"

#include <gtest/gtest.h>

#include "harness/run/generator.h"

namespace cleave {
namespace {

bool MayBeginAfter(FirstWrite& first, const std::string& f, EventType end, int64_t second = 0,
                   const std::string& node = "n1") {
  Event event;
  event.node = node;
  event.time = second * kSecond;
  event.f = f;
  first.Take(event);
  event.type = end;
  first.Take(event);
  return first.FaultsMayBegin();
}

TEST(FirstWrite, OnlyAnAcknowledgedWriteLetsFaultsBegin) {
  FirstWrite first(20 * kSecond);
  EXPECT_FALSE(MayBeginAfter(first, "write", EventType::kFail));
  EXPECT_FALSE(MayBeginAfter(first, "write", EventType::kInfo));
  for (int i = 0; i < 100; ++i) EXPECT_FALSE(MayBeginAfter(first, "read", EventType::kOk));
  EXPECT_TRUE(MayBeginAfter(first, "write", EventType::kOk));
}

TEST(FirstWrite, FaultsWaitUntilEveryNodeHasBeenAsked) {
  FirstWrite first(20 * kSecond, 2);
  for (int i = 0; i < 5; ++i) EXPECT_FALSE(MayBeginAfter(first, "write", EventType::kOk, 0, "n1"));
  for (int i = 0; i < 3; ++i) {
    EXPECT_EQ(MayBeginAfter(first, "write", EventType::kFail, 0, "n2"), i == 2);
  }
}

TEST(FirstWrite, ARunWithoutOneDoesNotWaitForEver) {
  FirstWrite refused(20 * kSecond), reader(20 * kSecond);
  EXPECT_FALSE(MayBeginAfter(refused, "write", EventType::kFail, 1));
  EXPECT_TRUE(MayBeginAfter(refused, "write", EventType::kFail, 21));
  for (int i = 0; i < 100; ++i) MayBeginAfter(reader, "read", EventType::kOk);
  EXPECT_TRUE(reader.FaultsMayBegin());
}

}  // namespace
}  // namespace cleave
