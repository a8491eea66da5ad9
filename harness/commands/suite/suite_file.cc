// Reads a suite file. Unknown keys are errors, because a misspelt one would go unnoticed.
#include <set>

#include "harness/base/duration.h"
#include "harness/base/format.h"
#include "harness/base/suggest.h"
#include "harness/base/user_json.h"
#include "harness/commands/suite/suite.h"
#include "harness/commands/suite/suite_values.h"
#include "reports/html.h"

namespace cleave {
namespace {

namespace fs = std::filesystem;

constexpr size_t kMostTests = 100'000, kMostRuns = 1'000'000;

void ReadSeeds(const Json& seeds, SuiteTest* test) {
  test->seeds.clear();
  if (const uint64_t count = WholeNumber(seeds).value_or(0); count >= 1 && count <= kMostRuns) {
    test->fresh_seeds = count;
    return;
  }
  std::set<uint64_t> seen;
  for (const Json& seed : seeds) {
    if (WholeNumber(seed) && seen.insert(seed.get<uint64_t>()).second)
      test->seeds.push_back(seed.get<uint64_t>());
  }
  if (!seeds.is_array() || seeds.empty() || seen.size() != seeds.size()) {
    throw UsageError(Format("\"seeds\" must be a number from 1 to {}, or a list of different seeds",
                            Grouped(kMostRuns)));
  }
}

/// The keys that the suite sets for all rows, and a row for itself.
void ReadDefaults(const Json& json, SuiteTest* test) {
  if (json.contains("seeds")) ReadSeeds(json.at("seeds"), test);
  if (json.contains("timeout")) {
    const Json& timeout = json.at("timeout");
    test->timeout =
        static_cast<double>(ParseDuration(timeout.is_number() ? DumpJson(timeout)
                                                              : JsonReader(json).Text("timeout"))) /
        1e9;
    if (test->timeout == 0) throw UsageError("\"timeout\" must be more than 0");
  }
  if (json.contains("also")) test->expectation.also = JsonReader(json).Texts("also");
  if (!json.contains("at_least")) return;
  const Json& share = json.at("at_least");
  if (!share.is_number() || share < 0 || share > 1)
    throw UsageError("\"at_least\" must be a share from 0 to 1");
  test->expectation.at_least = share.get<double>();
}

void ReadExplore(const Json& row, SuiteTest* test) {
  if (!row.contains("explore")) return;
  if (row.contains("seeds")) throw UsageError(R"(a row with "explore" chooses its "seeds" itself)");
  const Json& budget = row.at("explore");
  if (budget.is_number() || budget.is_string()) {
    const std::string text =
        budget.is_number() ? DumpJson(budget) : JsonReader(row).Text("explore");
    test->explore = static_cast<double>(ParseDuration(text)) / 1e9;
  }
  if (test->explore == 0) throw UsageError(R"("explore" must be a budget such as "10m")");
  test->seeds.clear();
  test->fresh_seeds = 1;
  if (!row.contains("at_least")) test->expectation.at_least = 0;
}

void ReadExpectation(const Json& row, Expectation* expectation) {
  const std::string word = TextAt(row, "expect");
  if (word != "valid") expectation->expect = JsonReader(row).Texts("expect");
  if (word == "invalid") expectation->expect = {"*"};
  for (const std::string key : {"also", "never", "versions", "at_least", "hunt", "compare"}) {
    if (row.contains(key) && expectation->expect.empty())
      throw UsageError(Format("\"{}\" needs an anomaly in \"expect\"", key));
  }
  expectation->never = JsonReader(row).Texts("never");
  expectation->hunt = JsonReader(row).Flag("hunt");
  for (const std::string key : {"at_least", "explore"}) {
    if (expectation->hunt && row.contains(key))
      throw UsageError(Format("a \"hunt\" ends at its first hit, so it cannot have \"{}\"", key));
  }
  expectation->versions = VersionsOfRow(row);
}

SuiteTest WithOption(SuiteTest test, const std::string& option, const Json& value) {
  if (value.is_structured() || value.is_null()) {
    throw UsageError(
        Format("the values of \"{}\" must be strings, numbers, true or false", option));
  }
  const std::string text = value.is_string() ? value.get<std::string>() : DumpJson(value);
  test.name += Format("/{}={}", option, text);
  if (value != false) test.written.push_back("--" + option);
  if (!value.is_boolean()) test.written.push_back(text);
  return test;
}

std::vector<SuiteTest> ExpandMatrix(const SuiteTest& row, const Json& matrix) {
  if (!matrix.is_object() && !matrix.is_null())
    throw UsageError(R"("matrix" must be like {"nodes": [3, 5]})");
  std::vector<SuiteTest> tests = {row};
  for (const auto& axis : matrix.items()) {
    const Json& values = axis.value();
    if (!values.is_array() || values.empty())
      throw UsageError(Format("\"{}\" of the matrix must be a list of values", axis.key()));
    if (tests.size() * values.size() > kMostTests)
      throw UsageError(Format("the matrix has more than {} tests", Grouped(kMostTests)));
    const std::string option = axis.key().substr(axis.key().starts_with("--") ? 2 : 0);
    std::vector<SuiteTest> more;
    for (const SuiteTest& test : tests) {
      for (const Json& value : values) more.push_back(WithOption(test, option, value));
    }
    tests = std::move(more);
  }
  return tests;
}

void ReadKnown(const Json& json, std::vector<SuiteTest>* tests) {
  if (!json.contains("known")) return;
  const Json& list = json.at("known");
  for (const Json& known : list.is_array() ? list : Json::array({list})) {
    const JsonReader in(known, "known");
    in.RequireKeys({"anomaly", "ticket", "test"}, {"anomaly", "ticket"});
    const KnownFailure failure{in.Texts("anomaly"), in.Text("ticket")};
    const std::string pattern = in.Text("test");
    bool used = false;
    for (SuiteTest& test : *tests) {
      if (!pattern.empty() && !NamesTest(pattern, test.name)) continue;
      test.expectation.known.push_back(failure);
      used = true;
    }
    if (!used)
      throw UsageError(Format("a known failure names '{}', but there is no such test", pattern));
  }
}

std::vector<Dismissal> ReadDismissed(const Json& list) {
  std::vector<Dismissal> entries;
  if (list.is_null()) return entries;
  for (const Json& entry : list.is_array() ? list : Json::array({list})) {
    const JsonReader in(entry, "dismissed");
    in.RequireKeys({"test", "finding", "reason"}, {"test", "finding", "reason"});
    entries.push_back({in.Text("test"), in.Text("finding"), in.Text("reason")});
  }
  return entries;
}

std::vector<SuiteTest> ReadRow(const Json& row, SuiteTest test) {
  const JsonReader in(row);
  in.RequireKeys(
      {"name", "args", "matrix", "seeds", "timeout", "expect", "also", "never", "at_least",
       "versions", "known", "control", "compare", "about", "explore", "hunt"},
      {"name", "args"});
  test.name = in.Text("name");
  test.written = SuiteWords(in, "args");
  ReadDefaults(row, &test);
  ReadExplore(row, &test);
  ReadExpectation(row, &test.expectation);
  test.about = At(row, "about");
  std::vector<SuiteTest> tests = ExpandMatrix(test, At(row, "matrix"));
  for (const std::string key : {"control", "compare"}) {
    if (!row.contains(key)) continue;
    SuiteTest control = test;
    control.control_of = test.name;
    control.name += "/" + key;
    control.written = SuiteWords(in, key);
    control.expectation = {};
    if (test.expectation.hunt) {
      control.fresh_seeds = 1;
      if (!control.seeds.empty()) control.seeds.resize(1);
    }
    if (key == "compare") control.expectation.allow = test.expectation.expect;
    for (SuiteTest& one : ExpandMatrix(control, At(row, "matrix"))) tests.push_back(std::move(one));
  }
  ReadKnown(row, &tests);
  return tests;
}

void ReadRows(const Json& rows, const SuiteTest& defaults, Suite* suite) {
  if (!rows.is_array() || rows.empty())
    throw UsageError("\"tests\" must be a list of one test or more");
  std::set<std::string> names;
  size_t runs = 0;
  for (size_t i = 0; i < rows.size(); ++i) {
    try {
      for (SuiteTest& test : ReadRow(rows[i], defaults)) {
        if (!names.insert(test.name).second)
          throw UsageError("its name, or a value of its matrix, is used twice");
        runs += test.seeds.empty() ? test.fresh_seeds : test.seeds.size();
        suite->tests.push_back(std::move(test));
      }
    } catch (const UsageError& error) {
      throw UsageError(
          Format("row {} ({}): {}", i + 1, TextAt(rows[i], "name", "no name"), error.what()));
    }
    if (runs > kMostRuns)
      throw UsageError(Format("the suite has more than {} runs", Grouped(kMostRuns)));
  }
}

}  // namespace

Suite ReadSuite(const fs::path& file) {
  try {
    const Json json = ReadUserJson(file);
    if (json.contains("version") && json.at("version") != 1)
      throw UsageError("this Cleave reads only suites of \"version\" 1");
    const JsonReader in(json);
    if (json.contains("client") && !json.contains("tests"))
      in.Fail("this is a target file: run it with `cleave test`, or name it in a suite file");
    in.RequireKeys(
        {"tests", "version", "name", "seeds", "timeout", "at_least", "also", "known", "dismissed"},
        {"tests"});
    Suite suite;
    suite.name = in.Text("name", file.stem());
    SuiteTest defaults;
    defaults.beside = file.parent_path();
    ReadDefaults(json, &defaults);
    ReadRows(json.at("tests"), defaults, &suite);
    ReadKnown(json, &suite.tests);
    suite.dismissed = ReadDismissed(At(json, "dismissed"));
    return suite;
  } catch (const UsageError& error) {
    throw UsageError(Format("{}: {}", file.string(), error.what()));
  } catch (const std::runtime_error& unreadable) {
    throw UsageError(unreadable.what());
  }
}

}  // namespace cleave
