// For tests: what a README says.
#pragma once

#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <iterator>
#include <string>

namespace cleave {

/// The text of a file in the folder of the test whose __FILE__ this is.
inline std::string TextBeside(const std::string& test, const std::string& name) {
  const std::filesystem::path path = std::filesystem::path(test).parent_path() / name;
  std::ifstream in(path, std::ios::binary);
  EXPECT_TRUE(in) << path;
  return {std::istreambuf_iterator<char>(in), {}};
}

/// What stands between the first `begin` and the next `end`; "" if there is none.
inline std::string Between(const std::string& text, const std::string& begin,
                           const std::string& end) {
  size_t from = text.find(begin);
  if (from == std::string::npos) return "";
  from += begin.size();
  return text.substr(from, text.find(end, from) - from);
}

/// Checks that the README beside the test shows this code as it is.
inline void ExpectReadmeShows(const std::string& test, const std::string& code) {
  EXPECT_NE(TextBeside(test, "README.md").find("```cpp\n" + code + "```\n"), std::string::npos);
}

}  // namespace cleave
