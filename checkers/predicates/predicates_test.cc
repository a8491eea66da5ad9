// Tests the checker `sql` with the known anomalies, and against replays of every order.
#include "checkers/predicates/predicates.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdlib>

#include "checkers/testing/random_sql.h"
#include "checkers/testing/verdict_of.h"

namespace cleave::predicates {
namespace {

using ::testing::HasSubstr;

CheckOptions AtSqlLevel(const char* level) {
  CheckOptions options;
  options.consistency_models = {level};
  return options;
}

/// Statements, and their results, or "info", or "fail", or an error. The commit is added.
using ByHand = std::pair<std::string, std::string>;

/// All transactions overlap. The cell begins with (0, 0, 0), (1, 1, 1) and (2, 1, 2), and row 2 is
/// still there at the end, beside `rows`. `more` has further members of the table's JSON.
CheckResult JudgeByHand(const char* level, const std::vector<ByHand>& all, const std::string& rows,
                        const std::string& more = "") {
  HistoryBuilder builder;
  const auto add = [&](EventType type, int process, const char* f, const std::string& value) {
    RawEvent event;
    event.type = type;
    event.process = process;
    event.function = builder.Function(f);
    event.value = builder.values().FromJson(ParseJson(value));
    if (type == EventType::kFail) event.error = event.value;
    builder.Add(event);
  };
  const std::string table = R"({"table":1,"cells":1)" + more + "}";
  add(EventType::kInvoke, 0, "create", table);
  add(EventType::kOk, 0, "create", table);
  for (int n = 1; n <= std::ssize(all); ++n) {
    add(EventType::kInvoke, n, "sql",
        R"({"table":1,"cell":0,"n":)" + std::to_string(n) + R"(,"do":[)" + all[n - 1].first +
            R"(,["commit"]]})");
  }
  for (int n = 1; n <= std::ssize(all); ++n) {
    const std::string& results = all[n - 1].second;
    if (results.find_first_of("[0123456789") == std::string::npos) {
      add(results == "info" ? EventType::kInfo : EventType::kFail, n, "sql", '"' + results + '"');
    } else {
      add(EventType::kOk, n, "sql", R"({"results":[)" + results + ",null]}");
    }
  }
  add(EventType::kInvoke, 0, "dump", table);
  add(EventType::kOk, 0, "dump", R"({"rows":[[2,1,2,"2"],)" + rows + "]}");
  return RunChecker(*FindChecker("sql"), builder.Finish(), AtSqlLevel(level));
}

std::string NameByHand(const char* level, const std::vector<ByHand>& all, const std::string& rows) {
  const CheckResult result = JudgeByHand(level, all, rows);
  return result.anomalies.empty() ? VerdictName(result.verdict) : result.anomalies[0].name;
}

TEST(SqlChecker, WriteSkewOnAPredicateIsG2AndSnapshotIsolationAllowsIt) {
  const std::vector<ByHand> all = {{R"(["select",["grp",2,2]],["insert",[3,2,0]])", "[],1"},
                                   {R"(["select",["grp",2,2]],["insert",[4,2,0]])", "[],1"}};
  const std::string rows = R"([0,0,0,"0"],[1,1,1,"1"],[3,2,0,"101"],[4,2,0,"201"])";
  const Anomaly found = JudgeByHand("serializable", all, rows).anomalies.at(0);
  EXPECT_EQ(found.name, "G2");
  EXPECT_THAT(found.explanation, HasSubstr("T1's SELECT did not find row 4"));
  EXPECT_THAT(found.detail.value("sql", ""), HasSubstr("FROM t WHERE grp = 2;"));
  EXPECT_EQ(ReadScript(found.detail.at("script")).table.rows.size(), 3U);
  EXPECT_EQ(NameByHand("snapshot-isolation", all, rows), "valid");
  EXPECT_EQ(JudgeByHand("strict-serializable", all, rows).data["not"],
            Json::array({"serializable"}));
}

TEST(SqlChecker, AnEarlierDumpMayLagButHasNoRowThatNobodyWrote) {
  const auto name = [](const std::string& row) -> std::string {
    const std::string others = R"(,[1,1,1,"1"],[2,1,2,"2"]]})";
    const History history = ParseNotation(
        R"(p0: create({"table":1,"cells":1}) ok
           p0: sql({"table":1,"cell":0,"n":1,"do":[["update",["id",0,0],["val",5]],["commit"]]}))"
        R"(={"results":[1,null]} | p0: dump({"table":1})={"rows":[)" +
        row + others + R"( | p1: dump({"table":1})={"rows":[[0,0,5,"0,100"])" + others);
    const CheckResult result = RunChecker(*FindChecker("sql"), history, AtSqlLevel("serializable"));
    return result.anomalies.empty() ? VerdictName(result.verdict) : result.anomalies[0].name;
  };
  EXPECT_EQ(name(R"([0,0,5,"0,100"])"), "valid");
  EXPECT_EQ(name(R"([0,0,0,"0"])"), "valid");
  EXPECT_EQ(name(R"([0,0,9,"0,100"])"), "wrong-values");
  EXPECT_EQ(name(R"([0,0,5,"0,700"])"), "unwritten");
}

TEST(SqlChecker, APhantomIsPmpAndASnapshotForEachStatementAllowsIt) {
  const std::vector<ByHand> all = {
      {R"(["select",["grp",2,2]],["select",["grp",2,2]])", R"([],[[3,2,0,"200"]])"},
      {R"(["insert",[3,2,0]])", "1"}};
  const std::string rows = R"([0,0,0,"0"],[1,1,1,"1"],[3,2,0,"200"])";
  EXPECT_EQ(NameByHand("snapshot-isolation", all, rows), "PMP");
  EXPECT_EQ(NameByHand("monotonic-snapshot-read", all, rows), "valid");
}

TEST(SqlChecker, OneSelectMustNotSeeHalfOfATransaction) {
  const std::vector<ByHand> all = {
      {R"(["update",["id",0,1],["val",5]])", "2"},
      {R"(["select",["id",0,1]])", R"([[0,0,5,"0,100"],[1,1,1,"1"]])"}};
  const std::string rows = R"([0,0,5,"0,100"],[1,1,5,"1,100"])";
  EXPECT_EQ(NameByHand("monotonic-snapshot-read", all, rows), "OTV");
  EXPECT_EQ(NameByHand("read-committed", all, rows), "valid");
}

TEST(SqlChecker, OnlySerializabilityForbidsTwoRowsOfAReusedKey) {
  const std::vector<ByHand> all = {
      {R"(["insert",[0,2,3]],["select",["id",0,0]])", R"(1,[[0,0,0,"0"],[0,2,3,"100"]])"},
      {R"(["delete",["grp",0,0]])", R"([[0,0,0,"0"]])"}};
  const std::string rows = R"([0,2,3,"100"],[1,1,1,"1"])";
  EXPECT_EQ(JudgeByHand("serializable", all, rows).anomalies.at(0).kind, "reused key");
  EXPECT_EQ(NameByHand("strong-snapshot-isolation", all, rows), "valid");
}

TEST(SqlChecker, ARowThatEndsTwiceIsToldApartByHowItEnds) {
  const ByHand deletes = {R"(["delete",["grp",0,0]])", R"([[0,0,0,"0"]])"};
  const auto says = [](const std::vector<ByHand>& all, const std::string& rows) {
    const Anomaly found = JudgeByHand("read-committed", all, rows).anomalies.at(0);
    EXPECT_EQ(found.name, "duplicated");
    return found.explanation;
  };
  EXPECT_THAT(says({deletes, deletes}, R"([1,1,1,"1"])"), HasSubstr("two deletes of row 0"));
  EXPECT_THAT(says({deletes}, R"([0,0,0,"0"],[1,1,1,"1"])"), HasSubstr("still holds row 0"));
  EXPECT_THAT(says({{R"(["select",["grp",2,2]])", "[]"}}, R"([0,0,0,"0"],[1,1,1,"1"],[1,1,1,"1"])"),
              HasSubstr("two copies of row 1"));
}

TEST(SqlChecker, AMissedInsertOfItsOwnNamesReuseOnlyIfAnotherRowHadTheKey) {
  const ByHand deletes = {R"(["delete",["grp",0,0]])", R"([[0,0,0,"0"]])"};
  const auto kind = [&](const std::string& id) {
    const ByHand misses = {R"(["insert",[)" + id + R"(,2,3]],["select",["grp",2,2]])", "1,[]"};
    const std::string rows = "[" + id + R"(,2,3,"100"],[1,1,1,"1"])";
    const Anomaly found = JudgeByHand("serializable", {misses, deletes}, rows).anomalies.at(0);
    return found.kind.empty() ? found.name : found.kind;
  };
  EXPECT_EQ(kind("0"), "internal with reuse");
  EXPECT_EQ(kind("3"), "internal");
}

TEST(SqlChecker, OnPostgresAnIgnoredDuplicateIsAReadAndACaughtOneIsNone) {
  const std::string rows = R"([0,0,0,"0"],[1,1,1,"1"],[3,2,0,"200"])";
  const auto judge = [&](const std::string& verb) {
    const ByHand late = {R"(["select",["id",3,3]],[")" + verb + R"(",[3,2,0]])", "[],0"};
    return JudgeByHand("serializable", {late, {R"(["insert",[3,2,0]])", "1"}}, rows);
  };
  EXPECT_EQ(judge("ignore").anomalies.at(0).kind, "phantom with ignore");
  EXPECT_EQ(judge("catch").verdict, Verdict::kValid);
}

TEST(SqlChecker, TheOutcomeOfAWriteDecidesWhetherItMayShow) {
  const std::string update = R"(["update",["id",0,0],["val",5]])";
  const std::string old = R"([0,0,0,"0"],[1,1,1,"1"])", changed = R"([0,0,5,"0,100"],[1,1,1,"1"])";
  const ByHand read = {R"(["select",["id",0,0]])", R"([[0,0,5,"0,100"]])"};
  EXPECT_EQ(NameByHand("read-committed", {{update, "fail"}, read}, old), "G1a");
  EXPECT_EQ(NameByHand("read-uncommitted", {{update, "fail"}, read}, old), "valid");
  EXPECT_EQ(NameByHand("read-uncommitted", {{update, "fail"}}, changed), "dirty-update");
  EXPECT_EQ(NameByHand("read-uncommitted", {{update, "1"}}, old), "lost");
  EXPECT_EQ(NameByHand("serializable", {{update, "info"}, read}, changed), "valid");
  EXPECT_EQ(NameByHand("serializable", {{update, "info"}, read}, old), "incompatible-order");
}

TEST(SqlChecker, ARowMayBeGoneOnlyIfADeleteCanHaveCommitted) {
  const ByHand other = {R"(["select",["id",1,1]])", R"([[1,1,1,"1"]])"};
  const std::string remove = R"(["delete",["id",0,0]])", rows = R"([1,1,1,"1"])";
  EXPECT_EQ(NameByHand("serializable", {{remove, "info"}, other}, rows), "valid");
  EXPECT_EQ(NameByHand("serializable", {{remove, "fail"}, other}, rows), "lost");
}

TEST(SqlChecker, AnUpdateThatChangesNothingMayShowNewerRowsButNoOlderOnes) {
  const ByHand other = {R"(["update",["id",0,1],["val",5]])", "2"};
  const std::string mine = R"(["assign",["id",0,0],["val",5]],["select",["id",0,1]])";
  const std::string rows = R"([0,0,5,"0,100"],[1,1,5,"1,100"])";
  const char* level = "monotonic-snapshot-read";
  EXPECT_EQ(NameByHand(level, {other, {mine, R"(0,[[0,0,5,"0,100"],[1,1,1,"1"]])"}}, rows),
            "valid");
  EXPECT_EQ(NameByHand(level, {other, {mine, R"(0,[[0,0,0,"0"],[1,1,1,"1"]])"}}, rows), "internal");
}

TEST(SqlChecker, AtReadCommittedAWriteMayMissARowThatChangesItsGroupButNotItsKey) {
  const ByHand both = {R"(["lock",["grp",0,1]])", R"([[1,1,1,"1"],[2,1,2,"2"]])"};
  const char* level = "monotonic-snapshot-read";
  EXPECT_EQ(NameByHand(level, {{R"(["update",["id",0,0],["grp",1]])", "1"}, both},
                       R"([0,1,0,"0,100"],[1,1,1,"1"])"),
            "valid");
  EXPECT_EQ(NameByHand(level, {{R"(["update",["id",0,0],["id",7]])", "1"}, both},
                       R"([7,0,0,"0,100"],[1,1,1,"1"])"),
            "missed-row");
}

constexpr const char* kWeakSqlLevels[] = {"read-uncommitted", "read-committed",
                                          "monotonic-snapshot-read"};
constexpr const char* kUntouchedRows = R"([0,0,0,"0"],[1,1,1,"1"])";

/// The anomaly's name, if it is the same at these three levels and at snapshot isolation.
std::string NameAtWeakLevels(const std::vector<ByHand>& all, const std::string& rows) {
  std::string name = NameByHand(kWeakSqlLevels[0], all, rows);
  for (const char* level : kWeakSqlLevels) EXPECT_EQ(NameByHand(level, all, rows), name) << level;
  EXPECT_EQ(NameByHand("snapshot-isolation", all, rows) == "valid", name == "valid");
  return name;
}

TEST(SqlChecker, ACommitWithoutAnAnswerTakesEffectWholeOrNotAtAll) {
  const auto name = [](const std::string& statements, const std::string& rows) {
    const ByHand other = {R"(["select",["id",2,2]])", R"([[2,1,2,"2"]])"};
    return NameAtWeakLevels({{statements, "info"}, other}, rows);
  };
  const std::string old = kUntouchedRows, three = R"(["insert",[3,2,1]],)";
  const std::string with_three = old + R"(,[3,2,1,"100"])";
  EXPECT_EQ(name(three + R"(["insert",[4,2,1]])", old), "valid");
  EXPECT_EQ(name(three + R"(["insert",[4,2,1]])", with_three + R"(,[4,2,1,"101"])"), "valid");
  for (const char* second : {R"(["insert",[4,2,1]])", R"(["upsert",[0,2,1],["val",5]])",
                             R"(["ignore",[4,2,1]])", R"(["update",["grp",0,0],["val",5]])",
                             R"(["update",["id",3,3],["val",5]])", R"(["delete",["id",0,0]])"}) {
    EXPECT_EQ(name(three + second, with_three), "torn-commit") << second;
  }
  EXPECT_EQ(name(three + R"(["ignore",[0,2,1]])", with_three), "valid");
  EXPECT_EQ(name(three + R"(["savepoint"],["insert",[4,2,1]],["undo"])", with_three), "valid");
  // Here only the absence of row 0 shows that the transaction has committed.
  EXPECT_EQ(name(three + R"(["delete",["id",0,0]])", R"([1,1,1,"1"])"), "torn-commit");
  EXPECT_EQ(name(R"(["delete",["id",0,1]])", R"([1,1,1,"1"])"), "torn-commit");
  EXPECT_EQ(name(three + R"(["delete",["grp",2,2]],["delete",["id",0,0]])", R"([1,1,1,"1"])"),
            "valid");
}

TEST(SqlChecker, ADeleteWithoutAnAnswerHidesOnlyTheRowsThatItCanMatch) {
  const ByHand insert = {R"(["insert",[3,2,1]])", "1"};
  const auto name = [&](const char* other) {
    return NameAtWeakLevels({insert, {other, "info"}}, kUntouchedRows);
  };
  EXPECT_EQ(name(R"(["delete",["id",4,4]])"), "lost");
  EXPECT_EQ(name(R"(["delete",["grp",2,2]])"), "valid");
  EXPECT_EQ(name(R"(["update",["id",3,3],["id",4]],["delete",["id",4,4]])"), "valid");
}

TEST(SqlChecker, ALockHoldsUntilTheCommitExceptOnGalera) {
  const std::string lock = R"(["lock",["id",0,0]])", first = R"([[0,0,0,"0"]])";
  const ByHand both = {lock + R"(,["update",["id",0,0],["val",4]])", first + ",1"};
  const std::string twice = R"([0,0,4,"0,101,201"],[1,1,1,"1"])";
  EXPECT_EQ(NameAtWeakLevels({both, both}, twice), "broken-lock");
  EXPECT_EQ(NameByHand("serializable", {both, both}, twice), "lost-update");
  const std::vector<ByHand> skew = {
      {lock + R"(,["update",["id",1,1],["val",4]])", first + ",1"},
      {R"(["lock",["id",1,1]],["update",["id",0,0],["val",4]])", R"([[1,1,1,"1"]],1)"}};
  const std::string crosswise = R"([0,0,4,"0,201"],[1,1,4,"1,101"])";
  EXPECT_EQ(NameAtWeakLevels(skew, crosswise), "broken-lock");
  const char* galera = R"(,"dialect":"mariadb","galera":true)";
  EXPECT_EQ(JudgeByHand("read-committed", skew, crosswise, galera).verdict, Verdict::kValid);
  const ByHand undone = {
      R"(["savepoint"],)" + lock + R"(,["undo"],["update",["id",0,0],["val",4]])",
      "null," + first + ",null,1"};
  EXPECT_EQ(NameByHand("read-committed", {both, undone}, R"([0,0,4,"0,101,203"],[1,1,1,"1"])"),
            "valid");
}

TEST(SqlChecker, ARefusedKeyNeedsADuplicate) {
  const ByHand other = {R"(["select",["id",2,2]])", R"([[2,1,2,"2"]])"};
  const auto name = [&](const char* statements, const char* results) {
    return NameAtWeakLevels({{statements, results}, other}, kUntouchedRows);
  };
  EXPECT_EQ(name(R"(["ignore",[3,2,1]])", "0"), "false-duplicate");
  EXPECT_EQ(name(R"(["catch",[3,2,1]])", "0"), "false-duplicate");
  EXPECT_EQ(name(R"(["insert",[3,2,1]])", "duplicate-key"), "false-duplicate");
  EXPECT_EQ(name(R"(["update",["id",0,0],["id",3]])", "duplicate-key"), "false-duplicate");
  EXPECT_EQ(name(R"(["catch",[1,2,1]])", "0"), "valid");
  EXPECT_EQ(name(R"(["insert",[1,2,1]])", "duplicate-key"), "valid");
  EXPECT_EQ(name(R"(["insert",[3,2,1]],["insert",[3,2,1]])", "duplicate-key"), "valid");
  EXPECT_EQ(name(R"(["insert",[3,2,1]])", "deadlock"), "valid");
}

TEST(SqlChecker, AWriteFindsARowThatWasAlwaysThereOrThatItsTransactionHasSeen) {
  const char* update = R"(["update",["id",0,0],["val",4]])";
  EXPECT_EQ(NameAtWeakLevels({{update, "0"}}, kUntouchedRows), "missed-row");
  EXPECT_EQ(NameAtWeakLevels({{R"(["lock",["grp",0,0]])", "[]"}}, kUntouchedRows), "missed-row");
  const ByHand insert = {R"(["insert",[3,2,1]])", "1"};
  const std::string look = R"(["select",["id",3,3]],["delete",["id",3,3]])";
  const std::string rows = kUntouchedRows + std::string(R"(,[3,2,1,"100"])");
  const char* level = "monotonic-snapshot-read";
  EXPECT_EQ(NameByHand(level, {insert, {look, R"([[3,2,1,"100"]],[])"}}, rows), "missed-row");
  EXPECT_EQ(NameByHand(level, {insert, {look, "[],[]"}}, rows), "valid");
}

TEST(SqlChecker, ARowWithANullIsAnAnomaly) {
  const char* select = R"(["select",["id",0,0]])";
  const Anomaly found =
      JudgeByHand("serializable", {{select, R"([[0,0,null,"0"]])"}}, kUntouchedRows)
          .anomalies.at(0);
  EXPECT_EQ(found.name, "unreadable-row");
  EXPECT_THAT(found.explanation, HasSubstr(R"(T1 read the row [0,0,null,"0"])"));
  EXPECT_EQ(
      NameByHand("read-uncommitted", {{select, R"([[0,0,0,"0"]])"}}, R"([0,0,0,"0"],[1,1,1,null])"),
      "unreadable-row");
}

TEST(SqlChecker, ATableThatCannotBeReadHidesNoAnomalyOfAnother) {
  const CheckResult result = ResultOf("sql", R"(
      p0: create({"table":1,"cells":0})={"table":1,"cells":"many"}
    | p0: create({"table":2,"cells":1})={"table":2,"cells":1}
    | p0: dump({"table":2})={"rows":[]})");
  EXPECT_EQ(result.verdict, Verdict::kInvalid);
  EXPECT_THAT(result.reason, HasSubstr("1 lost; besides, this model cannot read the create"));
}

TEST(SqlChecker, OnlyTheFeaturesOfTheProofAreNamed) {
  const auto named = [](const std::vector<ByHand>& all, const std::string& rows) {
    const Anomaly found =
        JudgeByHand("serializable", all, rows, R"(,"features":"tid-scan")").anomalies.at(0);
    return found.kind + " " + DumpJson(found.detail.at("needed-features"));
  };
  const std::string merge = R"(["merge",[0,0,0],["val",4]])", select = R"(["select",["id",0,0]])";
  const std::string first = R"([[0,0,0,"0"]])";
  const ByHand bystander = {R"(["update",["id",0,0],["val",3]],["ignore",[1,1,1]])", "1,0"};
  const std::string rows = R"([0,0,4,"0,100,201"],[1,1,1,"1"])";
  EXPECT_EQ(named({bystander, {select + "," + merge, first + ",1"}}, rows),
            R"(lost update with merge ["merge"])");
  EXPECT_EQ(named({bystander, {select + "," + merge + "," + select, first + ",1," + first}}, rows),
            R"(internal with merge ["merge"])");
  EXPECT_EQ(named({bystander, {merge, "1"}}, R"([0,0,4,"0,200"],[1,1,1,"1"])"),
            R"(lost with merge ["merge"])");
  EXPECT_EQ(named({bystander, {select + "," + merge + "," + select, first + ",1,[]"}}, rows),
            R"(internal with merge ["merge"])");
  EXPECT_EQ(named({bystander}, kUntouchedRows), " []");
  EXPECT_EQ(named({{R"(["select",["id",1,1]],)" + merge, R"([[1,1,1,"1"]],1)"},
                   {select + R"(,["assign",["id",1,1],["val",4]])", first + ",1"}},
                  R"([0,0,4,"0,101"],[1,1,4,"1,201"])"),
            R"(write skew with tid-scan ["tid-scan"])");
}

/// Whether a play of the phantom's script counts as finished. T1 selects, T2 inserts and commits,
/// and T1 selects again and commits. The times of both are in milliseconds.
bool PlayIsFinished(const std::vector<int>& first, const std::vector<int>& second) {
  HistoryBuilder builder;
  const auto add = [&](EventType type, int process, const char* f, Json value) {
    RawEvent event;
    event.type = type;
    event.process = process;
    event.function = builder.Function(f);
    if (type == EventType::kOk && process > 0) {
      for (const int time : process == 1 ? first : second) value["times"].push_back(1000 * time);
    }
    event.value = builder.values().FromJson(value);
    builder.Add(event);
  };
  const Json table = ParseJson(R"({"table":1,"cells":0,"cell":0,"rows":[]})");
  add(EventType::kInvoke, 0, "create", table);
  add(EventType::kOk, 0, "create", table);
  add(EventType::kInvoke, 1, "sql", ParseJson(R"({"table":1,"cell":0,"n":1,"batch":[0,2,150],
      "do":[["select",["grp",2,2]],["select",["grp",2,2]],["commit"]],"turns":[0,3,4]})"));
  add(EventType::kInvoke, 2, "sql", ParseJson(R"({"table":1,"cell":0,"n":2,"batch":[0,2,150],
      "do":[["insert",[3,2,0]],["commit"]],"turns":[1,2]})"));
  add(EventType::kOk, 1, "sql", ParseJson(R"({"results":[[],[],null]})"));
  add(EventType::kOk, 2, "sql", ParseJson(R"({"results":[1,null]})"));
  add(EventType::kInvoke, 0, "dump", table);
  add(EventType::kOk, 0, "dump", ParseJson(R"({"rows":[[3,2,0,"200"]]})"));
  return JudgeScripts(builder.Finish(), [](int) { return "serializable"; }).at(0).finished;
}

TEST(SqlScripts, APlayCountsOnlyIfNothingButALockChangedItsOrder) {
  EXPECT_TRUE(PlayIsFinished({0, 450, 1050, 1200, 1200, 1350}, {450, 900, 900, 1050}));
  // The insert waits for T1's commit.
  EXPECT_TRUE(PlayIsFinished({0, 1, 160, 161, 161, 163}, {1, 162, 162, 164}));
  // The insert is only slow, and ends before T1's commit begins.
  EXPECT_FALSE(PlayIsFinished({0, 100, 260, 400, 400, 500}, {100, 350, 350, 450}));
  EXPECT_FALSE(PlayIsFinished({0, 1, 160, 161, 161, 163}, {1, 500, 500, 502}));  // or long after
  // Neither the first statement nor a commit can wait for a lock.
  EXPECT_FALSE(PlayIsFinished({0, 450, 450, 460, 460, 470}, {150, 160, 160, 170}));
  EXPECT_FALSE(PlayIsFinished({0, 1, 160, 161, 161, 163}, {1, 2, 2, 300}));
}

TEST(SqlChecker, AStatementOutsideOfItsCellIsUnknown) {
  const CheckResult result =
      JudgeByHand("serializable", {{R"(["select",["id",0,100]])", "[]"}}, R"([1,1,1,"1"])");
  EXPECT_EQ(result.verdict, Verdict::kUnknown);
  EXPECT_THAT(result.reason,
              HasSubstr("the sql of event 2: expected an id or a group from 0 to 99"));
}

int ModelCellsToTry() { return std::getenv("CLEAVE_NIGHTLY") != nullptr ? 100'000 : 600; }

CheckResult JudgeModelCell(const ModelCell& cell, const char* level, bool dump = true) {
  HistoryBuilder builder;
  AddModelTable(1, {cell}, dump, &builder);
  return RunChecker(*FindChecker("sql"), builder.Finish(), AtSqlLevel(level));
}

TEST(SqlChecker, AgreesWithAReplayOfEveryOrder) {
  TestRandom random(1);
  std::map<std::string, int> verdicts;
  for (int i = 0; i < ModelCellsToTry(); ++i) {
    const bool real_time = i % 2 == 0, snapshots = i % 3 == 0;
    const ModelCell cell = RandomModelCell(&random, {0, 3 + i / 6 % 2, 70, !snapshots});
    const char* level = snapshots   ? real_time ? "strong-snapshot-isolation" : "snapshot-isolation"
                        : real_time ? "strict-serializable"
                                    : "serializable";
    const bool fine = snapshots ? SomeSnapshotsExplain(cell, real_time)
                                : SomeSerialOrderExplains(cell, real_time);
    const CheckResult result = JudgeModelCell(cell, level);
    ASSERT_EQ(result.verdict, fine ? Verdict::kValid : Verdict::kInvalid)
        << "cell " << i << " at " << level << ": " << result.reason;
    ++verdicts[std::string(level) + VerdictName(result.verdict)];
  }
  EXPECT_EQ(verdicts.size(), 8U);
}

void LetAllOverlap(ModelCell* cell) {
  for (ModelTransaction& one : cell->transactions) {
    one.call = one.program.number;
    one.ret = 100 + one.program.number;
  }
}

TEST(SqlChecker, AgreesWithAReplayOfEveryOrderAtTheWeakerLevels) {
  TestRandom random(3);
  std::map<std::string, int> verdicts;
  for (int i = 0; i < ModelCellsToTry(); ++i) {
    ModelCell cell = RandomModelCell(&random, {0, 3 + i % 2, 70, true, 8, true});
    LetAllOverlap(&cell);
    if (i % 3 == 0) DamageModelCell(&random, &cell);
    std::string all;
    for (int level = 0; level < 3; ++level) {
      const bool fine = SomeWeakRunExplains(cell, static_cast<ModelSelect>(level));
      const CheckResult result = JudgeModelCell(cell, kWeakSqlLevels[level]);
      ASSERT_EQ(result.verdict, fine ? Verdict::kValid : Verdict::kInvalid)
          << "cell " << i << " at " << kWeakSqlLevels[level] << ": " << result.reason;
      all += fine ? '+' : '-';
    }
    ++verdicts[all];
  }
  EXPECT_EQ(verdicts.size(), 4U) << "some cell must tell each level from the next";
}

/// After a delete of unknown outcome, the checker may miss an anomaly.
TEST(SqlChecker, AgreesWithAReplayOfEveryOrderIfOutcomesAreUnknown) {
  TestRandom random(4);
  int torn = 0;
  for (int i = 0; i < ModelCellsToTry(); ++i) {
    const bool serial = i % 2 == 0;
    ModelCell cell = RandomModelCell(&random, {0, 4, 20, true, 25, !serial});
    LetAllOverlap(&cell);
    bool exact = true;
    for (ModelTransaction& one : std::span(cell.transactions).subspan(1)) {
      if (random.Below(2) == 0) continue;
      one.outcome = Outcome::kInfo;
      exact = exact && (FeaturesOf(one.program.statements) & kDeletes) == 0;
    }
    const bool fine = serial ? SomeSerialOrderExplains(cell, false)
                             : SomeWeakRunExplains(cell, ModelSelect::kSnapshot);
    const CheckResult result = JudgeModelCell(cell, serial ? "serializable" : kWeakSqlLevels[2]);
    if (!fine && !exact && result.verdict == Verdict::kValid) continue;
    ASSERT_EQ(result.verdict, fine ? Verdict::kValid : Verdict::kInvalid)
        << "cell " << i << ": " << result.reason;
    torn += !fine && result.anomalies[0].name == "torn-commit";
  }
  EXPECT_GT(torn, 10);
}

TEST(SqlChecker, KnowingLessNeverMakesACorrectStoreInvalid) {
  TestRandom random(2);
  for (int i = 0; i < ModelCellsToTry() / 2; ++i) {
    ModelCell cell = RandomModelCell(&random, {0, 8, 0});
    for (ModelTransaction& one : cell.transactions) {
      if (random.Below(4) == 0) one.outcome = Outcome::kInfo;
    }
    const char* level = i % 3 == 0 ? "monotonic-snapshot-read" : "strict-serializable";
    const CheckResult result = JudgeModelCell(cell, level, i % 4 != 0);
    ASSERT_NE(result.verdict, Verdict::kInvalid) << "cell " << i << ": " << result.reason;
    ASSERT_THAT(result.reason, testing::Not(HasSubstr("cannot")));
  }
}

}  // namespace
}  // namespace cleave::predicates
