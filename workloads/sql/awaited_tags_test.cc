// When a dump is worth repeating.
#include "workloads/sql/awaited_tags.h"

#include <gtest/gtest.h>

namespace cleave {
namespace {

TEST(Sql, ADumpLagsUntilItHasTheTagsThatNoDeleteCanHaveRemoved) {
  predicates::AwaitedTags awaited(10);
  const auto take = [&awaited](EventType type, const char* f, const char* value, int64_t time) {
    Event event;
    event.type = type;
    event.f = f;
    event.value = Json::parse(value);
    event.time = time;
    awaited.Take(event);
  };
  const auto lags = [&](const char* dump, int64_t time) {
    take(EventType::kOk, "dump", dump, time);
    return awaited.Lags();
  };
  for (const char* transaction :
       {R"({"table":1,"cell":0,"n":1,"do":[["update",["id",0,0],["val",3]],["commit"]]})",
        R"({"table":1,"cell":0,"n":2,"do":[["delete",["id",0,0]],["commit"]]})",
        R"({"table":1,"cell":0,"n":3,"do":[["update",["id",1,1],["val",3]],["commit"]]})"}) {
    take(EventType::kInvoke, "sql", transaction, 1);
    take(EventType::kOk, "sql", R"({"results":[1,null]})", 1);
  }
  EXPECT_FALSE(lags(R"({"rows":[[1,1,3,"1,300"]]})", 2));
  EXPECT_TRUE(lags(R"({"rows":[[1,1,1,"1"]]})", 3));
  EXPECT_FALSE(lags(R"({"rows":[[1,1,1,"1"]]})", 13));  // Now it is lost.
}

}  // namespace
}  // namespace cleave
