// Tests how dumps are read and compared. harness/tests/audit has whole runs.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/base/random.h"
#include "harness/controller/phases/audit/replicas.h"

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

TEST(AuditDump, NumbersKeepAllTheirDigits) {
  const auto differ = [](const std::string& a, const std::string& b) {
    const std::string head = R"({"name": "a", "value": )";
    return !DifferencesOfTexts({head + a + "}", head + b + "}"}).empty();
  };
  EXPECT_TRUE(differ("100000000000000000000", "100000000000000001000"));
  EXPECT_TRUE(differ("123456789012345678.01", "123456789012345678.99"));
  EXPECT_TRUE(differ("0.10000000000000000001", "0.1"));
  EXPECT_TRUE(differ("-1", "18446744073709551615"));
  EXPECT_TRUE(differ("9007199254740993", "9007199254740992.0"));
  EXPECT_TRUE(differ("1e400", "2e400"));
  EXPECT_FALSE(differ("[1, 0.50, 1e400]", "[1.0, 5e-1, 1e400]"));
}

TEST(AuditDump, AFieldBesideTheValueIsComparedUnlessItIsLocal) {
  const std::vector<std::string> texts = {R"({"name": "a", "value": 1, "expires": 9})",
                                          R"({"name": "a", "value": 1})"};
  EXPECT_THAT(DifferencesOfTexts(texts), ElementsAre("a.expires: n1 has 9; n2 has none"));
  EXPECT_THAT(DifferencesOfTexts(texts, {.patterns = {"*.expires"}}), IsEmpty());
}

TEST(AuditDump, AByteOrderMarkAndAQuotedPositionAreRead) {
  EXPECT_EQ(ParseDump("\xEF\xBB\xBF{\"position\": \"7\"}\r\n").shards.at("").position, 7);
}

TEST(AuditDump, AHeaderMayHaveFurtherKeysAndOnlyTrueIsTransient) {
  const Dump dump = ParseDump(R"({"position": 23, "term": 1})"
                              "\n"
                              R"({"name": "a", "value": 1, "transient": null})"
                              "\n"
                              R"({"name": "b", "value": 1, "transient": 0})");
  EXPECT_EQ(dump.shards.at("").position, 23);
  EXPECT_EQ(dump.shards.at("").objects.size(), 2u);
}

TEST(AuditDump, AWrongLineIsRefused) {
  for (const char* text :
       {"[1]", "{}", R"({"name": "a"})", R"({"name": 1, "value": 1})", R"({"position": "x"})",
        R"({"name": "a", "value": {"x": 1, "x": 2}})",
        R"({"name": "a", "value": NaN})", R"({"name": "a", "val)",
        "{\"name\": \"a\", \"value\": 1}\n{\"name\": \"a\", \"value\": 2}"}) {
    EXPECT_THROW(ParseDump(text), std::runtime_error) << text;
  }
}

std::string DumpInWords(const std::string& text, KnownDumpLines* known) try {
  const Dump dump = ParseDump(text, known);
  Json all = {dump.transient, dump.text};
  for (const auto& [shard, content] : dump.shards) {
    all.push_back({shard, content.position.value_or(-1)});
    for (const auto& [name, one] : content.objects)
      all.push_back({name, one.value, one.key, one.beside});
  }
  return DumpJson(all);
} catch (const std::runtime_error& error) {
  return error.what();
}

TEST(AuditDump, TheDumpsOfOtherNodesDoNotChangeWhatIsRead) {
  const std::vector<std::string> lines = {R"({"name": "a", "value": 1})",
                                          R"({"name": "a", "value": 2})",
                                          R"({"name": "b/c", "value": [1], "key": 7, "ttl": 1})",
                                          R"({"name": "d", "value": 1, "transient": true})",
                                          R"({"shard": "A"})",
                                          R"({"shard": "B", "position": 3})",
                                          R"({"position": 5})",
                                          R"({"name": "e"})"};
  Random random(1);
  KnownDumpLines known;
  for (int node = 0; node < 500; ++node) {
    std::string text;
    for (uint64_t n = random.Below(6); n > 0; --n) text += lines[random.Below(lines.size())] + "\n";
    ASSERT_EQ(DumpInWords(text, &known), DumpInWords(text, nullptr)) << text;
  }
  EXPECT_EQ(known.size(), 3u);
}

TEST(DisagreeingNodes, AreToldInWords) {
  const Json answers = {{kDisagreeingNodes, Json::array({7, nullptr})}};
  EXPECT_EQ(DescribeValue(std::make_optional<Json>(answers), std::nullopt),
            "7 or null, depending on the node");
}

}  // namespace
}  // namespace cleave
