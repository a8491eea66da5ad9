// See transcript.h.
#include "checkers/predicates/transcript.h"

#include <algorithm>

#include "harness/base/format.h"
#include "harness/base/words.h"
#include "workloads/types/sql/sql_text.h"

namespace cleave::predicates {
namespace {

constexpr const char* kShownTable = "t";
constexpr const char* kShownColumns[] = {"id", "grp", "val"};
/// A statement that took longer, while another transaction ended, has waited for a lock.
constexpr int64_t kMicrosecondsOfWait = 3000;

std::string WrittenWords(const Statement& statement, int count) {
  if (statement.Inserts() && !statement.Updates() && count == 0) return "the key is taken";
  return std::to_string(count) + (count == 1 ? " row" : " rows");
}

std::string FirstLineOfError(const History& history, uint32_t operation) {
  const ValueId error = history.errors()[operation];
  Json json = error == kNoValue ? Json("failed") : history.values().ToJson(error);
  if (json.is_array() && !json.empty()) json = Json(json.back());
  const std::string text = json.is_string() ? json.get<std::string>() : DumpJson(json);
  return Shortened(text.substr(0, text.find('\n')));
}

}  // namespace

const char* VerbWord(Verb verb) {
  constexpr const char* kWords[] = {"SELECT",      "SELECT",  "SELECT FOR UPDATE",
                                    "UPDATE",      "UPDATE",  "DELETE",
                                    "INSERT",      "INSERT",  "INSERT",
                                    "upsert",      "MERGE",   "SAVEPOINT",
                                    "ROLLBACK TO", "DDL",     "many commits",
                                    "COMMIT",      "ROLLBACK"};
  return kWords[static_cast<size_t>(verb)];
}

Transcript::Transcript(const History& history, const Cell& cell, std::vector<int> attempts)
    : history_(history), cell_(cell), attempts_(std::move(attempts)) {
  for (const int t : attempts_) {
    const Attempt& attempt = cell.attempts[t];
    const int64_t time = history.times()[attempt.operation].call;
    const int64_t called = time == kNoTime ? attempt.op->call : time / 1000;
    for (int i = 0; i < std::ssize(attempt.answers); ++i) {
      sent_.push_back({t, i, called + attempt.answers[i].begin, called + attempt.answers[i].end});
    }
    for (int i = 0; attempt.answers.empty() && i < std::ssize(attempt.program.statements); ++i) {
      sent_.push_back({t, i, called, called});
    }
  }
  std::ranges::stable_sort(sent_, {}, &Sent::begin);
}

std::string Transcript::Name(int attempt) const {
  return Format("T{}", std::ranges::find(attempts_, attempt) - attempts_.begin() + 1);
}

std::string Transcript::Brief(int attempt, int index) const {
  const Statement& statement = cell_.StatementOf(attempt, index);
  const Predicate& where = statement.where;
  std::string text = VerbWord(statement.verb);
  if (statement.verb > Verb::kMerge) return text;
  text += Format(" {} {}", kShownColumns[where.attribute], where.low);
  if (where.high != where.low) text += Format("–{}", where.high);
  if (where.parity >= 0) text += where.parity == 0 ? ", even" : ", odd";
  if (statement.Updates() && !statement.Inserts()) {
    text += Format(": {} = {}", kShownColumns[statement.sets], statement.to);
  }
  const auto& answers = cell_.attempts[attempt].answers;
  if (index >= std::ssize(answers)) return text;
  if (answers[index].count >= 0)
    return Format("{} → {}", text, WrittenWords(statement, answers[index].count));
  std::vector<std::string> ids;
  for (const LoggedRow& row : answers[index].rows) ids.push_back(std::to_string(row.values[kId]));
  return Format("{} → {}", text,
                ids.empty() ? "no rows" : (ids.size() == 1 ? "id " : "ids ") + Join(ids));
}

std::string Transcript::Schema() const {
  const SqlTable& table = *cell_.table;
  return Join(SqlText{table.dialect, table.features, kShownTable}.Create(table), ";\n") + ";\n";
}

bool Transcript::EndsTransaction(const Sent& sent) const {
  return sent.statement + 1 == std::ssize(cell_.attempts[sent.attempt].answers);
}

bool Transcript::KeptTurns() const {
  const auto turn = [&](const Sent& sent) {
    return cell_.attempts[sent.attempt].program.turns.at(sent.statement);
  };
  for (const Sent& sent : sent_) {
    const Attempt& attempt = cell_.attempts[sent.attempt];
    if (attempt.error == "lock-wait-timeout" || attempt.error == "lock-not-available") return false;
    // The clients let a statement be overtaken only after this time. Their clocks differ a little.
    const int64_t patience = int64_t{1000} * attempt.program.batch.patience;
    const auto overtakes = [&](const Sent& other) {
      return turn(other) > turn(sent) && other.begin + kMicrosecondsOfWait < sent.end;
    };
    if (sent.end - sent.begin < patience || std::ranges::none_of(sent_, overtakes)) continue;
    if (attempt.error == "deadlock" && EndsTransaction(sent)) continue;
    // A wait for a lock ends when the holder ends, or a round trip later if the holder has failed.
    const auto frees = [&](const Sent& other) {
      return EndsTransaction(other) && sent.begin < other.begin && other.begin < sent.end &&
             sent.end < other.end + (other.end - other.begin) + patience / 2;
    };
    const bool may_wait = &sent != &sent_.front() &&
                          cell_.StatementOf(sent.attempt, sent.statement).verb < Verb::kCommit;
    if (!may_wait || std::ranges::none_of(sent_, frees)) return false;
  }
  return true;
}

std::string Transcript::Result(const Sent& sent) const {
  const Attempt& attempt = cell_.attempts[sent.attempt];
  const Statement& statement = attempt.program.statements[sent.statement];
  if (attempt.answers.empty()) {
    return statement.verb < Verb::kCommit ? "" : FirstLineOfError(history_, attempt.operation);
  }
  const auto frees = [&](const Sent& other) {
    return EndsTransaction(other) && other.begin > sent.begin + kMicrosecondsOfWait &&
           other.begin < sent.end;
  };
  const bool locks = statement.verb >= Verb::kLock || cell_.table->dialect != Dialect::kPostgres;
  const bool waited = locks && statement.verb < Verb::kCommit && std::ranges::any_of(sent_, frees);
  const std::string wait = waited ? "waits, then " : "";
  const Answer& answer = attempt.answers[sent.statement];
  if (!attempt.ok() && &answer == &attempt.answers.back() && statement.verb != Verb::kRollback) {
    return wait + FirstLineOfError(history_, attempt.operation);
  }
  if (statement.verb > Verb::kMerge) return "";
  if (answer.count >= 0) return wait + WrittenWords(statement, answer.count);
  std::vector<std::string> rows;
  for (const auto& [values, log, unreadable] : answer.rows) {
    if (unreadable != kNoValue) {
      rows.push_back(history_.values().ToShortText(unreadable));
      continue;
    }
    rows.push_back(Format("({}, {}, {}, '{}')", values[kId], values[kGroup], values[kValue], log));
  }
  return wait + (rows.empty() ? "no rows" : Join(rows));
}

std::string Transcript::Sql() const {
  const SqlTable& table = *cell_.table;
  const SqlText text{table.dialect, table.features, kShownTable};
  std::string all;
  for (const Sent& sent : sent_) {
    const Attempt& attempt = cell_.attempts[sent.attempt];
    const Statement& statement = attempt.program.statements[sent.statement];
    const std::string session = Format("/* {} */ ", Name(sent.attempt)), result = Result(sent);
    if (sent.statement == 0 && !statement.Alone()) {
      all += Format("{}{};\n", session, Join(text.Begin(table.isolation), "; "));
    }
    all += Format("{}{};\n", session, Join(text.Of(statement, attempt.Tag(sent.statement)), "; "));
    if (!result.empty()) all += Format("{}-- {}\n", std::string(session.size(), ' '), result);
    const bool caught = statement.verb == Verb::kCatch && table.dialect == Dialect::kPostgres &&
                        !attempt.answers.empty() && attempt.answers[sent.statement].count == 0;
    if (caught) all += Format("{}{};\n", session, SqlText::kAfterCaught);
  }
  return all;
}

/// Of each life, the first version that these transactions read or overwrote. If there is none,
/// the last that was committed before they began.
std::vector<Tuple> Transcript::RowsBefore() const {
  const auto ours = [&](int t) { return std::ranges::contains(attempts_, t); };
  std::vector<Tuple> rows;
  for (const Life& life : cell_.lives) {
    int usual = 0, touched = INT32_MAX;
    for (int v = static_cast<int>(life.versions.size()) - 1; v > 0; --v) {
      const int writer = life.versions[v].writer;
      if (ours(writer)) touched = v - 1;
      const bool earlier = writer == kNobody || cell_.attempts[writer].op->ret <
                                                    cell_.attempts[attempts_.back()].op->ret;
      if (usual == 0 && earlier && (writer == kNobody || writer < attempts_[0])) usual = v;
    }
    const std::string name = std::to_string(life.tags[0]);
    for (const Sent& sent : sent_) {
      const auto& answers = cell_.attempts[sent.attempt].answers;
      if (answers.empty()) continue;
      for (const LoggedRow& row : answers[sent.statement].rows) {
        if (row.log.substr(0, row.log.find(',')) != name) continue;
        touched = std::min(touched, static_cast<int>(std::ranges::count(row.log, ',')) + 1);
      }
    }
    if (life.versions.empty()) continue;
    const Version& version = life.versions[touched < std::ssize(life.versions) ? touched : usual];
    const auto same_key = [&](const Tuple& row) { return row[kId] == version.values[kId]; };
    if (version.exists && std::ranges::none_of(rows, same_key)) rows.push_back(version.values);
  }
  std::ranges::sort(rows);
  return rows;
}

Script Transcript::ToScript() const {
  Script script{*cell_.table, {}};
  script.table.cell = cell_.number;
  script.table.rows = RowsBefore();
  script.table.features &= kOfSchema | kPlans;
  for (const int t : attempts_) {
    Transaction& made = script.transactions.emplace_back();
    const Attempt& attempt = cell_.attempts[t];
    int turn = 0;
    for (const Sent& sent : sent_) {
      turn += 2;
      if (sent.attempt != t) continue;
      made.statements.push_back(attempt.program.statements[sent.statement]);
      made.turns.push_back(turn);
    }
    if (made.statements.back().verb >= Verb::kAlter) continue;
    made.statements.push_back({Verb::kRollback});
    made.turns.push_back(made.turns.back() + 1);
  }
  return script;
}

}  // namespace cleave::predicates
