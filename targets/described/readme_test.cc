// Checks that the guide names every field, placeholder and error code.
#include <gtest/gtest.h>

#include <string>

#include "harness/base/readme_text_test.h"
#include "targets/described/description.h"
#include "targets/described/errors.h"
#include "workloads/types/data_types.h"

namespace cleave {
namespace {

std::string UserGuide() {
  return TextBeside(__FILE__, "../../docs/target-files.md") +
         TextBeside(__FILE__, "../../docs/reference/clients.md");
}

TEST(UserReadme, SaysForEveryErrorCodeWhetherItIsDefinite) {
  const std::string guide = UserGuide();
  for (const UserError& error : UserErrors()) {
    const size_t row = guide.find("\n| `" + std::string(error.code) + "`");
    ASSERT_NE(row, std::string::npos) << error.code;
    const size_t column = guide.find('|', row + 3);
    EXPECT_EQ(guide.substr(column, 6), error.definite ? "| yes " : "| no |") << error.code;
  }
}

TEST(UserReadme, NamesEveryFieldPlaceholderAndFunction) {
  const std::string guide = UserGuide();
  for (const std::string& field : UserDescriptionFields()) {
    EXPECT_NE(guide.find("\n| `" + field + "` |"), std::string::npos) << field;
  }
  for (const std::string& name : UserPlaceholders()) {
    EXPECT_NE(guide.find("`{" + name + "}`"), std::string::npos) << name;
  }
  for (const std::string& interface : UserInterfaces()) {
    EXPECT_NE(guide.find("\n| `" + interface + "` | `"), std::string::npos) << interface;
    for (const std::string& f : UserFunctions(interface)) {
      EXPECT_NE(guide.find("| `" + f + "` | "), std::string::npos) << f;
    }
  }
}

}  // namespace
}  // namespace cleave
