// See etcd_watches.h.
#include "checkers/etcd/etcd_watches.h"

#include "checkers/mvcc/mvcc.h"

namespace cleave {
namespace {

class EtcdAsMvcc {
 public:
  EtcdValue ValueOf(uint32_t number) const { return values_[number]; }

  MvccRequest Request(const EtcdOp& op) {
    using Field = MvccCondition::Field;
    MvccRequest request = {.operation = op.operation,
                           .outcome = op.ok() ? Outcome::kOk : Outcome::kInfo,
                           .call = op.call,
                           .ret = op.ret,
                           .lease = op.lease,
                           .revision = op.revision,
                           .succeeded = op.succeeded};
    if (op.kind == EtcdOp::Kind::kRevoke) request.kind = MvccRequest::Kind::kRevoke;
    for (const EtcdCondition& c : op.conditions) {
      request.conditions.push_back(c.version != 0 ? MvccCondition{c.key, Field::kVersion, c.version}
                                                  : MvccCondition{c.key, Field::kMod, c.revision});
    }
    for (const EtcdStep& step : op.then) request.then.push_back(Step(step, op.at));
    for (const EtcdStep& step : op.otherwise) request.otherwise.push_back(Step(step, op.at));
    for (size_t i = 0; i < op.results.size(); ++i) {
      MvccStep& step = (op.succeeded ? request.then : request.otherwise)[i];
      if (step.kind == MvccStep::Kind::kPut) continue;
      step.listed = step.kind == MvccStep::Kind::kGet;
      step.count = step.listed ? op.results[i].count : op.results[i].deleted;
      for (const EtcdEntry& entry : op.results[i].entries) step.entries.push_back(Entry(entry));
    }
    return request;
  }

  MvccWatch Watch(const EtcdWatch& watch) {
    MvccWatch made = {watch.responses[0].operation, {watch.key, watch.end}, watch.from};
    for (const EtcdWatch::Response& response : watch.responses) {
      MvccMessage message = {response.operation, {}, response.progress};
      for (const EtcdEvent& event : response.events) {
        MvccEvent& taken = message.events.emplace_back(MvccEvent{Entry(event.entry)});
        if (event.deleted) taken.entry.value = kNoValue;
        if (event.created) taken.entry.version = 1;
        if (event.previous) taken.previous = Entry(*event.previous);
      }
      made.messages.push_back(std::move(message));
    }
    return made;
  }

 private:
  uint32_t Number(const EtcdValue& value) {
    const auto [known, fresh] = numbers_.emplace(value, static_cast<uint32_t>(values_.size()));
    if (fresh) values_.push_back(value);
    return known->second;
  }
  MvccEntry Entry(const EtcdEntry& entry) {
    return {entry.key, Number(entry.value), entry.revision, 0, entry.version};
  }
  MvccStep Step(const EtcdStep& step, int64_t at) {
    const MvccRange range = {step.key, step.end};
    if (step.kind == EtcdStep::Kind::kDelete) return {MvccStep::Kind::kDelete, range};
    if (step.kind == EtcdStep::Kind::kRange) return {.range = range, .limit = step.limit, .at = at};
    return {MvccStep::Kind::kPut, range, Number(step.value), step.lease};
  }

  std::map<EtcdValue, uint32_t> numbers_;
  std::vector<EtcdValue> values_;
};

}  // namespace

uint64_t JudgeEtcdWatches(const EtcdOps& read, bool incomplete, Findings* findings) {
  EtcdAsMvcc translation;
  MvccHistory mvcc = {.incomplete = incomplete};
  std::map<uint32_t, const EtcdOp*> requests;
  for (const EtcdOp& op : read.ops) {
    requests[op.operation] = &op;
    if (op.kind != EtcdOp::Kind::kCompact) mvcc.requests.push_back(translation.Request(op));
  }
  for (const auto& watch : read.watches) mvcc.watches.push_back(translation.Watch(watch.second));
  mvcc.text = [&](uint32_t value) { return EtcdText(translation.ValueOf(value)); };
  mvcc.name = [&](uint32_t operation) {
    const EtcdOp watch = {
        .name = "watch", .operation = operation, .call = findings->op(operation).call};
    const auto request = requests.find(operation);
    return EtcdName(findings->history(), request == requests.end() ? watch : *request->second);
  };
  return JudgeMvcc(mvcc, findings).data.value("events", uint64_t{0});
}

}  // namespace cleave
