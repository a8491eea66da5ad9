// Plays the nights of a model project, and compares what Cleave says with the truth.
#include <gmock/gmock.h>

#include "harness/base/environment.h"
#include "harness/commands/suite/model/project_test.h"
#include "harness/commands/suite/pages/night_pages.h"
#include "harness/commands/suite/pages/trend_findings.h"

namespace cleave {
namespace {

/// A night follows each event.
enum class ProjectEvent : char {
  kLoss = 'L',  // the bug comes or goes
  kStale = 'S',
  kCommit = 'c',
  kSlowElections = 'e',
  kAdd = 'a',
  kRename = 'r',
  kRemove = 'x',
  kWeaken = 'w',
  kTicket = 't',
  kDismiss = 'd',
  kMishap = 'm',
  kOnly = 'o',
  kKilled = 'k',
  kCannotStart = 'n',
  kEditSchedule = 'f',
  kEditTarget = 'b',
  kSlowStore = 's',
  kOldShards = 'h',  // the night merges runs of the first commit
  kDeadNode = 'N',
  kEditClient = 'C',
  kExcuse = 'E',
  kOldCommit = 'O',  // tonight's checkout is that of the first commit
};
constexpr std::string_view kProjectEvents = "LScearxwtdmoknfbshNCEO";

bool IsLongModel() { return EnvironmentVariable("CLEAVE_NIGHTLY") == "1"; }

class ModelNights {
 public:
  ModelProject project;
  std::string played;
  bool through_files = false, draws_trend = true;
  bool wrong_fix = false, wrong_range = false, named_range = false;
  /// By test and stem, with the guilty commit.
  std::map<std::pair<std::string, std::string>, int> open;

  void Play(std::string_view events) {
    for (const char event : events) {
      played += event;
      Change(static_cast<ProjectEvent>(event));
      PlayNight(static_cast<ProjectEvent>(event));
    }
  }

 private:
  void Change(ProjectEvent event) {
    using enum ProjectEvent;
    std::vector<ModelRow>& rows = project.rows;
    const std::string fresh = "t" + std::to_string(played.size());
    ++project.commit;
    if (event == kDeadNode) project.dead_node = !project.dead_node;
    if (event == kEditClient) project.weak_client = !project.weak_client;
    if (event == kExcuse) project.excused = !project.excused;
    if (event == kLoss) project.Toggle(&project.loss);
    if (event == kStale) project.Toggle(&project.stale);
    if (event == kSlowElections) project.failovers = 1 - project.failovers;
    if (event == kWeaken) rows[0].weak = !rows[0].weak;
    if (event == kEditSchedule) rows[0].gentle = !rows[0].gentle;
    if (event == kEditTarget) project.blind = !project.blind;
    if (event == kSlowStore) project.slow = !project.slow;
    if (event == kTicket) rows[0].ticket = !rows[0].ticket;
    if (event == kRemove) rows.erase(rows.begin());
    if (event == kAdd || rows.empty()) rows.push_back({fresh, 100 + project.commit});
    if (event == kDismiss && !open.empty())
      project.dismissed.push_back({open.begin()->first.first, open.begin()->first.second, fresh});
    if (event != kRename) return;
    for (const ModelBug* bug : {&project.loss, &project.stale}) {
      if (auto old = open.extract({rows[0].name, bug->stem}))
        open[{fresh, bug->stem}] = old.mapped();
    }
    rows[0].name = fresh;
  }

  /// It has neither bug yet. The model's later nights do not inherit from this one.
  void PlayFirstCommit(const std::string& started) {
    ModelProject old = {.rows = project.rows};
    Night night = old.Plan();
    night.started = started;
    old.Run(&night);
    PastOfTests past = past_;
    for (const FindingNews& news : AddNight(TrendOf(night, "").results, &past))
      EXPECT_EQ(news.state, FindingState::kNotJudged) << played;
  }

  void PlayNight(ProjectEvent event) {
    using enum ProjectEvent;
    if (event == kOldShards) return PlayFirstCommit("1000");
    if (event == kOldCommit) return PlayFirstCommit(std::to_string(1000 + played.size()));
    Night night = project.Plan();
    night.started = std::to_string(1000 + played.size());
    if (event == kOnly) {
      night.skipped = night.tests.size() - 1;
      night.tests = {night.tests.back()};
    }
    if (event == kCannotStart) {
      night.tests.clear();
      night.problems = {"The suite has a mistake."};
    }
    night.past = std::move(past_);
    if (through_files) night = NightFromJson(ToJson(night));
    const auto mishap = static_cast<ModelMishap>(event == kMishap ? 1 + played.size() % 2 : 0);
    const ModelTruth truth = project.Run(&night, mishap, event == kKilled ? 1 : SIZE_MAX);
    for (NightRun& run : night.runs) {
      if (through_files) run = NightRunFromJson(ToJson(run));
    }
    const TrendNight judged = TrendOf(night, "");
    EXPECT_EQ(judged.verdict, truth.unaccepted   ? Verdict::kInvalid
                              : truth.unfinished ? Verdict::kUnknown
                                                 : Verdict::kValid)
        << played;
    for (const auto& key : truth.shown) open.emplace(key, project.Bug(key.second).since);
    past_ = std::move(night.past);
    const std::vector<FindingNews> all = AddNight(judged.results, &past_);
    EXPECT_EQ(all.size(), open.size()) << played;
    for (const FindingNews& news : all) Compare(news);
    if (draws_trend && !open.empty()) ExpectOpenFindingsInTrend(judged);
  }

  void Compare(const FindingNews& news) {
    ASSERT_TRUE(open.contains({news.test, news.stem})) << played;
    const BuildRange& range = past_.at(news.test).findings.at(news.stem).began;
    if (range.of_commits && !news.history.contains("may be older")) {
      const std::string guilty = ModelProject::HashOf(open.at({news.test, news.stem}));
      named_range = true;
      wrong_range |= guilty <= range.from || guilty > range.to;
    }
    wrong_fix |= news.state == FindingState::kFixed && project.Bug(news.stem).since > 0;
    EXPECT_TRUE(news.state != FindingState::kDismissed || !project.dismissed.empty()) << played;
    if (news.closed()) open.erase({news.test, news.stem});
  }

  /// The user has deleted all earlier nights. folder_test.cc keeps them.
  void ExpectOpenFindingsInTrend(const TrendNight& night) const {
    std::set<std::string> listed;
    for (const NightFinding& one : FindingsOfTrend({&night, 1})) {
      if (!one.news.closed()) listed.insert(one.news.stem);
    }
    for (const auto& [key, guilty] : open) EXPECT_TRUE(listed.contains(key.second)) << played;
  }

  PastOfTests past_;
};

void PlayAllEvents(const ModelNights& before, std::string_view events, int depth) {
  for (const char event : events) {
    if (testing::Test::HasFailure()) return;
    ModelNights nights = before;
    nights.Play({&event, 1});
    EXPECT_FALSE(nights.wrong_fix) << nights.played;
    EXPECT_FALSE(nights.wrong_range) << nights.played;
    if (depth > 1) PlayAllEvents(nights, events, depth - 1);
  }
}

TEST(ProjectModel, NoSequenceOfEventsEarnsAFalseClaim) {
  ModelNights nights;
  nights.Play("c");
  // All events together would take much longer. The seeded sequences mix the groups.
  for (const char* events : {"LStcfbsh", "LScearxwtdmokn", "LScNCEO"})
    PlayAllEvents(nights, events, IsLongModel() ? 4 : 3);
}

TEST(ProjectModel, AfterAnyEventsASoundProjectIsGreenAndItsBugsAreFixed) {
  for (uint64_t seed = 0; seed < (IsLongModel() ? 100U : 15U) && !HasFailure(); ++seed) {
    Random random(seed);
    ModelNights nights;
    ModelProject& project = nights.project;
    nights.through_files = true;
    nights.Play(seed % 2 == 0 ? "cL" : "cS");
    for (int i = 0; i < 10; ++i)
      nights.Play(kProjectEvents.substr(random.Below(kProjectEvents.size()), 1));
    project.loss.since = project.stale.since = 0;
    project.failovers = 1;
    project.seeds = 30;
    project.slow = project.blind = project.dead_node = project.weak_client = project.excused =
        false;
    for (ModelRow& row : project.rows) row.weak = row.gentle = false;
    nights.through_files = false;
    const auto has_its_row = [&](const auto& one) {
      return std::ranges::contains(project.rows, one.first.first, &ModelRow::name);
    };
    for (int i = 0; i < 20 && std::ranges::any_of(nights.open, has_its_row); ++i) nights.Play("c");
    EXPECT_TRUE(std::ranges::none_of(nights.open, has_its_row)) << nights.played;
    nights.Play(std::string(nights.open.size(), 'd'));
    EXPECT_TRUE(nights.open.empty()) << nights.played;
    EXPECT_FALSE(nights.wrong_fix || nights.wrong_range) << nights.played;
  }
}

TEST(ProjectModel, NoChangeBesideTheServerEarnsAFix) {
  ModelNights nights;
  nights.Play("cL");
  nights.project.served = nights.project.commit;
  nights.project.masked = true;
  nights.Play("cccc");
  EXPECT_FALSE(nights.wrong_fix);
  EXPECT_EQ(nights.open.size(), 1U);
}

TEST(ProjectModel, NoBugHidesBehindACanary) {
  for (const bool loses : {false, true}) {
    ModelProject project;
    project.rows[0].canary = true;
    project.Toggle(loses ? &project.loss : &project.stale);
    Night night = project.Plan();
    project.Run(&night);
    EXPECT_EQ(DigestNight(night).exit_code, loses ? 1 : 0);
  }
}

TEST(ProjectModel, EveryOutputNamesWhatFollowsFromACanary) {
  ModelProject project;
  project.Toggle(&project.loss);
  Night night = project.Plan();
  project.Run(&night);
  Expectation canary;
  canary.expect = {"lost write"};
  for (NightRun& run : night.runs) {
    ClassifyRun(canary, &run);
    run = NightRunFromJson(ToJson(run));
  }
  const NightDigest digest = DigestNight(night);
  EXPECT_EQ(digest.exit_code, 0);
  for (const std::string& text :
       {NightPage(digest), NightJUnit(digest), NightMarkdown(digest), NightText(digest)}) {
    EXPECT_THAT(text, testing::HasSubstr("beside the expected anomaly: stale read."));
  }
}

/// The bug stays, and every night has a new build.
TEST(ProjectModel, AtMostOneBugInSixGetsAWrongFixOrAWrongRange) {
  struct Kind {
    double rate, failovers;
    size_t seeds;
    const char* before;
    int tests = 1;
  };
  const int projects = IsLongModel() ? 120 : 24;
  int named = 0;
  for (const Kind& kind : {Kind{0.1, 1, 3, "cc"},
                           {0.9, 1, 1, ""},
                           {0.5, 1, 1, "ccc"},
                           {0.4, 1, 2, "c"},
                           {0.5, 0.5, 3, "c"},
                           {0.15, 1, 1, "", 4}}) {
    int fixes = 0, ranges = 0;
    for (int seed = 0; seed < projects; ++seed) {
      ModelNights nights;
      nights.draws_trend = false;
      nights.project.random = Random(seed);
      nights.project.loss.rate = kind.rate;
      nights.project.failovers = kind.failovers;
      nights.project.seeds = kind.seeds;
      for (int i = 1; i < kind.tests; ++i) nights.project.rows.push_back({std::to_string(i), i});
      nights.Play(kind.before + ("L" + std::string(14, 'c')));
      fixes += nights.wrong_fix;
      ranges += nights.wrong_range;
      named += nights.named_range;
    }
    std::printf("rate %.2f, %zu seeds: %d wrong fixes and %d wrong ranges in %d projects\n",
                kind.rate, kind.seeds, fixes, ranges, projects);
    EXPECT_LE(6 * fixes, projects);
    EXPECT_LE(6 * ranges, projects);
  }
  EXPECT_GT(named, 0);
}

}  // namespace
}  // namespace cleave
