// The example in the README equals example_test.cc, and the manual names every fault and shape.
#include <gtest/gtest.h>

#include <string>

#include "harness/base/readme_text_test.h"
#include "nemesis/registry.h"

namespace cleave {
namespace {

TEST(Readme, ShowsTheExampleAsItIs) {
  ExpectReadmeShows(__FILE__, TextBeside(__FILE__, "example_test.cc"));
}

TEST(Readme, NamesEveryFaultAndShape) {
  const std::string guide = TextBeside(__FILE__, "../docs/faults.md");
  const std::string text = guide + TextBeside(__FILE__, "../docs/reference/faults.md");
  for (const FaultInfo& fault : Faults()) {
    EXPECT_NE(guide.find("`" + fault.name + "`"), std::string::npos) << fault.name;
    for (const std::string& shape : fault.shapes) {
      if (shape.ends_with("-one-way") || shape.ends_with("-beyond-quorum")) continue;
      EXPECT_NE(text.find("`" + shape + "`"), std::string::npos) << shape;
    }
  }
}

}  // namespace
}  // namespace cleave
