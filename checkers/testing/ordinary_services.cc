// Simulated logs, revisions, tables and migrations; see ordinary_stores.h.
#include <algorithm>
#include <array>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "checkers/testing/ordinary_stores.h"

namespace cleave::ordinary {
namespace {

/// The violation is a poll that returns another message than was sent.
class LogStore {
 public:
  LogStore(Clients* clients, bool group)
      : c_(*clients), group_(group), subscribed_(clients->load.clients, -1) {}

  void Run() {
    c_.Run([&](int64_t client) { return Next(client); });
    for (int64_t log = 0; log < kLogs; ++log) {
      while (polled_[log] < std::ssize(logs_[log])) c_.Alone(Poll(log));
    }
  }

 private:
  static constexpr int64_t kLogs = 4;
  static std::string Name(int64_t log) { return Quoted("k" + Text(log)); }

  Request Next(int64_t client) {
    if (group_ && std::exchange(subscribed_[client], c_.process(client)) != c_.process(client)) {
      return {"subscribe", -1, List({Name(0), Name(1), Name(2), Name(3)})};
    }
    const int64_t log = c_.Below(kLogs), value = c_.NextValue();
    if (c_.Below(100) < 40) return Poll(log);
    if (!group_) {
      return {"send", log, Text(value), [=, this](Request& r) { r.output = Send(log, value); }};
    }
    const auto send = [=](const std::string& what) { return List({"\"send\"", Name(log), what}); };
    if (c_.Below(5) == 0) {
      return {"txn", -1, List({"[\"poll\"]", send(Text(value)), "[\"abort\"]"}),
              [](Request& r) { r.Fail("rolled-back"); }};
    }
    return {"txn", -1, List({"[\"poll\"]", send(Text(value))}), [=, this](Request& r) {
              const int64_t from = c_.Below(kLogs);
              const std::string polled = "{" + Name(from) + ":" + Records(from, &consumed_[from]);
              r.output = List({List({"\"poll\"", polled + "}"}), send(Send(log, value))});
            }};
  }

  std::string Send(int64_t log, int64_t value) {
    logs_[log].push_back(value);
    return Numbers({std::ssize(logs_[log]) - 1, value});
  }

  Request Poll(int64_t log) {
    return {"poll", log, Text(polled_[log]), [this, log, from = polled_[log]](Request& r) {
              int64_t offset = from;
              r.output = Records(log, &offset);
              if (!r.timed_out) polled_[log] = std::max(polled_[log], offset);
            }};
  }

  std::string Records(int64_t log, int64_t* offset) {
    std::vector<std::string> records;
    for (; records.size() < 32 && *offset < std::ssize(logs_[log]); ++*offset) {
      records.push_back(Numbers({*offset, logs_[log][c_.Violates() ? 0 : *offset]}));
    }
    return List(records);
  }

  Clients& c_;
  const bool group_;
  std::vector<int64_t> subscribed_;  // by client: the process that has subscribed
  std::array<std::vector<int64_t>, kLogs> logs_;
  std::array<int64_t, kLogs> polled_{}, consumed_{};
};

/// Ten keys, and one client that watches them. The violation is a get at an old revision.
class RevisionStore {
 public:
  explicit RevisionStore(Clients* clients) : c_(*clients) {}

  void Run() {
    c_.Alone("watch", -1, R"({"id":1,"key":"k","end":"l","from":2})", Head() + "}");
    c_.Run([&](int64_t client) { return client == 0 ? Poll() : Next(); });
  }

 private:
  struct Entry {
    int64_t value = 0, mod = 0, create = 0, version = 0;
  };

  static std::string Key(int64_t key) { return R"({"key":"k)" + Text(key) + '"'; }
  std::string Head() const { return "{\"revision\":" + Text(revision_); }
  std::string EntryText(int64_t key) const {
    const Entry& e = entries_[key];
    if (e.version == 0) return "";
    return Key(key) + ",\"value\":" + Text(e.value) + ",\"mod\":" + Text(e.mod) +
           ",\"create\":" + Text(e.create) + ",\"version\":" + Text(e.version) + "}";
  }
  void Publish(const std::string& event) { unwatched_.push_back("{\"events\":[" + event + "]}"); }

  Request Poll() {
    const auto poll = [this](Request& r) {
      r.output = "{\"messages\":" + List(std::exchange(unwatched_, {})) + "}";
    };
    return {.f = "poll", .input = "{\"id\":1}", .apply = poll, .may_time_out = false};
  }

  Request Next() {
    const int64_t key = c_.Below(10), value = c_.NextValue(), dice = c_.Below(100);
    if (dice < 45) {
      return {"get", -1, Key(key) + "}", [=, this](Request& r) {
                r.output = "{\"revision\":" + Text(c_.Violates() ? revision_ / 2 : revision_) +
                           ",\"kvs\":[" + EntryText(key) + "]}";
              }};
    }
    if (dice < 50) return {"delete", -1, Key(key) + "}", [=, this](Request& r) { Delete(key, r); }};
    const std::string put = Key(key) + ",\"value\":" + Text(value) + "}";
    if (dice < 80) {
      return {"put", -1, put, [=, this](Request& r) { Put(key, value), r.output = Head() + "}"; }};
    }
    const int64_t mod = entries_[key].mod;
    const std::string input = "{\"if\":[" + Key(key) + ",\"mod\":" + Text(mod) +
                              R"(}],"then":[["put",)" + put + "]],\"else\":[]}";
    return {"transact", -1, input, [=, this](Request& r) {
              const bool holds = entries_[key].mod == mod;
              if (holds) Put(key, value);
              r.output = Head() + (holds ? R"(,"succeeded":true,"results":[{}]})"
                                         : R"(,"succeeded":false,"results":[]})");
            }};
  }

  void Put(int64_t key, int64_t value) {
    Entry& e = entries_[key];
    ++revision_;
    e = {value, revision_, e.version == 0 ? revision_ : e.create, e.version + 1};
    Publish(EntryText(key));
  }

  void Delete(int64_t key, Request& r) {
    const std::string before = EntryText(key);
    if (!before.empty()) Publish(Key(key) + R"(,"deleted":true,"mod":)" + Text(++revision_) + "}");
    entries_[key] = {};
    r.output = Head() + ",\"prev\":[" + before + "]}";
  }

  Clients& c_;
  std::array<Entry, 10> entries_;
  std::vector<std::string> unwatched_;
  int64_t revision_ = 1;
};

/// Each transaction selects the three rows of a cell and updates one. The violation is a stale row.
void RunSqlTable(Clients* c, int64_t table, int64_t transactions) {
  constexpr int64_t kCells = 32;
  std::vector<int64_t> values, counts(kCells);
  std::vector<std::string> logs;
  for (int64_t row = 0; row < 3 * kCells; ++row) {
    values.push_back(row % 3);
    logs.push_back(Text(row % 3));
  }
  const auto rows = [&](int64_t begin, int64_t end, int64_t stale) {
    std::vector<std::string> all;
    for (int64_t row = begin; row < end; ++row) {
      const int64_t base = 100 * (row / 3), i = row % 3;
      all.push_back(
          List({Text(base + i), Text(base + (i > 0)), Text(row == stale ? i : values[row]),
                Quoted(row == stale ? Text(i) : logs[row])}));
    }
    return List(all);
  };
  const std::string of = "{\"table\":" + Text(table);
  c->Alone({"create", -1, of + ",\"cells\":" + Text(kCells) + "}"});
  const auto next = [&](int64_t) -> Request {
    const int64_t cell = c->Below(kCells), i = c->Below(3), value = 3 + c->Below(6);
    const int64_t n = ++counts[cell], row = 3 * cell + i;
    const std::string id = Text(100 * cell + i);
    const std::string steps =
        List({List({"\"select\"", List({"\"grp\"", Text(100 * cell), Text(100 * cell + 2)})}),
              List({"\"update\"", List({"\"id\"", id, id}), List({"\"val\"", Text(value)})}),
              "[\"commit\"]"});
    return {"sql", -1,
            of + ",\"cell\":" + Text(cell) + ",\"n\":" + Text(n) + ",\"do\":" + steps + "}",
            [&, cell, row, value, n](Request& r) {
              const int64_t stale = logs[row].size() > 1 && c->Violates() ? row : -1;
              r.output = "{\"results\":[" + rows(3 * cell, 3 * cell + 3, stale) + ",1,null]}";
              values[row] = value;
              logs[row] += "," + Text(100 * n + 1);
            }};
  };
  c->Run(next, transactions);
  c->Alone("dump", -1, of + "}", "{\"rows\":" + rows(0, 3 * kCells, -1) + "}");
}

}  // namespace

void Logs(Clients* clients, bool group) { LogStore(clients, group).Run(); }
void Mvcc(Clients* clients) { RevisionStore(clients).Run(); }

void Sql(Clients* c) {
  for (int64_t table = 1; c->called() < c->load.operations; ++table) {
    RunSqlTable(c, table, std::min<int64_t>(512, c->load.operations - c->called()));
  }
}

/// The violation is a row that the destination lacks.
void Migration(Clients* c) {
  std::map<int64_t, bool> rows;  // by id, which is also the value: whether the row is moved
  c->Run([&](int64_t) -> Request {
    const int64_t id = c->NextValue();
    return {"write", -1, Text(id) + ",\"key\":" + Text(id),
            [&, id](Request&) { rows[id] = !c->Violates(); }};
  });
  for (const bool source : {true, false}) {
    std::vector<int64_t> all;
    for (const auto& [id, moved] : rows) all.insert(all.end(), source || moved ? 2 : 0, id);
    c->Alone("scan", -1, Quoted(source ? "source" : "destination"),
             "{\"orders\":" + Numbers(all) + ",\"payments\":" + Numbers(all) + "}");
  }
}

}  // namespace cleave::ordinary
