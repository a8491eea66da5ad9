// Tests that every anomaly which the sources can report has a row in harness/history/anomalies.cc.
// It reads the sources, so it also finds an anomaly that no other test provokes. Names that are
// computed are checked by ResultOf in checkers/testing/verdict_of.h.
#include <gtest/gtest.h>

#include <fstream>
#include <regex>
#include <set>
#include <sstream>
#include <string>

#include "harness/base/manual_pages_test.h"

namespace cleave {
namespace {

using AnomalyNames = std::set<std::string>;

std::string TextOfSource(const std::filesystem::path& file) {
  std::ostringstream text;
  text << std::ifstream(file).rdbuf();
  return text.str();
}

/// Adds the literals of the argument or the value that begins at `at`, if they can be names.
void AddLiteralsAt(const std::string& text, size_t at, AnomalyNames* names) {
  static const std::regex kName(R"re((\w[\w-]*?)(-realtime|-process)?)re");
  for (int depth = 0; at < text.size() && depth >= 0; ++at) {
    const char c = text[at];
    if (depth == 0 && (c == ',' || c == ';')) return;
    depth += (c == '(' || c == '{') - (c == ')' || c == '}');
    if (c != '"') continue;
    const size_t end = std::min(text.find('"', at + 1), text.size());
    const std::string literal = text.substr(at + 1, end - at - 1);
    std::smatch match;
    if (depth == 0 && std::regex_match(literal, match, kName)) names->insert(match[1]);
    at = end;
  }
}

AnomalyNames NamesReportedIn(const std::string& text) {
  AnomalyNames names;
  for (const std::string_view before :
       {"Report(", "FastViolation(", "CountMore(", "Found(", "Fail(", "Lacks(", "object_(", "Flaw{",
        "Anomaly{", "anomaly{", "anomaly = {", "anomalies.push_back(", "anomalies.emplace_back(",
        "anomalies = {{", ".name = ", "->name = ", "char* name = "}) {
    for (size_t at = text.find(before); at != std::string::npos; at = text.find(before, at + 1)) {
      AddLiteralsAt(text, text.find_first_not_of(" \n{", at + before.size()), &names);
    }
  }
  return names;
}

TEST(Tidy, EveryAnomalyHasItsRow) {
  const std::filesystem::path root = CLEAVE_SOURCE_DIR;
  const std::string table = TextOfSource(root / "harness/history/anomalies.cc");
  const auto has_row = [&table](const std::string& name) {
    const auto is_row = [&table](const std::string& row) {
      return table.contains("\n    {\"" + row + "\"");
    };
    return is_row(name) || is_row(name.substr(0, name.find('-')) + "-");
  };
  const std::regex reports(R"((checkers|harness/(verdict|controller/phases/audit))/.*\.(cc|h))");
  const std::regex other(R"(_test\.|_bench\.|/testing/|/fuzz/|/example_|/run_checks\.cc)");
  size_t found = 0;
  for (const std::filesystem::path& file : ProjectFiles(root)) {
    const std::string path = file.lexically_relative(root);
    if (!std::regex_match(path, reports) || std::regex_search(path, other)) continue;
    for (const std::string& name : NamesReportedIn(TextOfSource(file))) {
      ++found;
      EXPECT_TRUE(has_row(name)) << path << " reports " << name
                                 << ", which needs a row in harness/history/anomalies.cc";
    }
  }
  EXPECT_GT(found, 100U);
}

TEST(Tidy, TheSearchForAnomaliesKnowsTheWaysToReportOne) {
  EXPECT_EQ(NamesReportedIn(R"(findings.Report(low ? "a" : "b-c", key, {read}, "no");
                               anomaly.name = "G0-process";
                               result.anomalies.push_back({"d", "no"});)"),
            (AnomalyNames{"G0", "a", "b-c", "d"}));
}

}  // namespace
}  // namespace cleave
