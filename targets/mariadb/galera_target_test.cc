// Tests Galera on loopback addresses: three nodes are one store, also after all of them were
// killed, and the operator helps when the servers only wait for each other.

#include <gtest/gtest.h>

#include "targets/mariadb/connection.h"
#include "targets/mariadb/mariadb_target.h"
#include "targets/testing/target_test_fixture.h"

namespace cleave {
namespace {

using namespace std::chrono_literals;

class GaleraTest : public TargetTestFixture {
 protected:
  GaleraTest()
      : TargetTestFixture(GaleraTarget(), 120s, {"install.log", "recover.log", "mariadb.log"}) {}

  std::string OperatorLog() const { return cluster_->Log(0, "operator.log"); }
  std::string Variable(int node, const std::string& name) {
    MariadbServer server;
    server.address = NodeOf(node).address();
    const auto connection = Run(MariadbConnection::Open(server));
    return Run(connection->Run("SELECT @@GLOBAL." + name)).rows.at(0).at(0).value();
  }
};

TEST_F(GaleraTest, EveryNodeReadsAcknowledgedWritesEvenAfterAllNodesWereKilled) {
  flags_["flush-log-at-trx-commit"] = "2";
  START_NODES(3);
  EXPECT_EQ(Variable(2, "innodb_flush_log_at_trx_commit"), "2");
  std::vector<std::unique_ptr<Client>> clients;
  for (int i = 0; i < 3; ++i) clients.push_back(Open("register", i));
  for (int i = 0; i < 3; ++i) {
    Ok(*clients[i], "write", i, "k");
    for (const auto& client : clients) EXPECT_EQ(Ok(*client, "read", nullptr, "k"), Json(i));
  }
  Replace(0);
  EXPECT_EQ(Ok(*Open("register"), "read", nullptr, "k"), Json(2));
  for (int i = 0; i < 3; ++i) Run(NodeOf(i).Kill());
  EXPECT_FALSE(Ready(0));
  for (int i = 0; i < 3; ++i) Run(target_->Start(NodeOf(i)));
  for (int i = 0; i < 3; ++i) AwaitReady(i);
  for (const auto& client : clients) EXPECT_EQ(Ok(*client, "read", nullptr, "k"), Json(2));
}

TEST_F(GaleraTest, NodesServeAgainAlthoughOneWasAwayWhenTheOthersWereKilled) {
  START_NODES(3);
  Run(target_->BeforeClients({}));
  Run(NodeOf(0).Kill());
  AwaitReady(1);
  Ok(*Open("register", 1), "write", 5, "k");  // the first node does not have this
  for (int i = 1; i < 3; ++i) Run(NodeOf(i).Kill());
  for (int i = 0; i < 3; ++i) Run(target_->Start(NodeOf(i)));
  for (int i = 0; i < 3; ++i) AwaitReady(i);
  for (int i = 0; i < 3; ++i) {
    EXPECT_EQ(Ok(*Open("register", i), "read", nullptr, "k"), Json(5)) << OperatorLog();
  }
}

}  // namespace
}  // namespace cleave
