// See suite_builds.h.
#include "harness/commands/cli/suites/suite_builds.h"

#include <set>
#include <sstream>

#include "harness/base/folders.h"
#include "harness/base/format.h"
#include "harness/base/git.h"
#include "harness/base/json_at.h"
#include "harness/base/split.h"
#include "harness/cluster/processes/relay_signals.h"
#include "harness/commands/cli/suites/suite_rows.h"
#include "harness/commands/suite/results/repository_page.h"
#include "harness/commands/suite/run_files.h"
#include "harness/history/verdict_words.h"
#include "harness/project/build/build.h"
#include "harness/project/build/file_hash.h"
#include "harness/record/directory_record.h"
#include "harness/record/logins/secrets.h"

namespace cleave {
namespace {

namespace fs = std::filesystem;

/// See PageOfCommits. The remote is "origin", or else the first one.
std::string PageOfCheckout(const Checkout& checkout) {
  std::string remote;
  for (const std::string& name : SplitLines(GitOutput(checkout.top, {"remote"}))) {
    if (remote.empty() || name == "origin") remote = name;
  }
  if (remote.empty()) return "";
  const std::string url = GitOutput(checkout.top, {"remote", "get-url", "--", remote});
  const std::string page = PageOfCommits(url.substr(0, url.find('\n')));
  return Redact(page) == page ? page : "";
}

/// With -z, a NUL follows the format, each file's status, and each file's name: see git-log(1).
void AddCommitsOf(const Checkout& checkout, const fs::path& project, const TestedBuild& tested,
                  CommitLog* log) {
  constexpr size_t kMostFiles = 20, kLongestSubject = 100;
  std::istringstream fields(
      GitOutput(checkout.top, {"log", "-300", "-z", "--no-show-signature", "--no-renames",
                               "--name-status", "--format=%x01%H %P%n%s", checkout.commit, "--"}));
  const std::string page = PageOfCheckout(checkout);
  LoggedCommit* commit = nullptr;
  for (std::string field, file; std::getline(fields, field, '\0');) {
    if (field.starts_with('\n')) field.erase(0, 1);
    if (field.starts_with('\1')) {
      std::istringstream hashes(field.substr(1, field.find('\n') - 1));
      std::string hash;
      hashes >> hash;
      commit = &(*log)[hash.substr(0, kDigitsOfLoggedCommit)];
      commit->subject = Shorten(Redact(field.substr(field.find('\n') + 1)), kLongestSubject);
      if (!page.empty()) commit->link = page + hash;
      commit->parents.clear();
      while (hashes >> hash) commit->parents.push_back(hash.substr(0, kDigitsOfLoggedCommit));
    } else if (commit != nullptr && !field.empty() && std::getline(fields, file, '\0')) {
      const fs::path path = checkout.top / file;
      const std::string name = NameOfPart(path, project);
      // Another file of the repository may be called like one of the project.
      const bool namesake = name != path.lexically_relative(project) && fs::exists(project / name);
      // Only the earlier night knows whether a deleted file was tested.
      const bool wanted = tested.Has(name) || (field == "D" && commit->files.size() < kMostFiles);
      if (wanted && !namesake && !std::ranges::contains(commit->files, name))
        commit->files.push_back(name);
    }
  }
}

std::optional<FailedBuild> FailureOfBuild(const Build& build) {
  if (build.script == nullptr || !build.script->account().build_failed) return std::nullopt;
  const Checkout& git = build.checkout;
  return {{{"", git.commit, Redact(git.subject), git.edited}, build.script->account().error}};
}

/// Searches and shrinking make files of their own, which lie in the night or are gone. A row whose
/// file is gone has already been refused.
std::string ChangeOfTestFiles(const Json& test, const fs::path& night) {
  for (const Json& files : At(test, "test_files")) {
    for (const auto& file : files.items()) {
      if (LiesIn(file.key(), night.native())) continue;
      const std::string hash = Sha256OfFile(file.key());
      if (!hash.empty() && !hash.starts_with(TextAt(files, file.key())))
        return Format("{} has changed", file.key());
    }
  }
  return "";
}

}  // namespace

SuiteBuilds::SuiteBuilds(Suite* suite) {
  std::map<std::string, std::optional<FailedBuild>> taken;
  for (SuiteTest& test : suite->tests) {
    const TestOptions& given = test.request.options();
    const Json store = {given.target, given.target_flags, given.workload, given.connect,
                        given.folder};
    const auto [failure, fresh] = taken.try_emplace(DumpJson(store));
    test.failed_build = failure->second;
    if (!fresh) continue;
    const Plan plan = PlanOfRequest(test.request);
    try {
      // The project is the folder of the target file, or that of the commands on a directory.
      const fs::path file = TestsDirectory(plan.options) ? plan.options.folder / kDirectoryTarget
                                                         : fs::path(plan.options.target);
      const auto build = builds_.emplace(file, TakeBuild(plan));
      test.failed_build = failure->second = FailureOfBuild(*build->second);
    } catch (const std::runtime_error&) {
      if (RelayedInterrupt() != 0) throw;
    }
  }
}

CommitLog SuiteBuilds::LogCommits(const Night& night) const {
  TestedBuild tested;
  for (const NightRun& run : night.runs) tested.Add(run.first.build);
  // A broken build has no files of its own.
  for (const auto& [test, past] : night.past) tested.Add(past.latest.build);
  CommitLog log;
  std::set<std::pair<fs::path, fs::path>> asked;
  for (const auto& [target, build] : builds_) {
    const fs::path project = weakly_canonical(fs::absolute(target).parent_path());
    if (!build->checkout.commit.empty() && asked.emplace(build->checkout.top, project).second)
      AddCommitsOf(build->checkout, project, tested, &log);
  }
  return log;
}

std::string SuiteBuilds::ChangeSinceRun(const Json& test) const {
  const Json& recorded = At(At(test, "target"), "build");
  const auto [first, last] = builds_.equal_range(TextAt(At(test, "options"), "target"));
  std::string change = first == last ? Build().ChangeSince(recorded) : "";
  // Tests with other settings may let one script build other programs.
  for (auto build = first; build != last; ++build) {
    change = build->second->ChangeSince(recorded);
    if (change.empty()) break;
  }
  return change;
}

std::string SuiteBuilds::ChangeSince(const fs::path& directory, const Night& stored,
                                     const Night& planned) const {
  if (std::ranges::any_of(stored.runs, [](const auto& run) { return run.first.build_failed; }))
    return "the last build had failed";
  // A run may have finished without its line in the night, so this looks at the folders.
  std::set<std::string> compared;
  std::error_code none;
  const fs::path real = weakly_canonical(directory, none);
  for (const char* folder : {"runs", "running"}) {
    for (fs::recursive_directory_iterator run(directory / folder, none), end; run != end;
         run.increment(none)) {
      if (run->is_symlink(none) || !fs::exists(run->path() / "test.json", none)) continue;
      run.disable_recursion_pending();
      const Json test = TryParseJson(ReadFileEnd(run->path() / "test.json"));
      if (std::string change = ChangeOfTestFiles(test, real); !change.empty()) return change;
      const Json& build = At(At(test, "target"), "build");
      if (build.is_null() || !compared.insert(DumpJson(build)).second) continue;
      if (std::string change = ChangeSinceRun(test); !change.empty()) return change;
    }
  }
  const auto lost_its_files = [&](const NightRun& run) {
    return !run.first.build.fingerprint.empty() &&
           !fs::exists(directory / run.first.directory / "test.json", none);
  };
  if (std::ranges::any_of(stored.runs, lost_its_files)) return "the old runs' files are gone";

  // The folder of --bin may be a link that leads elsewhere now.
  const auto options = [](const NightTest& test) {
    return test.command.substr(std::min(test.command.find(" test "), test.command.size()));
  };
  for (size_t i = 0; i < stored.tests.size() && !compared.empty(); ++i) {
    if (options(stored.tests[i]) == options(planned.tests.at(i))) continue;
    return Format("the test '{}' has other paths", stored.tests[i].name);
  }
  return "";
}

}  // namespace cleave
