// See replica.h. The status of replication needs a privilege that applications lack, so the other
// queries here are evidence that every account can see.
#include "targets/mariadb/replica.h"

#include <algorithm>
#include <sstream>

#include "harness/base/format.h"
#include "targets/mariadb/neighbours.h"
#include "targets/sql/questions.h"

namespace cleave {
namespace {

constexpr const char* kAppliesChanges = "it applies the changes of another server";
constexpr const char* kStoppedReplica = "it has a source, but its replication is stopped";

struct ReplicaStatusQuery {
  const char* sql;
  size_t applier;  // the column Slave_SQL_Running
};
/// For MariaDB, MySQL from 8.0.22, and older MySQL.
constexpr ReplicaStatusQuery kReplicaStatus[] = {
    {"SHOW ALL SLAVES STATUS", 13}, {"SHOW REPLICA STATUS", 11}, {"SHOW SLAVE STATUS", 11}};

/// The function returns NULL unless an applier runs whose source has a log of this name. A replica
/// is past the position 0, so it does not wait.
constexpr const char* kWaitForApplier =
    "SELECT COALESCE(MASTER_POS_WAIT('binlog.0', 0, 1), MASTER_POS_WAIT('mysql-bin.0', 0, 1), "
    "MASTER_POS_WAIT(CONCAT(SUBSTRING_INDEX(@@log_bin_basename, '/', -1), '.0'), 0, 1))";

SafetyAnswer AppliersRun(const std::vector<std::string>& states) {
  if (states.empty()) return SafetyAnswer::No();
  if (std::ranges::contains(states, "Yes")) return SafetyAnswer::Yes(kAppliesChanges);
  return SafetyAnswer::CannotTell(kStoppedReplica);
}

asio::awaitable<SafetyAnswer> AppliesWithoutStatus(SqlConnection& connection,
                                                   SafetyAnswer otherwise) {
  const SqlReply counter =
      co_await AskServer(connection, "SHOW GLOBAL STATUS LIKE 'Slaves_running'");  // MariaDB
  if (const auto running = counter.Number(1)) {
    if (*running > 0) co_return SafetyAnswer::Yes(kAppliesChanges);
    const SqlReply position = co_await AskServer(connection, "SELECT @@gtid_slave_pos");
    if (position.Value() == "") co_return SafetyAnswer::No();  // It has never replicated.
    co_return otherwise;
  }
  try {
    const SqlReply waited = co_await AskServer(connection, kWaitForApplier);
    if (!waited.Number()) co_return otherwise;
  } catch (const StoreError& error) {
    if (error.symbol != "error-3079") throw;  // It has several sources.
  }
  co_return SafetyAnswer::Yes(kAppliesChanges);
}

/// nullopt if the server has none, or commits some transactions without one.
asio::awaitable<std::optional<SafetyAnswer>> WeighGtids(SqlConnection& connection) {
  const SqlReply gtids =
      co_await AskServer(connection, "SELECT @@gtid_mode, @@server_uuid, @@global.gtid_executed");
  if (gtids.Value() != "ON") co_return std::nullopt;
  const SqlReply group = co_await AskServer(connection, "SELECT @@group_replication_group_name");
  std::vector<std::string> own(1, gtids.Value(1).value_or(""));
  own.push_back(group.Value().value_or(""));
  co_return IsReplicaByGtids(gtids.Value(2).value_or(""), own);
}

}  // namespace

asio::awaitable<SafetyAnswer> AppliesReplication(SqlConnection& connection) {
  SafetyAnswer hidden = SafetyAnswer::CannotTell("the server has no status of replication");
  for (const ReplicaStatusQuery& query : kReplicaStatus) {
    const SqlReply status = co_await AskServer(connection, query.sql);
    if (const auto states = status.Column(query.applier)) co_return AppliersRun(*states);
    if (status.Unknown()) continue;
    hidden = status.CannotTell();
    break;
  }
  co_return co_await AppliesWithoutStatus(connection, hidden);
}

SafetyAnswer IsReplicaByGtids(const std::string& executed, const std::vector<std::string>& own) {
  bool has_own = false;
  std::string other;
  std::istringstream sets(executed);
  for (std::string set; std::getline(sets >> std::ws, set, ',');) {
    const std::string uuid = set.substr(0, set.find(':'));
    const bool is_own = std::ranges::contains(own, uuid);
    has_own = has_own || is_own;
    if (!is_own) other = uuid;
  }
  if (other.empty()) return has_own ? SafetyAnswer::No() : SafetyAnswer::CannotTell("");
  if (has_own) return SafetyAnswer::CannotTell(Format("it also has GTIDs of the server {}", other));
  return SafetyAnswer::Yes(Format("all its GTIDs are those of other servers, such as {}", other));
}

asio::awaitable<void> RefuseWritableReplica(SqlConnection& connection, StoreFindings* findings) {
  using Kind = SafetyAnswer::Kind;
  SafetyAnswer replica = co_await AppliesReplication(connection);
  SafetyCheck check = {"the server is a replica",
                       "writes to a replica are errant transactions, which can stop its "
                       "replication and spoil a failover"};
  if (replica.why() == kStoppedReplica) {
    check.remedy =
        "if it has been promoted and has applied its whole relay log, run RESET REPLICA ALL, which "
        "deletes that log";
  } else if (replica.kind() == Kind::kCannotTell) {
    const std::optional<SafetyAnswer> by_gtids = co_await WeighGtids(connection);
    if (by_gtids && by_gtids->kind() != Kind::kCannotTell) {
      replica = *by_gtids;
      if (replica.kind() == Kind::kYes) {
        const std::string grant = co_await GrantToSeeReplication(connection);
        co_return findings->Refuse(
            Hazard::kReplica,
            Format("it looks like a replica without read_only ({}), and writes could stop its "
                   "replication",
                   replica.why()),
            Format("a primary that was restored from a dump looks the same; to settle it: {}",
                   grant));
      }
    } else {
      if (by_gtids && !by_gtids->why().empty()) {
        replica = SafetyAnswer::CannotTell(Format("{}. {}", by_gtids->why(), replica.why()));
      }
      check.remedy = co_await GrantToSeeReplication(connection);
    }
  }
  if (!findings->Holds(replica, check)) co_return;
  findings->Refuse(
      Hazard::kReplica,
      Format("it is a replica without read_only ({}), and writes could stop its replication",
             replica.why()),
      "name its primary instead");
}

}  // namespace cleave
