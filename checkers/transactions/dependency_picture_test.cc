// The law of a cycle's picture: each arrow ends at operations that show what its type says.
#include <gtest/gtest.h>

#include <algorithm>
#include <iterator>
#include <sstream>

#include "checkers/testing/random_transactions.h"
#include "checkers/transactions/lists/append.h"
#include "checkers/transactions/registers/rw_register.h"

namespace cleave {
namespace {

/// The words of the step at one end of an edge, as in {"r", "0", "4", "7"}. None if the edge ends
/// at a whole transaction.
std::vector<std::string> StepAtEndOfEdge(const Json& detail, const Json& edge,
                                         const std::string& end) {
  for (const Json& transaction : detail["transactions"]) {
    if (transaction["name"] != edge[end] || !edge.contains(end + "-op")) continue;
    std::string text = transaction["operations"].at(edge[end + "-op"].get<size_t>());
    std::ranges::replace_if(text, [](char c) { return c == '[' || c == ']' || c == ','; }, ' ');
    std::istringstream words(text);
    return {std::istream_iterator<std::string>(words), {}};
  }
  return {};
}

/// Returns the number of edges between a read and a write.
int ExpectArrowsAtTheirSteps(const CheckResult& result) {
  int edges = 0;
  for (const Anomaly& anomaly : result.anomalies) {
    if (!anomaly.detail.contains("edges")) continue;
    for (const Json& edge : anomaly.detail["edges"]) {
      const bool sees = edge["type"] == "wr";
      if (!sees && edge["type"] != "rw") continue;
      const auto read = StepAtEndOfEdge(anomaly.detail, edge, sees ? "to" : "from");
      const auto write = StepAtEndOfEdge(anomaly.detail, edge, sees ? "from" : "to");
      EXPECT_FALSE(read.empty()) << DumpJson(anomaly.detail);
      if (read.empty() || write.empty() || std::ranges::count(read, "…") > 0) continue;
      ++edges;
      const bool shows = std::count(read.begin() + 2, read.end(), write.at(2)) > 0;
      EXPECT_TRUE(read[0] == "r" && write[0] != "r" && read[1] == write[1] && shows == sees)
          << DumpJson(edge) << " in " << DumpJson(anomaly.detail);
    }
  }
  return edges;
}

TEST(DependencyPicture, EachArrowEndsAtTheReadThatShowsOrMissesItsWrite) {
  int of_lists = 0, of_registers = 0;
  for (uint64_t seed = 0; seed < 3000 && !HasFailure(); ++seed) {
    TestRandom random(seed);
    CheckOptions options;
    options.consistency_models = {seed % 2 == 0 ? "serializable" : "causal"};
    const History lists = RandomAppendHistory(&random, {.spoilt = 2});
    of_lists += ExpectArrowsAtTheirSteps(CheckAppend(lists, options));
    const History registers = RandomTransactionHistory(&random, {.operations = 6});
    of_registers += ExpectArrowsAtTheirSteps(CheckRwRegister(registers, options));
  }
  EXPECT_GT(of_lists, 100);
  EXPECT_GT(of_registers, 100);
}

}  // namespace
}  // namespace cleave
