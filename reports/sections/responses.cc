// Each kind of response to the requests of a target file, and what Cleave has made of it.
#include "harness/record/responses.h"

#include <utility>

#include "harness/base/format.h"
#include "harness/base/read_file.h"
#include "harness/base/words.h"
#include "reports/html.h"
#include "reports/sections.h"

namespace cleave {

std::string RenderResponses(const ReportInput& input) {
  if (input.run_directory.empty()) return "";
  const Json file = TryParseJson(ContentOfFile(input.run_directory / kResponsesFile));
  std::vector<ResponseKind> kinds = ResponseKindsOf(ListAt(file, "kinds"));
  if (kinds.empty()) return "";
  SortForDisplay(&kinds);
  std::vector<Row> rows;
  std::string field;
  for (const ResponseKind& kind : kinds) {
    const bool first = std::exchange(field, kind.field) != kind.field;
    std::string understood = Escape(kind.understood.words);
    if (kind.understood.grade == Understanding::kMisfit)
      understood = Format("<b>{}</b>", understood);
    if (!kind.understood.mend.empty()) understood += "<br>" + Span("quiet", kind.understood.mend);
    rows.push_back({first ? Format("{}<br>{}", Escape(field), Span("quiet", kind.request)) : "",
                    Grouped(kind.count), Escape(Join({kind.nodes.begin(), kind.nodes.end()})),
                    Format("<code>{}</code>", Escape(kind.Quote())), understood});
  }
  return Table({"Request", "Count", "Nodes", "Example", "Understood as"}, rows,
               "Kinds of response");
}

}  // namespace cleave
