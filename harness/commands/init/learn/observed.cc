// See observed.h.
#include "harness/commands/init/learn/observed.h"

#include <re2/re2.h>

#include <algorithm>
#include <set>

#include "harness/base/format.h"
#include "harness/base/text.h"
#include "harness/commands/init/learn/rules.h"
#include "harness/commands/init/learn/text_pattern.h"
#include "harness/record/logins/secrets.h"

namespace cleave {
namespace {

Json& RequestOfDraft(Draft* draft, const char* function) {
  return draft->json["client"].front()[function];
}

/// Gives the read a "more" if its value comes in a later line, and joins those lines in the calls.
void JoinLinesOfReads(std::vector<ObservedCall>* calls, Json* read) {
  const SeenResponses values = EvidenceOfCalls(*calls).values;
  std::vector<std::string> beginnings;
  for (const SeenResponse& seen : values) {
    const Response& response = seen.response();
    if (FindWhole(response.rest, seen.value) == std::string::npos) continue;
    const std::string text = Format("{}\n{}", response.body, response.rest);
    for (size_t end = text.find('\n'); end < text.rfind('\n'); end = text.find('\n', end + 1)) {
      beginnings.push_back(
          WithDataMarked(WithoutLastBlanks(text.substr(0, end)), {seen.call->key, seen.value}));
    }
  }
  if (beginnings.empty()) return;
  for (const std::string& pattern : PatternsOfTexts(beginnings)) {
    const RE2 more(pattern, RE2::Quiet);
    const auto whole = [](const Response& response) {
      return WithoutLastBlanks(
          Format("{}\n{}", response.body, response.rest.substr(0, response.rest.rfind('\n') + 1)));
    };
    const auto would_hang = [&](const ObservedCall& call) {
      return call.written.empty() && RE2::PartialMatch(whole(call.answer.response), more);
    };
    if (std::ranges::any_of(*calls, would_hang)) continue;
    (*read)["more"] = pattern;
    for (ObservedCall& call : *calls) {
      Response& response = call.answer.response;
      if (!call.written.empty() || !RE2::PartialMatch(WithoutLastBlanks(response.body), more))
        continue;
      response.body = whole(response);
      call.answer.body = ParseBody(response.body);
    }
    return;
  }
}

/// A kill can cut a response short, so only a store that needs "may_close" keeps it.
void SettleEndOfLines(const std::vector<ObservedCall>& calls, Json* file) {
  const auto closed = [](const ObservedCall& call) { return call.answer.response.closed; };
  if (!file->contains("lines") || std::ranges::any_of(calls, closed)) return;
  file->at("lines").erase("may_close");
  if (file->at("lines").empty()) file->erase("lines");
}

/// A shell may have removed quotes from the body, and the response seldom shows that.
std::string WhatAWriteSent(const std::vector<ObservedCall>& calls, const Json& request) {
  const auto write = std::ranges::find_if(calls, [](auto& call) { return !call.written.empty(); });
  for (const char* part : {"body", "send", "input"}) {
    if (write == calls.end() || !request.contains(part)) continue;
    std::string text = PlainText(request.at(part));
    RE2::GlobalReplace(&text, R"(\{key\})", write->key);
    RE2::GlobalReplace(&text, R"(\{value\})", write->written);
    return Format(". The first write sent `{}`", Redact(WithoutLastBlanks(text)));
  }
  return "";
}

std::string WhyNothingIsLearned(const ResponseEvidence& evidence, Draft* draft) {
  if (!evidence.values.empty() && evidence.stored.empty()) {
    return "only the first writes have shown. If the store skips a request whose id it has seen, "
           "put {client_number} and {request_number} in place of the fixed ids in " +
           Redact(DumpJson(RequestOfDraft(draft, "write")));
  }
  std::string why =
      evidence.values.empty()
          ? "no read has shown a written value. Check the two commands against the responses above"
          : Format("Cleave finds no fixed place for the value in `{}`",
                   evidence.values.back().call->answer.Quote());
  if (RequestOfDraft(draft, "read").contains("send")) {
    why += R"(. If a response has several lines, "end" or "more" must say where it ends)";
  }
  return why;
}

/// Tries the rules of one request as a run would. Reading them checks a gRPC call's schema too.
class RulesOnTrial {
 public:
  RulesOnTrial(Draft* draft, const char* function)
      : request_(RequestOfDraft(draft, function)),
        form_(ReadRequestForm(JsonReader(request_), JsonReader(draft->json), {"value"},
                              {"key", "value"}, draft->folder)) {}

  RequestAnswer Meaning(const SeenResponse& seen) const {
    const Json given = {{"key", seen.call->key}};
    return Interpret(form_, RequestFiller({}, given), seen.response());
  }

  /// Leaves the meaning of `seen` to the user, and returns the words for that.
  std::string Ask(const SeenResponse& seen, const std::string& what, const SeenResponse& other,
                  const std::string& other_what) const {
    Json rule = RuleFor(seen.call->answer, seen.call->key);
    rule["means"] = kMeaningToFillIn;
    Json& answers = request_.emplace("answers", Json::array()).first.value();
    answers.insert(answers.begin(), rule);
    return Format(
        "Cleave cannot tell these two responses apart:{}{}\n"
        "Fill in this line of the file with \"ok\", \"absent\", or \"crash\" for an error:\n"
        "  {}",
        Line(seen, what), Line(other, other_what), DumpJson(rule));
  }

 private:
  static std::string Line(const SeenResponse& seen, const std::string& what) {
    return Format("\n  {} on {} got {}: {}", what, seen.call->node, seen.response().status_words,
                  seen.call->answer.Quote());
  }

  Json& request_;
  const RequestForm form_;
};

std::string DoubtAboutRules(const ResponseEvidence& evidence, Draft* draft) {
  const RulesOnTrial read(draft, "read"), write(draft, "write");
  const std::string of_written = "a read of a written key", of_absent = "a read of an absent key";
  const SeenResponse &value = evidence.values.front(), &absence = evidence.absences.front();
  std::set<std::string> readers;
  for (const SeenResponse& seen : evidence.values) {
    readers.insert(seen.call->node);
    const RequestAnswer answer = read.Meaning(seen);
    if (answer.ok() && PlainText(answer.taken.at("value")) == seen.value) continue;
    return read.Ask(seen, of_written, absence, of_absent);
  }
  for (const SeenResponse& seen : evidence.absences) {
    if (read.Meaning(seen).means != "absent") return read.Ask(seen, of_absent, value, of_written);
  }
  for (const SeenResponse& seen : evidence.refusals) {
    if (read.Meaning(seen).means != "absent") continue;
    return read.Ask(seen, Format("during a partition, {}", of_written), absence, of_absent);
  }
  // A store has one status for an absent key. Of two errors, one may be a node's own failure.
  for (const SeenResponse& seen : evidence.absences) {
    const Response &one = seen.response(), &other = absence.response();
    if (one.status == other.status || std::max(one.sense, other.sense) <= Response::kNotFound)
      continue;
    const bool is_error = one.sense > Response::kNotFound;
    return read.Ask(is_error ? seen : absence, of_absent, is_error ? absence : seen, of_absent);
  }
  // A node that never shows a value may refuse in the words of an absent key, or get no data.
  for (const SeenResponse& seen : evidence.misses) {
    if (!seen.call->calm || readers.contains(seen.call->node)) continue;
    const RequestAnswer answer = read.Meaning(seen);
    if (answer.means == "absent") return read.Ask(seen, of_written, absence, of_absent);
    if (answer.ok()) return read.Ask(seen, of_written, value, of_written);
  }
  for (const SeenResponse& seen : evidence.stored) {
    if (write.Meaning(seen).ok()) continue;
    const SeenResponses& others =
        evidence.never_seen.empty() ? evidence.stored : evidence.never_seen;
    return write.Ask(seen, "a write that showed", others.front(), "another write");
  }
  return "";
}

/// A calm read follows the response to its key's write, so it should not find the key absent.
void OfferWeakerModel(const ResponseEvidence& evidence, Draft* draft) {
  const RulesOnTrial read(draft, "read");
  const auto lags = [&](const SeenResponse& miss) {
    const auto precedes = [&](const SeenResponse& write) {
      return write.call->key == miss.call->key && write.call < miss.call;
    };
    return miss.call->calm && read.Meaning(miss).means == "absent" &&
           std::ranges::any_of(evidence.stored, precedes);
  };
  const auto miss = std::ranges::find_if(evidence.misses, lags);
  if (miss == evidence.misses.end() || draft->json.contains("promises")) return;
  draft->Note(
      "without any fault, a read missed an acknowledged write. A test will call that a "
      R"(stale read. If the replicas may lag, name the store's model in "promises".)");
  draft->offers.emplace_back("If the replicas are meant to lag, name the store's model:");
  draft->offers.emplace_back(R"("promises": "eventual",)");
}

/// A store that acknowledges an overwrite and ignores it has a bug. So each overwrite must have got
/// neither the response to a stored write nor the status of a success, and none may have shown.
void NoteIfWritesOnlyCreate(const std::vector<ObservedCall>& calls,
                            const ResponseEvidence& evidence, Draft* draft) {
  const RulesOnTrial write(draft, "write");
  std::vector<const ObservedCall*> refused;
  for (const ObservedCall& call : calls) {
    const auto precedes = [&](const SeenResponse& first) {
      return first.call->key == call.key && first.call < &call;
    };
    if (call.written.empty() || std::ranges::none_of(evidence.stored, precedes)) continue;
    const bool shown = std::ranges::contains(evidence.values, call.written, &SeenResponse::value);
    const bool succeeded = call.answer.response.sense == Response::kSuccess;
    if (shown || succeeded || write.Meaning(SeenIn(call, call.written)).ok()) return;
    refused.push_back(&call);
  }
  if (refused.size() < 2) return;  // One refusal may be an accident.
  RequestOfDraft(draft, "write")["replaces"] = false;
  draft->Note("each second write of a key got a response like `" + refused[0]->answer.Quote() +
              R"(`. So the file has "replaces": false, and a test writes each key once. If that )"
              "response is no refusal, the store loses overwrites.");
}

/// The user can settle these before a test ends as unknown.
void NoteGuessedErrors(const ResponseEvidence& evidence, Draft* draft) {
  constexpr size_t kMostQuoted = 4;
  const RulesOnTrial write(draft, "write");
  std::set<std::string> forms;
  std::string quotes;
  for (const SeenResponse& seen : evidence.never_seen) {
    if (!write.Meaning(seen).by_guess || forms.size() == kMostQuoted) continue;
    if (!forms.insert(DumpJson(RuleFor(seen.call->answer, seen.call->key))).second) continue;
    quotes += Format("{}{}`", quotes.empty() ? "`" : " or `", seen.call->answer.Quote());
  }
  draft->comments["guessed"] = "Write false if no other response acknowledges this request.";
  if (quotes.empty()) return;
  draft->questions.push_back(
      "Does " + quotes + " mean that the store has not acknowledged a write? If so, " +
      R"(change "guessed" to false in the file. Until then, a test whose verdict depends on it )"
      "is unknown.");
}

}  // namespace

std::string FillInObserved(std::vector<ObservedCall> calls, Draft* draft) {
  SettleEndOfLines(calls, &draft->json);
  Json& read = RequestOfDraft(draft, "read");
  if (read.contains("send")) JoinLinesOfReads(&calls, &read);
  ResponseEvidence evidence = EvidenceOfCalls(calls);
  const std::optional<SeenPlace> place = PlaceOfValues(evidence);
  if (!place || evidence.stored.empty()) {
    return WhyNothingIsLearned(evidence, draft) +
           (evidence.values.empty() ? WhatAWriteSent(calls, RequestOfDraft(draft, "write")) : "");
  }
  read["value"] = place->InFile();
  if (!DumpJson(read).contains("{key")) {
    return "--read has no {key}, and no field of its response is named after the key. Put {key} "
           "into the command";
  }
  // A damaged value teaches no rule, and a run will not drop it.
  std::erase_if(evidence.values, [&](const SeenResponse& seen) { return !place->Finds(seen); });
  if (evidence.absences.empty()) return "no node that serves has answered a read of an absent key";
  AddRulesOfRead(evidence, *place, &read);
  AddRulesOfWrite(evidence, *place, &RequestOfDraft(draft, "write"));
  draft->has_rules = true;
  OfferWeakerModel(evidence, draft);
  NoteIfWritesOnlyCreate(calls, evidence, draft);
  NoteGuessedErrors(evidence, draft);
  return DoubtAboutRules(evidence, draft);
}

}  // namespace cleave
