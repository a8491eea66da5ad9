// Tests the ids of findings, what they accept, and which published bugs they are taken for.
#include "harness/record/findings/known_bugs.h"

#include <gmock/gmock.h>

#include <iostream>

#include "harness/base/random.h"
#include "harness/base/temporary_directory_test.h"
#include "harness/commands/suite/classify.h"
#include "harness/commands/suite/pages/night_pages.h"
#include "harness/commands/suite/results/sample_night_test.h"
#include "harness/commands/suite/run_files.h"

namespace cleave {
namespace {

std::filesystem::path ShippedTargets() {
  return std::filesystem::path(__FILE__).parent_path() / "../../../targets";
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
      night_.runs[i].first.judgement = {runs[i].empty() ? Verdict::kValid : Verdict::kInvalid};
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

TEST_F(FindingIds, EachRuleAndEachValueHasItsOwn) {
  std::vector<SeenAnomaly> all = {{"state-differs", "state-differs in hash", ""},
                                  {"state-differs", "state-differs in members", ""},
                                  {"rule-broken", "rule-broken a at most b", ""},
                                  {"rule-broken", "rule-broken a below b", ""}};
  for (SeenAnomaly& seen : all) seen.needs = ParseJson(R"({"faults": ["kill"], "near": ["kill"]})");
  Search({all});
  EXPECT_THAT(
      Left({"id:state-differs-in-hash", "id:rule-broken-a-at-most-b-after-kill"}),
      testing::UnorderedElementsAre(testing::ElementsAre("id:state-differs-in-members-after-kill"),
                                    testing::ElementsAre("id:rule-broken-a-below-b-after-kill")));
  EXPECT_THAT(Left({"state-differs", "rule-broken"}), testing::IsEmpty());
  EXPECT_THAT(Left({"id:state-differs-after-kill", "rule-broken"}), testing::SizeIs(2));
  EXPECT_TRUE(RepeatsFailure(Seen("state-differs"), all[0]));
  EXPECT_FALSE(RepeatsFailure(all[1], all[0]));
}

TEST(RepeatedFailure, DivergedReplicasShowInFactsOrInTheAuditOrToClients) {
  const SeenAnomaly facts = {"state-differs", "state-differs in hash", ""};
  EXPECT_TRUE(RepeatsFailure(facts, {"diverged", "diverged", ""}));
  EXPECT_TRUE(RepeatsFailure({"lost", "lost write", ""}, facts));
  EXPECT_FALSE(RepeatsFailure(facts, {"stuck-replica", "stuck-replica", ""}));
  EXPECT_FALSE(RepeatsFailure(facts, {"rule-broken", "rule-broken a at most b", ""}));
}

TEST_F(FindingIds, ACrashHasTheIdOfItsMessageAndSoHasItsAftermath) {
  Search({{Seen("did-not-recover"), Seen("crashed", "panic: 7 is too large")}});
  EXPECT_THAT(Left(), testing::ElementsAre(testing::ElementsAre("id:crashed-panic-is-too-large")));
  EXPECT_THAT(NightText(DigestNight(night_)),
              testing::HasSubstr("To accept it: --known id:crashed-panic-is-too-large\n"));
  EXPECT_THAT(Left({"crashed@too large", "did-not-recover"}), testing::IsEmpty());
}

TEST_F(FindingIds, ASilentCrashNeverTakesTheIdOfAnotherCrash) {
  SeenAnomaly silent = Seen("crashed");
  silent.needs = {{"ending", "SIGSEGV"}};
  Search({{silent, Seen("crashed", "panic: 7 is too large")}});
  for (const char* known : {"id:crashed-panic-is-too-large", "crashed@too large"}) {
    EXPECT_THAT(Left({known}), testing::ElementsAre(testing::ElementsAre("id:crashed-sigsegv")));
  }
}

SeenAnomaly SeenAfterKill(const char* name, const char* fate = nullptr) {
  SeenAnomaly seen = {name, KindOfName(name, {}), ""};
  seen.needs = {{"faults", {"kill"}}, {"near", {"kill"}}};
  if (fate != nullptr) seen.needs["fate"] = fate;
  return seen;
}

TEST_F(FindingIds, HaveNoFormOfTheStory) {
  Search({{SeenAfterKill("stale-read")},
          {SeenAfterKill("stale-read", "vanished")},
          {SeenAfterKill("stale-read", "on one node")}});
  EXPECT_THAT(Left(), testing::ElementsAre(testing::ElementsAre("id:stale-read-after-kill")));
}

TEST_F(FindingIds, ATicketForLostWritesDoesNotAcceptAWriteThatOneReplicaLacks) {
  const Json results = ParseJson(R"({"verdict": "invalid", "checkers": [{"checker": "read-back",
      "verdict": "invalid", "anomalies": [{"name": "diverged", "kind": "diverged",
      "detail": {"former-name": "lost", "needs": {"faults": ["kill"], "near": ["kill"]}}}]}]})");
  Search({SeenAnomaliesOf(JudgementFromJson(results))});
  EXPECT_THAT(Left({"lost", "lost write", "id:lost-write-after-kill"}),
              testing::ElementsAre(testing::ElementsAre("id:diverged-after-kill")));
  EXPECT_THAT(Left({"diverged"}), testing::IsEmpty());
}

TEST_F(FindingIds, ABroadIdStillAcceptsItsFamilyAndTheSummaryCountsWhatItHides) {
  SeenAnomaly stale = Seen("stale read"), twice = Seen("duplicate");
  stale.needs = twice.needs = {{"faults", {"pause"}}, {"near", {"pause"}}};
  Search({{stale}, {twice}});
  EXPECT_THAT(Left({"id:stale-read-after-pause"}),
              testing::ElementsAre(testing::ElementsAre("id:duplicate-after-pause")));
  EXPECT_THAT(Left({"id:wrong-answers"}), testing::IsEmpty());
  EXPECT_THAT(NightText(DigestNight(night_)),
              testing::HasSubstr("accepted 2 different anomalies: duplicate, stale-read."));
}

/// The file has the anomalies of two failed runs of each seeded bug, with different seeds.
TEST_F(FindingIds, TheIdOfASeededBugAcceptsItsNextRunAndHardlyAnyOtherBug) {
  std::ifstream file(std::filesystem::path(__FILE__).parent_path() / "seeded_findings.jsonl");
  std::map<std::string, std::vector<std::vector<SeenAnomaly>>> bugs;
  for (std::string line; std::getline(file, line);) {
    const Json run = ParseJson(line);
    std::vector<SeenAnomaly>& seen = bugs[run["bug"]].emplace_back();
    for (const Json& one : run["anomalies"]) {
      seen.emplace_back(TextAt(one, "name"), TextAt(one, "kind"), "");
      seen.back().needs = one["needs"];
    }
  }
  ASSERT_EQ(bugs.size(), 28U);
  size_t accepted = 0;
  std::string hidden;
  for (const auto& [first, runs] : bugs) {
    Search({runs[0]});
    std::vector<std::string> ids;
    for (const auto& finding : Left()) ids.insert(ids.end(), finding.begin(), finding.end());
    const auto accepts = [&](const std::vector<SeenAnomaly>& run) {
      Search({run});
      return Left(ids).empty();
    };
    accepted += accepts(runs[1]);
    for (const auto& [second, others] : bugs) {
      if (second == first || std::ranges::none_of(others, accepts)) continue;
      hidden.append(first).append(" hides ").append(second).append("\n");
    }
  }
  std::cout << accepted << " ids accept their own second run\n" << hidden;
  EXPECT_GE(accepted, 20U);
  EXPECT_LT(std::ranges::count(hidden, '\n'), 28 * 27 / 20);
}

TEST(KnownBugs, ASignatureMatchesWhatHappenedAndNotWhatWasAskedFor) {
  const auto bug_of = [](const char* target, const char* kind, const char* needs) {
    NightRun run;
    run.first.anomalies = {{kind, kind, R"(n2 differs in "key/api001:a".)"}};
    run.first.anomalies[0].needs = ParseJson(needs);
    RecogniseBugs(ReadKnownBugs(ShippedTargets(), target), "--nemesis pause",
                  run.first.store_version, &run.first.anomalies);
    return run.first.anomalies[0].bug.id;
  };
  EXPECT_EQ(bug_of("etcd", "stale read", R"({"faults": ["partition"]})"), "");
  EXPECT_EQ(bug_of("etcd", "stale read", R"({"faults": ["pause:leader"]})"),
            "etcd-stale-linearizable-read");
  EXPECT_EQ(bug_of("redis-sentinel", "diverged in key", R"({"requests": ["set"]})"), "");
  EXPECT_EQ(
      bug_of("redis-sentinel", "diverged in key", R"({"requests": ["bitfield.overflow-block"]})"),
      "redis-bitfield-overflow");
}

SeenAnomaly OfSql(const char* name, const char* kind) {
  SeenAnomaly seen = {name, kind, ""};
  seen.features = NeededFeaturesAt({}, kind);
  return seen;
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
        const auto is_red = [](const Occurrence& one) { return one.anomaly->ticket.empty(); };
        const bool own = group.KnownIds(group.tests[0]) == accepted;
        ASSERT_EQ(std::ranges::any_of(group.finding.occurrences, is_red), !own) << trial;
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

TEST_F(FindingIds, AnAcceptedFindingStaysSoWhenItGetsASignature) {
  SeenAnomaly seen = Seen("progress went back");
  seen.needs = ParseJson(R"({"faults": ["kill"], "near": ["kill"]})");
  Search({{seen}});
  night_.runs[0].first.store_version = "3.4.23";
  const std::vector<std::string> ids = Left().at(0);
  expectation_.bugs =
      std::make_shared<std::vector<KnownBug>>(ReadKnownBugs(ShippedTargets(), "etcd"));
  EXPECT_THAT(Left(), testing::ElementsAre(testing::ElementsAre("id:etcd-watch-late-progress")));
  EXPECT_THAT(Left(ids), testing::IsEmpty());
}

TEST(KnownBugs, ARefusedPutOfEtcdNeedsAnAlarmAndARestart) {
  const auto bug_of = [](const char* fault, const char* request, const char* version) {
    NightRun run;
    run.first.store_version = version;
    run.first.anomalies = {{"diverged", "diverged", R"(n2 differs in "revision".)"}};
    run.first.anomalies[0].needs = {{"faults", {fault}}, {"requests", {request}}};
    RecogniseBugs(ReadKnownBugs(ShippedTargets(), "etcd"), "--workload api --nodes 4",
                  run.first.store_version, &run.first.anomalies);
    return run.first.anomalies[0].bug.id;
  };
  EXPECT_EQ(bug_of("kill", "alarm", "3.4.23"), "etcd-restart-applies-refused-put");
  EXPECT_EQ(bug_of("kill", "disarm", "3.4.23"), "");
  EXPECT_EQ(bug_of("partition", "alarm", "3.4.23"), "");
  EXPECT_EQ(bug_of("kill", "alarm", "3.5.30"), "");
}

TEST(KnownBugs, ABreachOfAConditionIsKnownOnlyWithTheCallsThatItsCauseNeeds) {
  const auto bug_of = [](const char* target, const char* version, const Json& functions) {
    NightRun run;
    run.first.store_version = version;
    run.first.anomalies = {{"double-cas", "lost update", "Two PUTs with If-Match succeeded."}};
    run.first.anomalies[0].needs = {{"faults", Json::array()}, {"functions", functions}};
    RecogniseBugs(ReadKnownBugs(ShippedTargets(), target), "", run.first.store_version,
                  &run.first.anomalies);
    return run.first.anomalies[0].bug.id;
  };
  const Json in_turn = Json::array({"cas", "write"}), deleted = Json::array({"cas", "delete"});
  EXPECT_EQ(bug_of("minio", "2025.1.20", deleted), "minio-if-match-on-missing-object");
  EXPECT_EQ(bug_of("minio", "2025.1.20", in_turn), "");
  EXPECT_EQ(bug_of("minio", "2025.10.15", deleted), "");
  EXPECT_EQ(bug_of("seaweedfs", "4.9", Json::array({"racing-cas"})), "seaweedfs-racing-conditions");
  EXPECT_EQ(bug_of("seaweedfs", "4.9", in_turn), "");
}

TEST(KnownBugs, ADumpOfMariaDbThatDoesNotLoadIsKnownOnlyByItsError) {
  const auto bug_of = [](const char* error) {
    NightRun run;
    run.first.anomalies = {{"backup-differs", "backup-differs", "It cannot be restored."}};
    run.first.anomalies[0].explanation = error;
    RecogniseBugs(ReadKnownBugs(ShippedTargets(), "mariadb"), "--workload api --audit",
                  run.first.store_version, &run.first.anomalies);
    return run.first.anomalies[0].bug.id;
  };
  EXPECT_EQ(bug_of("ERROR 1525 (HY000) at line 48: Incorrect row_start value: '2027-01-04'"),
            "mariadb-empty-history-row");
  EXPECT_EQ(bug_of("ERROR 1525 (HY000) at line 48: Incorrect DATE value: '2027-13-04'"), "");
}

TEST(KnownBugs, TheMessageOfAnAnomalyWithoutACrashIsItsExplanation) {
  KnownBug bug;
  bug.about.id = "groups";
  bug.anomalies = {"diverged"};
  bug.message = "group/";
  NightRun run;
  run.first.anomalies = {{"diverged", "diverged", "n2 differs in group/a."},
                         {"diverged", "diverged", "n2 differs in key/a."}};
  RecogniseBugs({bug}, "", run.first.store_version, &run.first.anomalies);
  EXPECT_EQ(run.first.anomalies[0].bug.id, "groups");
  EXPECT_EQ(run.first.anomalies[1].bug.id, "");
  for (const char* explanation : {"Its log names group/b.", ""}) {  // A resumed night has none.
    run.first.anomalies[1].explanation = explanation;
    RecogniseBugs({bug}, "", run.first.store_version, &run.first.anomalies);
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

TEST(KnownBugs, ABugDoesNotMatchTheRestOfItsFamily) {
  const auto bugs_of = [](const char* target, const char* options,
                          const std::vector<const char*>& names) {
    NightRun run;
    for (const char* name : names) run.first.anomalies.push_back(SeenAfterKill(name));
    RecogniseBugs(ReadKnownBugs(ShippedTargets(), target), options, run.first.store_version,
                  &run.first.anomalies);
    std::vector<std::string> ids;
    ids.reserve(names.size());
    for (const SeenAnomaly& seen : run.first.anomalies) ids.push_back(seen.bug.id);
    return ids;
  };
  EXPECT_THAT(
      bugs_of("postgres", "--isolation read-committed", {"lost-update", "write skew", "G1a"}),
      testing::ElementsAre("postgres-lost-update", "", ""));
  EXPECT_THAT(bugs_of("etcd", "--serializable", {"G-single-realtime", "double-cas", "future-read"}),
              testing::ElementsAre("etcd-stale-reads", "", ""));
  EXPECT_THAT(bugs_of("etcd", "--serializable", {"stale-read", "lost"}), testing::Each(""));
  EXPECT_THAT(bugs_of("mongodb", "--set w=1", {"lost", "stale-read", "read-of-unwritten"}),
              testing::ElementsAre("mongodb-rollback", "mongodb-rollback", ""));
}

TEST(KnownBugsOfAStack, AStoreBehindAnApplicationIsBlamedForItsCrashButNotForALoss) {
  const auto recognised = [](const std::vector<KnownBug>& bugs, const std::string& version) {
    SeenAnomalies all = {{"lost", "lost write", ""},
                         {"crashed", "crashed", "", "Stream listpack bad entry count"}};
    all[0].needs = {{"faults", {"kill"}}};
    RecogniseBugs(bugs, "", version, &all);
    return std::vector{all[0].bug.id, all[1].bug.id};
  };
  const auto of_stack = [](size_t nodes, bool serves) {
    return ReadKnownBugsOfStack(ShippedTargets(), {{"db", "redis-sentinel", nodes, serves}});
  };
  EXPECT_THAT(recognised(ReadKnownBugs(ShippedTargets(), "redis-sentinel"), "8.0.1"),
              testing::ElementsAre("redis-sentinel-lost-writes", "redis-unloadable-stream"));
  EXPECT_THAT(recognised(of_stack(3, true), "with redis-sentinel 8.0.1"),
              testing::ElementsAre("redis-sentinel-lost-writes", "redis-unloadable-stream"));
  EXPECT_THAT(recognised(of_stack(1, true), "with redis-sentinel 8.0.1"),
              testing::ElementsAre("", "redis-unloadable-stream"));
  EXPECT_THAT(recognised(of_stack(3, false), "with postgres 15.1, redis-sentinel 8.0.1"),
              testing::ElementsAre("", "redis-unloadable-stream"));
}

TEST(KnownBugsOfAStack, ASettingIsNamedOnlyIfItsOwnStoreHasCrashed) {
  const auto recognised = [](const std::string& store, const std::string& fault,
                             const std::string& role) {
    SeenAnomalies all = {{"never-ran", "job that never ran", ""}};
    all[0].needs = {{"faults", {fault}}};
    all[0].needs["places"][0]["between"] = Json::array({fault, fault + "@" + role});
    RecogniseBugs(ReadKnownBugsOfStack(ShippedTargets(), {{"db", store}}), "", "", &all);
    return all[0].bug.id;
  };
  EXPECT_EQ(recognised("redis", "kill", "db"), "redis-without-log");
  EXPECT_EQ(recognised("redis", "kill", "worker"), "");
  EXPECT_EQ(recognised("redis --appendonly yes", "kill", "db"), "");
  EXPECT_EQ(recognised("redis --appendonly yes", "power-loss", "db"), "redis-power-loss");
  EXPECT_EQ(recognised("redis-sentinel", "power-loss", "db"), "redis-power-loss");
  EXPECT_EQ(recognised("redis-sentinel --appendfsync always", "power-loss", "db"), "");
}

}  // namespace
}  // namespace cleave
