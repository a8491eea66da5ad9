// The example in the README equals example_test.cc, and the README names every protocol.
#include <gtest/gtest.h>

#include "harness/base/readme_text_test.h"
#include "targets/embedded/protocols.h"

namespace cleave::embedded {
namespace {

TEST(EmbeddedReadme, ShowsTheExampleAsItIs) {
  ExpectReadmeShows(__FILE__, TextBeside(__FILE__, "example_test.cc"));
}

TEST(EmbeddedReadme, NamesEveryProtocol) {
  for (const ProtocolInfo& protocol : Protocols()) {
    const std::string row = "| [`" + protocol.name + "`](../" + protocol.name + "/README.md) |";
    EXPECT_NE(TextBeside(__FILE__, "README.md").find(row), std::string::npos) << protocol.name;
  }
}

}  // namespace
}  // namespace cleave::embedded
