// Tests how dumps are read and compared. harness/cli/audit has whole runs.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/run/audit/replicas.h"

namespace cleave {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

Dumps DumpsOfTexts(const std::vector<std::string>& texts) {
  Dumps dumps;
  for (size_t i = 0; i < texts.size(); ++i)
    dumps["n" + std::to_string(i + 1)] = ParseDump(texts[i]);
  return dumps;
}

std::vector<std::string> DifferencesOfTexts(const std::vector<std::string>& texts,
                                            const Ignored& ignored = {}) {
  std::map<std::string, double> goals;
  const ReplicaView view = LookAtReplicas(DumpsOfTexts(texts), ignored, true, &goals);
  std::vector<std::string> lines;
  for (const CopyDifference& one : view.differences) lines.push_back(DescribeDifference(one));
  return lines;
}

TEST(AuditDump, TheOrderOfFieldsDoesNotCountButThatOfElementsDoes) {
  EXPECT_THAT(DifferencesOfTexts({R"({"name": "a", "value": {"x": [1, 2], "y": 1}})",
                                  R"({"name": "a", "value": {"y": 1, "x": [2, 1]}})"}),
              ElementsAre("a.x: n1 has [1,2]; n2 has [2,1]"));
}

TEST(AuditDump, TheMinorityIsTheOddOneAndNullIsNotAbsent) {
  const std::string line = R"({"name": "a", "value": null})";
  EXPECT_THAT(DifferencesOfTexts({"", line, line}),
              ElementsAre("a: n2, n3 have null; n1 has none"));
}

TEST(AuditDump, ALocalFieldHidesNoOther) {
  EXPECT_THAT(DifferencesOfTexts({R"({"name": "a", "value": [{"idle": 1, "n": 1}]})",
                                  R"({"name": "a", "value": [{"idle": 2, "n": 2}]})"},
                                 {.patterns = {"*.idle"}}),
              ElementsAre("a.0.n: n1 has 1; n2 has 2"));
}

TEST(AuditDump, AShardIsComparedOnlyAmongItsNodes) {
  const std::string line = "\n{\"name\": \"a\", \"value\": 1}";
  const std::string a = R"({"shard": "A"})", b = R"({"shard": "B"})";
  EXPECT_THAT(DifferencesOfTexts({a + line, b, a + line}), IsEmpty());
  EXPECT_THAT(DifferencesOfTexts({a + line, b, a}), ElementsAre("a: n1 has 1; n3 has none"));
  EXPECT_THAT(ChangesOfNodes(DumpsOfTexts({a + line, b}), DumpsOfTexts({b, a + line}), {}),
              IsEmpty());
}

TEST(AuditDump, HeartbeatsDoNotKeepAReplicaLagging) {
  const std::string line = "\n{\"name\": \"a\", \"value\": 1}";
  std::map<std::string, double> goals;
  const Dumps first = DumpsOfTexts({R"({"position": 5})" + line, R"({"position": 3})"});
  EXPECT_EQ(LookAtReplicas(first, {}, true, &goals).lagging.at("n2"), 2);
  const Dumps later = DumpsOfTexts({R"({"position": 9})" + line, R"({"position": 8})"});
  EXPECT_THAT(LookAtReplicas(later, {}, false, &goals).lagging, IsEmpty());
}

TEST(AuditDump, AWrongLineIsRefused) {
  for (const char* text : {"[1]", "{}", R"({"name": "a"})", R"({"name": 1, "value": 1})",
                           R"({"position": "7"})", R"({"name": "a", "val)",
                           "{\"name\": \"a\", \"value\": 1}\n{\"name\": \"a\", \"value\": 2}"}) {
    EXPECT_THROW(ParseDump(text), std::runtime_error) << text;
  }
}

}  // namespace
}  // namespace cleave
