// A file that cannot be replaced stays as it was.
#include "harness/base/write_file.h"

#include <gtest/gtest.h>
#include <signal.h>
#include <sys/resource.h>

#include <fstream>
#include <iterator>
#include <system_error>

#include "harness/base/temporary_directory_test.h"

namespace cleave {
namespace {

TEST(ReplaceFile, AFullDiskLeavesTheOldFileAndNothingElse) {
  const TemporaryDirectory directory;
  const std::filesystem::path file = directory.Write("report.html", "old");
  rlimit before{};
  getrlimit(RLIMIT_FSIZE, &before);
  rlimit small = before;
  small.rlim_cur = 4096;
  const auto handler = signal(SIGXFSZ, SIG_IGN);
  setrlimit(RLIMIT_FSIZE, &small);
  EXPECT_THROW(ReplaceFile(file, std::string(100'000, 'x')), std::system_error);
  EXPECT_THROW(ReplaceFile(directory / "new.html", std::string(100'000, 'x')), std::system_error);
  setrlimit(RLIMIT_FSIZE, &before);
  signal(SIGXFSZ, handler);
  std::ifstream in(file);
  EXPECT_EQ(std::string(std::istreambuf_iterator<char>(in), {}), "old");
  for (const auto& entry : std::filesystem::directory_iterator(directory.path())) {
    EXPECT_EQ(entry.path(), file);
  }
}

}  // namespace
}  // namespace cleave
