// Which responses belong to the operations that an anomaly cites.
#include "harness/verdict/judge_responses.h"

#include <gtest/gtest.h>

#include <sstream>

namespace cleave {
namespace {

TEST(KindsOfOperations, AnOperationGetsOnlyItsOwnResponses) {
  // An earlier operation, a burst, the operation's two requests, a burst, and two others.
  std::istringstream lines("700 0 3\n0 0 2\n990 0 4\n990 0 5\n0 0 7\n995 1 6\n1200 0 3\n");
  KindsOfOperations got = {{{"0", 1000}, {}}};
  ReadKindsOfOperations(lines, &got);
  EXPECT_EQ(got.begin()->second, (std::vector<size_t>{4, 5}));
}

}  // namespace
}  // namespace cleave
