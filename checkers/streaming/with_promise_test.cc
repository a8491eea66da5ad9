// Tests of what the narrow checkers ask in addition if a level is promised. Each is compared with
// brute force at the end.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <set>

#include "checkers/testing/tiny_run.h"
#include "checkers/testing/verdict_of.h"

namespace cleave {
namespace with_promise_test {
namespace {

CheckOptions Promised(const std::string& level = "linearizable") {
  CheckOptions options;
  options.consistency_models = {level};
  options.promised = true;
  return options;
}

std::string Strictly(const char* checker, const std::string& history) {
  return VerdictOf(checker, history, Promised());
}
std::string Weakly(const char* checker, const std::string& history) {
  return VerdictOf(checker, history, Promised("strong-session-serializable"));
}
std::string ThenFinal(int ms) {
  return " | +" + std::to_string(ms) + R"(ms | nemesis: info phase {"phase":"final"} | )";
}

TEST(WithPromise, SubkeysMayBeStaleUnderAWeakPromiseButNotLost) {
  const std::string written = "p0: k.w7 ok | p1: k.read(7)=[7,[2,1]]";
  const std::string none = "p2: k.read(7)=[7,[null,null]]", all = " | p3: k.read(7)=[7,[2,1]]";
  EXPECT_EQ(VerdictOf("sequential", written + "|" + none), "valid");
  EXPECT_EQ(Strictly("sequential", written + "|" + none), "lost");
  EXPECT_EQ(Strictly("sequential", written + "|" + none + all), "stale-read");
  EXPECT_EQ(Weakly("sequential", written + ThenFinal(6000) + none), "lost");
  EXPECT_EQ(Weakly("sequential", written + ThenFinal(1000) + none), "valid");
  EXPECT_EQ(Weakly("sequential", written + ThenFinal(6000) + none + all + "|" + none), "valid");
  const std::string dropped = "p2: k.read(7)=[7,[2,1]] |" + none;
  EXPECT_EQ(Weakly("sequential", written + ThenFinal(6000) + dropped), "lost");
}

TEST(WithPromise, AValueThatNobodyWroteIsUnexpectedAtEveryLevel) {
  EXPECT_EQ(Weakly("sequential", "p0: k.w7 ok | p1: k.read(7)=[7,[2,1001]]"), "unexpected");
  EXPECT_EQ(Weakly("sequential", "p0: k.w7 fail | p1: k.read(7)=[7,[null,1]]"), "unexpected");
  EXPECT_EQ(Weakly("sequential", R"(p0: w7 ok | p1: read(7)=[7,["7_1","7_0"]])"), "valid");
  EXPECT_EQ(Weakly("long-fork", "p0: wx1 ok | p1: rx=2ry ok"), "unexpected");
  EXPECT_EQ(Weakly("g2", "p0: k.insert([1,null]) fail too-late"), "unexpected");
  EXPECT_EQ(Weakly("g2", "p0: k.insert([1,null]) | p1: k.insert([null,2]) ok | p0: fail too-late"),
            "valid");
}

TEST(WithPromise, TheNewestWritesOfAStoreThatLagsAreNotCalledLost) {
  const CheckResult result = ResultOf(
      "comments", "p0: w1 ok | +900ms | p1: r=[] | p1: r=[1] | p0: w2 ok | +500ms | p1: r=[1]",
      Promised());
  EXPECT_EQ(result.reason, "2 stale-read");
}

TEST(WithPromise, AFinalInsertThatSucceedsShowsALostRowAndNoWriteSkew) {
  EXPECT_EQ(
      Strictly("g2", "p0: k.insert([1,null]) ok" + ThenFinal(1) + "p1: k.insert([9,null]) ok"),
      "lost");
}

TEST(WithPromise, ALostRowShowsAlthoughALaterAddHasTakenItsValue) {
  EXPECT_EQ(Strictly("monotonic", "p0: add()=[1,10] | p0: add()=[1,20] | p1: r=[[1,20]]"),
            "duplicates");
  EXPECT_EQ(Strictly("monotonic", "p0: add()=[1,10] | p0: add() info | p1: r=[[1,20]]"),
            "duplicates");
  EXPECT_EQ(Strictly("monotonic", R"(p0: add()=[1,"10.0"] | p1: r=[[1,10]])"), "valid");
}

TEST(WithPromise, TransfersMustTakeEffect) {
  const std::string moved = R"(p0: r=[10,10] | p0: transfer({"from":0,"to":1,"amount":3}) )";
  const CheckResult result = ResultOf("bank", moved + "ok | p1: r=[10,10]", Promised());
  EXPECT_THAT(result.anomalies.at(0).explanation,
              testing::HasSubstr("shows 10 in account 0, but the transfers leave at most 7 there"));
  EXPECT_THAT(result.anomalies[0].operations, testing::ElementsAre(0, 1, 2));
  EXPECT_EQ(VerdictOf("bank", moved + "ok | p1: r=[10,10]"), "valid");
  const std::string early = moved + "ok" + ThenFinal(6000) + "p1: r=[10,10]";
  EXPECT_EQ(Weakly("bank", early), "valid");
  EXPECT_EQ(Weakly("bank", early + " | +5000ms | p1: r=[10,10]"), "wrong-balance");
  EXPECT_EQ(Weakly("bank", early + " | +5000ms | p1: r=[10,10] | p2: r=[7,13]"), "valid");
  EXPECT_EQ(Weakly("bank", moved + "fail | p1: r=[7,13]"), "wrong-balance");
}

TEST(WithPromise, OnlyAStrictPromiseForbidsAFalseAnswerEmpty) {
  const std::string history = "p0: enqueue(1) ok | p1: dequeue() fail empty | p1: drain()=[1]";
  EXPECT_EQ(Strictly("total-queue", history), "not-empty");
  EXPECT_EQ(VerdictOf("total-queue", history), "valid");
  EXPECT_EQ(Weakly("total-queue", history), "valid");
  EXPECT_EQ(VerdictOf("total-queue", history, Promised("at-least-once")), "valid");
  EXPECT_EQ(
      Strictly("total-queue", "p0: enqueue(1) ok | p1: drain() | p2: dequeue() saw=[] | p1: =[1]"),
      "valid");
}

using Order = std::vector<const TinyCall*>;

std::string Disagreement(const char* checker, const std::function<TinyRun(TestRandom*)>& make,
                         const std::function<bool(const TinyRun&)>& possible) {
  return FirstDisagreement(checker, Promised(), make, possible, 10'000);
}

/// Each operation that is no "read" has its own number as its input. A read returns the list of the
/// numbers that it shows, which is mostly right.
TinyRun WritesAndReads(TestRandom* random, const char* write) {
  TinyRun run = RandomTinyRun(random, 3);
  for (size_t i = 0; i < run.size(); ++i) {
    run[i].f = i + 1 == run.size() || random->Below(5) < 2 ? "read" : write;
    if (run[i].f == write) run[i].input = run[i].output = i;
  }
  for (TinyCall& read : run) {
    if (read.f != "read") continue;
    read.output = Json::array();
    for (const TinyCall& op : run) {
      if (op.f == "read") continue;
      const bool cannot = op.failed() || op.call > read.ret;
      if (random->Below(20) < (cannot ? 1u : op.ret < read.call ? 18u : 10u)) {
        read.output.push_back(op.input);
      }
    }
  }
  return run;
}

/// Whether the run is linearizable if one looks only at the numbers in `mask`.
bool LinearizableIn(const TinyRun& run, unsigned mask) {
  return AnyTinyOrder(run, [&](const Order& before, const TinyCall& op) {
    if (op.f != "read") return true;
    unsigned written = 0, shown = 0;
    for (const TinyCall* write : before)
      written |= write->f == "read" ? 0 : 1u << write->input.get<int>();
    for (const Json& number : op.output) shown |= 1u << number.get<int>();
    return op.ok() && ((written ^ shown) & mask) == 0;
  });
}

bool EachNumberIsLinearizable(const TinyRun& run) {
  return std::ranges::all_of(std::array{0, 1, 2, 3, 4, 5},
                             [&](int number) { return LinearizableIn(run, 1u << number); });
}

/// Tries every value from 0 to 5 for `member` of the crashed operations `f`, from `at` on.
bool AnyGuess(TinyRun run, const std::string& f, Json TinyCall::*member,
              const std::function<bool(const TinyRun&)>& possible, size_t at = 0) {
  while (at < run.size() && (run[at].f != f || run[at].ret != kNever)) ++at;
  if (at == run.size()) return possible(run);
  for (int value = 0; value < 6; ++value) {
    run[at].*member = value;
    if (AnyGuess(run, f, member, possible, at + 1)) return true;
  }
  return false;
}

bool Shows(const TinyCall& read, const Json& number) {
  return std::find(read.output.begin(), read.output.end(), number) != read.output.end();
}

TEST(WithPromiseOracles, CommentsAreLinearizable) {
  const auto make = [](TestRandom* random) { return WritesAndReads(random, "write"); };
  EXPECT_EQ(Disagreement("comments", make, [](auto& run) { return LinearizableIn(run, ~0u); }), "");
}

TEST(WithPromiseOracles, LongFork) {
  TinyRun plain;
  const auto make = [&](TestRandom* random) {
    TinyRun run = plain = WritesAndReads(random, "write");
    for (TinyCall& op : run) {
      Json micros = Json::array();
      for (int key = 0; key < 6; ++key) {
        if (op.input == key) micros.push_back({"w", key, 1});
        if (op.f == "read") micros.push_back({"r", key, Shows(op, key) ? Json(1) : Json()});
      }
      op.f = "txn";
      op.input = op.output = micros;
    }
    return run;
  };
  const auto possible = [&](const TinyRun&) {
    for (const TinyCall& a : plain) {
      for (const TinyCall& b : plain) {
        if (a.f != "read" || b.f != "read" || !a.ok() || !b.ok()) continue;
        const auto x = a.output.get<std::set<int>>(), y = b.output.get<std::set<int>>();
        if (!std::ranges::includes(x, y) && !std::ranges::includes(y, x)) return false;
      }
    }
    return EachNumberIsLinearizable(plain);
  };
  EXPECT_EQ(Disagreement("long-fork", make, possible), "");
}

TEST(WithPromiseOracles, Sequential) {
  // The first operation writes two subkeys. For the oracle, each subkey is a run of its own.
  const auto make = [](TestRandom* random) {
    TinyRun run = RandomTinyRun(random, 3);
    const size_t write = random->Below(2);
    for (size_t i = 0; i < run.size(); ++i) {
      const uint32_t seen = random->Below(4 + 2 * i);
      run[i].f = i == write ? "write" : "read";
      run[i].input = run[i].output = 7;
      if (i != write)
        run[i].output = {7, {seen > 2 ? Json(2) : Json(), seen > 1 ? Json(1) : Json()}};
    }
    return run;
  };
  const auto possible = [](const TinyRun& run) {
    return std::ranges::all_of(std::array{0, 1}, [&](int place) {
      return AnyTinyOrder(run, [&](const Order& before, const TinyCall& op) {
        const bool written = std::ranges::contains(before, "write", &TinyCall::f);
        return op.f == "write" || (op.ok() && op.output[1][place].is_null() != written);
      });
    });
  };
  EXPECT_EQ(Disagreement("sequential", make, possible), "");
}

TEST(WithPromiseOracles, Monotonic) {
  TinyRun plain;
  const auto make = [&](TestRandom* random) {
    TinyRun run = plain = WritesAndReads(random, "add");
    for (TinyCall& op : run) op.input = nullptr;  // the store chooses the values
    return run;
  };
  const auto possible = [&](const TinyRun&) {
    return AnyGuess(plain, "add", &TinyCall::input, [](const TinyRun& run) {
      // A crashed add that has the value of an acknowledged one did not happen.
      TinyRun happened;
      std::ranges::copy_if(run, std::back_inserter(happened), [&](const TinyCall& op) {
        return op.ret != kNever || std::ranges::none_of(run, [&](const TinyCall& other) {
                 return other.ok() && other.input == op.input;
               });
      });
      return EachNumberIsLinearizable(happened);
    });
  };
  EXPECT_EQ(Disagreement("monotonic", make, possible), "");
}

TEST(WithPromiseOracles, AQueueIsALinearizableBag) {
  const auto make = [](TestRandom* random) {
    TinyRun run = RandomTinyRun(random, 3);
    std::vector<size_t> inside;
    for (size_t i = 0; i < run.size(); ++i) {
      run[i].f = random->Below(5) < 2 ? "enqueue" : "dequeue";
      if (run[i].f == "enqueue") {
        run[i].input = run[i].output = inside.emplace_back(i);
      } else if (!inside.empty() && random->Below(3) > 0) {
        std::swap(inside[random->Below(inside.size())], inside.back());
        run[i].output = inside.back();
        inside.pop_back();
      }
    }
    return run;
  };
  const auto is_bag = [](const TinyRun& run) {
    return AnyTinyOrder(run, [](const Order& before, const TinyCall& op) {
      std::set<Json> inside;
      for (const TinyCall* other : before) {
        other->f == "enqueue" ? (void)inside.insert(other->input)
                              : (void)inside.erase(other->output);
      }
      return op.f == "enqueue" ||
             (op.output.is_null() ? inside.empty() : inside.contains(op.output));
    });
  };
  const auto possible = [&](auto& run) {
    return AnyGuess(run, "dequeue", &TinyCall::output, is_bag);
  };
  EXPECT_EQ(Disagreement("total-queue", make, possible), "");
}

/// What the transfers in `subset` move into account 0, which is one of two.
int MovedIn(const TinyRun& run, unsigned subset) {
  int moved = 0;
  for (size_t i = 0; i < run.size(); ++i) {
    if (run[i].f == "transfer" && (subset >> i & 1) != 0) moved += run[i].input["to"] == 0 ? 1 : -1;
  }
  return moved;
}

/// Tries every subset of the transfers that real time allows the read to count.
bool SomeTransfersExplain(const TinyRun& run, const TinyCall& read, int opening) {
  unsigned must = 0, may = 0;
  for (size_t i = 0; i < run.size(); ++i) {
    if (run[i].failed()) continue;
    must |= unsigned{run[i].ret < read.call} << i;
    may |= unsigned{run[i].call < read.ret} << i;
  }
  for (unsigned subset = must; subset <= may; ++subset) {
    const bool allowed = (subset & must) == must && (subset | may) == may;
    if (allowed && read.output[0] == opening + MovedIn(run, subset)) return true;
  }
  return false;
}

TEST(WithPromiseOracles, Bank) {
  const auto make = [](TestRandom* random) {
    TinyRun run = RandomTinyRun(random, 3);
    for (size_t i = 0; i < run.size(); ++i) {
      const int to = static_cast<int>(random->Below(2));
      const int balance = 10 + MovedIn(run, (1u << i) - 1) + (random->Below(3) == 0 ? 1 : 0);
      run[i].f = random->Below(2) == 0 ? "transfer" : "read";
      run[i].output = {balance, 20 - balance};
      if (run[i].f == "read") continue;
      run[i].input = run[i].output = {{"from", 1 - to}, {"to", to}, {"amount", 1}};
    }
    return run;
  };
  const auto possible = [](const TinyRun& run) {
    for (int opening = 0; opening <= 20; ++opening) {
      const bool explained = std::ranges::all_of(run, [&](const TinyCall& op) {
        return op.f != "read" || !op.ok() || SomeTransfersExplain(run, op, opening);
      });
      if (explained) return true;
    }
    return false;
  };
  EXPECT_EQ(Disagreement("bank", make, possible), "");
}

}  // namespace
}  // namespace with_promise_test
}  // namespace cleave
