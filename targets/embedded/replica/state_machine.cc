// Applies commands to the values.
#include "targets/embedded/replica/state_machine.h"

#include <algorithm>
#include <vector>

namespace cleave::embedded {
namespace {

constexpr size_t kMaxSessions = 10'000;

const Value kAbsent;

Answer NotAList(const std::string& key) {
  return ErrorAnswer(409, "not-a-list", "the value of " + key + " is not a list", true);
}

Answer Conflict() {
  return ErrorAnswer(409, "conflict", "another transaction changed what this one had read", true);
}

bool Appendable(const Value& value) { return value.is_null() || value.is_array(); }

}  // namespace

Answer StateMachine::Apply(uint64_t index, const std::string& command) {
  if (command.empty()) return {};
  try {
    return ApplyParsed(index, Value::parse(command));
  } catch (const Value::exception&) {  // only a damaged message brings such a command
    return ErrorAnswer(400, "bad-request", "not a command", true);
  }
}

Answer StateMachine::ApplyParsed(uint64_t index, const Value& parsed) {
  // Bug double-apply: requests are applied without looking at the client's session.
  if (bug_ == kDoubleApply) return Do(parsed);
  if (const auto known = Recall(parsed)) return *known;
  Answer answer = Do(parsed);
  Remember(index, parsed, answer);
  return answer;
}

std::optional<Answer> StateMachine::Recall(const Value& command) const {
  const auto client = command.find("client");
  if (client == command.end()) return std::nullopt;
  const auto found = sessions_.find(client->get_ref<const std::string&>());
  if (found == sessions_.end()) return std::nullopt;
  const Session& session = found->second;
  const int64_t sequence = command.value("seq", int64_t{0});
  if (sequence == session.sequence) return session.answer;
  if (sequence > session.sequence) return std::nullopt;
  return ErrorAnswer(409, "old-request", "the client has sent a later request since", false);
}

void StateMachine::Remember(uint64_t index, const Value& command, const Answer& answer) {
  const auto client = command.find("client");
  if (client == command.end()) return;
  sessions_[client->get<std::string>()] = {command.value("seq", int64_t{0}), index, answer};
  if (sessions_.size() > kMaxSessions) ForgetOldSessions();
}

Answer StateMachine::Do(const Value& command) {
  const std::string& f = command.at("f").get_ref<const std::string&>();
  if (f == "txn") return Transact(command);
  const std::string& key = command.at("key").get_ref<const std::string&>();
  if (f == "get") return Get(key);
  if (f == "put") {
    values_[key] = command.at("value");
  } else if (f == "append") {
    Value& list = values_[key];
    if (!Appendable(list)) return NotAList(key);
    list.push_back(command.at("value"));
  } else if (f == "cas") {
    const Value& value = At(key);
    if (value != command.at("old")) {
      return {200, Value({{"ok", false}, {"observed", value}}).dump()};
    }
    values_[key] = command.at("new");
  }
  return {200, R"({"ok":true})"};
}

Answer StateMachine::Transact(const Value& transaction) {
  Effects effects = Try(transaction);
  // With some seeded bugs the transaction has already run when it was proposed (optimistic.h), so
  // its answer is known.
  const auto prepared = transaction.find("answer");
  const bool ran = prepared != transaction.end();
  if (effects.refusal) return ran ? Conflict() : *effects.refusal;
  for (auto& [key, value] : effects.written) values_[key] = std::move(value);
  return {200, Value({{"ok", true}, {"ops", ran ? *prepared : effects.operations}}).dump()};
}

Effects StateMachine::Try(const Value& transaction) const {
  Effects effects;
  const auto conditions = transaction.find("if");
  if (conditions != transaction.end() && !Hold(*conditions)) {
    Value observed = Value::array();
    for (const Value& condition : *conditions) {
      const std::string& key = condition.at(0).get_ref<const std::string&>();
      observed.push_back({key, At(key)});
    }
    effects.refusal = {200, Value({{"ok", false}, {"observed", std::move(observed)}}).dump()};
    return effects;
  }
  // A transaction applies all or nothing, so everything that could fail is checked first. A list
  // always stays a list. So only the state before the transaction and its own writes matter.
  auto& written = effects.written;
  Value& done = effects.operations = Value::array();
  for (const Value& op : transaction.at("ops")) {
    const std::string& f = op.at(0).get_ref<const std::string&>();
    const std::string& key = op.at(1).get_ref<const std::string&>();
    if (f == "r") {
      const auto own = written.find(key);
      done.push_back({f, key, own == written.end() ? At(key) : own->second});
      continue;
    }
    Value& value = written.try_emplace(key, At(key)).first->second;
    if (f == "append") {
      if (!Appendable(value)) {
        effects.refusal = NotAList(key);
        return effects;
      }
      value.push_back(op.at(2));
    } else {
      value = op.at(2);
    }
    done.push_back(op);
  }
  return effects;
}

bool StateMachine::Hold(const Value& conditions) const {
  return std::all_of(conditions.begin(), conditions.end(), [this](const Value& condition) {
    return At(condition.at(0).get_ref<const std::string&>()) == condition.at(1);
  });
}

const Value& StateMachine::At(const std::string& key) const {
  const auto found = values_.find(key);
  return found == values_.end() ? kAbsent : found->second;
}

Answer StateMachine::Get(const std::string& key) const {
  return {200, Value({{"value", At(key)}}).dump()};
}

void StateMachine::ForgetOldSessions() {
  std::vector<uint64_t> ages;
  for (const auto& [client, session] : sessions_) ages.push_back(session.index);
  std::nth_element(ages.begin(), ages.begin() + ages.size() / 2, ages.end());
  const uint64_t median = ages[ages.size() / 2];
  std::erase_if(sessions_, [&](const auto& item) { return item.second.index < median; });
}

std::string StateMachine::Dump(const Value& first) const {
  std::string lines = first.dump();
  for (const auto& [key, value] : values_) {
    lines += "\n" + Value({{"name", "key " + key}, {"value", value}, {"key", key}}).dump();
  }
  for (const auto& [client, session] : sessions_) {
    const Value value = {session.sequence, session.answer.body};
    lines += "\n" + Value({{"name", "session " + client}, {"value", value}}).dump();
  }
  return lines;
}

std::string StateMachine::Serialize() const {
  Value values = Value::object();
  for (const auto& [key, value] : values_) values[key] = value;
  Value sessions = Value::object();
  for (const auto& [client, session] : sessions_) {
    sessions[client] = {session.sequence, session.index, session.answer.status,
                        session.answer.body};
  }
  return Value({{"values", std::move(values)}, {"sessions", std::move(sessions)}}).dump();
}

void StateMachine::Restore(const std::string& state) {
  const Value parsed = Value::parse(state);
  values_.clear();
  sessions_.clear();
  for (const auto& [key, value] : parsed.at("values").items()) values_[key] = value;
  for (const auto& [client, session] : parsed.at("sessions").items()) {
    Session& restored = sessions_[client];
    session.at(0).get_to(restored.sequence);
    session.at(1).get_to(restored.index);
    session.at(2).get_to(restored.answer.status);
    session.at(3).get_to(restored.answer.body);
  }
}

}  // namespace cleave::embedded
