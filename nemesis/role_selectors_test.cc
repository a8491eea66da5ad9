// Tests of role_selectors.h.
#include "nemesis/role_selectors.h"

#include <gmock/gmock.h>

#include "harness/history/faults/requested_fault.h"
#include "nemesis/package.h"
#include "nemesis/registry.h"

namespace cleave {
namespace {

std::vector<NodeRole> RolesOfShop() {
  return RolesOfNodes({{"db", 1}, {"cache", 1}, {"app", 2}}, 4);
}

std::string ChoicesOfWord(const std::string& word) {
  const RequestedFault requested(word);
  return DumpJson(
      ParametersOnRole(*FindFault(requested.fault), requested.shape.value_or(""), RolesOfShop()));
}

TEST(RoleSelectors, NameARoleOneOfItsNodesOrALink) {
  EXPECT_EQ(ChoicesOfWord("kill:app"), R"([{"nodes":["n3","n4"]}])");
  EXPECT_EQ(ChoicesOfWord("pause:app:one"), R"([{"nodes":["n3"]},{"nodes":["n4"]}])");
  EXPECT_EQ(ChoicesOfWord("partition:db"), R"([{"groups":[["n1"],["n2","n3","n4"]]}])");
  EXPECT_EQ(ChoicesOfWord("partition:app/cache"), R"([{"groups":[["n3","n4"],["n2"]]}])");
  EXPECT_EQ(ChoicesOfWord("delay:app/db:one"),
            R"([{"groups":[["n3"],["n1"]]},{"groups":[["n4"],["n1"]]}])");
}

TEST(RoleSelectors, AWrongOneIsRefused) {
  for (const char* word :
       {"kill:app/db", "partition:app/app", "partition:app/cash", "kill:app:two"}) {
    EXPECT_NE(ValidateNemesis({word}, 4, RolesOfShop()), std::nullopt) << word;
  }
  EXPECT_EQ(ValidateNemesis({"partition:app/db:one"}, 4, RolesOfShop()), std::nullopt);
}

}  // namespace
}  // namespace cleave
