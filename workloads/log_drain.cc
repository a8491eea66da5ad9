// See log_drain.h. The events change the state, and the generator only reads it.
#include "workloads/log_drain.h"

#include <algorithm>

#include "harness/base/format.h"
#include "harness/run/clients/answers.h"
#include "harness/run/generators/generator_parts.h"
#include "workloads/recent_keys.h"

namespace cleave {
namespace {

constexpr int64_t kDrainPause = 100 * kMillisecond;

}  // namespace

LogDrain::LogDrain(int64_t logs, SendOfOne send, LastReader reader) : send_(send), reader_(reader) {
  for (int64_t log = 0; log < logs; ++log) {
    places_[KeyName(log)] = logs_.size();
    logs_.push_back({KeyName(log)});
  }
}

LogDrain::Log* LogDrain::Find(const Json& name) {
  const auto found = name.is_string() ? places_.find(name.get<std::string>()) : places_.end();
  return found == places_.end() ? nullptr : &logs_[found->second];
}

void LogDrain::Rewind() {
  first_last_record_ = next_record_;
  for (Log& log : logs_) log.ended = false;
}

void LogDrain::ReadToEnd(int64_t number, bool whole) {
  Log& log = logs_.at(number);
  log.ended = true;
  log.end = log.read;
  log.lossy |= !whole;
  log.error.clear();
}

void LogDrain::Take(const Event& event) {
  now_ = event.time;
  if (first_last_record_ && event.type != EventType::kInvoke) {
    const bool ok = event.type == EventType::kOk;
    Process& process = processes_[event.process];
    // An error may have cost the client its subscription.
    process.subscribed = ok && (process.subscribed || event.f == "subscribe");
    process.due = ok && event.f == "subscribe" ? 0 : event.time + kDrainPause;
    if (!ok && event.f != "poll") group_error_ = ErrorInOneLine(event.error);
    ++fruitless_;
  }
  if (first_last_record_ && event.f == "poll") TakePoll(event);
  if (event.f != "txn") return;
  for (const Json& step : event.value) {
    if (!step.is_array() || step.empty()) continue;
    if (step.size() == 3) {
      TakeSend(event, step);
    } else if (step[0] == "poll") {
      TakeConsumption(event, step);
    }
  }
}

void LogDrain::TakePoll(const Event& event) {
  Log* const log = Find(event.key);
  if (log == nullptr) return;
  if (event.type == EventType::kOk) {
    Arrived(event, event.value, log, &log->read);
  } else if (event.type != EventType::kInvoke) {
    log->error = ErrorInOneLine(event.error);
  }
}

void LogDrain::TakeSend(const Event& event, const Json& step) {
  const Json& record = step[2].is_array() && !step[2].empty() ? step[2].back() : step[2];
  if (!record.is_number_integer()) return;
  next_record_ = std::max(next_record_, record.get<int64_t>() + 1);
  has_records_ |= event.type == EventType::kOk;
  Log* const log = first_last_record_ && record >= *first_last_record_ ? Find(step[1]) : nullptr;
  if (log == nullptr) return;
  if (event.type == EventType::kInvoke) {
    log->send_at = event.time + log->wait;
  } else if (event.type == EventType::kOk) {
    if (!log->last) progress_at_ = event.time;
    log->last = record.get<int64_t>();
    // The group may skip this one too. The wait grows, so that a slow group catches up.
    log->send_at = event.time + std::exchange(log->wait, 2 * log->wait);
  } else {
    log->send_at = event.time + kDrainPause;
    log->error = ErrorInOneLine(event.error);
  }
  Settle(log, event.time);
}

void LogDrain::TakeConsumption(const Event& event, const Json& step) {
  if (first_last_record_ && event.type == EventType::kInfo) {  // It may have got the last records.
    for (Log& log : logs_) {
      log.wait = kFirstWait;
      log.send_at = std::min(log.send_at, event.time + kFirstWait);
    }
  }
  if (event.type != EventType::kOk || step.size() != 2) return;
  for (const auto& polled : step[1].items()) {
    Log* const log = Find(polled.key());
    if (log == nullptr || polled.value().empty()) continue;
    has_consumed_ = true;
    Arrived(event, polled.value(), log, &log->consumed);
  }
}

void LogDrain::Arrived(const Event& event, const Json& records, Log* log, int64_t* position) {
  if (records.empty()) return;
  const int64_t before = std::exchange(*position, records.back().at(0).get<int64_t>() + 1);
  if (position == &log->read) *position = std::max(*position, before);  // Several nodes read.
  if (!first_last_record_) return;
  processes_[event.process].due = 0;
  if (*position > before && (!log->ended || before < log->end)) {
    progress_at_ = event.time;
    fruitless_ = 0;
  }
  if ((position == &log->consumed) != (reader_ == LastReader::kGroup)) return;
  for (const Json& record : records) {
    const Json& value = record.at(1);
    if (value.is_number_integer() && value >= *first_last_record_) log->arrived.push_back(value);
  }
  Settle(log, event.time);
}

void LogDrain::Settle(Log* log, int64_t time) {
  if (log->drained || !log->last || !std::ranges::contains(log->arrived, *log->last)) return;
  log->drained = true;
  progress_at_ = time;
  fruitless_ = 0;
  if (reader_ != LastReader::kGroup) return;
  if (std::ranges::any_of(logs_, [this](const Log& one) { return Awaits(one); })) return;
  reader_ = LastReader::kAnyClient;
  first_last_record_ = next_record_;
  for (Log& one : logs_) {
    one = {.name = one.name, .read = one.read, .ended = true, .lossy = one.lossy};
  }
}

bool LogDrain::Awaits(const Log& log) const {
  return reader_ != LastReader::kNobody && has_records_ && !log.lossy && !log.drained;
}

std::vector<int64_t> LogDrain::Unread() const {
  std::vector<int64_t> unread;
  for (const Log& log : logs_) {
    if (!log.ended) unread.push_back(&log - logs_.data());
  }
  return unread;
}

Backlog LogDrain::Left() const {
  const bool all_read = Unread().empty(), group = all_read && reader_ == LastReader::kGroup;
  const auto is_stuck = [&](const Log& log) { return all_read ? Awaits(log) : !log.ended; };
  const auto log = std::ranges::find_if(logs_, is_stuck);
  if (log == logs_.end()) return {};
  const bool unwritten = all_read && !log->last && !log->error.empty();
  const std::string& error = group && !unwritten ? group_error_ : log->error;
  Backlog backlog;
  backlog.what = unwritten ? "no node took a record for"
                 : group   ? "the group did not consume"
                           : "no node served";
  backlog.what += Format(" the log {}", log->name);
  if (!unwritten) backlog.what += Format(" from offset {} on", group ? log->consumed : log->read);
  backlog.what += error.empty() ? " (no poll gave an error" : Format(" (last error: {}", error);
  const auto more = std::count_if(log + 1, logs_.end(), is_stuck);
  if (more > 0) backlog.what += Format("; {} logs are stuck", more + 1);
  backlog.what += ")";
  if (group && !has_consumed_) {
    backlog.excuse = "the group has never consumed a record, so its client may be wrong";
  } else if (now_ - progress_at_ < kSecond) {
    backlog.excuse = "records were still arriving, so raise --recovery-time";
  }
  return backlog;
}

/// Every thread takes part, because a member that stood idle would keep its logs from the others.
class LastRecordsRound : public Generator {
 public:
  LastRecordsRound(std::shared_ptr<const LogDrain> drain, int64_t patience)
      : drain_(std::move(drain)), patience_(patience) {}

  Step Next(const Context& context, const GeneratorPtr& self) const override {
    const Log* to_send = nullptr;
    std::vector<const Log*> awaited;
    for (const Log& log : drain_->logs_) {
      if (!log.ended) return gen::Done();
      if (!drain_->Awaits(log)) continue;
      if (to_send == nullptr || log.send_at < to_send->send_at) to_send = &log;
      awaited.push_back(&log);
    }
    if (to_send == nullptr || GivesUp(context)) return gen::Done();
    Step step;
    if (gen::Blocked(context, self, &step)) return step;
    const auto state = [&](int32_t thread) {
      const auto found = drain_->processes_.find(context.Process(thread));
      return found == drain_->processes_.end() ? LogDrain::Process() : found->second;
    };
    const int32_t thread =
        std::ranges::min(context.free, {}, [&](int32_t one) { return state(one).due; });
    auto next = std::make_shared<LastRecordsRound>(*this);
    if (next->calls_++ == 0) next->begin_ = context.time;
    step = gen::Emit(context, {}, next, state(thread).due);
    step.thread = thread;
    const bool group = drain_->reader_ == LastReader::kGroup;
    if (group && !state(thread).subscribed) {
      step.op = MakeOp("subscribe", Json::array());
      for (const Log& log : drain_->logs_) step.op.value.push_back(log.name);
    } else if (to_send->send_at <= step.time && gen::Draw(context, 2, 4) < 3) {
      // Chance keeps a node that refuses from getting every attempt.
      step.op = drain_->send_(to_send->name, drain_->next_record_);
    } else if (group) {
      step.op = MakeOp("txn", Json::array({Json::array({"poll"})}));
    } else {
      const Log& log = *awaited[gen::Draw(context, 3, awaited.size())];
      step.op = MakeOp("poll", log.read, log.name);
    }
    return step;
  }

 private:
  using Log = LogDrain::Log;

  /// Time alone is not enough, because a machine may stand still.
  bool GivesUp(const Context& context) const {
    constexpr size_t kFewestCallsOfThread = 3;
    return std::min(calls_, drain_->fruitless_) >= kFewestCallsOfThread * context.threads.size() &&
           context.time - std::max(begin_, drain_->progress_at_) >= patience_;
  }

  std::shared_ptr<const LogDrain> drain_;
  int64_t patience_, begin_ = 0;
  size_t calls_ = 0;
};

GeneratorPtr LastRecords(std::shared_ptr<const LogDrain> drain, int64_t patience) {
  return std::make_shared<LastRecordsRound>(std::move(drain), patience);
}

}  // namespace cleave
