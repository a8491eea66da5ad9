// The moments of this table are the times of the run.
#include "harness/run/live/end_table.h"

#include "harness/base/format.h"
#include "harness/run/clients/answers.h"
#include "workloads/types/bank.h"

namespace cleave {
namespace {

using LiveAccess = KeyAccess<JsonView>;

OperationView<JsonView> ViewOfCall(const Op& op, const Json* answer) {
  return {op.f, JsonView(op.key), JsonView(op.value),
          answer == nullptr ? std::nullopt : std::optional(JsonView(*answer))};
}

/// The reads that show what an acknowledged write has changed.
std::vector<Op> ReadsOfWrite(DataForm form, const Op& write, const Json& answer) {
  std::vector<Op> reads;
  if (write.f == "txn") {
    for (const Json& step : answer) {
      if (!step.is_array() || step.size() != 3 || step[0] == "r") continue;
      if (form != DataForm::kLog) {
        reads.push_back(MakeOp("txn", Json::array({Json::array({"r", step[1], nullptr})})));
      } else if (JsonView(step[2])[0].number()) {
        reads.push_back(MakeOp("poll", step[2][0], step[1]));
      }
    }
  } else if (form == DataForm::kLog) {
    reads.push_back(MakeOp("poll", answer.at(0), write.key));
  } else if (form == DataForm::kVersions) {
    reads.push_back(MakeOp("get", {{"key", write.value.at("key")}}));
  } else {
    reads.push_back(MakeOp("read", form == DataForm::kSequence ? write.value : Json(), write.key));
  }
  return reads;
}

}  // namespace

std::string NameOfCall(const std::string& f, const Json& key, const Json& value) {
  return Format("{} {} {}", f, DumpJson(key), DumpJson(value));
}

KeyEnd& EndTable::Row(int64_t key) {
  return keys_.try_emplace(key, form_ == DataForm::kBank ? kOpeningBalance : 0).first->second;
}

void EndTable::Take(const Event& event, bool final) {
  const bool idle = HasOwnFinalReads(form_) ? !last_writes_ : form_ == DataForm::kOpaque && !final;
  if (idle || form_ == DataForm::kNone) return;
  if (event.type == EventType::kInvoke) {
    open_[event.process] = {MakeOp(event.f, event.value, event.key), event.time};
    return;
  }
  const auto call = open_.extract(event.process);
  if (!call) return;
  const auto& [op, called] = call.mapped();
  const bool reads = IsRead(op.f, op.value) || (form_ == DataForm::kTable && op.f == "dump");
  if (final && reads && event.type == EventType::kOk && !last_writes_) TakeFinalRead(op, event);
  Take(op, event, called);
}

void EndTable::Take(const Op& op, const Event& done, int64_t called) {
  if (done.type == EventType::kFail || form_ == DataForm::kNone) return;
  if (form_ == DataForm::kQueue) return;  // See QueuedElements.
  const bool ok = done.type == EventType::kOk;
  bool changes = false;
  const auto take = [&](const LiveAccess& access) {
    if (access.use != KeyUse::kRead) {
      changes = true;
      ++changes_;
      const int64_t ret = ok ? done.time : kUnknownMoment;
      return Row(access.key).Take(ChangeOf(access, called, ret, 0, done.process));
    }
    has_read_ = true;
    const auto key = access.value.list() ? keys_.end() : keys_.find(access.key);
    if (key != keys_.end()) key->second.Saw(TokenOf(access.value), done.time);
  };
  if (!EachAccess(form_, ViewOfCall(op, ok ? &done.value : nullptr), take)) {
    form_ = DataForm::kOpaque;
    keys_.clear();
    return;
  }
  if (!last_writes_) return ForgetOldChanges(done.time);
  if (!ok || !changes) return;
  for (Op& read : ReadsOfWrite(form_, op, done.value)) {
    reads_of_writes_.emplace(NameOfCall(read.f, read.key, read.value), read);
  }
}

void EndTable::TakeFinalRead(const Op& op, const Event& done) {
  const int64_t digest = DigestOf(op, done.value);
  const std::string name = NameOfCall(op.f, op.key, op.value);
  FinalRead& read = final_reads_.try_emplace(name, FinalRead{op, digest}).first->second;
  const bool misses = Misses(op, done.value);
  read.open = read.open || misses || digest != read.digest;
  if (misses && first_miss_ == 0) first_miss_ = done.time;
}

/// A run of hours must not fill the memory, and its old writes have had their time to spread.
void EndTable::ForgetOldChanges(int64_t now) {
  constexpr size_t kChangesBetweenSweeps = 400'000;
  if (changes_ < kChangesBetweenSweeps) return;
  changes_ = 0;
  for (auto& [key, end] : keys_) end.Forget(forgotten_until_);
  const bool numbers = form_ == DataForm::kCounter || form_ == DataForm::kBank;
  if (!numbers) std::erase_if(keys_, [](const auto& key) { return key.second.changes().empty(); });
  forgotten_until_ = now;
}

bool EndTable::Misses(const Op& read, const Json& answer) const {
  bool misses = false;
  const auto counts = [this](const KeyChange& change) { return change.call >= last_writes_; };
  EachAccess(form_, ViewOfCall(read, &answer), [&](const LiveAccess& access) {
    const auto key = keys_.find(access.key);
    if (misses || key == keys_.end()) return;
    const KeyReading reading(access.value, kUnknownMoment);
    const std::vector<KeyChange>& changes = key->second.changes();
    // These rows have only the last writes. Any other value is from the main phase, and so older.
    const bool older =
        HasOwnFinalReads(form_) && !std::ranges::count(changes, reading.value, &KeyChange::value);
    misses = older || std::ranges::any_of(key->second.MissedBy(reading, later_), counts);
  });
  return misses;
}

int64_t EndTable::DigestOf(const Op& read, const Json& answer) const {
  uint64_t sum = 0;
  const bool known = EachAccess(form_, ViewOfCall(read, &answer), [&sum](const LiveAccess& access) {
    sum += MixTokens(access.key, TokenOf(access.value, true));
  });
  return known ? static_cast<int64_t>(sum) : TokenOf(JsonView(answer), true);
}

std::vector<Op> EndTable::TakeOpenReads(bool all) {
  std::vector<Op> reads;
  for (auto& [name, read] : std::exchange(final_reads_, {})) {
    if (read.open || all) reads.push_back(std::move(read.op));
  }
  return reads;
}

void EndTable::BeginLastWrites(int64_t now, LaterWrites later) {
  last_writes_ = now;
  later_ = later;
  reads_of_writes_.clear();
}

void EndTable::Rest(const Op& read, const Json& answer) {
  EachAccess(form_, ViewOfCall(read, &answer), [this](const LiveAccess& access) {
    Row(access.key).RestsAt(access.value.number().value_or(0));
  });
}

std::vector<Op> EndTable::TakeReadsOfWrites() {
  std::vector<Op> reads;
  for (auto& [name, read] : std::exchange(reads_of_writes_, {})) reads.push_back(std::move(read));
  return reads;
}

}  // namespace cleave
