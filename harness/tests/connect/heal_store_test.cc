// Tests `cleave heal --connect` with real stores that hold a dead run, a live one and other data.
#include "harness/tests/connect/neighbours_test.h"

namespace cleave {
namespace {

struct StoreToBeHealed {
  const char *store, *url;
  /// Shell that makes data with a run's name but no owner, and data whose name is only similar.
  const char* make_others;
  const char* remove_similar;
};

void PrintTo(const StoreToBeHealed& store, std::ostream* out) { *out << store.store; }

constexpr const char* kOwnerless = "cleave_20200101_0123456789ab";

constexpr StoreToBeHealed kStoresToBeHealed[] = {
    {"postgres", "postgresql://own@127.0.0.1:$POOLER/shared?schema=Scratch",
     "pg $PRIMARY \"CREATE SCHEMA $OLD AUTHORIZATION own; SET ROLE own; SET search_path = "
     "'Scratch'; CREATE TABLE ${OLD}_notes ()\"",
     "pg $PRIMARY \"SET search_path = 'Scratch'; DROP TABLE ${OLD}_notes\""},
    {"mariadb", "mysql://app@127.0.0.1:$PRIMARY/shop",
     "my primary \"CREATE DATABASE ${OLD}_copy; USE shop; CREATE TABLE ${OLD}_kv (id INT)\"",
     "my primary \"DROP DATABASE ${OLD}_copy\""},
    {"redis", "redis://127.0.0.1:$PRIMARY?prefix=a*:", "rd MSET \"a*:$OLD/k\" 1 \"a*:$OLD-k\" 1",
     "prints 1 rd DEL \"a*:$OLD-k\""},
    {"etcd", "http://127.0.0.1:$PRIMARY", "et put $OLD/k 1 && et put $OLD-k 1",
     "prints 1 et del $OLD-k"},
};

class HealStoreEndToEnd : public StoreWithNeighbours,
                          public testing::WithParamInterface<StoreToBeHealed> {};

TEST_P(HealStoreEndToEnd, RemovesOnlyWhatDeadRunsHaveLeft) {
  const StoreToBeHealed& store = GetParam();
  Serve(store.store);
  const std::string old = "OLD=" + std::string(kOwnerless) + "; ";
  const std::string url = " --connect \"" + std::string(store.url) + "\" ";
  const std::string heal = "\"$CLEAVE\" heal " + (store.store + url);
  // The controller is the command's child, and would clean up if only the command were killed.
  const auto start = [&](const std::string& name) {
    return "\"$CLEAVE\" test " + std::string(store.store) + url + "--yes --rate 20 --store " +
           name + " --concurrency 2 --op-timeout 1m --time-limit 5m >" + name + ".log 2>&1 & " +
           "eventually grep -q '\"ok\"' " + name +
           "/latest/history.jsonl; controller=$(pgrep -P $!); ";
  };
  ExpectEnd(heal, 0, "nothing was left among the");
  ExpectEnd(start("dead") + "kill -9 $controller; wait", 0);
  const std::string left = Shell("left_" + std::string(store.store)).output;
  ASSERT_NE(left, "");
  ExpectEnd(heal, 254, "remove the .*cleave_.*has ended.*--yes");
  EXPECT_EQ(Shell("left_" + std::string(store.store)).output, left);

  ExpectEnd(old + store.make_others, 0);
  // A stopped run is alive, too.
  ExpectEnd(start("live") + "kill -STOP $controller; " + heal + "--yes; kill -CONT $controller; " +
                "kill $!; wait; ! grep INVALID live.log",
            0, "--ended cleave_2020.*kept the [^\n]* is running.*removed the");
  ExpectEnd(heal + "--yes --ended " + kOwnerless, 0, "removed the [^\n]*cleave_2020");
  ExpectEnd(heal, 0, "nothing was left");
  ExpectEnd(old + store.remove_similar, 0);
  ExpectUnharmed();
}

INSTANTIATE_TEST_SUITE_P(Stores, HealStoreEndToEnd, testing::ValuesIn(kStoresToBeHealed),
                         [](const auto& test) { return std::string(test.param.store); });

TEST(HealStoreUsage, SaysWhatItNeedsAndWhatItCannotLookAt) {
  const std::pair<const char*, const char*> rows[] = {
      {"", "--cluster FILE, --connect URL"},
      {"--connect 127.0.0.1:1", "which store"},
      {"postgres --connect redis://127.0.0.1:1", "begins with postgresql://"},
      {"example-store --connect 127.0.0.1:1", "cannot list the keys"}};
  for (const auto& [arguments, words] : rows) {
    const ProgramResult result = RunCleave(std::string("heal ") + arguments);
    EXPECT_EQ(result.exit_code, 254) << arguments;
    EXPECT_THAT(result.output, testing::HasSubstr(words));
  }
}

}  // namespace
}  // namespace cleave
