// A correct store in memory, of every data type and for the clients of the examples.
#pragma once

#include <map>

#include "harness/controller/conformance/small_mvcc_test.h"
#include "workloads/types/bank.h"
#include "workloads/types/sql/statements.h"

namespace cleave {

class SmallStore {
 public:
  /// `type` is a data type, or the name of an example that brings its own client.
  Completion Apply(const std::string& type, const Invocation& op) {
    Json& cell = data_[DumpJson(op.key)];
    if (type == "register") return OnRegister(op, cell);
    if (type == "bank") return OnBank(op, cell);
    if (type == "append" || type == "wr") return Transact(op.value);
    if (type == "log" && op.f == "txn") return TransactOnLogs(op.value);
    if (type == "log" && op.f == "subscribe") return Succeeded(nullptr);
    if (type == "lock") return OnLock(op, cell);
    if (type == "g2") return std::exchange(cell, 1).is_null() ? Succeeded({}) : Refused("too-late");
    if (type == "ids") return Succeeded(++stamp_);
    if (type == "mvcc") return mvcc_.Apply(op);
    if (type == "sql") return OnSql(op);
    if (type == "rows") return OnRows(op);
    if (type == "lease") return OnLease(op, cell);
    if (type == "repeatable_read") {
      return Succeeded(op.f == "read" ? Json::array({cell, cell}) : cell = op.value);
    }
    if (type == "counter") {
      cell = (cell.is_null() ? 0 : cell.get<int>()) + (op.f == "add" ? op.value.get<int>() : 0);
      return Succeeded(op.f == "add" ? op.value : cell);
    }
    if (cell.is_null()) cell = Json::array();
    if (type == "monotonic") {
      if (op.f == "read") return Succeeded(cell);
      const size_t next = cell.size() + 1;
      return Succeeded(cell.emplace_back(Json::array({next, ++stamp_})));
    }
    if (type == "orders" && op.f == "book" && cell.size() == 3) return Refused("sold-out");
    if (type == "upsert" && op.f == "upsert" && !cell.empty()) return Succeeded("found");
    for (const char* list : {"set", "folder", "queue", "log", "listing", "orders", "upsert"}) {
      if (type == list) return OnList(op, cell);
    }
    throw EnvironmentError("SmallStore::Apply needs a model of " + type);
  }

 private:
  static Completion OnRegister(const Invocation& op, Json& cell) {
    if (op.f == "read") return Succeeded(cell);
    if (op.f == "cas" && cell != op.value[0]) return Refused("mismatch");
    cell = op.f == "cas" ? op.value[1] : op.value;  // null, in a delete
    return Succeeded(nullptr);
  }
  static Completion OnLock(const Invocation& op, Json& holder) {
    if (op.f == "acquire" && !holder.is_null() && holder != op.process) return Refused("conflict");
    holder = op.f == "acquire" ? Json(op.process) : Json();
    return Succeeded(nullptr);
  }
  static Completion OnBank(const Invocation& op, Json& accounts) {
    for (int64_t i = std::ssize(accounts); i < kBankAccounts; ++i) {
      accounts[std::to_string(i)] = kOpeningBalance;
    }
    if (op.f == "read") return Succeeded(accounts);
    auto& from = accounts[DumpJson(op.value["from"])].get_ref<int64_t&>();
    const auto amount = op.value["amount"].get<int64_t>();
    if (from < amount) return Refused("insufficient");
    from -= amount;
    accounts[DumpJson(op.value["to"])].get_ref<int64_t&>() += amount;
    return Succeeded(nullptr);
  }
  static Completion OnList(const Invocation& op, Json& list) {
    if (op.f == "read" || op.f == "scan") return Succeeded(list);
    if (op.f == "delete" || op.f == "remove") {
      std::erase(list.get_ref<Json::array_t&>(), op.value);
      return Succeeded(nullptr);
    }
    if (op.f == "drain") return Succeeded(std::exchange(list, Json::array()));
    if (op.f == "dequeue") {
      if (list.empty()) return Refused("empty");
      const Json first = list[0];
      list.erase(0);
      return Succeeded(first);
    }
    if (op.f == "poll") {
      Json records = Json::array();
      for (auto i = op.value.get<size_t>(); i < list.size(); ++i) {
        records.push_back(Json::array({i, list[i]}));
      }
      return Succeeded(records);
    }
    list.push_back(op.value);
    return Succeeded(op.f == "send" ? Json::array({list.size() - 1, op.value}) : op.value);
  }
  Completion Transact(Json micros) {
    for (Json& micro : micros) {
      Json& cell = data_[DumpJson(micro[1])];
      if (micro[0] == "r") micro[2] = cell;
      if (micro[0] == "w") cell = micro[2];
      if (micro[0] == "append") cell.push_back(micro[2]);
    }
    return Succeeded(micros);
  }
  /// The group hands each log to whichever member polls.
  Completion TransactOnLogs(Json steps) {
    if (steps.back()[0] == "abort") return Refused("rolled-back");
    for (Json& step : steps) {
      if (step[0] == "poll") {
        step.push_back(std::exchange(unconsumed_, Json::object()));
        continue;
      }
      Json& log = data_[DumpJson(step[1])];
      log.push_back(step[2]);
      step[2] = Json::array({log.size() - 1, step[2]});
      unconsumed_[step[1].get<std::string>()].push_back(step[2]);
    }
    return Succeeded(steps);
  }
  static Completion OnLease(const Invocation& op, Json& lease) {
    if (lease.is_null()) lease = {{"token", 0}, {"holder", nullptr}};
    if (op.f == "release" && lease["holder"] != op.value) return Refused("expired");
    if (op.f == "acquire" && !lease["holder"].is_null()) return Refused("held");
    lease["holder"] = op.f == "acquire" ? op.value : Json();
    if (op.f == "release") return Succeeded(nullptr);
    return Succeeded(lease["token"] = lease["token"].get<int>() + 1);
  }
  /// The source and the destination are the same tables.
  Completion OnRows(const Invocation& op) {
    if (op.f == "insert") tickets_.push_back(op.value);
    if (op.f == "write") orders_[op.key] = op.value;
    if (op.f != "scan" && op.f != "watch") return Succeeded(nullptr);
    Json rows = Json::array();
    for (const auto& [id, version] : orders_) {
      if (!version.is_null()) rows.insert(rows.end(), {Json(id), version});
    }
    Json tables = {{"orders", rows}, {"payments", rows}};
    if (op.f == "scan") tables.update({{"tickets", tickets_}, {"products", Json::array({1, 1})}});
    return Succeeded(tables);
  }
  /// It lacks every feature, which leaves selects and updates.
  Completion OnSql(const Invocation& op) {
    ValueTable values;
    const ValueId value = values.FromJson(op.value);
    Json& rows = data_["table " + DumpJson(op.value["table"])];
    if (rows.is_null()) rows = Json::array();
    if (op.f == "dump") return Succeeded({{"rows", rows}});
    if (op.f == "sql") return RunStatements(predicates::ReadTransaction(values, value), rows);
    predicates::SqlTable table = predicates::ReadTable(values, value);
    table.lacks = std::exchange(table.features, 0);
    for (int cell = 0; cell < table.cells; ++cell) {
      int tag = 0;
      for (const predicates::Tuple& row : table.FirstRows(cell)) {
        rows.push_back(Json::array({row[0], row[1], row[2], std::to_string(tag++)}));
      }
    }
    return Succeeded(ToJson(table, true));
  }
  static Completion RunStatements(const predicates::Transaction& transaction, Json& table) {
    if (transaction.statements.back().verb != predicates::Verb::kCommit) {
      return Refused("rolled-back");
    }
    Json results = Json::array();
    for (const predicates::Statement& statement : transaction.statements) {
      const size_t tag =
          transaction.number * size_t{predicates::kTagsOfTransaction} + results.size();
      Json found = Json::array();
      for (Json& row : table) {
        if (!statement.where.Matches({row[0], row[1], row[2]})) continue;
        found.push_back(row);
        if (!statement.Writes()) continue;
        row[static_cast<size_t>(statement.sets)] = statement.to;
        row[3] = row[3].get<std::string>() + "," + std::to_string(tag);
      }
      results.push_back(statement.Reads()    ? found
                        : statement.Writes() ? Json(found.size())
                                             : Json());
    }
    return Succeeded({{"results", results}});
  }

  std::map<std::string, Json> data_;
  std::map<int64_t, Json> orders_;
  Json tickets_ = Json::array(), unconsumed_ = Json::object();
  SmallMvcc mvcc_;
  int64_t stamp_ = 0;
};

}  // namespace cleave
