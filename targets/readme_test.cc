// Checks that the README shows the compiled example, and that the READMEs name all targets, options
// and bugs.
#include <gtest/gtest.h>

#include <filesystem>
#include <string>

#include "harness/base/readme_text_test.h"
#include "targets/registry.h"

namespace cleave {
namespace {

TEST(TargetsReadme, ShowsTheExampleAsItIs) {
  ExpectReadmeShows(__FILE__, TextBeside(__FILE__, "example_test.cc"));
}

/// The reference of stores, and the pages of the targets' folders.
std::string AllPages() {
  std::string text = TextBeside(__FILE__, "../docs/reference/stores.md") +
                     TextBeside(__FILE__, "../docs/reference/s3.md") +
                     TextBeside(__FILE__, "../docs/reference/migration-files.md");
  const auto folder = std::filesystem::path(__FILE__).parent_path();
  for (const auto& entry : std::filesystem::directory_iterator(folder)) {
    if (!entry.is_directory()) continue;
    for (const auto& page : std::filesystem::directory_iterator(entry)) {
      if (page.path().extension() == ".md")
        text += TextBeside(__FILE__, std::filesystem::relative(page, folder));
    }
  }
  return text;
}

bool HasWord(const std::string& text, const std::string& word) {
  return text.find("`" + word + "`") != std::string::npos;
}

TEST(TargetsReadme, NamesEveryTarget) {
  const std::string text = TextBeside(__FILE__, "../docs/reference/stores.md");
  for (const TargetInfo& target : Targets()) EXPECT_TRUE(HasWord(text, target.name)) << target.name;
}

TEST(TargetsReadme, ThePagesNameEveryFlagAndBug) {
  const std::string text = AllPages();
  for (const TargetInfo& target : Targets()) {
    for (const TargetFlag& flag : target.flags) {
      const std::string option = IsSetting(target, flag.name) ? "--set " : "--";
      // A migration's page shows each value of a setting in its table.
      const bool with_value = text.find(flag.name + "=") != std::string::npos;
      EXPECT_TRUE(HasWord(text, option + flag.name) || with_value) << flag.name;
    }
    for (const TargetBug& bug : target.bugs) EXPECT_TRUE(HasWord(text, bug.name)) << bug.name;
  }
}

}  // namespace
}  // namespace cleave
