// Tests the forms in which people have their histories: each gives the history of its plain form.
#include <gmock/gmock.h>
#include <zstd.h>

#include "harness/history/excerpt.h"
#include "harness/history/fuzz/read_bytes.h"

namespace cleave {
namespace {

using testing::HasSubstr;

/// The history without its warnings, or the errors.
std::string FormAsRead(const std::string& text, const ReadOptions& options = {}) {
  try {
    const std::string all = TextOfHistory(ReadHistoryText(text, "h", options));
    return all.substr(0, all.rfind('\n', all.size() - 2));
  } catch (const HistoryError& error) {
    return error.what();
  }
}

constexpr const char* kFormInEdn = R"({:process 4, :type :invoke, :f :cas, :value [7 [1 "é 😀"]]}
{:process :nemesis, :type :info, :f [:db :kill], :value {:n1 2}}
{:process 4, :type :fail, :f :cas, :value [7 [1 "é 😀"]], :error "no leader (yet"}
{:process 5, :type :invoke, :f :read, :value [7 nil]}
{:process 5, :type :ok, :f :read, :value [7 nil]}
)";

std::string FormAsPrinted(const std::string& prefix, const std::string& end = "\n") {
  std::string text;
  for (const char* line :
       {"4\t:invoke\t:cas\t[7 [1 \"é 😀\"]]", ":nemesis\t:info\t[:db :kill]\t{:n1 2}",
        "4\t:fail\t:cas\t[7 [1 \"é 😀\"]]\tno leader (yet", "5    :invoke :read   [7 nil]",
        "5\t:ok\t:read\t[7 nil]"}) {
    text.append(prefix).append(line).append(end);
  }
  return text;
}

TEST(Forms, HistoryTxtAndEveryLayoutOfTheLogMeanWhatEdnMeans) {
  const std::string expected = FormAsRead(kFormInEdn, {.independent = true});
  ASSERT_THAT(expected, HasSubstr("5 events"));
  for (const char* prefix : {"", "2024-05-06 07:08:09,010{GMT}\tINFO\t[worker 4] jepsen.util: ",
                             "INFO [2024-05-06 07:08:09,010] jepsen worker 4 - jepsen.print ",
                             "[07:08:09] INFO jepsen.util ", "INFO  jepsen.util - "}) {
    for (const char* end :
         {"\n", "\r\n", "\n\tat jepsen.util$fn.invoke(util.clj:1)\n :type :ok\n"}) {
      EXPECT_EQ(FormAsRead(FormAsPrinted(prefix, end), {.independent = true}), expected) << prefix;
    }
  }
}

TEST(Forms, ALogMayHaveALongSetUpAndAnAnalysisThatQuotesEvents) {
  std::string log = "INFO [main] jepsen.core: Running test\n" + std::string(1 << 20, 'x') + "\n";
  log += FormAsPrinted("INFO [w] jepsen.util: ") + FormAsPrinted("");
  EXPECT_EQ(FormAsRead(log), FormAsRead(kFormInEdn));
  EXPECT_THAT(FormAsRead(log + log), HasSubstr("h:13: a second test begins here"));
}

TEST(Forms, ADamagedEventOfHistoryTxtIsAnErrorUnlessItIsTornAtTheEnd) {
  const std::string call = "1\t:invoke\t:read\tnil\n";
  EXPECT_THAT(FormAsRead(call + "1\t:okay\t:read\t1\n"), HasSubstr("h:2: unknown type"));
  EXPECT_THAT(FormAsRead(call + "1\t:ok\t:read\t[1\n"), HasSubstr("h:2: an event is PROCESS"));
  EXPECT_EQ(FormAsRead(call + "1\t:ok\t:read\t[1"), FormAsRead(call));
  EXPECT_THAT(FormAsRead(call + "1\t:ok\t:read\t[1]"), HasSubstr("read = [1]"));
}

TEST(Forms, OnlyTheNemesisMayHaveAListAsItsFunction) {
  const std::string event = R"({"f":["db","kill"],"type":"info","process":)";
  EXPECT_THAT(FormAsRead(event + "\"nemesis\"}"), HasSubstr(R"(["db","kill"])"));
  EXPECT_EQ(FormAsRead(event + "1}"), "h:1: f must be the name of a function");
}

TEST(Forms, JsonObjectsMayBeIndentedOrShareALine) {
  const Json call = ParseJson(R"({"process":0,"type":"invoke","f":"write","value":["}",{}]})");
  const Json done = ParseJson(R"({"process":0,"type":"ok"})");
  const std::string expected = FormAsRead(DumpJson(call) + "\n" + DumpJson(done));
  for (const int indent : {-1, 0, 2}) {
    for (const char* between : {"", "\r\n", ",\n"}) {
      EXPECT_EQ(FormAsRead(DumpJson(call, indent) + between + DumpJson(done, indent)), expected);
    }
  }
  EXPECT_THAT(FormAsRead("{\n \"f\" 1\n}"), HasSubstr("in line 2 of the event at column 6"));
}

TEST(Forms, Utf16IsReadWhereABlockEndsInsideACharacter) {
  std::string faces;
  std::u16string text = u"\uFEFF{:process 0, :type :invoke, :f :write, :value \"a";
  for (int i = 0; i < 150'000; ++i) text += u"😀", faces += "😀";
  for (const int first : {0, 8}) {
    std::string bytes;
    for (const char16_t unit : text + u"\"}") {
      bytes += {static_cast<char>(unit >> first), static_cast<char>(unit >> (8 - first))};
    }
    const History h = ReadHistoryText(bytes, "h");
    EXPECT_TRUE(h.values().AsText(h.operations()[0].input) == "a" + faces);
  }
}

TEST(Forms, Utf16WithoutItsMarkOrCutOffIsRefusedWithItsCause) {
  EXPECT_THAT(FormAsRead(std::string("{\0}\0", 4)), HasSubstr("UTF-16 without a byte order mark"));
  EXPECT_THAT(FormAsRead(std::string("\xFF\xFE{\0}", 5)), HasSubstr("h begins as UTF-16LE, but"));
}

TEST(Forms, ZstdIsReadInAllItsFramesAndRefusedIfItIsCutOff) {
  const std::string text = kFormInEdn + std::string(1 << 20, '\n');
  std::string frame(text.size(), '\0');
  frame.resize(ZSTD_compress(frame.data(), frame.size(), text.data(), text.size(), 1));
  EXPECT_EQ(FormAsRead(frame + frame), FormAsRead(text + text));
  frame.pop_back();
  EXPECT_EQ(FormAsRead(frame), "h: the packed file is damaged: unexpected end of file");
}

TEST(Forms, ZstdIsReadWithTheLargestWindow) {
  // A frame whose window is 2^(10 + 21) bytes, with one block that is stored as it is.
  const std::string text = kFormInEdn;
  const size_t block = text.size() << 3 | 1;
  const std::string frame = std::string("\x28\xb5\x2f\xfd\0", 5) + static_cast<char>(21 << 3) +
                            static_cast<char>(block) + static_cast<char>(block >> 8) + '\0' + text;
  EXPECT_EQ(FormAsRead(frame), FormAsRead(text));
}

TEST(Forms, AProcessMayBeAWholeNumberWithAPoint) {
  for (const std::string start :
       {"{:type :invoke, :f :read, :process ", R"({"type":"invoke","f":"read","process":)"}) {
    EXPECT_EQ(FormAsRead(start + "1.0}"), FormAsRead(start + "1}"));
    EXPECT_EQ(FormAsRead(start + "2e1}"), FormAsRead(start + "20}"));
    EXPECT_THAT(FormAsRead(start + "1.5}"), HasSubstr("process must be a whole number"));
    EXPECT_THAT(FormAsRead(start + "1e300}"), HasSubstr("process must be a whole number"));
  }
}

TEST(Forms, TransactionsMayLackAllInvocationsButNotSome) {
  const std::string done = "{:process 0, :type :ok, :value [[:w :x 1]]}\n";
  const std::string call = "{:process 0, :type :invoke, :value [[:w :x 1]]}\n";
  EXPECT_EQ(FormAsRead(done + done), FormAsRead(call + done + call + done));
  EXPECT_THAT(FormAsRead(done + call + done), HasSubstr("h:1: ok without an invocation"));
  EXPECT_THAT(FormAsRead(call + done + done), HasSubstr("h:3: ok without an invocation"));
}

TEST(Forms, AProcessKeepsItsNumberOrName) {
  for (const std::string process : {"2147483648", "18446744073709551615", "-1", "\"ann\""}) {
    for (const std::string& text : {"{:type :invoke, :f :read, :process " + process +
                                        "}{:type :invoke, :f :read, :process 0}",
                                    R"({"type":"invoke","f":"read","process":)" + process + "}"}) {
      const uint32_t first[] = {0};
      EXPECT_THAT(Excerpt(ReadHistoryText(text, "h"), first), HasSubstr("\"process\":" + process));
    }
  }
}

}  // namespace
}  // namespace cleave
