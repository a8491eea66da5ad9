// Tests the project's rules, as far as a program can check them: every file has a head, chance
// comes from seeds, lines are short, and registries and files agree.
#include <gtest/gtest.h>

#include <algorithm>
#include <cctype>
#include <filesystem>
#include <fstream>
#include <map>
#include <regex>
#include <set>
#include <string>
#include <vector>

#include "harness/base/manual_pages_test.h"

namespace cleave {
namespace {

namespace fs = std::filesystem;

const fs::path kRoot = CLEAVE_SOURCE_DIR;
const std::vector<std::string> kFolders = {"harness",   "nemesis", "checkers",
                                           "workloads", "targets", "reports"};

struct Source {
  std::string path;  // relative to the root
  std::vector<std::string> lines;
};

std::vector<std::string> Lines(const fs::path& file) {
  std::vector<std::string> lines;
  std::ifstream in(file);
  for (std::string line; std::getline(in, line);) lines.push_back(line);
  return lines;
}

/// The names of the project's files and folders directly in `folder`.
std::set<std::string> NamesIn(const fs::path& folder) {
  std::set<std::string> names;
  for (const fs::path& file : ProjectFiles(kRoot)) {
    names.insert(*file.lexically_relative(folder).begin());
  }
  names.erase("..");
  return names;
}

const std::vector<Source>& Sources() {
  static const std::vector<Source> sources = [] {
    std::vector<Source> found;
    for (const fs::path& file : ProjectFiles(kRoot)) {
      if (file.extension() != ".cc" && file.extension() != ".h") continue;
      found.push_back({fs::relative(file, kRoot), Lines(file)});
    }
    return found;
  }();
  return sources;
}

bool IsTest(const std::string& path) {
  return path.ends_with("_test.cc") || path.ends_with("_bench.cc") ||
         path.find("_test_") != std::string::npos;
}

std::string_view Unindented(std::string_view line) {
  return line.substr(std::min(line.find_first_not_of(' '), line.size()));
}

/// Code points, not bytes.
size_t Width(const std::string& line) {
  return std::count_if(line.begin(), line.end(), [](char c) { return (c & 0xC0) != 0x80; });
}

TEST(Tidy, EveryFileSaysAtItsHeadWhatItIs) {
  for (const Source& source : Sources()) {
    ASSERT_FALSE(source.lines.empty()) << source.path;
    EXPECT_TRUE(source.lines[0].starts_with("// ")) << source.path;
    if (source.path.ends_with(".h")) {
      EXPECT_TRUE(std::find(source.lines.begin(), source.lines.end(), "#pragma once") !=
                  source.lines.end())
          << source.path;
    }
  }
}

/// A second reader of an event knows other forms of it than the first, and their verdicts differ.
TEST(Tidy, OnlyTheCourseOfARunReadsTheEventsOfFaults) {
  const std::set<std::string> readers = {"harness/history/run_course.cc",
                                         "harness/history/fuzz/read_bytes.h"};
  for (const Source& source : Sources()) {
    if (IsTest(source.path) || readers.contains(source.path)) continue;
    for (const std::string& line : source.lines) {
      for (const char* call : {".faults()", "->faults()"}) {
        EXPECT_EQ(line.find(call), std::string::npos) << source.path << ": use History::course()";
      }
    }
  }
}

TEST(Tidy, ChanceComesFromTheRunsSeed) {
  const std::regex chance("\\brand\\(|random_device");
  for (const Source& source : Sources()) {
    if (source.path == "harness/tools/tidy_test.cc") continue;
    for (const std::string& line : source.lines) {
      if (line.find("rand") == std::string::npos) continue;
      EXPECT_FALSE(std::regex_search(line, chance)) << source.path << ": " << line;
    }
  }
}

/// The launch of a node stops the thread of Asio's resolver, and a lookup that waits for that
/// thread never ends. LookUpHost has no such thread.
TEST(Tidy, NoLookupWaitsForAsiosResolver) {
  for (const Source& source : Sources()) {
    if (source.path == "harness/tools/tidy_test.cc") continue;
    for (const std::string& line : source.lines) {
      EXPECT_FALSE(line.contains("async_resolve")) << source.path << ": " << line;
    }
  }
}

/// A handler that is empty may name the one error that it expects, but not every error. A coroutine
/// that nobody waits for is started with Spawn.
TEST(Tidy, NoExceptionIsDiscarded) {
  // This list may only shrink. Each of these places says why no error can matter there.
  const std::map<std::string, int> exceptions = {
      {"harness/controller/run_plan.cc", 1},
      {"harness/run/clients/answers.cc", 1},
      {"harness/commands/shrink/original.cc", 1},
      {"nemesis/actions/action.cc", 1},
      {"nemesis/actions/action_work.cc", 1},
      {"nemesis/schedules/cues.cc", 1},
      {"nemesis/disk/damage.cc", 1},
      {"nemesis/process/kill.cc", 2},
      {"targets/described/start_fields.cc", 1},
  };
  const std::regex catches_all(R"(catch \((\.\.\.|const std::exception& ?\w*)\) \{ *(\}|//.*)?$)");
  const std::regex drops(R"(asio::detached|\]\((const )?std::exception_ptr&?[,)])");
  std::map<std::string, int> found;
  for (const Source& source : Sources()) {
    if (IsTest(source.path)) continue;
    for (auto line = source.lines.begin(); line != source.lines.end(); ++line) {
      const auto has = [&](const char* word) { return line->find(word) != std::string::npos; };
      if (!has("catch") && !has("exception_ptr") && !has("detached")) continue;
      const auto next = std::find_if(line + 1, source.lines.end(), [](const std::string& text) {
        return !Unindented(text).starts_with("//");
      });
      const bool empty = line->ends_with("{}") ||
                         (next != source.lines.end() && Unindented(*next).starts_with('}'));
      if (std::regex_search(*line, drops) || (empty && std::regex_search(*line, catches_all))) {
        ++found[source.path];
      }
    }
  }
  EXPECT_EQ(found, exceptions);
}

TEST(Tidy, NoLineIsLongerThanAHundredColumns) {
  for (const Source& source : Sources()) {
    for (size_t i = 0; i < source.lines.size(); ++i) {
      EXPECT_LE(Width(source.lines[i]), 100u) << source.path << ":" << i + 1;
    }
  }
}

/// A formatter that reflows comments joins the rows of a table, or leaves one word on a line of its
/// own between two long ones.
TEST(Tidy, NoCommentWasReflowedIntoNonsense) {
  const std::regex stray_word(R"(^\s*///? +[\w|,]{1,20}$)"), goes_on(R"(^\s*///? +[\w{|].*)");
  for (const Source& source : Sources()) {
    for (size_t i = 1; i + 1 < source.lines.size(); ++i) {
      const std::string& line = source.lines[i];
      if (!Unindented(line).starts_with("//")) continue;
      const bool joined = line.find("| |") != std::string::npos;
      EXPECT_FALSE(joined) << source.path << ":" << i + 1;
      const bool stray = Width(source.lines[i - 1]) > 80 && std::regex_match(line, stray_word) &&
                         std::regex_match(source.lines[i - 1], goes_on) &&
                         std::regex_match(source.lines[i + 1], goes_on);
      EXPECT_FALSE(stray) << source.path << ":" << i + 1 << ": " << line;
    }
  }
}

TEST(Tidy, NoFileOutgrowsItsRoom) {
  for (const Source& source : Sources()) {
    EXPECT_LE(source.lines.size(), 500u) << source.path;
  }
}

/// Two classes of one name share their symbols, and the order of linking decides which survive.
TEST(Tidy, NoTwoClassesHaveOneName) {
  const std::regex opens(R"(^namespace ?([\w:]*) \{)");
  const std::regex defines(R"(^(?:class|struct) (\w+)(?: final)?(?: :[^:].*| \{.*)$)");
  std::map<std::string, std::string> homes;
  for (const Source& source : Sources()) {
    if (source.path.ends_with("main.cc")) continue;  // a program of its own
    std::vector<std::string> spaces;
    for (const std::string& line : source.lines) {
      std::smatch match;
      if (line.starts_with("}  // namespace") && !spaces.empty()) spaces.pop_back();
      if (line.starts_with("namespace") && std::regex_search(line, match, opens))
        spaces.push_back(match[1]);
      if (!line.starts_with("class") && !line.starts_with("struct")) continue;
      if (std::ranges::count(spaces, "") > 0 || !std::regex_match(line, match, defines)) continue;
      std::string name;
      for (const std::string& space : spaces) name += space + "::";
      name += match[1];
      const auto [home, fresh] = homes.emplace(name, source.path);
      EXPECT_TRUE(fresh) << name << " is in " << home->second << " and in " << source.path;
    }
  }
  EXPECT_TRUE(homes.contains("cleave::Target"));
}

/// The compiler accepts a wrapper that lacks a method, and the wrapped target then never hears it.
TEST(Tidy, TheForwardingTargetPassesOnEveryMethod) {
  const std::regex declares(R"(^  virtual [^(]* (\w+)\()");
  const std::regex forwards(R"( (\w+)\([^)]*\)(?: const)? override \{ +(?:return )?inner_->\1\()");
  std::set<std::string> declared, forwarded;
  std::string wrapper;
  for (const Source& source : Sources()) {
    for (const std::string& line : source.lines) {
      if (source.path == "harness/run/forwarding_target.h") wrapper += line;
      if (source.path != "harness/run/target.h") continue;
      if (std::smatch match; std::regex_search(line, match, declares)) declared.insert(match[1]);
    }
  }
  for (std::sregex_iterator it(wrapper.begin(), wrapper.end(), forwards), end; it != end; ++it) {
    forwarded.insert((*it)[1]);
  }
  EXPECT_TRUE(declared.contains("ChangeMembers"));
  EXPECT_EQ(forwarded, declared);
}

/// The first group of every match in the lines of the folder's sources.
std::set<std::string> Matches(const std::string& folder, const std::regex& pattern, bool registry) {
  std::set<std::string> found;
  for (const Source& source : Sources()) {
    if (!source.path.starts_with(folder + "/") || !source.path.ends_with(".cc")) continue;
    if (IsTest(source.path) || source.path.find("example") != std::string::npos) continue;
    if ((source.path == folder + "/registry.cc") != registry) continue;
    for (const std::string& line : source.lines) {
      for (std::sregex_iterator it(line.begin(), line.end(), pattern), end; it != end; ++it) {
        found.insert((*it)[1]);
      }
    }
  }
  return found;
}

TEST(Tidy, EveryRegistryRowHasItsFileAndEveryFileItsRow) {
  struct Registry {
    const char *folder, *definition, *row;
    std::set<std::string> no_rows;  // defined alike, but something else
  };
  const Registry registries[] = {
      {"nemesis",
       R"(^std::unique_ptr<Fault> (Make\w+)\(\))",
       R"(\b(Make\w+)[,}])",
       {"MakeKillByPower"}},
      {"workloads", R"(^Workload (Make\w+)\()", R"(\b(Make\w+)[,}])", {}},
      {"targets", R"(^TargetInfo (\w+)\(\) \{)", R"(\b(\w+Target)\(\),)", {"LoneRedisTarget"}},
      {"checkers", R"(^CheckResult (Check\w+)\(const History& history)", R"(\b(Check\w+)\})", {}},
      {"reports",
       R"(^std::string (Render\w+)\(const ReportInput& \w+\) \{)",
       R"(\b(Render\w+)\})",
       {"RenderReport", "RenderJUnit"}},
  };
  for (const Registry& registry : registries) {
    std::set<std::string> defined =
        Matches(registry.folder, std::regex(registry.definition), false);
    for (const std::string& name : registry.no_rows) EXPECT_EQ(defined.erase(name), 1u) << name;
    EXPECT_FALSE(defined.empty()) << registry.folder;
    EXPECT_EQ(Matches(registry.folder, std::regex(registry.row), true), defined) << registry.folder;
  }
}

/// Whether the line treats a workload, a data type or a target specially. Many of their names are
/// also those of checkers, functions or keys of JSON. So such a name counts only beside a word that
/// says what it names, and one of the `unambiguous` names counts anywhere.
bool ComparesWithName(const std::string& line, const std::set<std::string>& names,
                      const std::set<std::string>& unambiguous) {
  // A default, as in `workload = "register"`, is no comparison. Nor is a list in JSON.
  static const std::regex literal(R"re((?:[^ \[]|[^=] |[=!]= |\] = )"([\w-]+)")re");
  static const std::regex text(R"("[^"]*"|//.*)");
  static const std::regex subject(R"(workload|target|interface|offer|info\.name)",
                                  std::regex::icase);
  static const std::regex comparison(R"([=!]=|count\(|find\(|contains\(|_with\(|\[\] =)");
  if (line.find('"') == std::string::npos) return false;
  const std::string bare = line.substr(0, line.find("// "));
  for (std::sregex_iterator it(bare.begin(), bare.end(), literal), end; it != end; ++it) {
    if (unambiguous.contains((*it)[1])) return true;
    if (!names.contains((*it)[1])) continue;
    const std::string code = std::regex_replace(line, text, "");
    if (std::regex_search(code, subject) && std::regex_search(code, comparison)) return true;
  }
  return false;
}

/// What Cleave knows of a workload or a target belongs in its row, where a new one cannot miss it.
TEST(Tidy, TheHarnessComparesWithNoNameOfAWorkloadOrATarget) {
  const std::set<std::string> exceptions = {};  // Files. This list may only shrink.
  const std::regex row(R"re(^ +\{(?:\.name = )?"([\w-]+)",)re");
  std::set<std::string> names = Matches("workloads", row, true), unambiguous;
  const std::set<std::string> checkers = Matches("checkers", std::regex("\"([\\w-]+)\""), true);
  std::ranges::set_difference(names, checkers, std::inserter(unambiguous, unambiguous.end()));
  // A single word may well mean something else too.
  std::erase_if(unambiguous, [](const auto& name) { return name.find('-') == std::string::npos; });
  unambiguous.insert({"register", "wr"});
  names.merge(Matches("workloads/types", row, false));
  names.merge(Matches("targets", std::regex(R"re(info\.name = "([\w-]+)")re"), false));
  names.merge(NamesIn(kRoot / "targets"));
  for (const char* line :
       {R"(if (options.workload == "sql") return true;)",
        R"(if ("postgres" != options.target) return;)",
        R"(constexpr std::string_view kSqlTargets[] = {"galera"};)",
        R"(if (count(target->offers, "ids", &Offer::interface) > 0) {)",
        R"(constexpr char kCountingWorkload[] = "set";)", R"({"wr", {.weight = 4}},)"}) {
    EXPECT_TRUE(ComparesWithName(line, names, unambiguous)) << line;
  }
  std::set<std::string> found;
  for (const Source& source : Sources()) {
    const bool test = IsTest(source.path) || source.path.ends_with("_test.h");
    if (!source.path.starts_with("harness/") || test) continue;
    for (const std::string& line : source.lines) {
      if (!ComparesWithName(line, names, unambiguous)) continue;
      found.insert(source.path);
      EXPECT_TRUE(exceptions.contains(source.path)) << source.path << ": " << line;
    }
  }
  EXPECT_TRUE(std::ranges::includes(found, exceptions)) << "an exception is no longer needed";
}

TEST(Tidy, OneHeaderDecidesWhereARunTakesPlace) {
  const std::regex decision(R"(options(\(\))?(\.|->)cluster\.empty)");
  for (const Source& source : Sources()) {
    if (IsTest(source.path) || source.path.ends_with("/run_place.h")) continue;
    for (const std::string& line : source.lines) {
      const bool decides = line.find("cluster.") != line.npos && std::regex_search(line, decision);
      EXPECT_FALSE(decides) << source.path << ": " << line;
    }
  }
}

TEST(Tidy, TheTopLevelHoldsWhatTheDesignNames) {
  std::set<std::string> expected(kFolders.begin(), kFolders.end());
  expected.insert({"CMakeLists.txt", "README.md", "cleave", "docs"});
  for (const std::string& name : NamesIn(kRoot)) {
    if (name.starts_with(".")) continue;
    if (name.starts_with("LICENSE")) continue;  // The owner may add one.
    EXPECT_TRUE(expected.contains(name)) << name;
  }
}

TEST(Tidy, EveryFolderExplainsItself) {
  for (const char* folder :
       {"harness/history", "harness/record", "harness/run", "harness/cluster", "harness/plan",
        "harness/project", "harness/verdict", "harness/controller", "harness/commands", "nemesis",
        "checkers", "workloads", "targets", "reports"}) {
    EXPECT_TRUE(fs::exists(kRoot / folder / "README.md")) << folder;
  }
}

/// The anchors of a page's headings, as GitHub makes them: "## Two commands" has "two-commands".
std::set<std::string> Anchors(const fs::path& page) {
  std::set<std::string> anchors;
  for (const std::string& line : Lines(page)) {
    if (!line.starts_with("#")) continue;
    std::string anchor;
    for (const char c : line.substr(line.find_first_not_of("# "))) {
      const bool kept = std::isalnum(static_cast<unsigned char>(c)) || c == '-' || c == '_';
      if (kept || c == ' ') anchor += c == ' ' ? '-' : static_cast<char>(std::tolower(c));
    }
    anchors.insert(anchor);
  }
  return anchors;
}

TEST(Tidy, EveryLinkBetweenPagesLeadsSomewhere) {
  const std::regex link(R"(\]\(([^)# ]*)#?([^) ]*)\))");
  for (const fs::path& page : ManualPages(kRoot)) {
    for (const std::string& line : Lines(page)) {
      for (std::sregex_iterator it(line.begin(), line.end(), link), end; it != end; ++it) {
        const std::string path = (*it)[1], anchor = (*it)[2];
        if (path.find(':') != std::string::npos) continue;  // on another site
        const fs::path target = path.empty() ? page : page.parent_path() / path;
        EXPECT_TRUE(fs::exists(target)) << page << " has a link to " << path;
        if (anchor.empty() || target.extension() != ".md") continue;
        EXPECT_TRUE(Anchors(target).contains(anchor)) << page << ": " << path << "#" << anchor;
      }
    }
  }
}

TEST(Tidy, TheReadmeLinksToEveryPageOfTheManual) {
  std::string readme;
  for (const std::string& line : Lines(kRoot / "README.md")) readme += line;
  for (const fs::path& page : ManualPages(kRoot)) {
    if (page.parent_path() != kRoot / "docs") continue;
    EXPECT_NE(readme.find("](docs/" + page.filename().string()), std::string::npos) << page;
  }
}

TEST(Tidy, TheManualListsEveryCheckOfARun) {
  std::string page;
  for (const std::string& line : Lines(kRoot / "docs/reference/runs.md")) page += line;
  const std::regex row(R"re(^    \{(?:\.name = )?"([\w-]+)",)re");
  int checks = 0;
  for (const std::string& line : Lines(kRoot / "harness/verdict/run_checks.cc")) {
    std::smatch match;
    if (!std::regex_search(line, match, row)) continue;
    EXPECT_NE(page.find("`" + match.str(1) + "`"), std::string::npos) << line;
    ++checks;
  }
  EXPECT_GT(checks, 0);
}

TEST(Tidy, PagesThatTheSourcesNameExist) {
  const std::regex page(
      R"(\b(docs|harness|checkers|targets|nemesis|reports|workloads)/[\w/-]+\.md)");
  for (const Source& source : Sources()) {
    for (const std::string& line : source.lines) {
      std::smatch match;
      if (line.find(".md") == std::string::npos || !std::regex_search(line, match, page)) continue;
      EXPECT_TRUE(fs::exists(kRoot / match.str())) << source.path << " names " << match.str();
    }
  }
}

}  // namespace
}  // namespace cleave
