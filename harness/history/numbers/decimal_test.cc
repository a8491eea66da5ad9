// Numbers keep all their digits: in each format, in comparisons and in print.
#include "harness/history/numbers/decimal.h"

#include <gtest/gtest.h>

#include "harness/history/reader.h"

namespace cleave {
namespace {

History WriteOfNumberInJson(const std::string& value) {
  return ReadHistoryText(
      R"({"process":0,"type":"invoke","f":"write","time":2.5e3,"value":)" + value + "}\n", "h");
}

TEST(Decimal, IsOrderedBySize) {
  const std::vector<std::string> rising = {"-1e30",
                                           "-10",
                                           "-9.5",
                                           "-0.001",
                                           "0",
                                           "1e-400",
                                           "0.1",
                                           "0.10000000000000000001",
                                           "9",
                                           "10",
                                           "1.5e28",
                                           "15000000000000000000000000001",
                                           "15000000000000000000000000001.01",
                                           "1e400"};
  for (size_t a = 0; a < rising.size(); ++a) {
    for (size_t b = 0; b < rising.size(); ++b) {
      const auto order = ParseDecimal(rising[a]).value() <=> ParseDecimal(rising[b]).value();
      EXPECT_TRUE(order == (a <=> b)) << rising[a] << " and " << rising[b];
    }
  }
}

TEST(Decimal, HasOneFormForEachNumber) {
  for (const char* same : {"+1500", "01500.00", "1.5e3", "15000E-1"}) {
    EXPECT_TRUE(ParseDecimal(same) == ParseDecimal("1500")) << same;
  }
  EXPECT_TRUE(ParseDecimal("-0.0") == ParseDecimal("0"));
}

TEST(Decimal, RefusesWhatIsNoNumber) {
  for (const char* text : {"", "-", ".5", "1e", "1e+", "1.2.3", "0x10", "2024-01-01", "1 "}) {
    EXPECT_FALSE(ParseDecimal(text).has_value()) << text;
  }
}

TEST(Decimal, KeepsItsDigitsFromJsonAndFromEdn) {
  const std::pair<std::string, std::string> cases[] = {
      {"15000000000000000000000000002", "15000000000000000000000000002"},
      {"-9223372036854775809", "-9223372036854775809"},
      {"18446744073709551615", "18446744073709551615"},
      {"1700000000000000000.0000000002", "1700000000000000000.0000000002"},
      {"0.100000000000000000010", "0.10000000000000000001"},
      {"9007199254740993.0", "9007199254740993.0"},
      {"1.25e400", "1.25e+400"},
      {"-1e-400", "-1e-400"},
      {"1.50", "1.5"}};
  for (const auto& [number, printed] : cases) {
    const std::string edn = "{:process 0, :type :invoke, :f :write, :value [{:a " + number + "}]}";
    for (const History& h :
         {WriteOfNumberInJson("[{\"a\":" + number + "}]"), ReadHistoryText(edn, "h")}) {
      EXPECT_EQ(h.values().ToText(h.operations()[0].input), "[{\"a\":" + printed + "}]");
      EXPECT_EQ(h.values().ToShortText(h.operations()[0].input), "[{\"a\":" + printed + "}]");
    }
  }
}

TEST(Decimal, KeepsItsDigitsInARecord) {
  for (const std::string value : {"15000000000000000000000000002", "[0.10000000000000000001]"}) {
    const History h = ReadHistoryText(
        R"({"client":0,"op":"write","call":1.5,"return":2.5,"value":)" + value + "}\n", "h");
    EXPECT_EQ(h.values().ToText(h.operations()[0].input), value);
  }
}

TEST(Decimal, BecomesAStringInResultsIfADoubleWouldRoundIt) {
  const History h = WriteOfNumberInJson("[1.5,15000000000000000000000000002]");
  EXPECT_EQ(DumpJson(h.values().ToShortJson(h.operations()[0].input)),
            R"([1.5,"15000000000000000000000000002"])");
}

TEST(Decimal, LeavesStringsAndTheOtherFieldsOfAnEventAlone) {
  const std::string value = R"(["\"1.50",true,-7,100000000000000000000,"\\",0.25])";
  const History h = WriteOfNumberInJson(value);
  EXPECT_EQ(h.values().ToText(h.operations()[0].input), value);
  EXPECT_EQ(h.times()[0].call, 2500);
}

TEST(Decimal, DoesNotMakeMalformedJsonReadable) {
  for (const char* value : {"01.5", "1.", "+1.5", "-.5", "1.5.5", "1e"}) {
    EXPECT_THROW(WriteOfNumberInJson(value), HistoryError) << value;
  }
}

}  // namespace
}  // namespace cleave
