// Tests where a path finds its value.
#include "targets/described/requests/response_value.h"

#include <gtest/gtest.h>

#include "harness/base/suggest.h"

namespace cleave {
namespace {

std::string FoundByPath(const std::string& path, const std::string& body) {
  const Json none, json = path.starts_with('{') ? ParseJson(path) : Json(path);
  const auto found = ReadResponseValue(JsonReader(none), "value", json).In(ParseBody(body));
  return found ? DumpJson(*found) : "nothing";
}

TEST(ResponsePaths, FindTheirValues) {
  const std::vector<std::array<std::string, 3>> rows = {
      {"$", " 12\n", "12"},
      {"$", "twelve\n", R"("twelve")"},
      {"$", "", "nothing"},
      {"$.a.b", R"({"a": {"b": "7"}})", "7"},
      {"$.a", R"({"a": "007"})", R"("007")"},
      {"$.a", R"({"a": null})", "null"},
      {"$.a", R"({"b": 1})", "nothing"},
      {"$[1]", "[4, 5]", "5"},
      {"$[2]", "[4, 5]", "nothing"},
      {"$['a.b']", R"({"a.b": 1})", "1"},
      {"$.r[*].id", R"({"r": [{"id": 1}, {"id": "2"}]})", "[1,2]"},
      {"$.r[*]", R"({"r": null})", "[]"},
      {R"({"path": "$.a", "default": 0})", "{}", "0"},
      {R"({"path": "$.a", "default": 0})", "", "0"},
      {R"({"path": "$.a", "default": 0})", R"({"a": 1)", "nothing"},
      {R"({"path": "$[*].id", "default": []})", R"([{"id": 1}, {}])", "nothing"},
      {R"({"path": "$.a", "base64": true})", R"({"a": "NDI="})", "42"},
      {R"j({"match": "term=(\\d+)"})j", "role=x term=9", "9"},
      {R"j({"match": "<K>(\\d+)<", "all": true})j", "<L><K>3</K><K>14</K></L>", "[3,14]"},
      {R"j({"match": "<K>(\\d+)<", "all": true})j", "<L></L>", "[]"},
      {R"j({"match": "(\\d*)", "all": true})j", "a 1, 22", "[1,22]"},
      {R"j({"match": "term=(\\d+)"})j", "busy", "nothing"}};
  for (const auto& [path, body, value] : rows) {
    EXPECT_EQ(FoundByPath(path, body), value) << path << " in " << body;
  }
}

TEST(ResponsePaths, OthersAreRefused) {
  for (const char* path :
       {"a.b", "$..a", "$[-1]", "$[?(@.a)]", R"({"match": "no group"})", R"({"all": true})"}) {
    EXPECT_THROW(FoundByPath(path, "{}"), UsageError) << path;
  }
}

}  // namespace
}  // namespace cleave
