// See term_recorder.h.
#include "targets/described/facts/term_recorder.h"

#include "harness/base/json_at.h"

namespace cleave {

Json ToJson(const TermStream& stream) {
  Json event = {{"node", stream.node}};
  if (!stream.from.empty()) event["from"] = stream.from;
  if (!stream.file.empty()) event["file"] = stream.file;
  if (!stream.group.empty()) event["group"] = stream.group;
  return event;
}

ToldTerm ToldTermOf(const Json& event) {
  const TermStream stream = {TextAt(event, "node"), TextAt(event, "from"), TextAt(event, "file"),
                             TextAt(event, "group")};
  return {stream, CountAt(event, "term"), At(event, "leads") == true, TextAt(event, "quote"),
          At(event, "delayed") == true};
}

void TermRecorder::Write(Json event) const { record_("term", std::move(event)); }

void TermRecorder::Take(const ToldTerm& told, bool may_be_late) {
  const ToldTerm before = last_[told.stream];
  const bool overtaken = told.delayed && told.term < before.term;
  if (!overtaken) last_[told.stream] = told;
  if (told.stream == before.stream && told.term == before.term && told.leads == before.leads)
    return;
  ++changes_[told.stream];
  Json event = ToJson(told.stream);
  event["term"] = told.term;
  event["leads"] = told.leads;
  if (!told.quote.empty()) event["quote"] = told.quote;
  if (overtaken) event["delayed"] = true;
  if (may_be_late && told.term < before.term) event["restarted"] = true;
  Write(std::move(event));
}

void TermRecorder::NoteRestart(const std::string& node) {
  ++restarts_[node];
  for (auto last = last_.lower_bound({node}); last != last_.end() && last->first.node == node;) {
    Json event = ToJson(last->first);
    event["restarted"] = true;
    last = last_.erase(last);
    Write(std::move(event));
  }
}

void TermRecorder::NoteLostVotes(const std::string& node) const {
  Write({{"node", node}, {"new-disk", true}, {"removed", false}, {"only-votes", true}});
}

void TermRecorder::NoteNewDisk(const std::string& node, bool removed) const {
  Write({{"node", node}, {"new-disk", true}, {"removed", removed}});
}

}  // namespace cleave
