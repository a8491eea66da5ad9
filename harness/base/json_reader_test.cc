// Tests the one reader of the objects that users write.
#include "harness/base/json_reader.h"

#include <gmock/gmock.h>

namespace cleave {
namespace {

TEST(JsonReader, AWholeNumberMayHaveAPoint) {
  EXPECT_EQ(WholeNumber(ParseJson("2.0")), 2u);
  EXPECT_EQ(WholeNumber(ParseJson("1e3")), 1000u);
  EXPECT_EQ(WholeNumber(ParseJson("18446744073709551615")), UINT64_MAX);
  for (const char* other : {"2.5", "-1", "1e19", "\"2\"", "true", "[2]"}) {
    EXPECT_EQ(WholeNumber(ParseJson(other)), std::nullopt) << other;
  }
}

TEST(JsonReader, AMistakeNamesItsPlaceAndShowsAValueOnlyIfThatIsAllowed) {
  const Json json = ParseJson(R"({"peers": {"each": ["secret"]}})");
  const auto read = [&json](JsonReader::Quote quote) {
    return
        [&json, quote] { JsonReader(json, "f", quote).Part("peers", json["peers"]).Text("each"); };
  };
  EXPECT_THAT(read(nullptr), testing::ThrowsMessage<UsageError>(
                                 testing::StrEq(R"(f: peers: "each" must be a text)")));
  EXPECT_THAT(read([](const Json& value) { return DumpJson(value); }),
              testing::ThrowsMessage<UsageError>(testing::EndsWith(R"(a text, not ["secret"])")));
}

}  // namespace
}  // namespace cleave
