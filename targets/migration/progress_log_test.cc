// Tests finding the progress that a step prints among everything else that it prints.
#include "targets/migration/progress_log.h"

#include <gtest/gtest.h>

#include <fstream>

#include "harness/base/temporary_directory_test.h"

namespace cleave {
namespace {

TEST(ProgressLogTest, OnlyJsonWithRowsIsProgress) {
  EXPECT_EQ(ProgressIn(R"({"rows": 5, "of": 9, "table": "x"})"), Json({{"rows", 5}, {"of", 9}}));
  for (const char* line : {"", "5 rows", "{", R"({"rows": "five"})", R"({"of": 9})"}) {
    EXPECT_EQ(ProgressIn(line), std::nullopt) << line;
  }
}

TEST(ProgressLogTest, AStepDoesNotSeeTheProgressOfTheStepBeforeItNorHalfALine) {
  const TemporaryDirectory directory;
  const std::string file = directory.Write("log", "{\"rows\": 1}\n");
  ProgressLog log(file);
  EXPECT_EQ(log.Newest(), std::nullopt);
  std::ofstream out(file, std::ios::app);
  out << "{\"rows\": 2}\nhello\n{\"rows\": 3}\n{\"rows\":" << std::flush;
  EXPECT_EQ(log.Newest(), Json({{"rows", 3}}));
  out << " 4}\n" << std::flush;
  EXPECT_EQ(log.Newest(), Json({{"rows", 4}}));
  EXPECT_EQ(log.Newest(), std::nullopt);
}

}  // namespace
}  // namespace cleave
