// Simulated registers, transactions and strings; see ordinary_stores.h.
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

#include "checkers/testing/ordinary_stores.h"

namespace cleave::ordinary {
namespace {

class RegisterStore {
 public:
  RegisterStore(Clients* clients, Register kind)
      : c_(*clients), kind_(kind), keys_(clients, kind == Register::kOneKey ? 1 : 4, Uses(kind)) {}

  void Run() {
    if (kind_ == Register::kEventual) c_.ViolateInFinalReads();
    c_.Run([&](int64_t) { return Next(); });
    for (int64_t process = 0; process < 3 && kind_ == Register::kEventual; ++process) {
      for (int64_t key = 0; key < keys_.count(); ++key) c_.Final(Read(key, true), process);
    }
  }

 private:
  struct Cell {
    int64_t value = -1, version = 0, first = -1;  // the first acknowledged value
  };

  static int64_t Uses(Register kind) {
    if (kind == Register::kOneKey || kind == Register::kVersioned) return 0;
    return kind == Register::kRace ? 20 : 150;
  }

  Request Next() {
    if (kind_ == Register::kSessions && c_.Violates()) GoBack();
    const bool race = kind_ == Register::kRace;
    const bool plain = kind_ == Register::kSessions || kind_ == Register::kEventual;
    const int64_t key = keys_.Next(), dice = c_.Below(100), value = c_.NextValue();
    if (dice < (race ? 25 : 50)) return Read(key, !race && !plain);
    if (kind_ == Register::kDeletes && dice >= 94) {
      return {"delete", key, "null", [this, key](Request&) { cells_[key].value = -1; }};
    }
    const int64_t old = cells_[key].value;
    const bool write = plain || old < 0 || dice < (race ? 40 : 75);
    const std::string input = write ? Text(value) : Numbers({old, value});
    return {write ? "write" : "cas", key, WithVersion(-1, input), [=, this](Request& r) {
              Cell& cell = cells_[key];
              if (!write && cell.value != old) {
                if (race && c_.Violates()) CasTwice();
                return r.Fail("mismatch");
              }
              cell.value = value;
              ++cell.version;
              if (cell.first < 0 && !r.timed_out) cell.first = value;
              r.output = WithVersion(cell.version, input);
            }};
  }

  Request Read(int64_t key, bool may_be_stale) {
    return {"read", key, "null", [=, this](Request& r) {
              const Cell& cell = cells_[key];
              const bool stale = may_be_stale && cell.version > 20 && c_.Violates();
              // If values repeat, only the initial one is certainly stale.
              const int64_t old = c_.load.values == 0 ? cell.first : -1;
              r.output = WithVersion(stale ? 1 : cell.version, Text(stale ? old : cell.value));
            }};
  }

  std::string WithVersion(int64_t version, const std::string& value) const {
    return kind_ == Register::kVersioned ? List({Text(version), value}) : value;
  }

  /// Breaks every session guarantee.
  void GoBack() {
    const int64_t key = c_.load.operations;
    for (const char* value : {"1", "2"}) {
      c_.Alone("write", key, value, value);
      c_.Alone("read", key, "null", value);
    }
    c_.Alone("read", key, "null", "1");
  }

  void CasTwice() {
    c_.Alone("write", c_.load.operations, "1", "1");
    for (const char* pair : {"[1,2]", "[1,3]"}) c_.Alone("cas", c_.load.operations, pair, pair);
  }

  Clients& c_;
  const Register kind_;
  Keys keys_;
  std::unordered_map<int64_t, Cell> cells_;
};

std::string MicroOperation(const char* f, int64_t key, const std::string& value) {
  return List({Quoted(f), Text(key), value});
}

/// The second transaction follows the first on two keys. The third sees it on one key only.
void ReadHalfOfATransaction(Clients* c, bool lists) {
  const int64_t x = c->load.operations, y = x + 1;
  const char* const write = lists ? "append" : "w";
  const auto reads = [&](const std::string& of_x, const std::string& of_y) {
    return MicroOperation("r", x, of_x) + "," + MicroOperation("r", y, of_y);
  };
  const auto writes = [&](const std::string& value) {
    return MicroOperation(write, x, value) + "," + MicroOperation(write, y, value);
  };
  const std::string none = reads("null", "null"), one = lists ? "[1]" : "1";
  c->Alone("txn", -1, List({writes("1")}), List({writes("1")}));
  c->Alone("txn", -1, List({none, writes("2")}), List({reads(one, one), writes("2")}));
  c->Alone("txn", -1, List({none}), List({reads(lists ? "[1,2]" : "2", one)}));
}

}  // namespace

void Registers(Clients* clients, Register kind) { RegisterStore(clients, kind).Run(); }

void Transactions(Clients* c, Txn kind, bool fractured) {
  const bool lists = kind == Txn::kAppends;
  Keys keys(c, 8, kind == Txn::kEightRegisters ? 0 : 64);
  std::unordered_map<int64_t, std::vector<int64_t>> written;
  std::unordered_map<int64_t, int64_t> first;  // by key: the first acknowledged final write
  using Steps = std::vector<std::pair<int64_t, int64_t>>;  // key and value; -1: a read
  const auto read = [&](int64_t key, bool alone) {
    const std::vector<int64_t>& all = written[key];
    if (alone && !fractured && all.size() > 24 && first.contains(key) && c->Violates()) {
      return lists ? Numbers({all[0]}) : Text(first.at(key));
    }
    return lists ? Numbers(all) : Text(all.empty() ? -1 : all.back());
  };
  const auto text = [&](const Steps& steps, bool apply) {
    std::vector<std::string> parts;
    for (const auto& [key, value] : steps) {
      if (apply && value >= 0) written[key].push_back(value);
      const char* const f = value < 0 ? "r" : lists ? "append" : "w";
      const bool answers = apply && value < 0;
      parts.push_back(MicroOperation(f, key, answers ? read(key, steps.size() == 1) : Text(value)));
    }
    return List(parts);
  };
  c->Run([&](int64_t) -> Request {
    if (fractured && c->Violates()) ReadHalfOfATransaction(c, lists);
    Steps steps;
    for (int64_t left = 1 + c->Below(4); left > 0; --left) {
      const int64_t key = keys.Next(), value = c->Below(2) == 0 ? c->NextValue() : -1;
      if (kind == Txn::kReadsBeforeWrites && value >= 0) steps.emplace_back(key, -1);
      steps.emplace_back(key, value);
    }
    return {"txn", -1, text(steps, false), [&, steps](Request& r) {
              r.output = text(steps, true);
              for (const auto& [key, value] : steps) {
                if (value >= 0 && !r.timed_out) first.try_emplace(key, written[key].back());
              }
            }};
  });
}

void Strings(Clients* c) {
  Keys keys(c, 4, 100);
  std::unordered_map<int64_t, std::string> texts;
  c->Run([&](int64_t client) -> Request {
    const int64_t key = keys.Next(), dice = c->Below(100);
    if (dice < 50) {
      return {"get", key, "null", [&, key](Request& r) {
                r.output = Quoted(texts[key].size() > 200 && c->Violates() ? "" : texts[key]);
              }};
    }
    const bool put = dice < 53;
    const std::string piece = "x " + Text(client) + " " + Text(c->NextValue()) + " y";
    return {put ? "put" : "append", key, Quoted(piece),
            [&, key, put, piece](Request&) { texts[key] = (put ? "" : texts[key]) + piece; }};
  });
}

}  // namespace cleave::ordinary
