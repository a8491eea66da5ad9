// See transaction_columns.h.
#include "checkers/transactions/transaction_columns.h"

#include <stdexcept>

#include "checkers/by_key.h"
#include "checkers/shapes/forms.h"
#include "harness/base/check.h"

namespace cleave {
namespace {

/// Fetches the values of later operations, which lie just before their lists in the table.
[[gnu::always_inline]] inline void PrefetchTransactions(const History& history, size_t operation) {
  const auto ops = history.operations();
  if (operation + 64 >= ops.size()) return;
  const ValueTable& values = history.values();
  for (const ValueId far : {ops[operation + 64].input, ops[operation + 64].output}) {
    if (far == kNoValue || far < 4) continue;
    values.Prefetch(far);
    values.Prefetch(far - 4);
  }
  for (const ValueId near : {ops[operation + 32].input, ops[operation + 32].output}) {
    if (values.IsList(near)) __builtin_prefetch(values.Elements(near).data());
  }
}

}  // namespace

TransactionColumns::TransactionColumns(const History& h, Kind kind, const Budget& budget,
                                       size_t expected)
    : history(h),
      lists_(kind == Kind::kAppend),
      write_word_(h.values().FindString(lists_ ? "append" : "w")),
      read_word_(h.values().FindString("r")),
      budget_(budget) {
  transactions.reserve(expected);
  mops.reserve(2 * expected);
}

void TransactionColumns::Step(uint64_t steps, uint32_t transaction) const {
  budget_.Step(steps, [&] {
    return "at the transaction of event " + std::to_string(OperationOf(transaction).call);
  });
}

uint32_t TransactionColumns::Key(KeyId independent, ValueId name) {
  const uint64_t packed = PackKeyValue(independent, name);
  Recent& recent = recent_[name % std::size(recent_)];
  if (recent.name != packed) recent = {packed, FindKey(independent, name)};
  return recent.key;
}

uint32_t TransactionColumns::FindKey(KeyId independent, ValueId name) {
  const auto [it, fresh] = key_of_name_.try_emplace(PackKeyValue(independent, name),
                                                    static_cast<uint32_t>(names.size()));
  if (!fresh) return it->second;
  CHECK(names.size() < INT32_MAX) << "a history of transactions has at most 2^31 - 1 keys";
  names.push_back({name, independent});
  return it->second;
}

void TransactionColumns::Refuse(uint32_t operation, const std::string& why) const {
  const Operation& op = history.operations()[operation];
  throw std::invalid_argument(
      "event " + std::to_string(op.outcome == Outcome::kOk ? op.ret : op.call) + ": " + why +
      "; a transaction is [[\"" + (lists_ ? "append" : "w") + "\", key, " +
      (lists_ ? "element" : "value") + "], [\"r\", key, " + (lists_ ? "list" : "value") + "]…]");
}

void TransactionColumns::Take(uint32_t operation) {
  const Operation& op = history.operations()[operation];
  const ValueTable& values = history.values();
  if (!IsTransaction(values, op)) {
    if (!lists_) return TakeSingle(operation);
    UnknownFunction(history, operation, "txn of append and r");
  }
  PrefetchTransactions(history, operation);
  // If the completion has no value, the invocation's value counts. Its reads then assert nothing.
  const bool answered = op.outcome == Outcome::kOk && values.IsList(op.output);
  const ValueId list = answered ? op.output : op.input;
  if (!values.IsList(list)) Refuse(operation, "its value is " + values.ToShortText(list));
  const auto begin = static_cast<uint32_t>(mops.size());
  transactions.push_back({operation, op.outcome, begin, begin});
  const auto elements = values.Elements(list);
  Step(elements.size(), static_cast<uint32_t>(transactions.size() - 1));
  for (const ValueId id : elements) {
    const auto parts = values.IsList(id) ? values.Elements(id) : std::span<const ValueId>();
    const bool write = parts.size() == 3 && parts[0] == write_word_;
    if (!write && (parts.size() != 3 || parts[0] != read_word_))
      Refuse(operation, "micro-operation " + values.ToShortText(id));
    if (!write && !answered) continue;
    if (lists_ && !write && parts[2] != kNull && !values.IsList(parts[2]))
      Refuse(operation, "a read of " + values.ToShortText(parts[2]));
    mops.push_back({write, Key(op.key, parts[1]) & INT32_MAX, parts[2]});
  }
  transactions.back().end = static_cast<uint32_t>(mops.size());
}

/// A cas reads and then writes. What a failed operation saw is as good as a read. A read without an
/// answer is left out, so that it does not end the session of its process.
void TransactionColumns::TakeSingle(uint32_t operation) {
  const Operation& op = history.operations()[operation];
  const bool cas = op.function == kCas, deletes = op.function == kDelete;
  const bool write = op.function == kWrite || op.function == kPut || deletes;
  if (!cas && !write && op.function != kRead && op.function != kGet)
    UnknownFunction(history, operation, "txn of w and r, read, write, cas, get, put, delete");
  single_ = true;
  const ValueTable& values = history.values();
  const ValueId name = op.key == kNoKey ? kNoValue : history.keys()[op.key];
  const auto begin = static_cast<uint32_t>(mops.size());
  const auto add = [&](bool writes, ValueId value) {
    mops.push_back({writes, Key(kNoKey, name) & INT32_MAX, value});
  };
  const bool failed = op.outcome == Outcome::kFail, saw = failed && op.has_observed;
  if (saw) {
    add(false, op.output);
  } else if (write) {
    add(true, deletes ? kNull : op.input);
  } else if (cas) {
    if (!values.IsList(op.input) || values.Elements(op.input).size() != 2) {
      throw std::invalid_argument("event " + std::to_string(op.call) +
                                  ": the value of a cas is [old, new], not " +
                                  values.ToShortText(op.input));
    }
    if (!failed) add(false, values.Elements(op.input)[0]);
    add(true, values.Elements(op.input)[1]);
  } else if (op.outcome == Outcome::kOk && op.output != kNoValue) {
    add(false, op.output);
  }
  const auto end = static_cast<uint32_t>(mops.size());
  if (begin == end && op.outcome != Outcome::kOk) return;
  transactions.push_back({operation, saw ? Outcome::kOk : op.outcome, begin, end});
  Step(1, static_cast<uint32_t>(transactions.size() - 1));
}

std::string TransactionColumns::NameOf(uint32_t transaction) const {
  const uint32_t i = transactions[transaction].operation;
  const Operation& op = history.operations()[i];
  return "process " + history.ProcessName(op.process) + "'s " + history.Describe(i) + " (event " +
         std::to_string(op.call) + ")";
}

std::string TransactionColumns::KeyText(uint32_t key) const {
  const ValueId name = names[key].name;
  return name == kNoValue ? "the register" : "key " + history.values().ToShortText(name);
}

}  // namespace cleave
