// See summary_record.h.
#include "harness/record/summary_record.h"

#include <map>

#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/base/text.h"
#include "harness/base/words.h"
#include "harness/history/verdict_words.h"

namespace cleave {
namespace {

constexpr std::pair<const char*, std::string RunSummary::*> kTextsOfSummary[] = {
    {"headline", &RunSummary::headline},
    {"tested", &RunSummary::tested},
    {"load", &RunSummary::load},
    {"caveat", &RunSummary::caveat},
    {"consequence", &RunSummary::consequence},
    {"example", &RunSummary::example}};

constexpr std::pair<const char*, std::string KnownCause::*> kTextsOfCause[] = {
    {"kind", &KnownCause::kind},
    {"id", &KnownCause::id},
    {"title", &KnownCause::title},
    {"link", &KnownCause::link},
    {"by_design", &KnownCause::by_design}};

}  // namespace

std::string KnownCause::Words() const {
  if (by_design.empty()) return Format("Looks like a known bug: {}.", title);
  return Format("By design ({}): {}. {}", kind, title, by_design);
}

const KnownCause* RunSummary::CauseOfHeadline() const {
  return !known.empty() && known[0].anomaly == anomaly ? known.data() : nullptr;
}

bool RunSummary::IsByDesign() const {
  return CauseOfHeadline() != nullptr && !known[0].by_design.empty();
}

Json ToJson(const RunSummary& summary) {
  Json json;
  for (const auto& [key, text] : kTextsOfSummary) json[key] = summary.*text;
  json["untried"] = summary.untried;
  json["unchecked"] = summary.unchecked;
  json["anomaly"] = summary.anomaly;
  for (const KnownCause& one : summary.known) {
    Json& stored = json["known"].emplace_back(Json{{"anomaly", one.anomaly}});
    for (const auto& [key, text] : kTextsOfCause) stored[key] = one.*text;
  }
  return json;
}

RunSummary SummaryFromJson(const Json& json) {
  RunSummary summary;
  for (const auto& [key, text] : kTextsOfSummary) summary.*text = TextAt(json, key);
  for (const Json& one : ListAt(json, "untried")) {
    if (one.is_string()) summary.untried.push_back(one);
  }
  for (const Json& one : ListAt(json, "unchecked")) {
    if (one.is_string()) summary.unchecked.push_back(one);
  }
  summary.anomaly = CountAt(json, "anomaly");
  for (const Json& stored : ListAt(json, "known")) {
    KnownCause& one = summary.known.emplace_back(KnownCause{CountAt(stored, "anomaly")});
    for (const auto& [key, text] : kTextsOfCause) one.*text = TextAt(stored, key);
  }
  return summary;
}

std::string CountOfFault(size_t count, const std::string& fault) {
  static const std::map<std::string, std::pair<const char*, const char*>> kNouns = {
      {"partition", {"partition", "partitions"}},
      {"kill", {"kill", "kills"}},
      {"pause", {"pause", "pauses"}},
      {"hold", {"hold", "holds"}},
      {"absence", {"long outage", "long outages"}},
      {"answer-lost", {"lost answer", "lost answers"}},
      {"shutdown", {"shutdown", "shutdowns"}},
      {"storm", {"storm", "storms"}},
      {"clock", {"clock fault", "clock faults"}},
      {"power-loss", {"power loss", "power losses"}}};
  const auto noun = kNouns.find(fault);
  if (noun == kNouns.end()) return Format("{} × {}", Grouped(count), Shorten(fault, 40));
  return count == 1 ? Format("a {}", noun->second.first)
                    : Format("{} {}", Grouped(count), noun->second.second);
}

std::string JoinWithAnd(std::vector<std::string> parts) {
  if (parts.size() < 2) return Join(parts);
  const std::string last = parts.back();
  parts.pop_back();
  return Format("{} and {}", Join(parts), last);
}

}  // namespace cleave
