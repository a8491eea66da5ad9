// See recorded_assertion.h.
#include "harness/record/recorded_assertion.h"

#include <algorithm>
#include <array>

#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/history/run_course.h"

namespace cleave {
namespace {

constexpr std::array<std::string_view, 4> kAssertionKinds = {"Always", "Sometimes", "Reachable",
                                                             "Unreachable"};
constexpr std::array<std::string_view, 5> kAssertionNews = {"declared", "held", "not-yet", "failed",
                                                            "unread"};

/// An unknown word counts as the last one.
size_t PlaceOfWord(const auto& words, const std::string& word) {
  return std::find(words.begin(), words.end() - 1, word) - words.begin();
}

}  // namespace

std::string RecordedAssertion::Name() const {
  return Format("{} \"{}\"", kAssertionKinds[kind], message);
}

std::string RecordedAssertion::Place() const {
  return file.empty() || line == 0 ? file : Format("{}:{}", file, line);
}

std::string RecordedAssertion::Failure() const {
  return Name() + (kind == kUnreachable ? " was reached" : " failed") +
         (node.empty() ? Format(" in {}", command) : Format(" in the server of {}", node));
}

Json RecordedAssertion::ToJson() const {
  Json json = {{"kind", kAssertionKinds[kind]}, {"news", kAssertionNews[news]}, {"id", id}};
  const auto add = [&json](const char* key, const std::string& text) {
    if (!text.empty()) json[key] = text;
  };
  if (message != id) json["message"] = message;
  add("file", file);
  if (line > 0) json["line"] = line;
  add("details", details);
  add("node", node);
  add("command", command);
  add("excuse", excuse);
  return json;
}

std::vector<RecordedAssertion> AssertionsOf(const History& history) {
  std::vector<RecordedAssertion> all;
  for (const RunMark& mark : history.course().Marks({kAssertionMark})) {
    const Json& json = mark.value;
    all.push_back(
        {.kind = RecordedAssertion::Kind(PlaceOfWord(kAssertionKinds, TextAt(json, "kind"))),
         .news = RecordedAssertion::News(PlaceOfWord(kAssertionNews, TextAt(json, "news"))),
         .id = TextAt(json, "id"),
         .message = TextAt(json, "message", TextAt(json, "id")),
         .file = TextAt(json, "file"),
         .line = CountAt(json, "line"),
         .details = TextAt(json, "details"),
         .node = TextAt(json, "node"),
         .command = TextAt(json, "command"),
         .excuse = TextAt(json, "excuse"),
         .at = {mark.position, mark.time}});
  }
  return all;
}

}  // namespace cleave
