// See evidence.h.
#include "harness/commands/init/learn/evidence.h"

#include <re2/re2.h>

#include <algorithm>
#include <set>

#include "harness/base/base64.h"
#include "harness/base/format.h"
#include "harness/base/text.h"
#include "harness/commands/init/learn/text_pattern.h"
#include "harness/record/logins/secrets.h"

namespace cleave {
namespace {

/// A member that is named after another key is data, and no part of the protocol.
void AddFieldsOf(const Json& json, const std::string& path, SeenResponse* seen) {
  static const RE2 kPlainName(R"([^.\[\]\s]+)"), kOfData(R"(k\d|\d\d|['{])");
  constexpr size_t kLongestTuple = 4;
  seen->fields[path] = NumberIfDigits(json);
  for (size_t i = 0; json.is_array() && i < std::min(json.size(), kLongestTuple); ++i) {
    AddFieldsOf(json[i], Format("{}[{}]", path, i), seen);
  }
  if (!json.is_object()) return;
  for (const auto& [member, part] : json.items()) {
    std::string name = member;
    if (const size_t at = FindWhole(name, seen->call->key); at != std::string::npos) {
      name.replace(at, seen->call->key.size(), "{key}");
    } else if (RE2::PartialMatch(name, kOfData) || IsSecretName(name)) {
      continue;
    }
    AddFieldsOf(part,
                path + (RE2::FullMatch(name, kPlainName) ? "." + name : Format("['{}']", name)),
                seen);
  }
}

std::string FormOfResponse(const SeenResponse& seen) {
  std::string form = std::to_string(seen.response().status);
  for (const auto& [path, field] : seen.fields) {
    if (field.is_structured()) continue;
    form += path + (field == 0 ? "0" : LoosePattern(seen.Marked(path)));
  }
  return form;
}

/// A calm store may refuse too, for a moment or at random. Such a response is rare, and has either
/// another status or the form of a known refusal.
void DropAccidents(const SeenResponses& refusals, SeenResponses* usual) {
  std::set<std::string> refused;
  for (const SeenResponse& seen : refusals) refused.insert(FormOfResponse(seen));
  std::map<std::string, size_t> forms;
  std::map<int, size_t> statuses;
  for (const SeenResponse& seen : *usual) {
    ++forms[FormOfResponse(seen)];
    ++statuses[seen.response().status];
  }
  const auto rare = [all = usual->size()](size_t count) { return 4 * count < all; };
  SeenResponses kept = *usual;
  std::erase_if(kept, [&](const SeenResponse& seen) {
    const std::string form = FormOfResponse(seen);
    return rare(statuses[seen.response().status]) || (rare(forms[form]) && refused.contains(form));
  });
  if (2 * kept.size() > usual->size()) *usual = std::move(kept);
}

/// Whether the status alone says that the store has served the request.
bool HasStatusOfService(const SeenResponse& seen) {
  return seen.response().sense <= Response::kNotFound;
}

/// A partition removes no data, so a node that has shown a key has no reason to miss it then. But
/// the other side may elect a leader that lacks the key, and a run must find that bug.
bool IsRefusedInPartition(const SeenResponse& miss, const SeenResponses& values) {
  const ObservedCall& call = *miss.call;
  if (call.side == ObservedCall::kNoPartition) return false;
  if (call.side == ObservedCall::kWithTheRest && HasStatusOfService(miss)) return false;
  return std::ranges::any_of(values, [&](const SeenResponse& value) {
    return value.call < &call && value.call->node == call.node && value.call->key == call.key;
  });
}

/// A follower may report the leader's "not found" as it reports a timeout. Such a response proves
/// nothing, so it counts as a miss if another node shows an absent key in a clearer way.
void DropAmbiguousAbsences(ResponseEvidence* evidence) {
  SeenResponses& absences = evidence->absences;
  const auto keep_only = [&](const auto& is_clear) {
    std::set<std::string> keys, clear_keys;
    for (const SeenResponse& seen : absences) {
      keys.insert(seen.call->key);
      if (is_clear(seen)) clear_keys.insert(seen.call->key);
    }
    if (2 * clear_keys.size() < keys.size()) return;  // The other responses were accidents.
    const auto rest = std::stable_partition(absences.begin(), absences.end(), is_clear);
    evidence->misses.insert(evidence->misses.end(), rest, absences.end());
    absences.erase(rest, absences.end());
  };
  std::set<std::string> refused;
  for (const SeenResponse& seen : evidence->refusals) refused.insert(FormOfResponse(seen));
  keep_only([&](const SeenResponse& seen) { return !refused.contains(FormOfResponse(seen)); });
  keep_only(HasStatusOfService);
}

}  // namespace

SeenResponse SeenIn(const ObservedCall& call, std::string value) {
  SeenResponse seen = {&call, std::move(value), {}};
  const Json& body = call.answer.body;
  // A condition finds the fields of a failed command in its errors.
  const Json error = call.answer.FieldsOfError();
  if (!error.is_null()) AddFieldsOf(error, "$", &seen);
  AddFieldsOf(body.is_discarded() ? Json("") : body, "$", &seen);
  const std::string errors(WithoutBlanksAround(seen.response().errors));
  if (!errors.empty() && error.is_null()) seen.fields[kErrorsField] = errors;
  return seen;
}

bool ShowsNumber(const Response& response, const std::string& number) {
  const std::string text = Format("{}\n{}\n{}", response.body, response.rest, response.errors);
  return response.sense <= Response::kUntold &&
         (FindWhole(text, number) != text.npos || text.contains(Base64Encode(number)));
}

const Json& SeenResponse::Field(const std::string& path) const {
  static const Json kMissing;
  const auto field = fields.find(path);
  return field == fields.end() ? kMissing : field->second;
}

std::string SeenResponse::Marked(const std::string& path) const {
  return WithDataMarked(PlainText(Field(path)), {call->key, value});
}

ResponseEvidence EvidenceOfCalls(const std::vector<ObservedCall>& calls) {
  std::map<std::string, std::vector<const ObservedCall*>> writes;  // by key
  for (const ObservedCall& call : calls) {
    if (!call.written.empty()) writes[call.key].push_back(&call);
  }
  ResponseEvidence evidence;
  std::set<std::string> shown_values, shown_keys;
  std::set<std::pair<std::string, std::string>> served;  // a node, and the key
  std::vector<const ObservedCall*> early_reads, late_reads;
  for (const ObservedCall& read : calls) {
    if (!read.written.empty() || !writes.contains(read.key)) continue;
    const ObservedCall *const first = writes[read.key].front(), *shown = nullptr;
    for (const ObservedCall* write : writes[read.key]) {
      if (ShowsNumber(read.answer.response, write->written)) shown = write;
    }
    if (shown == nullptr) {
      (&read < first ? early_reads : late_reads).push_back(&read);
      continue;
    }
    evidence.values.push_back(SeenIn(read, shown->written));
    shown_values.insert(shown->written);
    shown_keys.insert(read.key);
    if (read.calm && shown == first) served.emplace(read.node, read.key);
  }
  for (const ObservedCall* read : early_reads) {
    if (read->calm && served.contains({read->node, read->key})) {
      evidence.absences.push_back(SeenIn(*read, ""));
    }
  }
  for (const ObservedCall* read : late_reads) {
    if (shown_keys.contains(read->key)) evidence.misses.push_back(SeenIn(*read, ""));
  }
  for (const ObservedCall& write : calls) {
    if (write.written.empty() || write.answer.response.sense > Response::kUntold) continue;
    SeenResponses& shown = write.calm ? evidence.stored : evidence.arrived;
    (shown_values.contains(write.written) ? shown : evidence.never_seen)
        .push_back(SeenIn(write, write.written));
  }
  for (const SeenResponse& miss : evidence.misses) {
    if (IsRefusedInPartition(miss, evidence.values)) evidence.refusals.push_back(miss);
  }
  DropAmbiguousAbsences(&evidence);
  DropAccidents(evidence.misses, &evidence.absences);
  DropAccidents(evidence.never_seen, &evidence.stored);
  return evidence;
}

}  // namespace cleave
