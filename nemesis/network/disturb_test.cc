// Tests of delay, loss, duplicate, reorder, corrupt, rate, reset and flap on a recording cluster.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "nemesis/fault_test_fixture.h"
#include "nemesis/faults.h"

namespace cleave {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::Pair;

const std::vector<std::string> kKinds = {"delay",   "loss", "duplicate", "reorder",
                                         "corrupt", "rate", "reset",     "flap"};

TEST(Disturb, WithoutAShapeAllLinksAreDisturbed) {
  Harm harm(2);
  const Json value = harm.Do("start-loss").value;
  EXPECT_EQ(DumpJson(value["links"]), R"(["n1>n2","n2>n1"])");
  EXPECT_EQ(value["shape"], "all");
}

TEST(Disturb, ChoosesCompleteParametersThatAReplayRepeats) {
  for (const std::string& kind : kKinds) {
    Harm harm(3);
    Json value = harm.Do("start-" + kind, R"({"shape":"one"})").value;
    value.erase("evidence");
    Harm replayed(3, 2);
    Json again = replayed.Do("start-" + kind, DumpJson(value)).value;
    again.erase("evidence");
    EXPECT_EQ(again, value);
    EXPECT_TRUE(value.contains("seed"));
    EXPECT_EQ(replayed.cluster.network().last.seed, harm.cluster.network().last.seed);
  }
}

TEST(Disturb, PassesItsParametersToTheNetwork) {
  Harm harm(3);
  harm.Do("start-delay", R"({"links":["n1>n3"],"ms":7,"jitter-ms":2,"seed":5})");
  const Disturbance& delay = harm.cluster.network().last;
  EXPECT_EQ(delay.delay.count(), 7);
  EXPECT_EQ(delay.jitter.count(), 2);
  EXPECT_EQ(delay.seed, 5u);
  EXPECT_EQ(delay.share, 1);
  EXPECT_THAT(harm.cluster.network().disturbed[Disturbance::kDelay], ElementsAre(Pair(0, 2)));
  harm.Do("start-corrupt", R"({"percent":50,"checksum-fits":true})");
  EXPECT_EQ(harm.cluster.network().last.share, 0.5);
  EXPECT_TRUE(harm.cluster.network().last.checksum_fits);
}

TEST(Disturb, UndetectedDamageFitsTheChecksumOnAllLinks) {
  Harm harm(2);
  harm.Do("start-corrupt", R"({"shape":"undetected"})");
  EXPECT_TRUE(harm.cluster.network().last.checksum_fits);
  EXPECT_EQ(harm.cluster.network().disturbed[Disturbance::kCorrupt].size(), 2u);
}

TEST(Disturb, IsEffectiveOncePacketsWereDisturbed) {
  Harm harm(2);
  EXPECT_FALSE(harm.Evidence("start-loss").contains("effective"));
  harm.cluster.network().dropped = 3;
  EXPECT_EQ(DumpJson(harm.Evidence("stop-loss")),
            R"({"disturbed":[],"lost":3,"effective":true,"healed":true})");
}

TEST(Disturb, ThatTheKernelDoesNotConfirmIsNotEffective) {
  Harm harm(2);
  harm.cluster.network().deaf = true;
  EXPECT_EQ(harm.Evidence("start-rate")["effective"], false);
}

TEST(Disturb, RefusesWrongParameters) {
  const std::pair<const char*, const char*> wrong[] = {
      {R"({"percent":0})", "\"percent\" must be a whole number from 1 to 100, not 0"},
      {R"({"percent":"5"})", "must be a whole number"},
      {R"({"ms":5})", "there is no parameter \"ms\"; there are percent, seed"},
      {R"({"shape":"halfs"})", "there is no selector \"halfs\""},
      {R"([])", "must be an object"},
  };
  for (const auto& [parameters, text] : wrong) {
    EXPECT_THAT(Harm(3).Do("start-loss", parameters).text, HasSubstr(text));
  }
}

}  // namespace
}  // namespace cleave
