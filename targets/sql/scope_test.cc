// Tests that statements reach only the tables of their run.
#include "targets/sql/scope.h"

#include <gtest/gtest.h>

namespace cleave {
namespace {

TEST(SqlScopes, TablesAndIndexesGetTheNamesOfTheRun) {
  const SqlScope own = {"r", true}, shared = {"r", false};
  EXPECT_EQ(own.Rewrite("SELECT (SELECT element FROM elements), (TABLE kv)"),
            "SELECT (SELECT element FROM r.r_elements), (TABLE r.r_kv)");
  EXPECT_EQ(own.Rewrite("CREATE INDEX versions ON shop.orders (version)"),
            "CREATE INDEX r_shop_versions ON r.r_shop_orders (version)");
  EXPECT_EQ(shared.Rewrite("DROP INDEX shop.versions"), "DROP INDEX r_shop_versions");
  EXPECT_EQ(shared.Rewrite("CREATE DATABASE IF NOT EXISTS shop"), "");
}

TEST(SqlScopes, AnUnknownTableIsNeverChanged) {
  const SqlScope scope = {"r", true};
  EXPECT_THROW(scope.Rewrite("DELETE FROM jobs"), std::logic_error);
}

}  // namespace
}  // namespace cleave
