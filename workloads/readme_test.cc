// The example in the README equals example_test.cc, and the manual names every workload.
#include <gtest/gtest.h>

#include <string>

#include "harness/base/readme_text_test.h"
#include "workloads/registry.h"

namespace cleave {
namespace {

TEST(Readme, ShowsTheExampleAsItIs) {
  ExpectReadmeShows(__FILE__, TextBeside(__FILE__, "example_test.cc"));
}

TEST(Readme, NamesEveryWorkload) {
  const std::string text = TextBeside(__FILE__, "../docs/workloads.md");
  for (const WorkloadInfo& workload : Workloads()) {
    EXPECT_NE(text.find("`" + workload.name + "`"), std::string::npos) << workload.name;
  }
}

}  // namespace
}  // namespace cleave
