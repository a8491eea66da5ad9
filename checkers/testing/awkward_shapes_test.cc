// Every awkward shape gets the verdict that its store has earned.
#include "checkers/testing/awkward_shapes.h"

#include <gtest/gtest.h>

namespace cleave {
namespace {

TEST(AwkwardShapes, EachGetsItsVerdict) {
  for (const AwkwardShape& shape : AwkwardShapes()) {
    EXPECT_EQ(shape.Judge(shape.Make(1000)), shape.Expected()) << shape.Name();
  }
}

}  // namespace
}  // namespace cleave
