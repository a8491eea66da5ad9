// See night_gaps.h.
#include "harness/commands/suite/results/night_gaps.h"

#include <algorithm>
#include <cmath>
#include <cstdio>

#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/base/words.h"
#include "harness/commands/suite/results/digest.h"
#include "harness/commands/suite/results/standstill.h"
#include "harness/history/verdict.h"
#include "harness/history/verdict_words.h"

namespace cleave {
namespace {

using GapNames = std::set<std::string>;

/// Keeps what all lists have.
template <class List>
void KeepCommon(const List& own, std::optional<List>* common) {
  if (!*common) *common = own;
  std::erase_if(**common, [&own](const auto& one) { return !std::ranges::contains(own, one); });
}

/// The runs on which a green verdict rests. One that shows an expected anomaly may stop there.
std::vector<const NightRun*> GreenRunsOf(const TestDigest& test) {
  std::vector<const NightRun*> runs = test.runs;
  std::erase_if(runs, [](const NightRun* run) {
    return run->status != RunStatus::kKnown && run->first.judgement.verdict != Verdict::kValid;
  });
  return runs;
}

class GapCollector {
 public:
  void Add(const TestDigest& test) {
    const std::string& name = test.test->name;
    std::ranges::copy(test.test->explore.impossible, std::inserter(missing_, missing_.end()));
    for (const NightRun* run : test.runs) {
      for (const std::string& kind : run->beside_expected) beside_expected_[kind].insert(name);
      if (!run->alone && !WasHurried(*run) && StoodStillOnBusyMachine(*run))
        unrepeated_.push_back(run);
      const std::optional<Omissions>& own = run->first.judgement.left_out;
      if (!own) continue;
      missing_.insert(own->impossible.begin(), own->impossible.end());
      KeepCommon(own->untried, &untried_);
      lost_power_ = lost_power_ || own->struck.contains("power-loss");
      strict_ = strict_ || own->strict;
    }
    std::optional<GapNames> idle, unchecked;
    for (const NightRun* run : GreenRunsOf(test)) {
      const Omissions own = run->first.judgement.left_out.value_or(Omissions());
      KeepCommon(own.idle, &idle);
      KeepCommon(SubjectsLeftOut(run->first), &unchecked);
      if (!own.cut_short) continue;
      ++cut_runs_;
      cut_tests_.insert(name);
      gaps_.sum.seconds += own.seconds;
      gaps_.sum.planned += own.planned;
    }
    for (const std::string& fault : idle.value_or(GapNames())) idle_[fault].insert(name);
    for (const std::string& what : unchecked.value_or(GapNames())) unchecked_[what].insert(name);
  }

  NightGaps Finish(bool several_tests) {
    several_tests_ = several_tests;
    Omissions& sum = gaps_.sum;
    sum.impossible.assign(missing_.begin(), missing_.end());
    GapNames left_out;
    for (const MissingFault& one : missing_) left_out.insert(one.fault);
    for (const auto& [fault, tests] : idle_) sum.idle.insert(fault);
    sum.untried = untried_.value_or(std::vector<std::string>());
    sum.cut_short = cut_runs_ > 0;

    gaps_.lines = WordsOfMissing(sum.impossible);
    if (gaps_.LacksRequired()) gaps_.lines.emplace_back(kNoPassWithoutFault);
    if (!beside_expected_.empty()) gaps_.lines.push_back(BesideExpectedWords());
    if (sum.cut_short) gaps_.lines.push_back(CutShortWords());
    if (!unrepeated_.empty()) gaps_.lines.push_back(UnrepeatedWords());
    AddLine("Never took effect: ", idle_);
    AddLine("Not checked: ", unchecked_);
    std::vector<std::string> never = sum.untried;
    std::erase_if(never, [&](const std::string& fault) { return left_out.contains(fault); });
    if (lost_power_ && !strict_) never.emplace_back("power-loss:all-strict");
    if (!never.empty()) gaps_.lines.push_back(Format("Not tried in any run: {}.", Join(never)));

    if (!left_out.empty()) {
      gaps_.headline = Format(" {} could not be injected.", CountOf(left_out.size(), "fault"));
    }
    if (sum.cut_short) gaps_.headline += Format(" {} stopped early.", CountOf(cut_runs_, "run"));
    return gaps_;
  }

 private:
  /// The faults among them have lines of their own.
  static GapNames SubjectsLeftOut(const RunAttempt& run) {
    GapNames faults, subjects;
    if (run.judgement.left_out) {
      for (const MissingFault& one : run.judgement.left_out->impossible)
        faults.insert(SubjectOfFault(one.fault));
      for (const std::string& fault : run.judgement.left_out->idle)
        faults.insert(SubjectOfFault(fault));
    }
    for (const Json& gap : run.unchecked) {
      if (!faults.contains(TextAt(gap, "subject"))) subjects.insert(UncheckedFromJson(gap).Words());
    }
    return subjects;
  }

  std::string InTests(const GapNames& tests) const {
    constexpr size_t kMostNamed = 3;
    if (!several_tests_) return "";
    return Format(" in {}", tests.size() > kMostNamed ? CountOf(tests.size(), "test")
                                                      : Join({tests.begin(), tests.end()}));
  }

  /// Any of them may be another bug, so none is left out.
  std::string BesideExpectedWords() const {
    std::vector<std::string> parts;
    parts.reserve(beside_expected_.size());
    for (const auto& [kind, tests] : beside_expected_) parts.push_back(kind + InTests(tests));
    return "Found beside the expected anomaly: " + Join(parts, "; ") +
           R"(. If that is another bug, add it to the row's "never".)";
  }

  std::string UnrepeatedWords() const {
    double most = 0;
    for (const NightRun* run : unrepeated_) most = std::max(most, run->first.load);
    char load[32];
    std::snprintf(load, sizeof load, "%.1f", most);
    return Format(
        "Not repeated alone: {} in which the store stood still. The load was up to {} per core, "
        "which may be the cause.",
        CountOf(unrepeated_.size(), "run"), load);
  }

  std::string CutShortWords() const {
    const auto mean = [this](double sum) {
      return std::to_string(std::lround(sum / static_cast<double>(cut_runs_)));
    };
    const Omissions& sum = gaps_.sum;
    return Format(
        "Cut short: {}{} stopped at an accepted anomaly{}, so it may hide other failures.",
        CountOf(cut_runs_, "run"), InTests(cut_tests_),
        sum.planned > 0 ? Format(", after about {} of {} s", mean(sum.seconds), mean(sum.planned))
                        : "");
  }

  void AddLine(const std::string& title, const std::map<std::string, GapNames>& tests_by_gap) {
    constexpr size_t kMostGaps = 4;
    std::vector<std::string> parts;
    for (const auto& [gap, tests] : tests_by_gap) {
      if (parts.size() < kMostGaps) parts.push_back(gap + InTests(tests));
    }
    if (tests_by_gap.size() > kMostGaps)
      parts.push_back(Format("{} more in the reports", Grouped(tests_by_gap.size() - kMostGaps)));
    if (!parts.empty()) gaps_.lines.push_back(Format("{}{}.", title, Join(parts, "; ")));
  }

  NightGaps gaps_;
  std::vector<const NightRun*> unrepeated_;
  std::set<MissingFault> missing_;
  std::optional<std::vector<std::string>> untried_;
  bool lost_power_ = false, strict_ = false;
  std::map<std::string, GapNames> idle_, unchecked_, beside_expected_;  // each with its tests
  GapNames cut_tests_;
  size_t cut_runs_ = 0;
  bool several_tests_ = false;
};

/// Another shard, or a run that is still to come, may need an entry.
std::vector<std::string> UnusedEntries(const NightDigest& digest) {
  if (digest.night->shards > 1 || digest.incomplete) return {};
  GapNames entries, needed;
  for (const TestDigest& test : digest.tests) {
    if (test.decided() > 0) entries.insert(test.test->known.begin(), test.test->known.end());
    for (const NightRun* run : test.runs) needed.insert(run->known.begin(), run->known.end());
  }
  std::erase_if(entries, [&needed](const std::string& entry) { return needed.contains(entry); });
  return {entries.begin(), entries.end()};
}

/// One line for each build that could not start, with the commits since the last verdict.
std::set<std::string> BrokenBuildLines(const Night& night) {
  std::map<std::string, std::string> by_build;
  for (const NightRun& run : night.runs) {
    const TestedBuild& build = run.first.build;
    if (!HasBrokenBuild(night, run) || build.Name().empty()) continue;
    std::string line = (build.commit.empty() ? "Build " : "Commit ") + build.Title() +
                       (run.first.build_failed ? " does not build or start." : " does not start.");
    if (const auto past = night.past.find(run.test); past != night.past.end()) {
      const BuildRange range = RangeBetween(past->second.latest.build, build, night.commits);
      if (range.Changed())
        line += Format(" It last worked with {}. {}", range.from, range.ChangeWords());
    }
    by_build.emplace(build.Name(), line);
  }
  std::set<std::string> lines;
  for (const auto& [name, line] : by_build) lines.insert(line);
  return lines;
}

}  // namespace

bool NightGaps::LacksRequired() const {
  return std::ranges::any_of(sum.impossible, &MissingFault::required);
}

NightGaps GapsOfNight(const NightDigest& digest) {
  constexpr size_t kMostEntries = 10;
  GapCollector collector;
  for (const TestDigest& test : digest.tests) collector.Add(test);
  NightGaps gaps = collector.Finish(digest.tests.size() > 1);
  const Night& night = *digest.night;
  for (const std::string& line : BrokenBuildLines(night))
    gaps.lines.insert(gaps.lines.begin(), line);
  if (night.skipped > 0 && !night.past.empty())
    gaps.lines.push_back(Format("Not run: {}, because of --only.", CountOf(night.skipped, "test")));
  std::vector<std::string> entries = gaps.unused_entries = UnusedEntries(digest);
  if (entries.empty()) return gaps;
  constexpr std::string_view kOption = "--known ";
  for (std::string& entry : entries) {
    if (entry.starts_with(kOption)) entry.erase(0, kOption.size());
  }
  if (entries.size() > kMostEntries) {
    entries.resize(kMostEntries);
    entries.push_back(Format("{} more", Grouped(gaps.unused_entries.size() - kMostEntries)));
  }
  gaps.lines.push_back(Format("Accepted, but no run needed it: {}.", Join(entries, "; ")));
  return gaps;
}

Json ToJson(const NightGaps& gaps) {
  Json json = ToJson(gaps.sum);
  json.erase("struck");
  json["unused_known"] = gaps.unused_entries;
  json["sentences"] = gaps.lines;
  return json;
}

}  // namespace cleave
