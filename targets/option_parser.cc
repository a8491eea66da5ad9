// See option_parser.h.
#include "targets/option_parser.h"

#include <CLI/CLI.hpp>

#include "harness/base/format.h"
#include "harness/base/shell_word.h"
#include "harness/base/suggest.h"
#include "harness/base/words.h"
#include "targets/redis/redis_target.h"
#include "targets/registry.h"

namespace cleave {
namespace {

/// Targets that share a flag share one row, whose help names the meaning for each.
void AddTargetFlag(const std::string& target, const TargetFlag& flag,
                   std::vector<TestOption>* rows) {
  const std::string meaning =
      Format(": {}{}", flag.summary, flag.values.empty() ? "" : ": " + Join(flag.values));
  const auto known = std::ranges::find(*rows, flag.name, &TestOption::name);
  if (known == rows->end()) {
    const bool path = !flag.folder.empty() || flag.number == "FILE";
    const int traits = TestOption::kOfTarget | (path ? int{TestOption::kPath} : 0);
    rows->push_back({kTargetFlagsGroup, flag.name, &TestOptions::target_flags, "", traits, 0,
                     target + meaning, flag.values.empty() ? flag.number + flag.folder : "TEXT"});
    return;
  }
  const bool same = known->help.ends_with(meaning);
  if (same) known->help.resize(known->help.size() - meaning.size());
  known->help += (same ? ", " : "; ") + target + meaning;
}

/// The texts before, between and after the marks; none if a mark is missing.
std::vector<std::string> SplitAtMarks(std::string text, const std::vector<std::string>& marks) {
  std::vector<std::string> parts;
  for (const std::string& mark : marks) {
    const size_t at = text.find(mark);
    if (at == std::string::npos) return {};
    parts.push_back(text.substr(0, at));
    text.erase(0, at + mark.size());
  }
  parts.push_back(text);
  return parts;
}

bool SetsUpStore(const TestOption& row) {
  return row.Sets(&TestOptions::target) || row.Sets(&TestOptions::target_flags) ||
         row.Sets(&TestOptions::bug) || row.Sets(&TestOptions::small_thresholds) ||
         row.Sets(&TestOptions::nodes);
}

}  // namespace

const std::vector<TestOption>& TestOptionsWithTargets() {
  static const std::vector<TestOption> all = [] {
    std::vector<TestOption> rows = TestOptionTable();
    for (const TargetInfo& target : CompiledTargets()) {  // The others take only --set.
      for (const TargetFlag& flag : target.flags) {
        if (!IsSetting(target, flag.name)) AddTargetFlag(target.name, flag, &rows);
      }
    }
    return rows;
  }();
  return all;
}

CLI::Option* AddOptionOfRow(CLI::App* command, const TestOption& row, TestRequest* request) {
  std::string names = "--" + row.name;
  if (row.Sets(&TestOptions::target)) names = "target," + names;
  if (row.Sets(&TestOptions::yes)) names += ",-y";
  if (row.Sets(&TestOptions::workload)) names += ",-w";
  if (row.Is(TestOption::kHasNo)) names += ",!--no-" + row.name;
  std::string kind = row.Is(TestOption::kTime) ? "TIME" : row.kind;
  row.Visit(request->options(), [&kind]<class T>(const T&) {
    if (kind.empty()) kind = std::is_integral_v<T> ? "INT" : std::is_scalar_v<T> ? "FLOAT" : "TEXT";
  });
  CLI::Option* option =
      row.IsSwitch() ? command->add_flag(names) : command->add_option(names)->type_name(kind);
  if (row.name == "set" || row.Sets(&TestOptions::avoid)) option->take_all();
  if (kind == "N") option->check(CLI::Range(1, 1'000'000).description(""));
  return option->description(row.help)->default_str(row.usual)->each(
      [&row, request](std::string text) {
        if (bool on = false; row.IsSwitch()) {
          if (!CLI::detail::lexical_cast(text, on)) throw CLI::ValidationError("it takes no value");
          text = on ? "true" : "false";
        }
        try {
          request->Add(row, text);
        } catch (const UsageError& error) {
          throw CLI::ValidationError(error.what());
        }
      });
}

/// CLI11 gives the parts of an error only as a sentence.
std::string InOwnWords(const CLI::Error& error) {
  std::vector<std::string> p;
  const auto is = [&](const std::vector<std::string>& marks) {
    p = SplitAtMarks(error.what(), marks);
    return !p.empty();
  };
  if (is({": 1 required ", " missing"})) return Format("{} needs a value", p[0]);
  if (is({": At Most "}) || is({": At most "})) return Format("{} is given more than once", p[0]);
  if (is({": Value ", " not in range "})) {
    std::erase_if(p[2], [](char c) { return c == '[' || c == ']'; });
    if (const size_t dash = p[2].find(" - "); dash != std::string::npos) {
      p[2].replace(dash, 3, " to ");  // Later releases of CLI11 write a dash.
    }
    return Format("{} takes a whole number from {}, not '{}'", p[0], p[2], p[1]);
  }
  if (is({": ", " not in {", "}"})) {
    return UnknownWord(Format("value of {}", p[0]), p[1], CLI::detail::split(p[2], ','));
  }
  if (is({"Could not convert: ", " = "}))
    return Format("{} cannot take the value '{}'", p[1], p[2]);
  return error.what();
}

TestRequest ParseStoreLine(const std::string& line) {
  // A search makes hundreds of plans, and setting a parser up takes much longer than a parse.
  thread_local TestRequest request;
  thread_local CLI::App parser;
  thread_local std::vector<std::string> known;
  static const std::vector<TestOption> rows = [] {
    std::vector<TestOption> all = TestOptionsWithTargets();
    const TargetInfo only_in_stacks = LoneRedisTarget();
    for (const TargetFlag& flag : only_in_stacks.flags)
      AddTargetFlag(only_in_stacks.name, flag, &all);
    return all;
  }();
  if (known.empty()) {
    parser.allow_extras()->set_help_flag();
    for (const TestOption& row : rows) {
      if (SetsUpStore(row)) known.push_back(AddOptionOfRow(&parser, row, &request)->get_name());
    }
  }
  const auto words = SplitAsSh(line);
  if (!words) throw UsageError("a quote is not closed");
  request = TestRequest();
  try {
    parser.parse(std::vector(words->rbegin(), words->rend()));
  } catch (const CLI::ParseError& error) {
    throw UsageError(InOwnWords(error));
  }
  if (parser.remaining().empty()) return request;
  const std::string extra = parser.remaining()[0];
  throw UsageError(UnknownWord("option of a store", extra.substr(0, extra.find('=')), known));
}

}  // namespace cleave
