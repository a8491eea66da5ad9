// See run_memory.h.
#include "harness/controller/phases/audit/run_memory.h"

#include <algorithm>

#include "harness/base/json_at.h"
#include "harness/history/faults/requested_fault.h"
#include "harness/run/clients/answers.h"

namespace cleave {
namespace {

/// The final reads begin with the newest keys, and go on with a sample of all ages.
constexpr size_t kMostReadsRepeated = 500;
constexpr int64_t kTimeOfRepeatedReads = 20 * kSecond;

std::string NameOfRead(const std::string& f, const Json& key, const Json& value) {
  return f + (key.is_null() ? "" : " " + WordOfKey(key)) +
         (value.is_null() ? "" : " " + DumpJson(value));
}

bool IsSomething(const Json& value) {
  return !value.empty() && value != 0 && value != false && value != Json("");
}

/// A set comes in any order.
Json InOneOrder(const Json& value) {
  if (!value.is_array()) return value;
  std::multimap<std::string, const Json*> elements;
  for (const Json& element : value) elements.emplace(DumpJson(element), &element);
  Json sorted = Json::array();
  for (const auto& [text, element] : elements) sorted.push_back(*element);
  return sorted;
}

}  // namespace

void RunMemory::Take(const Event& event, bool final) {
  if (event.process == kNemesis) {
    TakeFault(event);
  } else if (event.type == EventType::kInfo) {
    late_.Take(event);
  } else if (!final) {
    if (event.type == EventType::kInvoke) TakeCall(event);
    written_ = written_ || (event.type == EventType::kOk && !IsRead(event.f, event.value));
  } else if (event.type == EventType::kInvoke) {
    open_reads_[event.process] = MakeOp(event.f, event.value, event.key);
  } else if (event.type == EventType::kOk && reads_.size() < kMostReadsRepeated) {
    const Op& op = open_reads_[event.process];
    const bool reads = IsRead(op.f, op.value);
    const bool drains = !reads && once_ && op.value.is_null() && event.value.is_array();
    drains_ = drains_ || drains;
    read_data_ = read_data_ || (reads && IsSomething(event.value));
    if (reads || drains) reads_.emplace(NameOfRead(op.f, op.key, op.value), op);
  }
}

void RunMemory::TakeCall(const Event& event) {
  if (event.value.is_null() && !IsRead(event.f, event.value)) may_have_removed_ = true;
  // See workloads/own/api/README.md.
  const std::string scope = TextAt(event.value, "scope");
  if (!scope.empty() && TextAt(event.value, "text").contains(scope)) scopes_.insert(scope);
}

void RunMemory::TakeFault(const Event& event) {
  const auto operation = FaultOperation::Parse(event.f);
  if (!operation || event.type == EventType::kInvoke) return;
  const bool down =
      std::ranges::none_of(cluster_.nodes(), [](const auto& node) { return node->Running(); });
  // A single server has decided on all earlier writes once it has read its files again.
  if (all_down_ && !down && cluster_.nodes().size() == 1) late_.Clear();
  all_down_ = down;
  if (!down || !written_ || !operation->starts) return;
  const auto fault = std::ranges::find(faults_, operation->fault, &FaultInfo::name);
  if (fault == faults_.end() || !fault->Has(kEndsServers) || restart_ == AuditPlan::kKill) return;
  restart_ = fault->Has(kKillsServers) ? AuditPlan::kKill : AuditPlan::kStop;
}

asio::awaitable<Dump> RunMemory::ReadAgain(const LastPhase& phase) const {
  std::vector<Op> reads;
  reads.reserve(reads_.size());
  for (const auto& [name, op] : reads_) reads.push_back(op);
  const NodeRequests answered =
      co_await phase.clients.AskEach(phase.nodes, reads, kTimeOfRepeatedReads);
  std::map<std::string, std::map<std::string, Json>> answers;
  for (const auto& [node, op, done] : answered) {
    const Json value = InOneOrder(EventOf(op, &done).value);
    answers[NameOfRead(op.f, op.key, op.value)][DumpJson(value)] = value;
  }
  std::string text;
  for (const auto& [name, values] : answers) {
    Json all = Json::array();
    for (const auto& [spelt, value] : values) all.push_back(value);
    Json line = {{"name", name}, {"key", WordOfKey(reads_.at(name).key)}};
    line["value"] = all.size() == 1 ? all[0] : Json({{kDisagreeingNodes, all}});
    text += DumpJson(line) + "\n";
  }
  co_return ParseDump(std::move(text));
}

void KeepSettledAnswers(const DumpedObjects& earlier, DumpedObjects* answers) {
  std::erase_if(*answers, [&earlier](const auto& answer) {
    const auto& [name, object] = answer;
    return !earlier.contains(name) || earlier.at(name).value != object.value ||
           object.value.starts_with(std::string("{\"") + kDisagreeingNodes);
  });
}

std::vector<CopyDifference> ChangedAnswers(const DumpedObjects& before,
                                           const DumpedObjects& after) {
  std::vector<CopyDifference> changes;
  for (const auto& [name, object] : before) {
    if (!after.contains(name) || after.at(name).value == object.value) continue;
    CopyDifference change = {
        name, object.key, name, "", {"the read before"}, {"the read afterwards"}, {}, {}};
    change.usual_value.emplace(ParseJson(object.value));
    change.other_value.emplace(ParseJson(after.at(name).value));
    // One replica may have lost what the others still show.
    const bool same = !change.other_value->contains(kDisagreeingNodes) &&
                      ScalarsOnlyIn(change.usual_value, change.other_value).empty() &&
                      ScalarsOnlyIn(change.other_value, change.usual_value).empty();
    if (!same) changes.push_back(std::move(change));
  }
  return changes;
}

bool RunMemory::MustHoldData() const {
  return written_ && (reads_.empty() ? !may_have_removed_ : read_data_);
}

bool RunMemory::ShowsRequests(const DumpedObjects& objects) const {
  if (scopes_.empty()) return !objects.empty();
  for (const auto& [name, object] : objects) {
    for (const std::string& scope : scopes_) {
      if (name.contains(scope) || object.value.contains(scope)) return true;
    }
  }
  return false;
}

}  // namespace cleave
