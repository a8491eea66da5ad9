// The verifier of transactions; see witness.h. It is written straight from the definitions: each
// transaction begins, reads what was committed by then and what it has written itself, and commits.
#include <algorithm>
#include <map>

#include "checkers/shapes/forms.h"
#include "checkers/witness.h"

namespace cleave {
namespace {

struct ShownLevel {
  std::string_view name;
  bool snapshot, sessions, real_time;  // real time keeps the order of sessions too
};
constexpr ShownLevel kShownLevels[] = {
    {"strict-serializable", false, true, true},
    {"strong-session-serializable", false, true, false},
    {"serializable", false, false, false},
    {"strong-snapshot-isolation", true, true, true},
    {"strong-session-snapshot-isolation", true, true, false},
    {"snapshot-isolation", true, false, false},
};

using Content = std::vector<ValueId>;  // a list, or a register's value if it was written

/// What is under a key, and the moment at which it was last committed.
struct StoredKey {
  Content content;
  size_t since = 0;
};

/// Replays transactions on a store. If something is impossible, a Refusal says why.
class ReplayedStore {
 public:
  using Refusal = std::optional<std::string>;

  /// `initial` is what registers contain at first.
  ReplayedStore(const History& history, bool lists, ValueId initial)
      : history_(history), lists_(lists), initial_(initial) {}

  /// Checks the reads: they must return what is committed, and the transaction's own writes.
  Refusal Begin(const Operation& op) {
    std::map<ValueId, Content> own;
    if (!Follow(op)) return "is no transaction over " + std::string(lists_ ? "lists" : "registers");
    for (const auto& [writes, key, value] : program_) {
      Content& written = own[key.second];
      if (writes) {
        Put(value, &written);
        continue;
      }
      const Content& committed = keys_[key].content;
      if (Shows(value, committed, written)) continue;
      return "reads key " + Text(key.second) + " as " + Text(value) + " where it is " +
             Text(committed) + (written.empty() ? "" : " and its own " + Text(written));
    }
    return std::nullopt;
  }

  /// The first committer wins: no other transaction may have committed one of its keys since
  /// `begin`. Moments count from 1.
  Refusal Commit(const Operation& op, size_t begin, size_t now) {
    Follow(op);
    for (const auto& [writes, key, value] : program_) {
      if (!writes) continue;
      StoredKey& stored = keys_[key];
      if (stored.since > begin && stored.since != now)
        return "commits key " + Text(key.second) +
               ", which another transaction committed since it began";
      stored.since = now;
      Put(value, &stored.content);
    }
    return std::nullopt;
  }

 private:
  using Key = std::pair<KeyId, ValueId>;  // the independent key, and the name
  struct Access {
    bool writes;
    Key key;
    ValueId value;
  };

  const ValueTable& values() const { return history_.values(); }

  /// Fills program_ with what an operation did, without reads that were not answered. Returns false
  /// if it is no transaction of this kind.
  bool Follow(const Operation& op) {
    program_.clear();
    if (!IsTransaction(values(), op)) return !lists_ && FollowSingle(op);
    const bool answered = op.outcome == Outcome::kOk && values().IsList(op.output);
    const ValueId list = answered ? op.output : op.input;
    if (!values().IsList(list)) return false;
    for (const ValueId id : values().Elements(list)) {
      if (!values().IsList(id) || values().Elements(id).size() != 3) return false;
      const auto parts = values().Elements(id);
      if (values().kind(parts[0]) != ValueKind::kString) return false;
      const bool writes = values().AsText(parts[0]) == (lists_ ? "append" : "w");
      if (!writes && values().AsText(parts[0]) != "r") return false;
      if (writes || answered) program_.push_back({writes, {op.key, parts[1]}, parts[2]});
    }
    return true;
  }

  /// The same for a single operation on a register.
  bool FollowSingle(const Operation& op) {
    const Key key{kNoKey, op.key == kNoKey ? kNoValue : history_.keys()[op.key]};
    const bool reads = op.function == kRead || op.function == kGet;
    if (reads || op.outcome == Outcome::kFail) {
      if (op.output != kNoValue) program_.push_back({false, key, op.output});
      return reads || op.has_observed;
    }
    if (op.function == kWrite || op.function == kPut) {
      program_.push_back({true, key, op.input});
    } else if (op.function == kDelete) {
      program_.push_back({true, key, kNull});
    } else if (op.function == kCas && values().IsList(op.input)) {
      for (const ValueId value : values().Elements(op.input)) {
        program_.push_back({!program_.empty(), key, value});
      }
    }
    return !program_.empty();
  }

  void Put(ValueId value, Content* content) const {
    if (!lists_) content->clear();
    content->push_back(value);
  }
  /// Null means an empty list.
  bool Shows(ValueId seen, const Content& committed, const Content& own) const {
    if (!lists_) {
      const Content& latest = own.empty() ? committed : own;
      return seen == (latest.empty() ? initial_ : latest[0]);
    }
    if (seen != kNull && !values().IsList(seen)) return false;
    const auto list = seen == kNull ? std::span<const ValueId>() : values().Elements(seen);
    return list.size() == committed.size() + own.size() &&
           std::equal(committed.begin(), committed.end(), list.begin()) &&
           std::equal(own.rbegin(), own.rend(), list.rbegin());
  }

  std::string Text(ValueId value) const { return values().ToShortText(value); }
  std::string Text(const Content& content) const {
    std::string text;
    for (const ValueId value : content) text += (text.empty() ? "" : ",") + Text(value);
    return Shortened("[" + text + "]");
  }

  const History& history_;
  const bool lists_;
  const ValueId initial_;
  std::vector<Access> program_;  // of the latest operation
  std::map<Key, StoredKey> keys_;
};

/// Whether an operation certainly happened, or is a single one that saw something and then failed.
bool Counts(const Operation& op) {
  const bool saw = op.outcome == Outcome::kFail && op.has_observed && op.function != kTxn;
  return op.outcome == Outcome::kOk || saw;
}

/// By operation: its session. A session is a process up to its first transaction of unknown
/// outcome; a single read does not end it. If the level asks for real time (`one`), all
/// transactions are in one session.
std::vector<uint32_t> Sessions(const History& history, bool one) {
  std::vector<uint32_t> sessions;
  std::map<int32_t, uint32_t> of_process;
  for (const Operation& op : history.operations()) {
    const auto fresh = static_cast<uint32_t>(sessions.size());
    sessions.push_back(one ? 0 : of_process.try_emplace(op.process, fresh).first->second);
    const bool read = op.function == kRead || op.function == kGet;
    if (op.outcome == Outcome::kInfo && !read) of_process.erase(op.process);
  }
  return sessions;
}

}  // namespace

std::optional<std::string> VerifyTransactions(const History& history, const Witness& witness,
                                              ValueId initial) {
  const auto* level = std::find_if(std::begin(kShownLevels), std::end(kShownLevels),
                                   [&](const ShownLevel& l) { return l.name == witness.level; });
  if (level == std::end(kShownLevels)) return "no order can show " + witness.level;
  if (level->real_time && !history.real_time())
    return "the history has no real time, which " + witness.level + " needs";
  const bool lists = witness.model == "list-append";
  if (!lists && witness.model != "rw-register") return witness.model + " has no transactions";
  const auto ops = history.operations();
  const auto at = [&](uint32_t i) {
    return history.Describe(i) + " (event " + std::to_string(ops[i].call) + ")";
  };
  const std::vector<uint32_t> session = Sessions(history, level->real_time);
  std::map<uint32_t, uint32_t> latest;  // by session: the last one called of those that began
  std::vector<size_t> begun(ops.size(), 0), done(ops.size(), 0);  // moments
  ReplayedStore store(history, lists, initial);
  size_t now = 0;
  for (const uint32_t i : witness.order) {
    const Operation& op = ops[i];
    if (op.outcome == Outcome::kFail && !Counts(op)) return at(i) + " failed, but is in the order";
    if (done[i] != 0) return at(i) + " is in the order too often";
    ++now;
    const bool begins = begun[i] == 0;
    if (begins) {
      begun[i] = now;
      if (const auto why = store.Begin(op)) return at(i) + " " + *why;
      uint32_t& last = latest.try_emplace(session[i], i).first->second;
      if (op.call > ops[last].call) last = i;
      if (level->snapshot) continue;
    }
    done[i] = now;
    if (const auto why = store.Commit(op, begun[i], now)) return at(i) + " " + *why;
    const uint32_t last = latest.at(session[i]);
    if (level->sessions && op.ret < ops[last].call)
      return at(i) + " had returned before " + at(last) + ", but commits after that one began";
  }
  for (uint32_t i = 0; i < ops.size(); ++i) {
    if (Counts(ops[i]) && done[i] == 0) return at(i) + " is not in the order";
    if (begun[i] != 0 && done[i] == 0) return at(i) + " begins, but does not commit";
  }
  return std::nullopt;
}

}  // namespace cleave
