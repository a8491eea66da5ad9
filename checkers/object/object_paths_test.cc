// Compares the fast paths with brute force on many random histories: 50,000 of each kind, or
// CLEAVE_ORACLE_HISTORIES. Brute force also checks the evidence, which must be impossible by
// itself. The verifier replays the orders that the paths give. In every other comparison no order
// is asked for.
#include <gtest/gtest.h>

#include "checkers/object/fast_paths.h"
#include "checkers/testing/asked_histories.h"
#include "checkers/testing/model_oracle.h"
#include "checkers/testing/random_object.h"
#include "checkers/testing/recorded_object.h"

namespace cleave {
namespace {

const char* ModelOfPath(ObjectKind kind) {
  switch (kind) {
    case ObjectKind::kQueue: return "fifo-queue";
    case ObjectKind::kStack: return "stack";
    case ObjectKind::kPriority: return "priority-queue";
    case ObjectKind::kCounter: return "linearizable-counter";
    case ObjectKind::kList: return "list";
    case ObjectKind::kSet: return "linearizable-set";
    case ObjectKind::kSemaphore:
    case ObjectKind::kTokens: break;
  }
  return "semaphore";
}

std::string ObjectText(const ObjectHistory& object) {
  std::string text;
  for (const ModelOp& op : object.ops) {
    text += "[" + std::to_string(op.call) + "," +
            (op.crashed() ? std::string("∞") : std::to_string(op.ret)) + "] p" +
            std::to_string(object.history->operations()[op.operation].process) + " " +
            object.history->FunctionName(op.function) + "(" + object.values().ToText(op.input) +
            ")=" + object.values().ToText(op.output) + "\n";
  }
  return text;
}

struct PathTally {
  uint64_t compared = 0, invalid = 0, not_applicable = 0, longest = 0;
};

testing::AssertionResult PathAgrees(ObjectKind kind, const ObjectHistory& object, uint32_t permits,
                                    PathTally* tally, const char* name = nullptr) {
  if (name == nullptr) name = ModelOfPath(kind);
  std::vector<uint32_t> order;
  const FastResult result =
      CheckFastPath(name, object, permits, tally->compared % 2 ? nullptr : &order);
  tally->not_applicable += !result.applicable;
  if (!result.applicable) return testing::AssertionSuccess();
  ++tally->compared;
  const auto model = FindModel(name)->make({object.history, kNull, permits});
  const bool expected = OracleOfModel(*model, object.ops);
  tally->invalid += !expected;
  if (result.linearizable() != expected) {
    return testing::AssertionFailure() << "the oracle says " << expected << ", the path \""
                                       << result.anomaly << "\" " << result.explanation << "\n"
                                       << ObjectText(object);
  }
  if (expected && tally->compared % 2 == 0) return testing::AssertionSuccess();
  if (expected) {
    const std::string refused = RefusedOrder(name, object, false, order, permits);
    if (refused.empty()) return testing::AssertionSuccess();
    return testing::AssertionFailure() << "the verifier refuses the order: " << refused << "\n"
                                       << testing::PrintToString(order) << "\n"
                                       << ObjectText(object);
  }
  tally->longest = std::max(tally->longest, uint64_t{result.evidence.size()});
  std::vector<ModelOp> cited;
  for (const uint32_t i : result.evidence) cited.push_back(object.ops[i]);
  if (OracleOfModel(*model, cited)) {
    return testing::AssertionFailure() << "the evidence is possible: " << result.explanation << "\n"
                                       << testing::PrintToString(result.evidence) << "\n"
                                       << ObjectText(object);
  }
  return testing::AssertionSuccess();
}

void PrintTally(const char* what, const PathTally& tally) {
  printf("%s: %llu compared, %llu of them invalid, %llu not applicable, evidence up to %llu\n",
         what, static_cast<unsigned long long>(tally.compared),
         static_cast<unsigned long long>(tally.invalid),
         static_cast<unsigned long long>(tally.not_applicable),
         static_cast<unsigned long long>(tally.longest));
}

uint64_t HowManyObjects() { return AskedHistories().value_or(50'000); }

/// Both verdicts must be common, otherwise the comparison proves little.
void CompareRandom(const char* what, ObjectKind kind, uint32_t crash_percent = 10,
                   const char* model = nullptr) {
  TestRandom random(2026 + static_cast<uint64_t>(kind));
  PathTally tally;
  const uint64_t count = HowManyObjects();
  while (tally.compared < count && tally.compared + tally.not_applicable < 20 * count) {
    RandomObjectOptions options;
    options.kind = kind;
    options.operations = 3 + random.Below(9);
    options.concurrency = 1 + random.Below(5);
    options.crash_percent = random.Below(3) * crash_percent;
    options.fail_percent = random.Below(2) * 10;
    options.spoilt = random.Below(4);
    options.odd_percent = 5;
    // Not for locks: their processes do one thing at a time.
    const bool locks = kind == ObjectKind::kSemaphore || kind == ObjectKind::kTokens;
    if (!locks && random.Below(3) != 0) options.jumbled = random.Below(60);
    options.permits = 1 + random.Below(2);
    options.down = random.Below(2) == 0;
    const OwnedObject owned = RandomObject(&random, options);
    ASSERT_TRUE(PathAgrees(kind, owned.object, options.permits, &tally, model))
        << what << " number " << tally.compared;
  }
  PrintTally(what, tally);
  EXPECT_GE(tally.compared, count);
  EXPECT_GT(tally.invalid, tally.compared / 40);
  EXPECT_LT(tally.invalid, tally.compared - tally.compared / 10);
  EXPECT_GT(tally.not_applicable, 0u);
}

TEST(ObjectPaths, RandomQueuesAreJudgedAlike) { CompareRandom("queue", ObjectKind::kQueue); }
TEST(ObjectPaths, RandomQueuesWithManyCrashesAreJudgedAlike) {
  CompareRandom("queue with crashes", ObjectKind::kQueue, 25);
}
TEST(ObjectPaths, RandomPriorityQueuesAreJudgedAlike) {
  CompareRandom("priority queue", ObjectKind::kPriority);
}
TEST(ObjectPaths, RandomPriorityQueuesWithManyCrashesAreJudgedAlike) {
  CompareRandom("priority queue with crashes", ObjectKind::kPriority, 25);
}
TEST(ObjectPaths, RandomStacksAreJudgedAlike) { CompareRandom("stack", ObjectKind::kStack); }
TEST(ObjectPaths, RandomStacksWithManyCrashesAreJudgedAlike) {
  CompareRandom("stack with crashes", ObjectKind::kStack, 25);
}
TEST(ObjectPaths, RandomBagsAreJudgedAlike) {
  CompareRandom("bag", ObjectKind::kQueue, 20, "unordered-queue");
}
TEST(ObjectPaths, RandomCountersAreJudgedAlike) { CompareRandom("counter", ObjectKind::kCounter); }
TEST(ObjectPaths, RandomListsAreJudgedAlike) { CompareRandom("list", ObjectKind::kList); }
TEST(ObjectPaths, RandomSetsAreJudgedAlike) { CompareRandom("set", ObjectKind::kSet); }
TEST(ObjectPaths, RandomSemaphoresAreJudgedAlike) {
  CompareRandom("semaphore", ObjectKind::kSemaphore);
}
TEST(ObjectPaths, RandomTokensAreJudgedAlike) { CompareRandom("tokens", ObjectKind::kTokens); }

/// The functions and values of containers, and an event, because explanations name its process.
struct ContainerWords {
  ContainerWords() {
    builder.Add({});
    push = builder.Function("push");
    pop = builder.Function("pop");
    for (int64_t n = 0; n <= 8; ++n) number[n] = builder.values().Int(n);
  }
  HistoryBuilder builder;
  FunctionId push, pop;
  ValueId number[9];
};

/// Values that come and go at random times. Unlike those of
/// a real object, their stays form long chains.
class AnyTimes {
 public:
  AnyTimes(TestRandom* random, const ContainerWords& words, FunctionId put, FunctionId take)
      : random_(random), words_(words), put_(put), take_(take) {}

  std::vector<ModelOp> Make() {
    width_ = 2 + random_->Below(40);
    const uint32_t values = 2 + random_->Below(5);
    for (uint32_t v = 1; v <= values; ++v) {
      const uint32_t in = random_->Below(100);
      Add(put_, words_.number[v], kNoValue, in);
      if (random_->Below(10) != 0) {
        Add(take_, kNull, words_.number[v], in + random_->Below(60));
      } else if (random_->Below(4) == 0) {
        Add(take_, kNull, kNoValue, in + random_->Below(60));
      }
    }
    if (random_->Below(3) == 0) Add(take_, kNull, kNull, random_->Below(160));
    return Numbered();
  }

 private:
  void Add(FunctionId function, ValueId input, ValueId output, uint32_t middle) {
    ModelOp op;
    op.function = function;
    op.input = input;
    op.output = output;
    op.call = 1000 + middle - random_->Below(width_);
    op.ret = 1000 + middle + random_->Below(width_);
    const bool crashed = function == take_ ? output == kNoValue : random_->Below(20) == 0;
    if (crashed) op.ret = kNever;
    ops_.push_back(op);
  }

  /// In call order, with different times.
  std::vector<ModelOp> Numbered() {
    std::vector<std::pair<Position, Position*>> events;
    for (ModelOp& op : ops_) {
      events.emplace_back(2 * op.call, &op.call);
      if (!op.crashed()) events.emplace_back(2 * op.ret + 1, &op.ret);
    }
    std::sort(events.begin(), events.end());
    for (size_t i = 0; i < events.size(); ++i) *events[i].second = static_cast<Position>(i);
    std::sort(ops_.begin(), ops_.end(),
              [](const ModelOp& a, const ModelOp& b) { return a.call < b.call; });
    return std::move(ops_);
  }

  TestRandom* const random_;
  const ContainerWords& words_;
  const FunctionId put_, take_;
  uint32_t width_ = 1;
  std::vector<ModelOp> ops_;
};

TEST(ObjectPaths, ContainersWithAnyTimesAreJudgedAlike) {
  TestRandom random(77);
  for (const ObjectKind kind : {ObjectKind::kQueue, ObjectKind::kPriority, ObjectKind::kStack}) {
    ContainerWords words;
    const History history = words.builder.Finish();
    PathTally tally;
    ObjectHistory object;
    object.history = &history;
    for (uint64_t i = HowManyObjects(); i > 0; --i) {
      object.ops = kind == ObjectKind::kStack
                       ? AnyTimes(&random, words, words.push, words.pop).Make()
                       : AnyTimes(&random, words, kEnqueue, kDequeue).Make();
      ASSERT_TRUE(PathAgrees(kind, object, 1, &tally));
    }
    PrintTally(ModelOfPath(kind), tally);
    EXPECT_GT(tally.invalid, tally.compared / 10);
    EXPECT_LT(tally.invalid, tally.compared - tally.compared / 10);
  }
}

}  // namespace
}  // namespace cleave
