// Tests of the checker migration: each kind of damage, and what is none. Brute force is in
// migration_oracle_test.cc.
#include "checkers/migration/migration.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "checkers/testing/verdict_of.h"
#include "harness/history/verdict_words.h"

namespace cleave {
namespace {

using ::testing::HasSubstr;
using ::testing::StartsWith;

constexpr char kMove[] = R"(| nemesis: info clients {"on":"destination"} |)";

/// The last scans of both stores. In each of them orders and payments have the same rows, given as
/// "ID,VERSION,…".
std::string Scans(const std::string& source, const std::string& destination) {
  const auto tables = [](const std::string& rows) {
    return "={\"orders\":[" + rows + "],\"payments\":[" + rows + "]}";
  };
  return "| p8@n1: scan(source)" + tables(source) + " | p8@n2: scan(destination)" +
         tables(destination);
}

CheckOptions Copy() {
  CheckOptions options;
  options.consistency_models = {"prefix"};
  return options;
}

std::string VerdictOn(const std::string& notation, const CheckOptions& options = {}) {
  return VerdictOf("migration", notation, options);
}
/// The first sentence of the first anomaly, or the reason of the verdict.
std::string WhatIsSaid(const std::string& notation, const CheckOptions& options = {}) {
  const CheckResult result = ResultOf("migration", notation, options);
  if (result.anomalies.empty()) return result.reason;
  const std::string& text = result.anomalies[0].explanation;
  return text.substr(0, text.find('\n'));
}

TEST(Migration, EveryAcknowledgedRowThatArrivedIsValid) {
  EXPECT_EQ(WhatIsSaid("p0: 17.write(5) ok | p0: 18.write(6) ok | p0: 18.write(null) ok" +
                       Scans("17,5", "17,5")),
            "the destination has every row as the clients left it: 2 rows");
}

TEST(Migration, AnAcknowledgedRowThatIsMissingIsLost) {
  const std::string history =
      "p0@n1: 17.write(5) ok | +1200ms" + std::string(kMove) + Scans("17,5", "");
  EXPECT_EQ(VerdictOn(history), "lost");
  EXPECT_EQ(WhatIsSaid(history),
            "Order 17 is lost: version 5 was acknowledged 1.2 s before the clients moved, and the "
            "destination does not have it.");
}

TEST(Migration, AnOldVersionIsStale) {
  const std::string history = "p0: 17.write(5) ok | p0: 17.write(6) ok" + Scans("17,6", "17,5");
  EXPECT_EQ(VerdictOn(history), "stale");
  EXPECT_EQ(WhatIsSaid(history),
            "Order 17 is stale: version 6 was acknowledged 3 ms before the destination was read, "
            "and the destination has version 5.");
}

TEST(Migration, ADeletedRowThatIsThereIsResurrected) {
  const std::string history = "p0: 17.write(5) ok | p0: 17.write(null) ok" + Scans("", "17,5");
  EXPECT_EQ(VerdictOn(history), "resurrected");
  EXPECT_THAT(WhatIsSaid(history), StartsWith("Order 17 came back: its deletion was acknowledged"));
}

TEST(Migration, ConcurrentWritesMustEndInTheSameOrderInBothStores) {
  const std::string writes = "p0: 17.write(5) | p1: 17.write(6) | p0: ok | p1: ok";
  EXPECT_EQ(VerdictOn(writes + Scans("17,5", "17,5")), "valid");
  EXPECT_EQ(VerdictOn(writes + Scans("17,6", "17,6")), "valid");
  EXPECT_EQ(VerdictOn(writes + Scans("17,6", "17,5")), "reordered");
  EXPECT_EQ(WhatIsSaid(writes + Scans("17,6", "17,5")),
            "Order 17 was written by two clients at the same moment: in the end the source has "
            "version 6, and the destination has version 5.");
}

TEST(Migration, AVersionThatNobodyWroteIsInvented) {
  EXPECT_EQ(WhatIsSaid("p0: 17.write(5) ok" + Scans("17,5", "17,7")),
            "The destination has version 7 of order 17, which no client wrote.");
  EXPECT_EQ(WhatIsSaid("p0: 17.write(5) fail" + Scans("", "17,5")),
            "The destination has version 5 of order 17, but its write had failed.");
}

TEST(Migration, ARowThatIsThereTwiceIsDuplicated) {
  EXPECT_EQ(VerdictOn("p0: 17.write(5) ok" + Scans("17,5", "17,5,17,5")), "duplicated");
  EXPECT_EQ(VerdictOn(Scans("17,5", "17,5,17,5")), "duplicated");
}

TEST(Migration, OneTableWithoutTheOtherIsHalfATransaction) {
  const std::string history =
      R"(p0: 17.write(5) ok | p8: scan(source)={"orders":[17,5],"payments":[17,5]}
         p8: scan(destination)={"orders":[17,5],"payments":[]})";
  EXPECT_EQ(VerdictOn(history), "half-transaction");
  EXPECT_EQ(
      WhatIsSaid(history),
      "Order 17 and payment 17 do not belong together: the destination has version 5 of order "
      "17 and no payment 17, but each transaction writes both.");
}

TEST(Migration, AMissingTableIsOneFinding) {
  const CheckResult result = ResultOf("migration", R"(p0: 17.write(5) ok | p0: 18.write(6) ok
                      p8: scan(source)={"orders":[17,5,18,6],"payments":[17,5,18,6]}
                      p8: scan(destination)={"orders":[17,5,18,6]})");
  EXPECT_EQ(result.anomaly_count, 1u);
  EXPECT_EQ(result.anomalies.at(0).explanation,
            "The table payments is missing in the destination, with 2 rows.");
}

TEST(Migration, ATableThatAStoreNeverHasIsNotMissing) {
  EXPECT_EQ(VerdictOn(R"(p0: 17.write(5) ok | p8: scan(source)={"orders":[17,5],"payments":[17,5]}
                         p8: scan(destination)={"orders":[17,5],"payments":null})"),
            "valid");
  EXPECT_EQ(ResultOf("migration", R"(p8: scan(source)={"orders":[1,5],"payments":[1,5,2,5]}
                                     p8: scan(destination)={"orders":[],"payments":null})")
                .reason,
            "1 row is lost, of 1");
}

TEST(Migration, RowsThatNobodyWritesMustEqualTheSource) {
  const auto products = [](const std::string& source, const std::string& destination) {
    return VerdictOn("p8: scan(source)={\"products\":[" + source +
                     "]} | p8: scan(destination)={\"products\":[" + destination + "]}");
  };
  EXPECT_EQ(products("1,1,2,1", "2,1,1,1"), "valid");
  EXPECT_EQ(products("1,1,2,1", "2,1"), "lost");
  EXPECT_EQ(products("1,1", "1,1,2,1"), "invented");
  EXPECT_EQ(products("1,1", "1,2"), "invented");
}

TEST(Migration, ATicketArrivesOnce) {
  const auto tickets = [](const std::string& destination) {
    return VerdictOn(
        "p0: 7.insert(7) ok | p8: scan(source)={\"tickets\":[7]} | "
        "p8: scan(destination)={\"tickets\":[" +
        destination + "]}");
  };
  EXPECT_EQ(tickets("7"), "valid");
  EXPECT_EQ(tickets(""), "lost");
  EXPECT_EQ(tickets("7,7"), "duplicated");
  EXPECT_EQ(tickets("7,8"), "invented");
}

TEST(Migration, AnInsertThatFailsAfterTheCutoverShowsThatSequencesWereNotMoved) {
  const std::string insert = "p0: 7.insert(7) fail duplicate-key";
  EXPECT_EQ(VerdictOn("p0: 17.write(5) ok" + std::string(kMove) + insert + Scans("17,5", "17,5")),
            "refused-insert");
  EXPECT_EQ(VerdictOn("p0: 17.write(5) ok |" + insert + kMove + Scans("17,5", "17,5")), "valid");
}

TEST(Migration, AWriteOfUnknownOutcomeMayBeInEitherStore) {
  const std::string write = "p0: 17.write(5) ok | p0: 17.write(6) info";
  for (const char* source : {"17,5", "17,6"}) {
    for (const char* destination : {"17,5", "17,6"}) {
      EXPECT_EQ(VerdictOn(write + Scans(source, destination)), "valid");
    }
  }
}

TEST(Migration, AnApplicationMustWriteToBothStoresOrToNone) {
  const std::string history =
      R"(nemesis: info clients {"on":"application"} | p0: 17.write(5) info)";
  EXPECT_EQ(VerdictOn(history + Scans("17,5", "17,5")), "valid");
  EXPECT_EQ(VerdictOn(history + Scans("", "")), "unknown");  // there is no row
  EXPECT_EQ(VerdictOn(history + Scans("17,5", "")), "half-transaction");
  EXPECT_EQ(WhatIsSaid(history + Scans("17,5", "")),
            "A transaction is in only one of the stores: the source has version 5 of order 17, and "
            "the destination does not have it.");
}

TEST(Migration, IfTheSourceIsWrongTheProcedureIsNotBlamed) {
  const CheckResult result =
      ResultOf("migration", "p0: 17.write(5) ok | p0: 18.write(6) ok" + Scans("18,6", "18,6"));
  EXPECT_EQ(result.reason, "2 rows are lost in the source itself, of 2");
  EXPECT_THAT(result.anomalies.at(0).explanation, StartsWith("Order 17 is lost: version 5"));
  EXPECT_EQ(VerdictOn("p0: 17.write(5) ok | p0: 17.write(6) ok" + Scans("17,5", "17,6")),
            "source-stale");
}

TEST(Migration, WritesAfterTheCutoverAreOnlyInTheDestination) {
  const std::string before = "p0@n1: 17.write(5) ok ", after = "p0@n2: 17.write(6) ok";
  EXPECT_EQ(VerdictOn(before + kMove + after + Scans("17,5", "17,6")), "valid");
  EXPECT_EQ(VerdictOn(before + "|" + after + Scans("17,5", "17,6")), "valid");  // the node says it
  EXPECT_EQ(VerdictOn(before + kMove + after + Scans("17,5", "17,5")), "stale");
}

TEST(Migration, WithoutASourceOnlyTheWritesCount) {
  const auto recovered = [](const std::string& destination) {
    return VerdictOn(
        "p0: 17.write(5) ok | p8: scan(source)=null | p8: scan(destination)="
        "{\"orders\":[" +
        destination + "],\"payments\":[" + destination + "],\"tickets\":[],\"products\":[1,1]}");
  };
  EXPECT_EQ(recovered("17,5"), "valid");
  EXPECT_EQ(recovered(""), "lost");
}

TEST(Migration, AnEarlyScanOfTheSourceShowsWhatNobodyWrites) {
  EXPECT_EQ(VerdictOn(R"(p8: scan(source)={"orders":[],"payments":[],"products":[1,1]}
                         p0: 17.write(5) ok | p8: scan(source)=null
                         p8: scan(destination)={"orders":[17,5],"payments":[17,5],"products":[]})"),
            "lost");
}

TEST(Migration, ACopyMayLackWhatWasWrittenAfterTheProcedureBegan) {
  const std::string begin = R"(| nemesis: info begin-step {"step":"load","attempt":1} |)";
  const std::string write = "p0: 17.write(5) ok", scans = Scans("17,5", "");
  EXPECT_EQ(VerdictOn("p1: 3.write(1) ok" + begin + write + Scans("3,1,17,5", "3,1"), Copy()),
            "valid");
  EXPECT_EQ(VerdictOn(write + begin + "p1: 3.write(1) ok" + Scans("3,1,17,5", "3,1"), Copy()),
            "lost");
}

TEST(Migration, ACopyMustBeOfOneMoment) {
  const std::string writes = "p0: 17.write(5) ok | p0: 18.write(6) ok";
  EXPECT_EQ(VerdictOn(writes + Scans("17,5,18,6", "17,5"), Copy()), "valid");
  EXPECT_EQ(VerdictOn(writes + Scans("17,5,18,6", "18,6"), Copy()), "not-a-snapshot");
  EXPECT_EQ(WhatIsSaid(writes + Scans("17,5,18,6", "18,6"), Copy()),
            "The copy is of no single moment: it shows version 6 of order 18, but not version 5 of "
            "order 17, which had been acknowledged before.");
}

TEST(Migration, IfTheClientsNeverMovedTheReasonNamesTheStepThatFailed) {
  const std::string history = R"(nemesis: info clients {"on":"source"} | p0: 17.write(5) ok
      nemesis: info begin-step {"step":"load","attempt":1}
      nemesis: info end-step {"step":"load","attempt":1,"ended":"exited with 1","failed":true} )";
  EXPECT_EQ(WhatIsSaid(history + Scans("17,5", "")),
            "the clients never moved to the destination, because the procedure gave up: load "
            "exited with 1");
  EXPECT_EQ(VerdictOn(history + Scans("", "")), "source-lost");
  EXPECT_EQ(WhatIsSaid(history + Scans("17,5", ""), Copy()),
            "the procedure gave up: load exited with 1");
}

/// All but the first sentence of the first anomaly, with its evidence.
std::string Evidence(const std::string& notation, const CheckOptions& options = {}) {
  const History history = ParseNotation(notation);
  const Anomaly anomaly = CheckMigration(history, options).anomalies.at(0);
  std::string text = WhyItIsWrong(anomaly.explanation);
  for (const uint32_t i : anomaly.operations) {
    text += "\n" + DescribeCited(history, i, anomaly.detail);
  }
  return text;
}

TEST(Migration, TheEvidenceLeadsToTheStepThatLostTheRow) {
  const std::string begin = R"(| nemesis: info begin-step {"step":"load"} |)";
  const std::string end = R"(| nemesis: info end-step {"step":"load","ended":"exited with 0"} |)";
  EXPECT_EQ(Evidence(R"(nemesis: info begin-step {"step":"prepare"}
                        nemesis: info clients {"on":"source"} | p0: 17.write(5) ok)" +
                     begin + "p0: 17.write(6) ok | p0: 18.write(7) ok" + end +
                     "p0: 19.write(8) ok" + kMove + Scans("17,6,18,7,19,8", "17,5")),
            "Process 0's write of version 7 was acknowledged during \"load\" (event 8). In the end "
            "the source has version 7 (event 14), and the destination does not have it (event 16). "
            "The same holds for payment 18. The first of the missing writes was acknowledged "
            "during \"load\", and the last one after \"load\". So the destination had not caught "
            "up: stop the clients, and then wait until everything has arrived, before they go on "
            "there.\n"
            "write 18 7\n"
            "scan \"source\": version 7 of order 18\n"
            "scan \"destination\": no order 18");
}

TEST(Migration, WithoutAScanOfTheDestinationItIsUnknown) {
  EXPECT_EQ(WhatIsSaid(R"(p0: 17.write(5) ok | p8: scan(source)={"orders":[17,5]})"),
            "the destination was never read");
}

TEST(Migration, TheReasonCountsEachKindAndSomeOfEachAreExplained) {
  std::string writes, source, destination;
  for (int id = 1; id <= 40; ++id) {
    const std::string key = std::to_string(id), comma = id == 1 ? "" : ",";
    writes += "p0: " + key + ".write(" + key + ") ok |";
    source += comma + key + "," + key;
    if (id > 30) destination += (id == 31 ? "" : ",") + key + "," + (id == 40 ? "99" : key);
  }
  const CheckResult result = ResultOf("migration", writes + Scans(source, destination));
  EXPECT_EQ(result.reason,
            "60 rows are lost and 2 were never written, of 80; orders has 10 of 40 rows and "
            "payments has 10 of 40 rows");
  EXPECT_EQ(result.anomaly_count, 62u);
  EXPECT_EQ(result.data["counts"], (Json{{"lost", 60}, {"invented", 2}}));
  EXPECT_EQ(result.anomalies.size(), CheckOptions().max_anomalies);
  EXPECT_TRUE(std::any_of(result.anomalies.begin(), result.anomalies.end(),
                          [](const Anomaly& anomaly) { return anomaly.name == "invented"; }));
}

TEST(Migration, WatchesShowHowTheDestinationFollows) {
  const auto watch = [](const std::string& orders, const std::string& payments) {
    return "| p9@n2: watch()={\"orders\":[" + orders + "],\"payments\":[" + payments + "]} |";
  };
  const CheckResult result = ResultOf(
      "migration", "p0@n1: 17.write(5) ok | p0@n1: 18.write(6) ok | p0@n1: 17.write(7) ok" +
                       watch("", "") +                    // nothing has arrived
                       watch("18,6", "18,6") +            // the first write is missing
                       watch("17,5,18,6", "17,7,18,6") +  // half of the last one
                       watch("17,7,18,6", "17,7,18,6") +  // all
                       watch("17,5,18,6", "17,5,18,6") +  // back to an old version
                       Scans("17,7,18,6", "17,7,18,6"));
  EXPECT_EQ(result.verdict, Verdict::kValid);
  const Json& stream = result.data["stream"];
  EXPECT_EQ(stream["watches"], 4);
  EXPECT_EQ(stream["half-transaction"], 1);
  EXPECT_EQ(stream["back"], 1);
  EXPECT_EQ(stream["out-of-order"], 2);
  EXPECT_EQ(stream["lag-ms"]["max"], 9);
  EXPECT_EQ(result.data["series"][1], (Json{8, 2, 7}));
}

TEST(Migration, RowsOfATableThatNeverMovesAreNotCounted) {
  const std::string source = R"(p0: 17.write(5) ok | p0: 18.write(6) ok
      p8@n1: scan(source)={"orders":[17,5,18,6],"products":[1,1,2,1,3,1]}
      p8@n2: scan(destination)={"products":null,"orders":)";
  const CheckResult result = ResultOf("migration", source + "[17,5,18,6]}");
  EXPECT_THAT(result.reason, testing::EndsWith(": 2 rows; not checked: products"));
  ASSERT_EQ(result.unchecked.size(), 1U);
  EXPECT_EQ(result.unchecked[0].subject, "the table products");
  EXPECT_THAT(ResultOf("migration", source + "[17,5]}").reason, testing::EndsWith(", of 2"));
}

}  // namespace
}  // namespace cleave
