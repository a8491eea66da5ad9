// See build_range.h.
#include "harness/suite/results/build_range.h"

#include <algorithm>
#include <deque>
#include <set>

#include "harness/base/json_at.h"
#include "harness/base/words.h"
#include "harness/history/verdict_words.h"

namespace cleave {
namespace {

constexpr size_t kMostNamedInRange = 5, kDigitsOfShownCommit = 8;

std::string FewOf(std::vector<std::string> names, const char* separator = ", ") {
  if (const size_t all = names.size(); all > kMostNamedInRange) {
    names.resize(kMostNamedInRange);
    names.push_back("and " + Grouped(all - kMostNamedInRange) + " more");
  }
  return Join(names, separator);
}

/// The newest first. Leaves out those in `seen`, and adds the others to it.
std::vector<std::string> AncestorsIn(const CommitLog& log, const std::string& commit,
                                     std::set<std::string>* seen) {
  std::vector<std::string> found;
  for (std::deque open = {commit.substr(0, kDigitsOfLoggedCommit)}; !open.empty();
       open.pop_front()) {
    const auto logged = log.find(open.front());
    if (logged == log.end() || !seen->insert(open.front()).second) continue;
    found.push_back(open.front());
    open.insert(open.end(), logged->second.parents.begin(), logged->second.parents.end());
  }
  return found;
}

void RangeMembers(auto& range, const auto& visit) {
  visit("from", range.from);
  visit("to", range.to);
  visit("of_commits", range.of_commits);
  visit("commits", range.commits);
  visit("files", range.files);
  visit("suspects", range.suspects);
  visit("others", range.others);
}

}  // namespace

std::string BuildRange::Words() const {
  if (!of_commits) return to.empty() ? "" : "build " + to;
  return from + ".." + to + (commits > 0 ? " (" + CountOf(commits, "commit") + ")" : "");
}

std::string BuildRange::ChangeWords() const {
  if (!suspects.empty()) {
    return (suspects.size() == 1 ? "One commit" : CountOf(suspects.size(), "commit")) +
           " changed the tested files: " + FewOf(suspects, "; ") + ".";
  }
  if (files.empty()) return "No file that the test is known to use has changed.";
  const std::string changed = "Changed: " + FewOf(files) + ".";
  if (of_commits && commits == 0) return changed + " The checkout's history lacks these commits.";
  return changed + (others.empty() ? "" : " The commits are: " + Join(others, "; ") + ".");
}

BuildRange RangeBetween(const TestedBuild& from, const TestedBuild& to, const CommitLog& log) {
  BuildRange range = {from.Name(), to.Name()};
  range.files = ChangedParts(from, to);
  range.of_commits = !from.commit.empty() && !to.commit.empty() && from.commit != to.commit;
  std::set<std::string> seen;
  if (!range.of_commits || AncestorsIn(log, from.commit, &seen).empty()) return range;
  std::vector<std::string> commits = AncestorsIn(log, to.commit, &seen);
  std::ranges::reverse(commits);
  range.commits = commits.size();
  for (const std::string& hash : commits) {
    const LoggedCommit& commit = log.at(hash);
    std::vector<std::string> files = commit.files;
    std::erase_if(files, [&](const std::string& file) { return !from.Has(file) && !to.Has(file); });
    const std::string title = hash.substr(0, kDigitsOfShownCommit) + " " + commit.subject;
    range.others.push_back(title);
    if (!files.empty()) range.suspects.push_back(title + " (" + FewOf(files) + ")");
  }
  if (!range.suspects.empty() || range.commits > kMostNamedInRange) range.others.clear();
  return range;
}

bool IsSameBuild(const TestedBuild& one, const TestedBuild& other) {
  return !one.fingerprint.empty() && !other.fingerprint.empty() && one.commit == other.commit &&
         ChangedParts(one, other).empty();
}

Json ToJson(const CommitLog& log) {
  Json json = Json::object();
  for (const auto& [hash, commit] : log) {
    json[hash] = {
        {"subject", commit.subject}, {"parents", commit.parents}, {"files", commit.files}};
  }
  return json;
}

CommitLog CommitLogFromJson(const Json& json) {
  CommitLog log;
  for (const auto& one : json.items()) {
    LoggedCommit& commit = log[one.key()];
    one.value().at("subject").get_to(commit.subject);
    one.value().at("parents").get_to(commit.parents);
    one.value().at("files").get_to(commit.files);
  }
  return log;
}

Json ToJson(const BuildRange& range) {
  Json json;
  RangeMembers(range, [&json](const char* name, const auto& value) { json[name] = value; });
  return json;
}

BuildRange BuildRangeFromJson(const Json& json) {
  BuildRange range;
  RangeMembers(range, [&json](const char* name, auto& value) { json.at(name).get_to(value); });
  return range;
}

}  // namespace cleave
