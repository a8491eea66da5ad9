// Tests which files count as probes of the file system.
#include "nemesis/points/probed_files.h"

#include <gmock/gmock.h>

namespace cleave {
namespace {

Json ListOfCalls(int life, const std::map<std::string, int>& calls) {
  Json seen = {{"life", life}};
  for (const auto& [call, count] : calls) {
    seen["points"].push_back(Json::array({"start > " + call, count, Json::array({call})}));
  }
  return seen;
}

TEST(ProbedFiles, AreMadeAndRemovedOnlyAtStarts) {
  std::map<std::string, int> calls = {{"create log", 1}, {"rename draft", 1}};
  for (const std::string file : {"probe", "journal", "draft"}) {
    calls["create " + file] = calls["remove " + file] = 2;
  }
  const ProbedFiles files(ListOfCalls(1, calls));
  calls["create probe"] = 6;
  calls["create journal"] = 7;
  calls["create snapshot"] = calls["remove snapshot"] = 1;
  EXPECT_THAT(files.Given(ListOfCalls(3, calls)), testing::ElementsAre("probe"));
}

}  // namespace
}  // namespace cleave
