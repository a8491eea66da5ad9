// See write_proofs.h.
#include "workloads/types/write_proofs.h"

#include "harness/base/format.h"
#include "workloads/types/sql/statements.h"
#include "workloads/types/value_views.h"

namespace cleave {
namespace {

/// The store must refuse the key's other row.
Json OtherRowOfPair(const Json& rows) { return Json::array({rows.at(1), rows.at(0)}); }

Json AnotherIdentifier(const Json&) { return nullptr; }

/// The write is one update, which appends its tag to the log of each row that it changes.
std::optional<ShowingRead> DumpWithTag(const Json& update, const Json& answer) {
  if (FieldOf(JsonView(answer), "results")[0].number().value_or(0) == 0) return std::nullopt;
  const int tag = update.at("n").get<int>() * predicates::kTagsOfTransaction;
  const auto shows = [entry = Format(",{},", tag)](const Json& dump) {
    const JsonView rows = FieldOf(JsonView(dump), "rows");
    for (size_t at = 0; at < rows.size(); ++at) {
      if ((Format("{},", rows[at][3].text())).contains(entry)) return true;
    }
    return false;
  };
  return ShowingRead{"dump", {{"table", update.at("table")}, {"cells", 0}}, shows};
}

}  // namespace

const WriteProof* FindWriteProof(std::string_view data_type) {
  static constexpr std::pair<std::string_view, WriteProof> kProofs[] = {
      {"g2", {.follow_up = OtherRowOfPair}},
      {"ids", {.follow_up = AnotherIdentifier}},
      {"sql", {.read = DumpWithTag}}};
  for (const auto& [name, proof] : kProofs) {
    if (name == data_type) return &proof;
  }
  return nullptr;
}

}  // namespace cleave
