// See after_write.h. Of the writes that returned before a read, the one that was called last has
// replaced most. So a value is recent exactly if a write of it has not returned before that call.
#include "checkers/register/after_write.h"

#include <algorithm>

#include "checkers/by_key.h"
#include "checkers/findings.h"
#include "checkers/register/register_ops.h"
#include "checkers/words.h"
#include "harness/base/format.h"
#include "harness/history/verdict_words.h"

namespace cleave {

void WritesOfRegister::Add(uint32_t write, ValueId value) {
  const Operation& op = ops_[write];
  Sources& sources = sources_[value];
  if (op.outcome == Outcome::kFail) {
    sources.failed = std::min(sources.failed, write);
    return;
  }
  if (sources.rising.empty() || ops_[sources.rising.back()].ret < op.ret)
    sources.rising.push_back(write);
  if (op.outcome != Outcome::kOk) return;
  while (!acknowledged_.empty() && ops_[acknowledged_.back()].ret > op.ret)
    acknowledged_.pop_back();
  acknowledged_.push_back(write);
}

std::optional<WritesOfRegister::Breach> WritesOfRegister::Judge(const Operation& read,
                                                                ValueId value) const {
  const auto last_of = [](const std::vector<uint32_t>& writes, const auto& in_time) {
    const auto end = std::ranges::partition_point(writes, in_time);
    return end == writes.begin() ? kNone : end[-1];
  };
  static const Sources kNoSources;
  const auto found = sources_.find(value);
  const Sources& all = found == sources_.end() ? kNoSources : found->second;
  const uint32_t source = last_of(all.rising, [&](uint32_t i) { return ops_[i].call < read.ret; });
  const uint32_t newest =
      last_of(acknowledged_, [&](uint32_t i) { return ops_[i].ret < read.call; });
  if (source != kNone || value == initial_) {
    if (newest == kNone || (source != kNone && ops_[source].ret > ops_[newest].call))
      return std::nullopt;
    return Breach{Breach::kReplaced, source, newest};
  }
  if (!all.rising.empty()) return Breach{Breach::kFuture, all.rising.front()};
  return Breach{all.failed == kNone ? Breach::kUnwritten : Breach::kFailedWrite, all.failed};
}

namespace {

/// kNoValue for a read.
ValueId WrittenToRegister(const History& history, uint32_t i) {
  const Operation& op = history.operations()[i];
  switch (op.function) {
    case kRead:
    case kGet: return kNoValue;
    case kWrite:
    case kPut: return op.input;
    case kDelete: return kNull;
    case kCas: return history.values().Elements(op.input)[1];
    default: UnknownFunction(history, i, "read, write, cas, delete (or get, put)");
  }
}

Explained ExplainAfterWrite(const Findings& f, uint32_t read, const WritesOfRegister::Breach& why) {
  using Breach = WritesOfRegister::Breach;
  const History& history = f.history();
  const std::string value = f.Text(f.op(read).output);
  const std::string returned =
      Format("A read{}{} returned {}", f.Of(f.op(read).key), OnNode(history, read), value);
  Json detail = {{"accused", Json::array({f.op(read).call})}};
  if (why.kind == Breach::kUnwritten)
    return {Format("{}, which nobody had written.", returned), detail};
  if (why.kind != Breach::kReplaced) {
    const char* const what =
        why.kind == Breach::kFuture ? " was only called afterwards." : " had certainly failed.";
    return {Format("{}, but {}{}", returned, f.Name(why.source), what), detail};
  }
  detail["missed"] = f.op(why.replacer).call;
  std::string wait;
  const std::string when = ReturnedHowLongAfter(history, why.replacer, read, &wait);
  const std::string change =
      f.op(why.replacer).function == kDelete
          ? "a delete"
          : Format("a write of {}", f.Text(WrittenToRegister(history, why.replacer)));
  const std::string older =
      why.source == kNone ? Format("{} is the initial value", value)
                          : Format("{} had returned before that was called", f.Name(why.source));
  return {Format("{}, {} {} had been acknowledged{}.{}\n"
                 "{} was called after {} had returned, and {}.",
                 returned, when, change, OnNode(history, why.replacer), wait, Capital(f.Name(read)),
                 f.Name(why.replacer), older),
          detail};
}

}  // namespace

CheckResult CheckReadAfterWrite(const History& history, const CheckOptions& options) {
  return Judged("read-after-write", history, options, [&](Findings* f) {
    constexpr const char* kNames[] = {"read-of-unwritten", "read-of-failed-write", "future-read",
                                      "stale-read"};
    const ValueId initial = FindJsonText(history.values(), options.initial);
    const ByKey keys(history);
    uint64_t reads = 0;
    for (size_t k = 0; k < keys.size(); ++k) {
      WritesOfRegister writes(history, initial);
      std::vector<uint32_t> observers;
      for (const uint32_t i : keys.Operations(k)) {
        f->Step(1, i);
        const Operation& op = f->op(i);
        const ValueId written = WrittenToRegister(history, i);
        if (written != kNoValue) writes.Add(i, written);
        const bool has_read = written == kNoValue && op.outcome == Outcome::kOk;
        if ((has_read || op.has_observed) && op.output != kNoValue) observers.push_back(i);
      }
      reads += observers.size();
      for (const uint32_t read : observers) {
        const auto why = writes.Judge(f->op(read), f->op(read).output);
        if (!why) continue;
        f->Report(kNames[why->kind], keys.key(k), {why->source, why->replacer, read},
                  [&] { return ExplainAfterWrite(*f, read, *why); });
      }
    }
    return Shown{.valid = Format("none of {} returned a replaced value", NumberOf("read", reads)),
                 .unknown = reads == 0 ? "no read was ok, so nothing observed the store" : "",
                 .data = {{"keys", keys.size()}, {"reads", reads}}};
  });
}

}  // namespace cleave
