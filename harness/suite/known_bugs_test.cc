// Tests the ids of findings, what they accept, and which published bugs they are taken for.
#include "harness/suite/known_bugs.h"

#include <gmock/gmock.h>

#include "harness/base/random.h"
#include "harness/base/temporary_directory_test.h"
#include "harness/suite/classify.h"
#include "harness/suite/results/sample_night_test.h"
#include "reports/suite/night_pages.h"

namespace cleave {
namespace {

std::filesystem::path ShippedTargets() {
  return std::filesystem::path(__FILE__).parent_path() / "../../targets";
}

class FindingIds : public testing::Test {
 protected:
  /// Makes a search with a run for each list of anomalies.
  void Search(const std::vector<std::vector<SeenAnomaly>>& runs) {
    night_ = SampleNight({std::string(runs.size(), 'p')});
    night_.suite = "explore-t0";
    night_.tests[0].explore = {.budget = 60, .finished = true};
    for (size_t i = 0; i < runs.size(); ++i) {
      night_.runs[i].first.anomalies = runs[i];
      night_.runs[i].first.verdict = runs[i].empty() ? "valid" : "invalid";
    }
  }
  /// The ids of each finding that is left with these accepted.
  std::vector<std::vector<std::string>> Left(const std::vector<std::string>& known = {}) {
    expectation_.known = {{known, "T-1"}};
    for (NightRun& run : night_.runs) ClassifyRun(expectation_, &run);
    std::vector<std::vector<std::string>> ids;
    for (const RunGroup& group : DigestNight(night_).groups) {
      if (group.status == RunStatus::kFailed) ids.push_back(group.KnownIds(group.tests[0]));
    }
    return ids;
  }
  static SeenAnomaly Seen(const char* kind, const char* log_line = "") {
    return {kind, kind, "", log_line};
  }

  Expectation expectation_;
  Night night_;
};

TEST_F(FindingIds, OneIdAcceptsABugUnderItsNextName) {
  Search({{Seen("stale read")}});
  EXPECT_THAT(Left(), testing::ElementsAre(testing::ElementsAre("id:wrong-answers")));
  Search({{Seen("non-linearizable"), Seen("G1c")}, {Seen("lost write")}});
  EXPECT_THAT(Left({"id:wrong-answers"}),
              testing::ElementsAre(testing::ElementsAre("id:lost-writes")));
}

TEST_F(FindingIds, ACrashHasTheIdOfItsMessageAndSoHasItsAftermath) {
  Search({{Seen("did-not-recover"), Seen("crashed"), Seen("crashed", "panic: 7 is too large")}});
  EXPECT_THAT(Left(), testing::ElementsAre(testing::ElementsAre("id:crashed-panic-is-too-large")));
  EXPECT_THAT(NightText(DigestNight(night_)),
              testing::HasSubstr("To accept it: --known id:crashed-panic-is-too-large\n"));
  EXPECT_THAT(Left({"crashed@too large", "did-not-recover"}), testing::IsEmpty());
}

SeenAnomaly OfSql(const char* name, const char* kind) {
  return {.name = name, .kind = kind, .sentence = "", .features = NeededFeaturesAt({}, kind)};
}

TEST_F(FindingIds, EachTextAcceptsItsFindingAndNoOther) {
  const std::vector<SeenAnomaly> pool = {Seen("stale read"),
                                         Seen("lost write"),
                                         Seen("G2-item"),
                                         Seen("missed delete"),
                                         Seen("did-not-recover"),
                                         Seen("crashed"),
                                         Seen("crashed", "panic: a"),
                                         Seen("crashed", "panic: a b"),
                                         OfSql("G2", "write skew with move"),
                                         OfSql("G1c", "G1c with move and reuse"),
                                         OfSql("internal", "internal with reuse")};
  Random random(1);
  for (int trial = 0; trial < 500; ++trial) {
    std::vector<std::vector<SeenAnomaly>> runs(random.Between(1, 8));
    for (auto& run : runs) {
      for (auto n = random.Below(4); n > 0; --n) run.push_back(pool[random.Below(pool.size())]);
    }
    Search(runs);
    for (NightRun& run : night_.runs) {
      run.explored.words = {"--workload", random.Chance(0.5) ? "set" : "set-full"};
      run.explored.pace = {{"faults", random.Below(2)}};
    }
    const auto findings = Left();
    std::vector<std::string> all;
    for (const auto& ids : findings) all.insert(all.end(), ids.begin(), ids.end());
    ASSERT_THAT(Left(all), testing::IsEmpty()) << trial;
    for (const auto& accepted : findings) {
      Left();
      const NightDigest before = DigestNight(night_);
      Left(accepted);
      for (const RunGroup& group : before.groups) {
        const auto is_red = [](const Sighting& one) { return one.anomaly->ticket.empty(); };
        const bool own = group.KnownIds(group.tests[0]) == accepted;
        ASSERT_EQ(std::ranges::any_of(group.finding.sightings, is_red), !own) << trial;
      }
    }
  }
}

TEST_F(FindingIds, APublishedBugIsNamedWithItsLinkOnlyInTheVersionsThatHaveIt) {
  expectation_.bugs =
      std::make_shared<std::vector<KnownBug>>(ReadKnownBugs(ShippedTargets(), "etcd"));
  Search({{Seen("missed delete")}, {Seen("missed delete")}});
  night_.runs[0].first.store_version = "3.4.23";
  night_.runs[1].first.store_version = "3.5.30";
  EXPECT_THAT(Left(), testing::ElementsAre(testing::ElementsAre("id:etcd-watch-misses-delete"),
                                           testing::ElementsAre("id:missed-delete")));
  night_.runs[0] = NightRunFromJson(ToJson(night_.runs[0]));
  const NightDigest digest = DigestNight(night_);
  for (const std::string& text : {NightText(digest), NightPage(digest), NightJson(digest)})
    EXPECT_THAT(text, testing::HasSubstr("https://github.com/etcd-io/etcd/issues/18089"));
}

TEST(KnownBugs, TheMessageOfAnAnomalyWithoutACrashIsItsExplanation) {
  KnownBug bug;
  bug.about.id = "groups";
  bug.anomalies = {"diverged"};
  bug.message = "group/";
  NightRun run;
  run.first.anomalies = {{"diverged", "diverged", "n2 differs in group/a."},
                         {"diverged", "diverged", "n2 differs in key/a."}};
  RecogniseBugs({bug}, "", &run);
  EXPECT_EQ(run.first.anomalies[0].bug.id, "groups");
  EXPECT_EQ(run.first.anomalies[1].bug.id, "");
  for (const char* explanation : {"Its log names group/b.", ""}) {  // A resumed night has none.
    run.first.anomalies[1].explanation = explanation;
    RecogniseBugs({bug}, "", &run);
    EXPECT_EQ(run.first.anomalies[1].bug.id, "groups");
  }
}

TEST(KnownBugs, EveryShippedFileIsReadAndItsPagesExist) {
  for (const auto& folder : std::filesystem::directory_iterator(ShippedTargets())) {
    std::ifstream in(folder.path() / "known-bugs.json");
    if (!in) continue;
    const Json targets = Json::parse(in)["targets"];
    for (const Json& target : targets) {
      const std::vector<KnownBug> bugs = ReadKnownBugs(ShippedTargets(), target);
      EXPECT_FALSE(bugs.empty()) << target;
      for (const KnownBug& bug : bugs) {
        const std::string& link = bug.about.link;
        EXPECT_TRUE(link.starts_with("https://") || exists(ShippedTargets() / ".." / link)) << link;
      }
    }
  }
}

}  // namespace
}  // namespace cleave
