// Tests files that describe a migration, and the messages for files that are wrong.
#include "targets/migration/description.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/base/temporary_directory_test.h"
#include "targets/described/description.h"

namespace cleave {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

class MigrationDescriptionTest : public testing::Test {
 protected:
  /// Reads a file with these fields, besides the name and the two stores.
  MigrationDescription Read(Json fields) {
    Json json = {{"name", "mine"}, {"source", "a"}, {"destination", "b"}};
    json.update(fields);
    return ReadMigration(directory_.Write("mine.json", DumpJson(json)));
  }
  std::string Refusal(const Json& fields) {
    try {
      Read(fields);
    } catch (const DescriptionError& error) {
      return error.what();
    }
    return "";
  }

  const Json command_ = {"./move"};
  TemporaryDirectory directory_;
};

TEST_F(MigrationDescriptionTest, StepsHaveTheirOrderAndNotThatOfTheFile) {
  const MigrationDescription mine =
      Read({{"cutover", command_}, {"load", command_}, {"snapshot", {"./move", "now"}}});
  ASSERT_EQ(mine.steps.size(), 2u);
  EXPECT_THAT(mine.steps[0].command, ElementsAre("./move", "now"));
  EXPECT_THAT(mine.StepsWithClients(), ElementsAre("snapshot", "load", "cutover"));
  EXPECT_TRUE(mine.ClientsMove());
}

TEST_F(MigrationDescriptionTest, ClientsStayIfTheDestinationIsACopyOrAnApplicationWritesToBoth) {
  EXPECT_FALSE(Read({{"run", command_}, {"promises", "prefix"}}).ClientsMove());
  EXPECT_FALSE(Read({{"application", command_}, {"client", command_}}).ClientsMove());
}

TEST_F(MigrationDescriptionTest, FieldsThatCannotWorkTogetherAreRefused) {
  EXPECT_THAT(Refusal(Json::object()), HasSubstr("nothing moves the data"));
  EXPECT_THAT(Refusal({{"run", command_}, {"load", command_}}),
              HasSubstr("there cannot be \"load\" beside it"));
  EXPECT_THAT(Refusal({{"application", command_}}), HasSubstr("belong together"));
  EXPECT_THAT(Refusal({{"run", command_}, {"ready", command_}}), HasSubstr("there is none"));
  EXPECT_THAT(Refusal({{"run", command_}, {"recovery", true}}), HasSubstr("needs \"load\""));
  EXPECT_THAT(Refusal({{"run", command_}, {"promises", "prefix"}, {"cutover", command_}}),
              HasSubstr("never runs"));
}

TEST_F(MigrationDescriptionTest, AMisspeltWordIsNamedWithTheNearestOne) {
  EXPECT_THAT(Refusal({{"lod", command_}}), HasSubstr("did you mean 'load'?"));
  EXPECT_THAT(Refusal({{"run", {"./move", "{way}"}}}), HasSubstr("placeholder in \"run\""));
  EXPECT_EQ(Refusal({{"run", {"./move", "{way}"}}, {"settings", {{"way", {"a", "b"}}}}}), "");
}

}  // namespace
}  // namespace cleave
