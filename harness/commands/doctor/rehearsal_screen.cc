// Prints a rehearsal.
#include <algorithm>
#include <array>

#include "harness/base/format.h"
#include "harness/base/text.h"
#include "harness/base/words.h"
#include "harness/commands/doctor/rehearsal.h"
#include "harness/history/verdict_words.h"
#include "harness/record/logins/secrets.h"
#include "reports/html.h"
#include "reports/screen/wrapped.h"

namespace cleave {
namespace {

std::string InColumn(const std::string& text, size_t width) {
  return text + std::string(width - std::min(width, CountCharacters(text)) + 2, ' ');
}

/// Every server is silent while it starts.
bool IsOfSlowStart(const std::vector<ResponseKind>& kinds, const ResponseKind& kind) {
  return kind.understood.grade == Understanding::kNoResponse && !kind.of_client &&
         FieldHasGrade(kinds, kind.field, Understanding::kOk);
}

std::string LinesOfKinds(std::vector<ResponseKind> kinds) {
  constexpr size_t kWidthOfNodes = 8, kWidthOfExample = 56;
  SortForDisplay(&kinds);
  std::string text, field;
  for (const ResponseKind& kind : kinds) {
    if (IsOfSlowStart(kinds, kind)) continue;
    if (std::exchange(field, kind.field) != kind.field) {
      text += Format("{}: {}\n", field, Shorten(kind.request, 70));
    }
    const std::string nodes = kind.nodes.size() > 3
                                  ? CountOf(kind.nodes.size(), "node")
                                  : Join({kind.nodes.begin(), kind.nodes.end()}, " ");
    // The user needs all of an error, to explain it in the file.
    const bool whole = kind.understood.grade > Understanding::kExplained;
    text += Format("  {}{} → {}\n", InColumn(nodes, kWidthOfNodes),
                   Shorten(kind.Quote(), whole ? 4 * kWidthOfExample : kWidthOfExample),
                   kind.understood.words);
  }
  return text.empty() ? "" : text + "\n";
}

}  // namespace

std::string ScreenOfResponses(std::vector<ResponseKind> kinds) {
  return Wrapped(Printable(Redact(LinesOfKinds(std::move(kinds)))));
}

std::string ScreenOf(const Rehearsal& rehearsal) {
  constexpr std::array<const char*, 3> kMarks = {"ok", "note", "PROBLEM"};
  std::string text = LinesOfKinds(rehearsal.kinds);
  std::vector<Rehearsal::Finding> findings = rehearsal.findings;
  std::ranges::stable_sort(findings, {}, &Rehearsal::Finding::mark);
  for (const auto& [mark, subject, words, may_be_bug] : findings) {
    text += Format("{}{}: {}\n", InColumn(kMarks.at(mark), 7), subject, words);
  }
  text += rehearsal.Fits() ? "\nThe file fits the store."
          : rehearsal.MayBeBug()
              ? "\nEither the file does not fit the store, or the store has a bug."
              : "\nThe file does not fit the store.";
  if (rehearsal.Fits() && !rehearsal.more_keys.empty()) {
    text +=
        Format(" These keys would let Cleave check more:\n  {}", Join(rehearsal.more_keys, "\n  "));
  }
  return Wrapped(Printable(Redact(text)) + "\n");
}

}  // namespace cleave
