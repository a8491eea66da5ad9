// Compares by words, so that a mark never splits a number, an address or a character.
#include "reports/sections/answers_table.h"

#include <algorithm>

#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/base/words.h"
#include "reports/facts.h"
#include "reports/html.h"
#include "reports/sections.h"
#include "reports/timeline/violation.h"

namespace cleave {
namespace {

std::vector<std::string> WordsAndSeparators(const std::string& text) {
  std::vector<std::string> parts;
  for (size_t at = 0; at < text.size(); at += parts.back().size()) {
    const size_t end = std::max(text.find_first_of(" \n,;=\"[]{}()", at), at + 1);
    parts.push_back(text.substr(at, end - at));
  }
  return parts;
}

std::string ValueInAnswer(const Json& answer, const std::string& name) {
  const Json& said = At(answer, "said");
  return said.contains(name) ? TextAt(said, name, DumpJson(At(said, name))) : "";
}

}  // namespace

std::string WithDifferenceMarked(const std::string& text, const std::string& other) {
  const std::vector<std::string> ours = WordsAndSeparators(text);
  const std::vector<std::string> theirs = WordsAndSeparators(other);
  const auto start = std::ranges::mismatch(ours, theirs);
  const auto end = std::mismatch(ours.rbegin(), std::reverse_iterator(start.in1), theirs.rbegin(),
                                 std::reverse_iterator(start.in2));
  const auto html = [](auto from, auto to) { return Escape(Join({from, to}, "")); };
  if (start.in1 == end.first.base()) return Escape(text);
  return Format("{}<mark>{}</mark>{}", html(ours.begin(), start.in1),
                html(start.in1, end.first.base()), html(end.first.base(), ours.end()));
}

std::string AnswersTable(const History& history, const Json& detail) {
  const Json &answers = ListAt(detail, "answers"), &blamed = ListAt(detail, "values");
  const Clock clock(history);
  std::string html = "<table class=\"answers\"><thead><tr><th></th>";
  for (const AccusedEvent& answer : AnswersOfNodes(history, answers)) {
    html += Format("<th>{} at {}</th>", Escape(answer.node), LinkToMoment(clock, answer.time));
  }
  html += "</tr></thead><tbody>";
  for (const auto& fact : At(answers.front(), "said").items()) {
    const std::string& name = fact.key();
    const bool marks = blamed.empty() || std::count(blamed.begin(), blamed.end(), name) > 0;
    html += Format("<tr><th>{}</th>", Escape(name));
    for (size_t i = 0; i < answers.size(); ++i) {
      const std::string text = ValueInAnswer(answers[i], name);
      const std::string other = answers.size() == 2 ? ValueInAnswer(answers[1 - i], name) : "";
      html += Format("<td>{}</td>", marks ? WithDifferenceMarked(text, other) : Escape(text));
    }
    html += "</tr>";
  }
  return html + "</tbody></table>";
}

}  // namespace cleave
