// See mvcc_builder.h. Until Finish, keys are numbered in the order in which they came.
#include "checkers/mvcc/mvcc_builder.h"

#include <algorithm>
#include <charconv>
#include <numeric>

#include "checkers/shapes/forms.h"
#include "checkers/words.h"
#include "harness/base/format.h"

namespace cleave {
namespace {

/// As the end of a range, this key means all keys from the first on.
constexpr std::string_view kMvccNoEnd("\0", 1);

class MvccHugePages : public std::pmr::memory_resource {
  void* do_allocate(size_t bytes, size_t) override { return GrowColumn(nullptr, 0, bytes); }
  void do_deallocate(void* block, size_t bytes, size_t) override { FreeColumn(block, bytes); }
  bool do_is_equal(const memory_resource& other) const noexcept override { return this == &other; }
};

}  // namespace

MvccBuilder::MvccBuilder(const History& history, bool report)
    : history_(history),
      values_(history.values()),
      read_{.source = &history, .report = report, .keys = {""}},
      made_(values_.size(), kNone),
      lease_named_{{"0", 0}, {"", 0}} {
  static MvccHugePages pages;
  read_.memory = std::make_unique<std::pmr::monotonic_buffer_resource>(&pages);
  read_.requests.reserve(history.operations().size());
}

void MvccBuilder::FindFields(ValueId map, std::span<const std::string_view> names,
                             ValueId* found) const {
  if (map == kNoValue) return;
  if (values_.kind(map) != ValueKind::kMap) throw MvccUnread{map, "a map"};
  const std::span<const ValueId> parts = values_.Elements(map);
  for (size_t i = 0; i < parts.size(); i += 2) {
    if (parts[i + 1] == kNull && WordOf(values_, parts[i]) != "value") continue;
    auto& [name, literal] = literals_[parts[i] % literals_.size()];
    auto known = names.end();
    if (name == parts[i]) known = std::ranges::find(names, literal, &std::string_view::data);
    if (known == names.end()) {
      known = std::ranges::find(names, WordOf(values_, parts[i]));
      name = parts[i];
      literal = known == names.end() ? nullptr : known->data();
    }
    found[known - names.begin()] = parts[known == names.end() ? i : i + 1];
  }
}

int64_t MvccBuilder::Number(ValueId value, int64_t least) const {
  constexpr int64_t kLargest = int64_t{1} << 62;  // so that sums do not overflow
  if (value == kNoValue) return 0;
  int64_t number = INT64_MAX;
  if (values_.IsInt(value)) {
    number = values_.AsInt(value);
  } else if (const std::string_view text = WordOf(values_, value); !text.empty()) {
    const char* const end = text.data() + text.size();
    if (std::from_chars(text.data(), end, number).ptr != end) number = INT64_MAX;
  }
  if (number >= least && number <= kLargest) return number;
  throw MvccUnread{value, Format("a whole number{}", least < 0 ? "" : Format(" from {}", least))};
}

bool MvccBuilder::Flag(ValueId value) const {
  if (value == kNoValue || values_.kind(value) == ValueKind::kFalse) return false;
  if (values_.kind(value) != ValueKind::kTrue) throw MvccUnread{value, "true or false"};
  return true;
}

std::string_view MvccBuilder::Text(ValueId value) const {
  if (value == kNoValue) return "";
  if (values_.kind(value) != ValueKind::kString) throw MvccUnread{value, "a string"};
  return values_.AsText(value);
}

std::span<const ValueId> MvccBuilder::List(ValueId value) const {
  if (value == kNoValue) return {};
  if (!values_.IsList(value)) throw MvccUnread{value, "a list"};
  return values_.Elements(value);
}

MvccKey MvccBuilder::NewKey(std::string_view text) {
  read_.keys.push_back(text);
  return static_cast<MvccKey>(read_.keys.size() - 1);
}

MvccKey MvccBuilder::Key(ValueId value) {
  const std::string_view text = Text(value);
  if (text.empty()) return 0;
  if (made_[value] == kNone) made_[value] = NewKey(text);
  return made_[value];
}

MvccRange MvccBuilder::Range(ValueId key, ValueId end) {
  return {Key(key), Key(end), Text(end).empty()};
}

MvccRange MvccBuilder::Prefix(ValueId key) {
  const std::string_view start = Text(key).substr(0, Text(key).find_last_not_of('\xff') + 1);
  if (start.empty()) return {Key(key), NewKey(kMvccNoEnd), false};
  const std::span<char> end = Make<char>(start.size());
  start.copy(end.data(), end.size());
  ++end.back();
  return {Key(key), NewKey({end.data(), end.size()}), false};
}

MvccLease MvccBuilder::Lease(ValueId value) {
  if (value == kNoValue) return 0;
  if (const auto known = lease_of_.find(value); known != lease_of_.end()) return known->second;
  const ValueKind kind = values_.kind(value);
  if (kind != ValueKind::kInt && kind != ValueKind::kNumber && kind != ValueKind::kString) {
    throw MvccUnread{value, "a number or a string as a lease"};
  }
  const auto [named, fresh] = lease_named_.emplace(
      kind == ValueKind::kString ? std::string(Text(value)) : values_.ToText(value),
      static_cast<MvccLease>(read_.leases.size()));
  if (fresh) read_.leases.push_back(named->first);
  return lease_of_[value] = named->second;
}

uint32_t MvccBuilder::Add(const MvccEntry& entry) {
  read_.entries.push_back(entry);
  return static_cast<uint32_t>(read_.entries.size() - 1);
}

void MvccBuilder::CheckBranch(std::span<const MvccStep> steps, ValueId map) const {
  for (const MvccStep& put : steps) {
    if (put.kind != MvccStep::Kind::kPut) continue;
    for (const MvccStep& other : steps) {
      if (other.kind == MvccStep::Kind::kGet || &put == &other) continue;
      const std::string_view key = read_.keys[put.range.key], end = read_.keys[other.range.end];
      if (other.range.single
              ? other.range.key == put.range.key
              : read_.keys[other.range.key] <= key && (key < end || end == kMvccNoEnd)) {
        throw MvccUnread{map, "that a key that is put changes only once"};
      }
    }
  }
}

MvccRequest MvccBuilder::Begin() const {
  const Operation& op = history_.operations()[at_];
  return {.outcome = op.outcome, .operation = at_, .call = op.call, .ret = op.ret};
}

void MvccBuilder::Add(MvccRequest request) {
  request.writes = request.ok() && std::ranges::any_of(request.steps(), [](const MvccStep& step) {
                     if (step.kind != MvccStep::Kind::kDelete) {
                       return step.kind == MvccStep::Kind::kPut;
                     }
                     return step.listed ? !step.entries.empty() : step.count > 0;
                   });
  read_.requests.push_back(request);
}

void MvccBuilder::Lose(const MvccUnread& unread) {
  if (!read_.unread.empty()) return;
  const Operation& op = history_.operations()[at_];
  read_.unread =
      Format("this model cannot read the {} {} of {}{}",
             unread.expected.empty() ? "field" : "value", values_.ToShortText(unread.value),
             read_.report
                 ? Format("event {}{}", op.call,
                          history_.has_origins() ? Format(" ({})", history_.OriginOf(at_)) : "")
                 : ProcessOf(history_, op) + history_.FunctionName(op.function) + AtEvent(op.call),
             unread.expected.empty() ? "" : Format("; it expects {}", unread.expected));
}

void MvccBuilder::LoseWrite(const MvccUnread& unread, int64_t revision) {
  Lose(unread);
  read_.unread_writes = true;
  read_.foreign.push_back(revision > 0 ? MvccSpan{revision, revision} : MvccSpan{1, INT64_MAX});
}

MvccHistory MvccBuilder::Finish() {
  std::vector<std::pair<std::string_view, MvccKey>> sorted;
  for (MvccKey key = 0; key < read_.keys.size(); ++key) sorted.emplace_back(read_.keys[key], key);
  std::ranges::sort(sorted);
  std::vector<MvccKey> rank(sorted.size());
  std::vector<std::string_view>& keys = read_.keys;
  keys.clear();
  for (const auto& [text, key] : sorted) {
    if (keys.empty() || keys.back() != text) keys.push_back(text);
    rank[key] = static_cast<MvccKey>(keys.size() - 1);
  }
  const auto renumber = [&](MvccRange* range) {
    range->key = rank[range->key];
    const MvccKey end = rank[range->end];
    range->end = range->single             ? range->key + 1
                 : keys[end] == kMvccNoEnd ? static_cast<MvccKey>(keys.size())
                                           : std::max(end, range->key);
  };
  for (MvccEntry& entry : read_.entries) entry.key = rank[entry.key];
  for (MvccWatch& watch : read_.watches) renumber(&watch.range);
  for (const MvccRequest& request : read_.requests) {
    for (MvccCondition& condition : request.conditions) condition.key = rank[condition.key];
    for (MvccStep& step : request.then) renumber(&step.range);
    for (MvccStep& step : request.otherwise) renumber(&step.range);
  }
  return std::move(read_);
}

}  // namespace cleave
