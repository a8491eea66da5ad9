// Compares the checkers bank, monotonic, sequential, comments, causal and g2 with brute force.
#include <gtest/gtest.h>

#include <algorithm>
#include <set>

#include "checkers/testing/tiny_run.h"

namespace cleave {
namespace {

using TinyOrder = std::vector<const TinyCall*>;

bool AllTinyReads(const TinyRun& run, const std::function<bool(const TinyCall&)>& possible) {
  return std::ranges::all_of(
      run, [&](const TinyCall& op) { return op.f != "read" || !op.ok() || possible(op); });
}

/// Tries every sequence of transfers that overdraws no account.
bool TransfersLead(std::vector<int> from, const std::vector<int>& to,
                   std::set<std::vector<int>>* tried) {
  if (std::ranges::min(from) < 0 || !tried->insert(from).second) return false;
  for (size_t i = 0; i < 9 && from != to; ++i) {
    std::vector<int> after = from;
    --after[i / 3];
    ++after[i % 3];
    if (TransfersLead(after, to, tried)) return true;
  }
  return from == to;
}

TEST(OrderOracles, Bank) {
  const auto make = [](TestRandom* random) {
    TinyRun run = RandomTinyRun(random, 3);
    for (TinyCall& op : run) {
      op.f = random->Below(3) == 0 ? "transfer" : "read";
      if (op.f == "transfer") {
        op.input = op.output = {{"from", random->Below(3)}, {"to", 1}, {"amount", 1}};
        continue;
      }
      const int a = static_cast<int>(random->Below(3)), b = random->Below(4) == 0 ? 1 : 0;
      op.output = {{"0", a}, {"1", b}, {"2", 2 - a - b + (random->Below(10) == 0 ? 1 : 0)}};
      if (random->Below(20) == 0) op.output["1"] = nullptr;
    }
    return run;
  };
  const auto possible = [](const TinyRun& run) {
    std::vector<int> last;
    return AllTinyReads(run, [&](const TinyCall& read) {
      std::vector<int> balances;
      for (const Json& balance : read.output) {
        if (balance.is_null()) return false;
        balances.push_back(balance.get<int>());
      }
      std::set<std::vector<int>> tried;
      const std::vector<int> before = std::exchange(last, balances);
      return TransfersLead(before.empty() ? balances : before, balances, &tried);
    });
  };
  EXPECT_EQ(FirstDisagreement("bank", {}, make, possible), "");
}

TEST(OrderOracles, Monotonic) {
  // The stamps have one length, so that the oracle can compare them as text.
  const auto row = [](size_t value, size_t stamp) {
    return Json::array({value, "1500000000000000000000000000" + std::to_string(stamp), value % 2});
  };
  const auto make = [&](TestRandom* random) {
    TinyRun run = RandomTinyRun(random, 3);
    for (size_t i = 0; i < run.size(); ++i) {
      TinyCall& op = run[i];
      op.f = i + 1 == run.size() || random->Below(4) == 0 ? "read" : "add";
      op.output = op.f == "add" ? row(i, i) : Json::array();
      if (op.f == "add") op.input = i;
      for (size_t add = 0; add < i && op.f == "read"; ++add) {
        if (run[add].f != "add" || (random->Below(10) == 0) == run[add].ok()) continue;
        op.output.push_back(row(add, random->Below(8) == 0 ? random->Below(6) : add));
        if (random->Below(12) == 0) std::swap(op.output.front()[0], op.output.back()[0]);
        if (random->Below(30) == 0) op.output.push_back(row(add, add));
      }
    }
    return run;
  };
  const auto possible = [](const TinyRun& run) {
    const TinyCall* last = nullptr;
    const bool ordered = AllTinyReads(run, [&](const TinyCall& read) {
      last = &read;
      const Json& rows = read.output;
      for (size_t b = 0; b < rows.size(); ++b) {
        if (run[rows[b][0].get<size_t>()].failed()) return false;
        for (size_t a = 0; a < b; ++a) {
          if (rows[a][0].get<int>() >= rows[b][0].get<int>()) return false;
          if (rows[a][1].get<std::string>() > rows[b][1].get<std::string>()) return false;
        }
      }
      return true;
    });
    return ordered && std::ranges::all_of(run, [&](const TinyCall& add) {
             if (add.f != "add" || !add.ok() || last == nullptr || add.ret > last->call)
               return true;
             return std::any_of(last->output.begin(), last->output.end(),
                                [&](const Json& r) { return r[0] == add.input; });
           });
  };
  EXPECT_EQ(FirstDisagreement("monotonic", {}, make, possible), "");
}

/// Tries every pace of the writer while a reader asks for the subkeys from the last to the first.
bool WriterExplains(const Json& seen, size_t asked, size_t written) {
  if (asked == seen.size()) return true;
  for (; written <= seen.size(); ++written) {
    const bool there = seen.size() - asked <= written;
    if (there != seen[asked].is_null() && WriterExplains(seen, asked + 1, written)) return true;
  }
  return false;
}

TEST(OrderOracles, Sequential) {
  const auto make = [](TestRandom* random) {
    TinyRun run = RandomTinyRun(random, 3);
    for (TinyCall& op : run) {
      op.f = random->Below(2) == 0 ? "write" : "read";
      op.input = op.output = 7;
      if (op.f == "write") continue;
      Json seen = Json::array();
      for (uint32_t i = 1 + random->Below(4); i-- > 0;) {
        seen.push_back(random->Below(3) == 0 ? Json() : Json("7_" + std::to_string(i)));
      }
      op.output = Json::array({7, seen});
    }
    return run;
  };
  const auto possible = [](const TinyRun& run) {
    return AllTinyReads(run, [](const TinyCall& op) { return WriterExplains(op.output[1], 0, 0); });
  };
  EXPECT_EQ(FirstDisagreement("sequential", {}, make, possible), "");
}

TEST(OrderOracles, Comments) {
  const auto make = [](TestRandom* random) {
    TinyRun run = RandomTinyRun(random, 3);
    for (size_t i = 0; i < run.size(); ++i) {
      run[i].f = i + 1 == run.size() || random->Below(4) == 0 ? "read" : "write";
      if (run[i].f == "write") run[i].input = run[i].output = i;
    }
    for (TinyCall& read : run) {
      if (read.f != "read") continue;
      read.output = Json::array();
      for (size_t i = 0; i < run.size(); ++i) {
        const bool likely = run[i].f == "write" && !run[i].failed() && run[i].call < read.ret;
        if (random->Below(30) < (likely ? 20u : 1u)) read.output.push_back(i);
      }
    }
    return run;
  };
  // A read may be stale, so it may stand anywhere before its return.
  const auto possible = [](const TinyRun& run) {
    return AllTinyReads(run, [&](const TinyCall& read) {
      TinyRun alone = {read};
      alone[0].call = 0;
      std::ranges::copy_if(run, std::back_inserter(alone), [](auto& op) { return op.f != "read"; });
      return AnyTinyOrder(alone, [](const TinyOrder& before, const TinyCall& op) {
        if (op.f != "read") return true;
        std::set<int> written;
        for (const TinyCall* write : before) written.insert(write->input.get<int>());
        return written == op.output.get<std::set<int>>();
      });
    });
  };
  EXPECT_EQ(FirstDisagreement("comments", {}, make, possible), "");
}

TEST(OrderOracles, Causal) {
  const auto make = [](TestRandom* random) {
    TinyRun run = RandomTinyRun(random, 1);
    uint32_t value = 0;
    for (TinyCall& op : run) {
      op.f = random->Below(2) == 0 ? "write" : "read";
      if (op.f == "write") op.input = value = random->Below(3);
      op.output = op.f == "read" && random->Below(4) == 0 ? random->Below(3) : value;
    }
    return run;
  };
  const auto possible = [](const TinyRun& run) {
    return AnyTinyOrder(run, [](const TinyOrder& before, const TinyCall& op) {
      int value = 0;
      for (const TinyCall* other : before) {
        if (other->f == "write") value = other->input.get<int>();
      }
      return op.f == "write" || (op.ok() && op.output.get<int>() == value);
    });
  };
  EXPECT_EQ(FirstDisagreement("causal", {}, make, possible), "");
}

TEST(OrderOracles, G2) {
  const auto make = [](TestRandom* random) {
    TinyRun run = RandomTinyRun(random, 3);
    for (TinyCall& op : run) {
      op.f = "insert";
      op.input = op.output = Json::array({random->Below(4), Json::array({op.call, nullptr})});
    }
    return run;
  };
  const auto possible = [](const TinyRun& run) {
    return AnyTinyOrder(run, [](const TinyOrder& before, const TinyCall& op) {
      return std::ranges::none_of(before,
                                  [&](auto* other) { return other->input[0] == op.input[0]; });
    });
  };
  EXPECT_EQ(FirstDisagreement("g2", {}, make, possible), "");
}

}  // namespace
}  // namespace cleave
