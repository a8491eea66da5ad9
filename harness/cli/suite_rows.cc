// See suite_rows.h.
#include "harness/cli/suite_rows.h"

#include "harness/base/consent.h"
#include "harness/base/suggest.h"
#include "harness/cli/explore_rows.h"
#include "harness/cli/test_arguments.h"
#include "harness/controller/run_plan.h"
#include "harness/run/secrets.h"
#include "harness/run/test_record.h"

namespace cleave {
namespace {

void RefuseExtraWords(const CLI::App& app) {
  if (app.remaining().empty()) return;
  const std::string word = app.remaining()[0].substr(0, app.remaining()[0].find('='));
  if (!word.starts_with("-")) throw UsageError("unexpected argument '" + word + "'");
  std::vector<std::string> names;
  for (const CLI::Option* option : app.get_options()) names.push_back(option->get_name());
  const std::string message = UnknownWord("option", word, names);
  throw UsageError(message.substr(0, message.find('\n')));
}

void SetTimes(const TestOptions& options, SuiteTest* test) {
  constexpr double kToStartAndJudge = 600, kWithoutTimeLimit = 6 * 3600;
  constexpr double kLongestTrial = 900;
  const double limit = std::max(static_cast<double>(options.time_limit) / 1e9,
                                test->explore > 0 ? kLongestTrial : 0);
  const double paced = options.rate > 0 ? static_cast<double>(options.ops) / options.rate : 0;
  test->estimate =
      1 + (limit > 0 && options.ops > 0 ? std::min(limit, paced) : std::max(limit, paced));
  if (test->timeout == 0) {
    test->timeout = (limit > 0 ? 2 * limit : 2 * paced + kWithoutTimeLimit) +
                    static_cast<double>(options.recovery_time) / 1e9 + kToStartAndJudge;
  }
  test->estimate = std::min(test->estimate, test->timeout);
}

/// Makes them known before the row is parsed, because an error may quote it.
void AddSecretsOfRow(const std::vector<std::string>& words) {
  for (std::string word : words) {
    if (word.starts_with("--set=")) word.erase(0, word.find('=') + 1);
    const size_t equals = word.find('=');
    if (equals < word.find(' ') && IsSecretName(word.substr(0, equals))) {
      AddSecret(word.substr(equals + 1));
      continue;
    }
    for (const std::string& secret : SecretsIn(word)) AddSecret(secret);
  }
}

/// From "password=x" to "password=***". A text comes before its own prefixes.
using HiddenSettings = std::map<std::string, std::string, std::greater<>>;

/// Redact leaves very short secrets alone, so these are recognised by the name of their setting.
void AddHiddenSettings(const TestOptions& options, HiddenSettings* settings) {
  TestRecord record;
  record.options = options;
  RedactRecord(&record);
  if (!options.connect.empty()) (*settings)[Redact(options.connect)] = record.options.connect;
  for (const auto flags : {&TestOptions::target_flags, &TestOptions::upgrade_flags}) {
    for (const auto& [name, value] : options.*flags) {
      const std::string hidden = (record.options.*flags).at(name), setting = name + "=";
      if (hidden != Redact(value)) (*settings)[setting + Redact(value)] = setting + hidden;
    }
  }
}

std::string RedactSettings(const HiddenSettings& settings, std::string text) {
  for (const auto& [plain, hidden] : settings) {
    for (size_t at = 0; (at = text.find(plain, at)) != std::string::npos; at += hidden.size()) {
      text.replace(at, plain.size(), hidden);
    }
  }
  return text;
}

}  // namespace

Plan PlanOfRow(const std::vector<std::string>& words) {
  CLI::App app;
  app.set_help_flag();
  app.allow_extras();
  TestArguments arguments;
  app.add_option("target,--target", arguments.options.target)->required();
  AddTestOptions(&app, &arguments);
  try {
    app.parse(std::vector<std::string>(words.rbegin(), words.rend()));
  } catch (const CLI::ParseError& error) {
    throw UsageError(error.what());
  }
  RefuseExtraWords(app);
  if (app.count("--seed") > 0)
    throw UsageError("the suite sets --seed; for a fixed one, write \"seeds\": [7]");
  if (app.count("--store") > 0) throw UsageError("the suite sets --store; give it --output");
  return MakePlan(ToTestOptions(arguments));
}

void CheckSuiteRows(Suite* suite) {
  constexpr size_t kMostErrors = 20;
  std::vector<std::string> errors;
  HiddenSettings settings;
  for (SuiteTest& test : suite->tests) {
    try {
      if (test.explore > 0) SeparateSearchWords(&test);
      AddSecretsOfRow(test.words);
      const TestOptions options = PlanOfRow(test.words).options;
      AddHiddenSettings(options, &settings);
      SetTimes(options, &test);
      test.alone = !options.cluster.empty() || (test.explore > 0 && !options.fault_inject.empty());
    } catch (const UsageError& error) {
      errors.push_back("test '" + test.name + "': " + error.what());
      if (errors.size() == kMostErrors) break;
    }
  }
  // No secret is added after this, so the threads of the runs may read the list.
  suite->redact = [settings](const std::string& text) {
    return RedactSettings(settings, Redact(text));
  };
  if (errors.empty()) return;
  throw UsageError("nothing was run, because the suite has errors:\n" +
                   suite->redact(Join(errors, "\n")));
}

void RequireSuiteConsent(Suite* suite, bool yes) {
  std::vector<std::string> actions;
  for (SuiteTest& test : suite->tests) {
    Plan plan = PlanOfRow(test.words);
    if (plan.options.yes || test.agreed) continue;
    plan.options.scope = "cleave_DATE_ID";  // Each run has another one.
    const std::vector<std::string> of_row = ActionsOf(plan);
    if (!of_row.empty()) test.words.emplace_back("--yes");
    for (const std::string& action : of_row) {
      if (std::ranges::count(actions, action) == 0) actions.push_back(action);
    }
  }
  if (!actions.empty()) RequireConsent(actions, yes);
}

}  // namespace cleave
