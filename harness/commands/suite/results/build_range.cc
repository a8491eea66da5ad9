// See build_range.h.
#include "harness/commands/suite/results/build_range.h"

#include <algorithm>
#include <deque>
#include <set>

#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/base/words.h"
#include "harness/history/verdict_words.h"

namespace cleave {
namespace {

constexpr size_t kMostNamedInRange = 5, kDigitsOfShownCommit = 8;

std::string FewOf(std::vector<std::string> names, const char* separator = ", ") {
  if (const size_t all = names.size(); all > kMostNamedInRange) {
    names.resize(kMostNamedInRange);
    names.push_back(Format("and {} more", Grouped(all - kMostNamedInRange)));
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
    open.append_range(logged->second.parents);
  }
  return found;
}

void RangeMembers(auto& range, const auto& visit) {
  visit("from", range.from);
  visit("to", range.to);
  visit("of_commits", range.of_commits);
  visit("commits", range.commits);
  visit("files", range.files);
}

/// "9c0d1e2 Skip the sync (kv.py)", which is also how they are stored.
std::vector<std::string> TitlesOfCommits(const std::vector<CommitInRange>& commits) {
  std::vector<std::string> titles;
  titles.reserve(commits.size());
  for (const CommitInRange& commit : commits)
    titles.push_back(Format("{} {}", commit.hash, commit.words));
  return titles;
}

std::vector<CommitInRange> CommitsOfTitles(const Json& titles, const Json& links) {
  std::vector<CommitInRange> commits;
  for (const std::string& title : titles.get<std::vector<std::string>>()) {
    const std::string hash = title.substr(0, title.find(' '));
    commits.push_back(
        {hash, title.substr(std::min(hash.size() + 1, title.size())), TextAt(links, hash)});
  }
  return commits;
}

}  // namespace

std::string BuildRange::Words() const {
  if (!of_commits) return to.empty() ? "" : Format("build {}", to);
  return from + ".." + to + (commits > 0 ? Format(" ({})", CountOf(commits, "commit")) : "");
}

std::vector<CommitInRange> BuildRange::Named() const {
  return !suspects.empty() || files.empty() ? suspects : others;
}

std::string BuildRange::ChangeWords() const {
  if (!suspects.empty()) {
    return Format("{} changed the tested files: {}.",
                  suspects.size() == 1 ? "One commit" : CountOf(suspects.size(), "commit"),
                  FewOf(TitlesOfCommits(suspects), "; "));
  }
  if (files.empty()) return "No file that the test is known to use has changed.";
  std::string changed = Format("Changed: {}.", FewOf(files));
  if (of_commits && commits == 0)
    return Format("{} The checkout's history lacks these commits.", changed);
  if (others.empty()) return changed;
  return Format("{} The commits are: {}.", changed, Join(TitlesOfCommits(others), "; "));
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
    range.others.push_back({hash.substr(0, kDigitsOfShownCommit), commit.subject, commit.link});
    if (files.empty()) continue;
    range.suspects.emplace_back(range.others.back()).words += Format(" ({})", FewOf(files));
  }
  if (!range.suspects.empty() || range.commits > kMostNamedInRange) range.others.clear();
  return range;
}

bool StoreHasChanged(const TestedBuild& from, const TestedBuild& to, const CommitLog& log) {
  if (!from.store_keys.empty() && !to.store_keys.empty() && from.store_keys != to.store_keys) {
    return true;
  }
  const auto served = [&](TestedBuild build) {
    // A file counts only if a server opened it in both runs. Otherwise it may be the client's.
    std::erase_if(build.parts, [&](const auto& part) {
      return from.unserved.contains(part.first) || to.unserved.contains(part.first);
    });
    return build;
  };
  return RangeBetween(served(from), served(to), log).Changed();
}

bool GoesBack(const TestedBuild& from, const TestedBuild& to, const CommitLog& log) {
  if (from.commit.empty() || to.commit.empty() || from.commit == to.commit) return false;
  const auto descends = [&log](const TestedBuild& later, const TestedBuild& earlier) {
    std::set<std::string> ancestors;
    AncestorsIn(log, later.commit, &ancestors);
    return ancestors.contains(earlier.commit.substr(0, kDigitsOfLoggedCommit));
  };
  if (descends(to, from)) return false;
  // A shallow clone and a rebased branch have no log that joins the two.
  return descends(from, to) || (to.commit_time > 0 && to.commit_time <= from.commit_time);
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
    if (!commit.link.empty()) json[hash]["link"] = commit.link;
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
    commit.link = TextAt(one.value(), "link");
  }
  return log;
}

Json ToJson(const BuildRange& range) {
  Json json;
  RangeMembers(range, [&json](const char* name, const auto& value) { json[name] = value; });
  json["suspects"] = TitlesOfCommits(range.suspects);
  json["others"] = TitlesOfCommits(range.others);
  for (const CommitInRange& commit : range.Named()) {
    if (!commit.link.empty()) json["links"][commit.hash] = commit.link;
  }
  return json;
}

BuildRange BuildRangeFromJson(const Json& json) {
  BuildRange range;
  RangeMembers(range, [&json](const char* name, auto& value) { json.at(name).get_to(value); });
  range.suspects = CommitsOfTitles(json.at("suspects"), At(json, "links"));
  range.others = CommitsOfTitles(json.at("others"), At(json, "links"));
  return range;
}

}  // namespace cleave
