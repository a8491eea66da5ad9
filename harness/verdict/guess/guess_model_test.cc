// Guessing the model of a history.
#include "harness/verdict/guess/guess_model.h"

#include <gtest/gtest.h>

#include "harness/history/reader.h"

namespace cleave {
namespace {

std::string GuessOf(const std::string& edn) { return GuessModel(ReadHistoryText(edn, "h")); }

TEST(GuessModel, FollowsFunctionsAndValues) {
  EXPECT_EQ(GuessOf("{:process 0, :type :invoke, :f :cas, :value [1 2]}"), "linearizable");
  EXPECT_EQ(GuessOf("{:process 0, :type :invoke, :value [[:r 1 nil] [:append 1 2]]}"), "append");
  EXPECT_EQ(GuessOf("{:process 0, :type :invoke, :f :add, :value 1}"
                    "{:process 1, :type :invoke, :f :read, :value nil}"
                    "{:process 1, :type :ok, :f :read, :value [1]}"),
            "set");
}

TEST(GuessModel, WithoutAReadTheSameNumberTwiceInARowIsAddedToACounter) {
  const std::string add =
      "{:process 0, :type :invoke, :f :add, :value 1}"
      "{:process 0, :type :ok, :f :add, :value 1}";
  EXPECT_EQ(GuessOf(add), "set");
  EXPECT_EQ(GuessOf(add + add), "counter");
}

TEST(GuessModel, AReadOfSeveralKeysIsNoReadOfARegister) {
  EXPECT_EQ(GuessOf("{:process 0, :type :invoke, :f :write, :value [[:w 1 1]]}"
                    "{:process 1, :type :invoke, :f :read, :value [[:r 1 nil] [:r 2 nil]]}"),
            "long-fork");
}

TEST(GuessModel, IndependentKeysShowInWhatReadsAskFor) {
  const auto looks = [](const std::string& value) {
    return LooksIndependent(
        ReadHistoryText("{:process 0, :type :invoke, :f :cas, :value [1 [2 3]]}"
                        "{:process 1, :type :invoke, :f :read, :value " +
                            value + "}",
                        "h"));
  };
  EXPECT_TRUE(looks("[1 nil]"));
  EXPECT_FALSE(looks("nil"));
  EXPECT_FALSE(looks("[[:r 1 nil] nil]"));
}

TEST(GuessModel, SuggestsNoModelForAnUnknownFunction) {
  EXPECT_EQ(GuessOf("{:process 0, :type :invoke, :f :frobnicate, :value 1}"), "");
}

TEST(GuessModel, PutAndAppendSuggestKvAppendAndNotARegister) {
  EXPECT_EQ(GuessOf("{:process 0, :type :invoke, :f :put, :key 1, :value \"a\"}"
                    "{:process 1, :type :invoke, :f :append, :key 1, :value \"b\"}"),
            "kv-append");
}

}  // namespace
}  // namespace cleave
