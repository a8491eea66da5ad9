// See log_history.h.
#include "checkers/streaming/log_history.h"

#include <algorithm>
#include <array>
#include <boost/sort/pdqsort/pdqsort.hpp>
#include <numeric>
#include <stdexcept>
#include <tuple>

#include "checkers/by_key.h"
#include "checkers/promise.h"

namespace cleave {
namespace {

uint64_t PackedPair(uint32_t a, uint32_t b) { return uint64_t{a} << 32 | b; }

}  // namespace

LogHistory::LogHistory(Findings* findings)
    : assign(FunctionNamed(findings->history(), "assign")),
      subscribe(FunctionNamed(findings->history(), "subscribe")),
      crash(FunctionNamed(findings->history(), "crash")),
      findings_(*findings),
      values_(findings->values()),
      same_(findings->values()),
      send_(FunctionNamed(findings->history(), "send")),
      poll_(FunctionNamed(findings->history(), "poll")),
      debug_(FunctionNamed(findings->history(), "debug-topic-partitions")),
      linearizable_(findings->history().real_time() &&
                    ForbidsStaleReads(findings->options().consistency_models)) {
  const auto ops = findings_.history().operations();
  first_message_.resize(values_.size(), kNone);
  entry_.assign(ops.size(), kNone);
  const auto names = findings_.history().keys();
  for (KeyId key = 0; key < names.size(); ++key) independent_.emplace(same_(names[key]), key);
  for (uint32_t i = 0; i < ops.size(); ++i) Take(i);
  RequireOneNaming();
  InferCommits();
  SortPlaces();
}

/// If sends name a log ["orders", 0] and polls name it "orders-0", every message seems unwritten.
void LogHistory::RequireOneNaming() const {
  const auto has_parts = [&](const LogKey& key) {
    return values_.kind(key.name) >= ValueKind::kList;
  };
  const auto sent = std::ranges::find_if(keys, has_parts);
  if (sent == keys.end()) return;
  ValueId polled = kNoValue;
  for (const LogMessage& m : messages) {
    if (m.polled == kNone) continue;
    if (m.send != kNone || has_parts(keys[m.key])) return;
    polled = keys[m.key].name;
  }
  if (polled == kNoValue) return;
  throw std::invalid_argument("sends name logs like " + findings_.Text(sent->name) +
                              ", and polls like " + findings_.Text(polled) +
                              "; give a log the same name in both");
}

/// The places of one log come almost in order, so it pays to separate the logs first.
void LogHistory::SortPlaces() {
  std::vector<size_t> next(keys.size() + 1);
  for (const LogPlace& place : places) ++next[place.key + 1];
  std::partial_sum(next.begin(), next.end(), next.begin());
  Column<LogPlace> sorted;
  sorted.extend(places.size());
  for (const LogPlace& place : places) sorted[next[place.key]++] = place;
  boost::sort::pdqsort(sorted.begin(), sorted.end(), [](const LogPlace& a, const LogPlace& b) {
    return std::tie(a.key, a.offset, a.message) < std::tie(b.key, b.offset, b.message);
  });
  places.swap(sorted);
}

void LogHistory::Bad(uint32_t operation, ValueId value) const {
  throw std::invalid_argument(
      "a send is [\"send\", key, value], answered [\"send\", key, [offset, value]]; a poll is "
      "[\"poll\"], answered [\"poll\", {key: [[offset, value]…]}]; " +
      findings_.Name(operation) + " has " + findings_.Text(value));
}

void LogHistory::Take(uint32_t i) {
  const Operation& op = findings_.op(i);
  findings_.Step(1, i);
  if (op.function == debug_) return;
  const auto begin = static_cast<uint32_t>(mops.size());
  if (op.function == assign || op.function == subscribe || op.function == crash) {
    if (op.outcome == Outcome::kFail) return;
    operations.push_back({i, begin, begin});
    if (op.function != crash) subscribed_[op.process] = op.function == subscribe;
    return;
  }
  if (op.function != send_ && op.function != poll_ && op.function != kTxn) {
    UnknownFunction(findings_.history(), i, "send, poll, txn, assign, subscribe, crash");
  }
  if (op.function == poll_) {
    if (const auto from = OffsetOf(values_, op.input)) return TakeSeek(i, *from);
  }
  const bool plain = op.function == send_ && values_.IsInt(op.input);
  const bool answered = op.outcome == Outcome::kOk && values_.IsList(op.output);
  if (!plain && !answered && !values_.IsList(op.input)) return;  // a poll without content
  entry_[i] = static_cast<uint32_t>(operations.size());
  operations.push_back({i, begin, begin});
  LogOperation& o = operations[entry_[i]];
  o.subscribed = subscribed_[op.process];
  o.aborted = op.outcome == Outcome::kFail || (op.outcome != Outcome::kOk && AsksToAbort(op));
  if (plain) {  // The workload log sends a number to a key, and is answered [offset, number].
    const ValueId asked[] = {kNull, kNull, op.input}, answer[] = {kNull, kNull, op.output};
    Send(o, asked, answer);
  } else {
    TakeSteps(&o);
  }
  o.end = static_cast<uint32_t>(mops.size());
  if (op.outcome == Outcome::kOk) Commit(&o, i);
}

bool LogHistory::AsksToAbort(const Operation& op) const {
  if (!values_.IsList(op.input) || values_.Elements(op.input).empty()) return false;
  const ValueId last = values_.Elements(op.input).back();
  return values_.IsList(last) &&
         std::ranges::equal(values_.Elements(last), std::array{abort_step_});
}

/// Jepsen's clients also say how far a transaction had come when it failed or timed out. Any other
/// value of such a completion means nothing.
bool LogHistory::RecordsProgress(const Operation& op) const {
  const auto parts = [&](ValueId v) {
    return values_.IsList(v) ? values_.Elements(v) : std::span<const ValueId>();
  };
  const auto is_record = [&](ValueId v) {
    return parts(v).size() == 2 && (parts(v)[0] == kNull || OffsetOf(values_, parts(v)[0]));
  };
  const auto answers = [&](ValueId question, ValueId answer) {
    const auto asked = parts(question), done = parts(answer);
    if (asked.empty() || done.empty() || asked[0] != done[0]) return false;
    if (asked.size() == 3 || done.size() > 2)
      return asked.size() == done.size() && asked[1] == done[1];
    if (done.size() == 1 || done[1] == kNull) return true;
    if (values_.kind(done[1]) != ValueKind::kMap) return false;
    const auto logs = values_.Elements(done[1]);
    for (size_t at = 1; at < logs.size(); at += 2) {
      if (!values_.IsList(logs[at]) || !std::ranges::all_of(parts(logs[at]), is_record))
        return false;
    }
    return true;
  };
  return std::ranges::equal(parts(op.input), parts(op.output), answers);
}

void LogHistory::TakeSteps(LogOperation* o) {
  const uint32_t i = o->operation;
  const Operation& op = findings_.op(i);
  const bool ok = op.outcome == Outcome::kOk;
  const bool answered = values_.IsList(op.output) && (ok || RecordsProgress(op));
  const ValueId asked = values_.IsList(op.input) ? op.input : kNoValue;
  const auto questions = asked == kNoValue ? std::span<const ValueId>() : values_.Elements(asked);
  const auto answers = answered ? values_.Elements(op.output) : questions;
  for (size_t at = 0; at < answers.size(); ++at) {
    if (!values_.IsList(answers[at])) Bad(i, answers[at]);
    const auto parts = values_.Elements(answers[at]);
    if (parts.size() == 3 && parts[0] == send_step_) {
      const bool known = at < questions.size() && values_.IsList(questions[at]) &&
                         values_.Elements(questions[at]).size() == 3;
      Send(*o, known ? values_.Elements(questions[at]) : std::span<const ValueId>(), parts);
    } else if (!parts.empty() && parts[0] == poll_step_ && parts.size() <= 2) {
      const bool told = answered && parts.size() == 2 && parts[1] != kNull;
      if (told) Poll(i, parts[1]);
      o->blind_polls += !told && !ok;
    } else if (parts.size() == 2 && parts[0] == rebalance_step_ && values_.IsList(parts[1])) {
      Rebalanced(*o, parts[1]);
    } else if (ok || parts.size() != 1 || parts[0] != abort_step_) {
      Bad(i, answers[at]);
    }
  }
}

void LogHistory::Rebalanced(const LogOperation& o, ValueId logs) {
  for (const ValueId name : values_.Elements(logs)) {
    const uint32_t key = FindKey(findings_.op(o.operation).key, name);
    findings_.Step(mops.size() - o.begin, o.operation);
    for (LogMop& mop : std::span(mops).subspan(o.begin)) {
      mop.rebalanced = mop.rebalanced || messages[mop.message].key == key;
    }
  }
}

/// `asked` is empty if the invocation does not say what was sent. Then a pair in the answer is
/// taken for [offset, value].
void LogHistory::Send(const LogOperation& o, std::span<const ValueId> asked,
                      std::span<const ValueId> answer) {
  const uint32_t i = o.operation;
  const Operation& op = findings_.op(i);
  ValueId value = asked.empty() ? answer[2] : asked[2], offset = kNull;
  if (values_.IsList(answer[2])) {
    const auto pair = values_.Elements(answer[2]);
    if (pair.size() == 2 && (asked.empty() || pair[1] == value)) {
      offset = pair[0];
      value = pair[1];
    }
  }
  const uint32_t id = Message(Key(op.key, answer[1]), value);
  LogMessage& message = messages[id];
  if (!o.aborted) ++message.sends;
  if (message.sends == (o.aborted ? 0u : 1u)) message.send = i;
  if (op.outcome != Outcome::kOk && !OffsetOf(values_, offset)) offset = kNull;
  mops.push_back({.message = id, .poll = false, .offset = Offset(i, offset)});
}

void LogHistory::Poll(uint32_t i, ValueId logs) {
  if (values_.kind(logs) != ValueKind::kMap) Bad(i, logs);
  const auto pairs = values_.Elements(logs);
  for (size_t at = 0; at + 1 < pairs.size(); at += 2) {
    const uint32_t key = Key(findings_.op(i).key, pairs[at]);
    if (!values_.IsList(pairs[at + 1])) Bad(i, logs);
    const auto polled = values_.Elements(pairs[at + 1]);
    findings_.Step(polled.size(), i);
    for (const ValueId& entry : polled) {
      LogMop mop = Record(i, key, entry);
      mop.first = &entry == polled.data();
      mops.push_back(mop);
      Believe(i, mop);  // A poll must be right whether or not its transaction commits.
    }
  }
}

/// Reads an [offset, value] of a poll.
LogMop LogHistory::Record(uint32_t i, uint32_t key, ValueId entry) {
  if (!values_.IsList(entry) || values_.Elements(entry).size() != 2) Bad(i, entry);
  const auto pair = values_.Elements(entry);
  return {.message = Message(key, pair[1]), .poll = true, .offset = Offset(i, pair[0])};
}

int64_t LogHistory::Offset(uint32_t i, ValueId offset) const {
  if (offset == kNull) return kNoOffset;
  constexpr int64_t kUnknownToKafka = -1;
  const int64_t number =
      values_.IsInt(offset) ? values_.AsInt(offset) : OffsetOf(values_, offset).value_or(kNoOffset);
  if (number == kNoOffset) {
    throw std::invalid_argument(
        "an offset is a whole number of 64 bits, or a text of its digits; " + findings_.Name(i) +
        " has " + findings_.Text(offset));
  }
  return number == kUnknownToKafka ? kNoOffset : number;
}

/// The form of the workload log, whose logs are independent keys: a poll of an offset is answered
/// [[offset, number]…].
void LogHistory::TakeSeek(uint32_t i, int64_t from) {
  const Operation& op = findings_.op(i);
  if (op.outcome != Outcome::kOk || op.output == kNoValue) return;
  if (!values_.IsList(op.output)) Bad(i, op.output);
  const uint32_t key = Key(op.key, kNull);
  findings_.Step(values_.Elements(op.output).size(), i);
  for (const ValueId entry : values_.Elements(op.output)) {
    Believe(i, Record(i, key, entry));
    if (values_.Elements(entry)[0] == kNull) Bad(i, entry);
  }
  seeks.push_back({i, key, from});
}

/// Takes what a poll or a committed send says of a message for a fact.
void LogHistory::Believe(uint32_t i, const LogMop& mop) {
  LogMessage& m = messages[mop.message];
  if (mop.poll) {
    m.polled = std::min(m.polled, i);
    if (m.shown == kNone || findings_.op(i).ret < findings_.op(m.shown).ret) m.shown = i;
    ++polls;
  }
  if (mop.offset == kNoOffset || placed_[mop.message] == mop.offset) return;
  placed_[mop.message] = mop.offset;
  places.push_back({m.key, mop.message, mop.offset, i});
}

void LogHistory::Commit(LogOperation* o, uint32_t proof) {
  o->proof = proof;
  for (const LogMop& mop : Mops(*o)) {
    if (mop.poll) continue;
    Believe(o->operation, mop);
    if (messages[mop.message].proof == kNone) messages[mop.message].proof = proof;
  }
}

/// A transaction of unknown outcome has committed if anybody has polled a message of it.
void LogHistory::InferCommits() {
  const auto is_open = [&](const LogMessage& m) {
    return m.sends == 1 && !operations[Sender(m)].committed();
  };
  std::vector<const LogMessage*> seen, stack;
  for (const LogMessage& m : messages) {
    if (m.shown != kNone && is_open(m)) seen.push_back(&m);
  }
  std::ranges::stable_sort(seen, {},
                           [&](const LogMessage* m) { return findings_.op(m->shown).ret; });
  for (const LogMessage* earliest : seen) {
    for (stack = {earliest}; !stack.empty();) {
      const LogMessage& m = *stack.back();
      stack.pop_back();
      if (!is_open(m)) continue;
      Commit(&operations[Sender(m)], earliest->shown);
      for (const LogMop& mop : Mops(operations[Sender(m)])) {
        if (mop.poll) stack.push_back(&messages[mop.message]);
      }
    }
  }
}

void LogHistory::ReadUpTo(uint32_t message) {
  const LogMessage& m = messages[message];
  uint32_t& newest = keys[m.key].newest;
  if (m.sends == 1 && (newest == kNone || messages[newest].send < m.send)) {
    newest = message;
  }
}

Position LogHistory::ReadUntil(uint32_t key) const {
  if (!linearizable_ && !keys[key].read_to_end) return 0;
  return keys[key].newest == kNone ? 0 : findings_.op(messages[keys[key].newest].send).call;
}

/// A transaction may name a log that other operations have as their independent key.
uint64_t LogHistory::KeyCode(KeyId independent, ValueId name) const {
  const auto key = independent == kNoKey ? independent_.find(same_(name)) : independent_.end();
  return key == independent_.end() ? PackedPair(independent, same_(name))
                                   : PackedPair(key->second, kNull);
}

uint32_t LogHistory::Key(KeyId independent, ValueId name) {
  const uint64_t code = KeyCode(independent, name);
  const auto [it, fresh] = key_of_name_.try_emplace(code, static_cast<uint32_t>(keys.size()));
  if (fresh) keys.push_back({static_cast<KeyId>(code >> 32), static_cast<ValueId>(code)});
  return it->second;
}

std::string LogHistory::Committed(const LogMessage& m) const {
  if (m.proof == m.send || m.sends > 1) return findings_.Name(m.proof) + " was acknowledged";
  return findings_.Name(m.send) + " has committed, as " + findings_.Name(m.proof) + " shows";
}

std::string LogHistory::Text(const LogMessage& m) const {
  const ValueId name = keys[m.key].name;
  return findings_.Text(m.value) + (name == kNull ? "" : " of log " + findings_.Text(name)) +
         findings_.Of(keys[m.key].independent);
}

Json LogHistory::Detail(const LogMessage& m) const {
  return {{"log", values_.ToShortJson(keys[m.key].name)}, {"value", values_.ToShortJson(m.value)}};
}

uint32_t LogHistory::FindKey(KeyId independent, ValueId name) const {
  const auto it = key_of_name_.find(KeyCode(independent, name));
  return it == key_of_name_.end() ? kNone : it->second;
}

uint32_t LogHistory::Message(uint32_t key, ValueId value) {
  uint32_t* id = &first_message_[value];
  if (*id != kNone && messages[*id].key != key) {
    id = &other_messages_.try_emplace(PackedPair(key, value), kNone).first->second;
  }
  if (*id == kNone) {
    *id = static_cast<uint32_t>(messages.size());
    messages.push_back({key, value});
    placed_.push_back(kNoOffset);
  }
  return *id;
}

}  // namespace cleave
