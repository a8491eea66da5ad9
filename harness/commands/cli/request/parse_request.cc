// Gives the table of options to CLI11, which is the only parser of a test's words.
#include "harness/base/format.h"
#include "harness/base/suggest.h"
#include "harness/commands/cli/target_arguments.h"
#include "harness/commands/cli/target_help.h"
#include "harness/commands/cli/test_arguments.h"
#include "harness/commands/cli/usage/jepsen_words.h"
#include "harness/commands/cli/usage/parse_errors.h"
#include "nemesis/package.h"
#include "targets/option_parser.h"

namespace cleave {
namespace {

/// Setting a parser up takes much longer than a parse, so all rows of a suite share one.
class TestWordParser : public CLI::App {
 public:
  TestWordParser() {
    set_help_flag();
    allow_extras();
    AddTestOptions(this, &request_);
    AddSearchOptions(this, &search_);
    get_option("--target")->required(false);
  }

  TestRequest Parse(auto words, SearchOptions* search) {
    request_ = TestRequest();
    search_ = {};
    parse_order_.clear();
    try {
      parse(std::move(words));
    } catch (const CLI::ParseError& error) {
      throw UsageError(InOwnWords(error));
    }
    if (!remaining().empty()) Refuse(remaining()[0].substr(0, remaining()[0].find('=')));
    if (search != nullptr) *search = search_;
    if (search == nullptr && search_ != SearchOptions()) {
      throw UsageError(
          "--survives, --favour-new, --shrink-budget and --no-shrink are for a test that explores");
    }
    TestRequest ordered;
    for (auto at = parse_order_.begin(); at != parse_order_.end(); ++at) {
      if (std::find(parse_order_.begin(), at, *at) != at) continue;
      for (const auto& [row, text] : request_.given()) {
        if (row->name == (*at)->get_lnames()[0]) ordered.Add(*row, text);
      }
    }
    return ordered;
  }

 private:
  void Refuse(const std::string& word) const {
    if (!word.starts_with("-")) throw UsageError(Format("unexpected argument '{}'", word));
    throw UsageError(UnknownOption(*this, word));
  }

  TestRequest request_;
  SearchOptions search_;
};

TestWordParser& SharedWordParser() {
  thread_local TestWordParser parser;
  return parser;
}

}  // namespace

CLI::Option* AddTestOption(CLI::App* command, const TestOption& row, TestRequest* request) {
  std::string help = row.help;
  if (const size_t at = help.find("{packages}"); at != std::string::npos) {
    help.replace(at, std::strlen("{packages}"), Join(Packages()));
  }
  // CLI11 calls a transformation before the checks.
  const auto refuse_jepsen_values = [&row, request](std::string text) {
    try {
      if (row.Sets(&TestOptions::concurrency)) RefuseClientsPerNode(text, *request);
      if (row.Sets(&TestOptions::nodes)) RefuseNamesOfNodes(text);
    } catch (const UsageError& error) {
      throw CLI::ValidationError(error.what());
    }
    return text;
  };
  return AddOptionOfRow(command, row, request)->description(help)->transform(refuse_jepsen_values);
}

void AddTestOptions(CLI::App* command, TestRequest* request) {
  for (const TestOption& row : TestOptionsWithTargets()) {
    CLI::Option* option = AddTestOption(command, row, request);
    if (!row.group.empty()) option->group(row.group);
  }
  command->get_option("--target")->required();
  command->get_option("--rounds")->check(CLI::Range(0, 1'000'000));
  command->get_option("--nemesis-overlap")->check(CLI::IsMember({"none", "minority", "any"}));
  command->get_option("--connect")->check([](const std::string& url) {
    return url.empty() ? "the URL is empty" : "";
  });
  NarrowHelpToTarget(command);
}

void AddSearchOptions(CLI::App* command, SearchOptions* search) {
  command
      ->add_option("--survives", search->survives,
                   "further faults that the store must survive: replace,damage:flip")
      ->type_name("LIST")
      ->allow_extra_args(false);
  command->add_flag("--favour-new", search->favour_new,
                    "prefer options that showed new errors or log lines");
  command
      ->add_option("--shrink-budget", search->shrink_budget,
                   "the most time for shrinking (default: a third)")
      ->type_name("TIME");
  command->add_flag_callback(
      "--no-shrink", [search] { search->shrink_budget = "0"; },
      "spend the whole budget on searching");
}

TestRequest ParseTestWords(const std::vector<std::string>& words, SearchOptions* search) {
  return SharedWordParser().Parse(std::vector(words.rbegin(), words.rend()), search);
}

TestRequest ParseTestLine(const std::string& line) {
  return SharedWordParser().Parse(line, nullptr);
}

TestRequest ParseTestChanges(const std::vector<std::string>& words) {
  // CLI11 would give `--bug=` the next word, and takes no word after a switch.
  std::vector<std::string> rest;
  TestRequest emptied;
  for (size_t i = 0; i < words.size(); ++i) {
    const bool spaced = i + 1 < words.size() && words[i + 1].empty();
    const auto row = std::ranges::find_if(TestOptionsWithTargets(), [&](const TestOption& one) {
      return words[i] == Format("--{}{}", one.name, spaced ? "" : "=");
    });
    if (row == TestOptionsWithTargets().end()) {
      rest.push_back(words[i]);
    } else {
      emptied.Add(*row, "");
      i += spaced ? 1 : 0;
    }
  }
  TestRequest changes = ParseTestWords(rest);
  const auto names_target = [](const std::string& word) { return word.starts_with("--target"); };
  if (changes.Has(&TestOptions::target) && std::ranges::none_of(rest, names_target)) {
    throw UsageError(Format("unexpected argument '{}'", changes.options().target));
  }
  for (const GivenOption& given : emptied.given()) changes.Add(*given.option, "");
  return changes;
}

}  // namespace cleave
