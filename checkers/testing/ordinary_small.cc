// Simulated stores for Jepsen's smaller tests; see ordinary_stores.h.
#include <string>
#include <unordered_map>
#include <unordered_set>
#include <vector>

#include "checkers/testing/ordinary_stores.h"

namespace cleave::ordinary {

void Bank(Clients* c) {
  constexpr int64_t kAccounts = 8;
  std::vector<int64_t> money(kAccounts, 10);
  const Request read{"read", -1, "null", [&](Request& r) {
                       r.output = "{";
                       for (int64_t a = 0; a < kAccounts; ++a) {
                         r.output += Quoted(Text(a)) + ":" + Text(money[a] + c->Violates()) + ",";
                       }
                       r.output.back() = '}';
                     }};
  c->Alone(read);
  c->Run([&](int64_t) -> Request {
    if (c->Below(2) == 0) return read;
    const int64_t from = c->Below(kAccounts), amount = 1 + c->Below(5);
    const int64_t to = (from + 1 + c->Below(kAccounts - 1)) % kAccounts;
    const std::string input =
        "{\"from\":" + Text(from) + ",\"to\":" + Text(to) + ",\"amount\":" + Text(amount) + "}";
    return {"transfer", -1, input, [=, &money](Request& r) {
              if (money[from] < amount) return r.Fail("insufficient");
              money[from] -= amount;
              money[to] += amount;
            }};
  });
}

void LongFork(Clients* c) {
  Keys groups(c, 4, 16);
  std::unordered_map<int64_t, int64_t> asked;
  std::unordered_set<int64_t> written;
  const auto write = [](int64_t key) { return "[[\"w\"," + Text(key) + ",1]]"; };
  const auto reads = [](int64_t group, bool first, bool second) {
    return List({List({"\"r\"", Text(2 * group), first ? "1" : "null"}),
                 List({"\"r\"", Text(2 * group + 1), second ? "1" : "null"})});
  };
  c->Run([&](int64_t) -> Request {
    if (const int64_t spare = c->load.operations; c->Violates()) {
      for (const int64_t key : {2 * spare, 2 * spare + 1}) {
        c->Alone("write", -1, write(key), write(key));
        c->Alone("read", -1, reads(spare, false, false), reads(spare, key % 2 == 0, key % 2 == 1));
      }
    }
    const int64_t group = groups.Next();
    if (asked[group] < 2 && c->Below(4) == 0) {
      const int64_t key = 2 * group + asked[group]++;
      return {"write", -1, write(key), [&, key](Request&) { written.insert(key); }};
    }
    return {"read", -1, reads(group, false, false), [&, group](Request& r) {
              r.output = reads(group, written.contains(2 * group), written.contains(2 * group + 1));
            }};
  });
}

void Monotonic(Clients* c) {
  Keys keys(c, 4, 40);
  std::unordered_map<int64_t, std::vector<int64_t>> stamps;
  c->Run([&](int64_t) -> Request {
    const int64_t key = keys.Next();
    if (c->Below(4) != 0) {
      return {"add", key, "null", [&, key](Request& r) {
                stamps[key].push_back(c->NextValue());
                r.output = Numbers({std::ssize(stamps[key]), stamps[key].back()});
              }};
    }
    return {"read", key, "null", [&, key](Request& r) {
              const bool swapped = stamps[key].size() > 3 && c->Violates();
              std::vector<std::string> rows;
              for (const int64_t stamp : stamps[key]) {
                const int64_t value = std::ssize(rows) + 1;
                rows.push_back(Numbers({swapped && value < 3 ? 3 - value : value, stamp}));
              }
              r.output = List(rows);
            }};
  });
}

void Sequential(Clients* c) {
  Keys keys(c, 4, 16);
  std::unordered_set<int64_t> asked, written;
  c->Run([&](int64_t) -> Request {
    const int64_t key = keys.Next();
    if (asked.insert(key).second) {
      return {"write", -1, Text(key), [&, key](Request&) { written.insert(key); }};
    }
    return {"read", -1, Text(key), [&, key](Request& r) {
              std::vector<std::string> subkeys;
              for (int64_t i = 4; i >= 0; --i) {
                const bool there = written.contains(key) && !(i == 0 && c->Violates());
                subkeys.push_back(there ? Quoted(Text(key) + "_" + Text(i)) : "null");
              }
              r.output = List({Text(key), List(subkeys)});
            }};
  });
}

/// A session reads, writes 1, reads, writes 2 and reads, on a key of its own.
void Causal(Clients* c) {
  struct Session {
    int64_t process = -1, key = 0, step = 0;
  };
  std::vector<Session> sessions(c->load.clients);
  c->Run([&](int64_t client) -> Request {
    Session& s = sessions[client];
    if (s.process != c->process(client) || s.step == 5) s = {c->process(client), c->NextValue()};
    const int64_t step = s.step++;
    if (step % 2 == 1) return {"write", s.key, Text(step / 2 + 1)};
    return {step == 0 ? "read-init" : "read", s.key, "null",
            [c, step](Request& r) { r.output = Text(step / 2 - (step > 0 && c->Violates())); }};
  });
}

void G2(Clients* c) {
  Keys keys(c, 4, 2);
  std::unordered_set<int64_t> asked;
  std::unordered_map<int64_t, bool> committed;  // whether its client knows
  c->Run([&](int64_t) -> Request {
    const int64_t key = keys.Next(), id = c->NextValue();
    return {"insert", key, asked.insert(key).second ? Numbers({id, -1}) : Numbers({-1, id}),
            [&, key](Request& r) {
              const auto [first, fresh] = committed.try_emplace(key, !r.timed_out);
              if (!fresh && !(first->second && c->Violates())) r.Fail("too-late");
            }};
  });
}

}  // namespace cleave::ordinary
