// Tests of the dependency graph: it shows transactions and edges, and all labels stay text.
#include "reports/drawing/graph.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace cleave {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

/// Two transactions with two micro-operations each, and an edge from the last micro-operation of T1
/// to the first of T2.
Json Pair(const std::string& text) {
  const Json operations = {text, text};
  return {
      {"transactions",
       {{{"name", "T1"}, {"event", 0}, {"process", 3}, {"node", "n1"}, {"operations", operations}},
        {{"name", "T2"}, {"event", 4}, {"process", 5}, {"operations", operations}}}},
      {"edges",
       {{{"from", "T1"},
         {"to", "T2"},
         {"type", "rw"},
         {"key", text},
         {"from-op", 1},
         {"to-op", 0},
         {"text", text}}}}};
}

/// Without the second forms for phones.
std::string WideGraph(const Json& detail) {
  std::string html = DependencyGraph(detail);
  for (size_t at = 0; (at = html.find("<div class=\"upright\">")) != std::string::npos;) {
    html.erase(at, html.find("</div>", at) - at);
  }
  return html;
}

/// How often `part` occurs in `text`.
size_t Times(const std::string& text, const std::string& part) {
  size_t times = 0;
  for (size_t at = text.find(part); at != std::string::npos; at = text.find(part, at + 1)) ++times;
  return times;
}

TEST(DependencyGraph, DrawsTransactionsWithTheirOperationsAndEveryEdge) {
  const std::string html = DependencyGraph(Pair("x"));
  EXPECT_THAT(html, HasSubstr("<svg"));
  EXPECT_THAT(html, HasSubstr("T1 · n1 · process 3"));
  EXPECT_THAT(html, HasSubstr(">1 · rw x</text>"));
  EXPECT_THAT(html, HasSubstr("<li>x</li>"));
}

TEST(DependencyGraph, MarkupAndEscapesStayText) {
  for (const char* text :
       {"<b>x</b>", "\\N&lt;\\G", "</svg><script>", "{a|<o0> b}", "a  b", "\\l"}) {
    const std::string html = DependencyGraph(Pair(text));
    EXPECT_THAT(html, Not(HasSubstr("<b>"))) << text;
    EXPECT_THAT(html, Not(HasSubstr("<script"))) << text;
    // Each micro-operation is one field, whatever it looks like: two of them and two "…" in the
    // first picture, all four in the second. Both have two names and an edge.
    EXPECT_EQ(Times(WideGraph(Pair(text)), "<text"), 14u) << html;
  }
}

TEST(DependencyGraph, ShowsTheOperationsThatMatterAndAllOnDemand) {
  Json detail = Pair("x");
  detail["transactions"][0]["operations"] = {"w y 7", "r x 1"};
  const std::string html = DependencyGraph(detail);
  const size_t demand = html.find("<details>");
  ASSERT_NE(demand, std::string::npos);
  EXPECT_THAT(html.substr(0, demand), HasSubstr(">r x 1</text>"));
  EXPECT_THAT(html.substr(0, demand), Not(HasSubstr(">w y 7</text>")));
  EXPECT_THAT(html.substr(demand), HasSubstr(">w y 7</text>"));
  EXPECT_EQ(TransactionLabel(detail, 0), "T1: r x 1");
  EXPECT_EQ(TransactionLabel(detail, 1), "");
}

TEST(DependencyGraph, LeavesOutTransactionsWithoutAnEdge) {
  Json detail = Pair("x");
  detail["transactions"].push_back({{"name", "T3"}, {"event", 9}, {"operations", {"w y 7"}}});
  EXPECT_THAT(DependencyGraph(detail), Not(HasSubstr("T3")));
  EXPECT_EQ(TransactionLabel(detail, 9), "");
}

TEST(DependencyGraph, ShowsTheOperationsWithEdgesOfALongTransaction) {
  Json detail = Pair("x");
  Json many = Json::array();
  for (int i = 0; i < 40; ++i) many.push_back("op" + std::to_string(i));
  detail["transactions"][0]["operations"] = many;
  detail["edges"][0]["from-op"] = 33;
  std::string html = WideGraph(detail);
  html.resize(html.find("<details>"));
  EXPECT_THAT(html, HasSubstr(">op33</text>"));
  EXPECT_THAT(html, Not(HasSubstr(">op20</text>")));
  EXPECT_EQ(Times(html, ">…</text>"), 3u);
}

TEST(DependencyGraph, AnEdgeFromTheInitialStateHasItsStyle) {
  Json detail = Pair("x");
  detail["edges"][0]["type"] = "first";
  EXPECT_THAT(DependencyGraph(detail), HasSubstr("class=\"edge first\""));
}

TEST(DependencyGraph, IsMissingForOtherDetails) {
  EXPECT_EQ(DependencyGraph(nullptr), "");
  EXPECT_EQ(DependencyGraph({{"edges", "x"}}), "");
  EXPECT_EQ(DependencyGraph({{"edges", {1, 2}}, {"transactions", 1}}), "");
  EXPECT_THAT(DependencyGraph({{"edges", {1, 2}}, {"transactions", {1, 2}}}),
              Not(HasSubstr("class=\"edge\"")));
}

}  // namespace
}  // namespace cleave
