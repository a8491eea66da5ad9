// See responses.h.
#include "harness/record/responses.h"

#include <algorithm>
#include <array>
#include <tuple>

#include "harness/base/json_at.h"

namespace cleave {
namespace {

constexpr std::array<std::string_view, 6> kGradeNames = {"ok",          "absent", "explained",
                                                         "unexplained", "misfit", "no-response"};

}  // namespace

std::string ResponseKind::Quote() const {
  return status + (status.empty() || example.empty() ? "" : ": ") + example;
}

bool FieldHasGrade(const std::vector<ResponseKind>& kinds, const std::string& field,
                   Understanding::Grade grade) {
  return std::ranges::any_of(kinds, [&](const ResponseKind& kind) {
    return kind.field == field && kind.understood.grade == grade;
  });
}

void SortForDisplay(std::vector<ResponseKind>* kinds) {
  std::ranges::stable_sort(*kinds, {}, [](const ResponseKind& kind) {
    return std::tuple(!kind.of_client, kind.field, kind.understood.grade);
  });
}

Json ToJson(const std::vector<ResponseKind>& kinds) {
  Json list = Json::array();
  for (const ResponseKind& kind : kinds) {
    list.push_back({{"field", kind.field},
                    {"request", kind.request},
                    {"of-client", kind.of_client},
                    {"of-read", kind.of_read},
                    {"by-command", kind.by_command},
                    {"status", kind.status},
                    {"example", kind.example},
                    {"grade", kGradeNames.at(kind.understood.grade)},
                    {"understood", kind.understood.words},
                    {"mend", kind.understood.mend},
                    {"count", kind.count},
                    {"nodes", kind.nodes}});
    if (kind.understood.doubtful) list.back()["doubtful"] = true;
  }
  return list;
}

std::vector<ResponseKind> ResponseKindsOf(const Json& list) {
  std::vector<ResponseKind> kinds;
  for (const Json& json : list) {
    ResponseKind& kind = kinds.emplace_back();
    kind.field = TextAt(json, "field");
    kind.request = TextAt(json, "request");
    kind.of_client = At(json, "of-client") == true;
    kind.of_read = At(json, "of-read") == true;
    kind.by_command = At(json, "by-command") == true;
    kind.status = TextAt(json, "status");
    kind.example = TextAt(json, "example");
    kind.understood = {Understanding::kMisfit, TextAt(json, "understood"), TextAt(json, "mend")};
    const auto* const grade = std::ranges::find(kGradeNames, TextAt(json, "grade"));
    if (grade != kGradeNames.end()) {
      kind.understood.grade = static_cast<Understanding::Grade>(grade - kGradeNames.begin());
    }
    kind.understood.doubtful = At(json, "doubtful") == true;
    kind.count = CountAt(json, "count");
    for (const Json& node : ListAt(json, "nodes")) {
      if (node.is_string()) kind.nodes.insert(node.get<std::string>());
    }
  }
  return kinds;
}

std::vector<std::string> ResponsesIn(const Json& detail) {
  std::vector<std::string> sentences;
  for (const Json& sentence : ListAt(detail, "responses")) {
    if (sentence.is_string()) sentences.push_back(sentence.get<std::string>());
  }
  return sentences;
}

}  // namespace cleave
