// See cell_words.h. The names are Adya's, with PMP and OTV of Bailis et al., "Highly available
// transactions", 2013.
#include "checkers/predicates/cell_words.h"

#include <algorithm>
#include <set>

#include "checkers/predicates/suspects.h"
#include "checkers/predicates/transcript.h"
#include "harness/base/format.h"
#include "harness/base/words.h"

namespace cleave::predicates {
namespace {

constexpr const char* kReusedKey = "reused key";

struct CycleShape {
  std::string name, kind, happened;
};

/// A cycle with one rw edge, `missed`. `back` is the edge that leads to its reader.
CycleShape ShapeOfSingle(const Cell& cell, const Dependency& missed, const Dependency& back) {
  const Fact& fact = *missed.fact;
  if (back.fact == nullptr) {
    return {"G-single", "stale read",
            "A transaction missed a write that had committed before it began."};
  }
  if (back.fact->kind == Fact::kFree) {
    return {"G-single", kReusedKey,
            "A transaction took a key that another one had freed, but it did not see all of that "
            "one's writes."};
  }
  if (fact.kind == Fact::kReturned && back.type == Dependency::kWw && back.run.life == fact.life) {
    return {"lost-update", "lost update",
            "A transaction read a row and then wrote it, although another one had changed it in "
            "between."};
  }
  const bool same_reader = back.fact->reader == fact.reader;
  const bool by_group = cell.StatementOf(fact.reader, fact.statement).where.attribute == kGroup;
  if (same_reader && back.type == Dependency::kWr && back.fact->statement <= fact.statement) {
    return {"OTV", "read skew", "A transaction saw a write of another one, and then missed one."};
  }
  if (fact.kind == Fact::kMissed && (by_group || back.run.life == fact.life)) {
    return {"PMP", "phantom",
            "A transaction's predicate missed a row of another transaction, whose writes it saw "
            "later."};
  }
  return {"G-single", "read skew", "A transaction saw only a part of what others had committed."};
}

/// `alone`: no version at all explains the fact.
CycleShape ShapeOfFact(const Cell& cell, const Fact& fact, bool alone) {
  if (!cell.attempts[fact.reader].ok() && fact.kind != Fact::kFree) {
    return {"torn-commit", "",
            "A transaction whose commit got no answer took effect only in part."};
  }
  switch (fact.kind) {
    case Fact::kLocked:
      return {"broken-lock", "",
              "A transaction locked a row with SELECT FOR UPDATE, but what it got was not the "
              "newest committed version until its commit."};
    case Fact::kTaken:
      return {"false-duplicate", "",
              alone ? "An insert found a key taken that no committed row had."
                    : "An insert found a key taken that no committed row had at that time."};
    case Fact::kFree:
      return {"duplicate-key", "", "A write took a key that another row had all the time."};
    default:
      return {"missed-row", "",
              alone ? "A statement missed a row whose committed versions all matched."
                    : "A write or a locking read missed a row that matched while it ran."};
  }
}

CycleShape ShapeOfCycle(const Cell& cell, const Refutation& refutation) {
  const std::vector<Dependency>& cycle = refutation.cycle;
  if (cycle.empty() || refutation.promise != nullptr) {
    return ShapeOfFact(cell, cycle.empty() ? *refutation.facts[0] : *refutation.promise,
                       cycle.empty());
  }
  const auto count = [&](Dependency::Type type) {
    return std::ranges::count(cycle, type, &Dependency::type);
  };
  CycleShape shape;
  if (count(Dependency::kRw) == 0) {
    shape = count(Dependency::kWr) == 0
                ? CycleShape{"G0", "", "Transactions overwrote each other's rows in a circle."}
                : CycleShape{"G1c", "", "Transactions saw each other's writes in a circle."};
  } else if (count(Dependency::kRw) == 1) {
    const auto missed = std::ranges::find(cycle, Dependency::kRw, &Dependency::type);
    shape = ShapeOfSingle(cell, *missed, missed == cycle.begin() ? cycle.back() : missed[-1]);
  } else {
    const bool items = std::ranges::all_of(cycle, [](const Dependency& edge) {
      return edge.type != Dependency::kRw || edge.fact->kind == Fact::kReturned;
    });
    shape = {items ? "G2-item" : "G2", "write skew",
             items
                 ? "Transactions each read a row that another one changed, and all committed."
                 : "Transactions each relied on the absence or the presence of a row that another "
                   "one changed, and all committed."};
    if (refutation.level.strength < Strength::kSerial) shape.name = "G-nonadjacent";
  }
  const char* clock = count(Dependency::kRealtime) > 0  ? "-realtime"
                      : count(Dependency::kProcess) > 0 ? "-process"
                                                        : "";
  if (*clock != 0 && count(Dependency::kRw) == 1) shape.name = "G-single";
  shape.name += clock;
  return shape;
}

/// The version whose writer is the other end of the edge.
int OtherVersion(const Dependency& edge) {
  return edge.type == Dependency::kRw ? edge.run.end : edge.run.first;
}

std::string EdgeSentence(const Cell& cell, const Transcript& names, const Dependency& edge) {
  if (edge.fact == nullptr) {
    return Format("{} ended before {} began{}", names.Name(edge.from), names.Name(edge.to),
                  edge.type == Dependency::kProcess ? ", in the same session." : ".");
  }
  const Fact& fact = *edge.fact;
  const Life& life = cell.lives[edge.run.life];
  const int v = OtherVersion(edge);
  const bool before = edge.type == Dependency::kRw;
  const std::string other = names.Name(life.versions[v].writer);
  const std::string row = Format("row {}", life.Id(before && v > 1 ? v - 1 : v));
  const std::string did = v == 1 ? " inserted" : life.versions[v].exists ? " updated" : " deleted";
  const std::string when = (before ? "before " : "after ") + other + did;
  std::string text = Format("{}'s {}", names.Name(fact.reader),
                            VerbWord(cell.StatementOf(fact.reader, fact.statement).verb));
  switch (fact.kind) {
    case Fact::kOverwrote: text += Format(" changed {} {} it.", row, when); break;
    case Fact::kReturned: text += Format(" returned {} as it was {} it.", row, when); break;
    case Fact::kLocked:
      text += Format(" locked {} as it was {} it{}", row, when,
                     before ? Format(", so {} had to wait for its commit.", other) : ".");
      break;
    case Fact::kMissed: text += Format(" did not find {}, so it came {} it.", row, when); break;
    default:
      text += Format(" found its key {}, so it came {} {}.",
                     fact.kind == Fact::kFree ? "free" : "taken", when, row);
  }
  if (fact.end_run - fact.first_run == 1) return text;
  return Format("{} Any other version that would explain this closes a cycle, too.", text);
}

Json EdgeJson(const Cell& cell, const Transcript& names, const Dependency& edge) {
  constexpr const char* kTypes[] = {"ww", "wr", "rw", "process", "realtime"};
  Json json = {{"from", names.Name(edge.from)},
               {"to", names.Name(edge.to)},
               {"type", kTypes[edge.type]},
               {"text", EdgeSentence(cell, names, edge)}};
  if (edge.fact == nullptr) return json;
  const Life& life = cell.lives[edge.run.life];
  const bool rw = edge.type == Dependency::kRw;
  json["key"] = edge.fact->kind == Fact::kMissed ? "predicate"
                : edge.fact->kind >= Fact::kFree ? "key"
                                                 : std::to_string(life.Id(edge.run.first));
  json[rw ? "from-op" : "to-op"] = static_cast<unsigned>(edge.fact->statement);
  json[rw ? "to-op" : "from-op"] =
      static_cast<unsigned>(life.versions[OtherVersion(edge)].statement);
  return json;
}

/// Adds the DDL and the crowds that ran meanwhile, because the anomaly may need them.
std::vector<int> Witnesses(const Cell& cell, std::vector<int> attempts) {
  std::erase(attempts, kNobody);
  for (int t = 0; t < std::ssize(cell.attempts); ++t) {
    const Operation& op = *cell.attempts[t].op;
    const auto overlaps = [&](int other) {
      return op.call < cell.attempts[other].op->ret && cell.attempts[other].op->call < op.ret;
    };
    if (cell.StatementOf(t, 0).Alone() && std::ranges::any_of(attempts, overlaps)) {
      attempts.push_back(t);
    }
  }
  std::ranges::sort(attempts);
  attempts.erase(std::unique(attempts.begin(), attempts.end()), attempts.end());
  return attempts;
}

/// All but the name and the explanation.
Anomaly EvidenceOf(const History& history, const Cell& cell, const Transcript& transcript) {
  Anomaly anomaly;
  Json& detail = anomaly.detail = {{"table", cell.table->number}, {"cell", cell.number}};
  Features features = cell.table->features & (kOfSchema | kPlans);
  for (const int t : transcript.attempts()) {
    const Attempt& attempt = cell.attempts[t];
    anomaly.operations.push_back(attempt.operation);
    features |= FeaturesOf(attempt.program.statements);
    Json entry = {{"name", transcript.Name(t)},
                  {"event", attempt.op->call},
                  {"process", history.ProcessJson(attempt.op->process)},
                  {"node", history.node_names()[history.nodes()[attempt.operation]]},
                  {"outcome", OutcomeName(attempt.op->outcome)}};
    std::vector<std::string> briefs(attempt.program.statements.size());
    for (int i = 0; i < std::ssize(briefs); ++i) briefs[i] = transcript.Brief(t, i);
    entry["operations"] = briefs;
    detail["labels"][std::to_string(attempt.op->call)] = Join(briefs, "; ");
    detail["transactions"].push_back(std::move(entry));
  }
  detail["features"] = FeatureNames(features, ", ");
  detail["schema"] = transcript.Schema();
  if (transcript.attempts().empty()) return anomaly;
  detail["sql"] = transcript.Sql();
  detail["script"] = ToJson(transcript.ToScript());
  return anomaly;
}

/// "write skew with tid-scan". A search tells findings apart by these features, so one known bug
/// does not hide another.
void AddSuspects(Features suspects, Anomaly* anomaly) {
  Json& names = anomaly->detail["needed-features"] = Json::array();
  for (const Features one : EachFeature(anomaly->kind == kReusedKey ? kReuse : suspects)) {
    names.push_back(FeatureNames(one));
  }
  if (suspects == 0 || anomaly->kind == kReusedKey) return;
  if (anomaly->kind.empty()) anomaly->kind = anomaly->name;
  anomaly->kind += Format(" with {}", FeatureNames(suspects, " and "));
}

void CiteLastRead(const History& history, const Cell& cell, Anomaly* anomaly) {
  anomaly->operations.push_back(*cell.dump);
  anomaly->detail["labels"][std::to_string(history.operations()[*cell.dump].call)] =
      Format("the last read of table {}", cell.table->number);
}

}  // namespace

const char* NameOf(const Cell& cell, const Refutation& refutation) {
  thread_local std::set<std::string> names;
  return names.insert(ShapeOfCycle(cell, refutation).name).first->c_str();
}

Anomaly Explain(const History& history, const Cell& cell, const Refutation& refutation) {
  std::vector<int> involved;
  for (const Dependency& edge : refutation.cycle) involved.push_back(edge.from);
  for (const Fact* fact : refutation.facts) {
    involved.push_back(fact->reader);
    if (fact->first_run == fact->end_run && fact->life != kNobody) {
      for (const Version& version : cell.lives[fact->life].versions)
        involved.push_back(version.writer);
    }
    for (uint32_t i = fact->first_run; fact->end_run > fact->first_run + 1 && i < fact->end_run;
         ++i) {
      involved.push_back(cell.Writer(cell.runs[i].life, cell.runs[i].first));
      involved.push_back(cell.Writer(cell.runs[i].life, cell.runs[i].end));
    }
  }
  const Transcript transcript(history, cell, Witnesses(cell, std::move(involved)));
  const CycleShape shape = ShapeOfCycle(cell, refutation);
  Anomaly anomaly = EvidenceOf(history, cell, transcript);
  anomaly.name = shape.name;
  anomaly.kind = shape.kind;
  anomaly.explanation = shape.happened;
  AddSuspects(SuspectsOf(cell, refutation, transcript.attempts()), &anomaly);
  if (cell.dump && anomaly.name == "torn-commit") CiteLastRead(history, cell, &anomaly);
  for (const Dependency& edge : refutation.cycle) {
    anomaly.detail["edges"].push_back(EdgeJson(cell, transcript, edge));
    anomaly.explanation += "\n" + EdgeSentence(cell, transcript, edge);
  }
  if (!refutation.cycle.empty()) return anomaly;
  const Fact& fact = *refutation.facts[0];
  anomaly.explanation += Format("\nThe statement is {}'s {}.", transcript.Name(fact.reader),
                                transcript.Brief(fact.reader, fact.statement));
  if (fact.life == kNobody) return anomaly;
  anomaly.explanation += Format(" The row began as row {}.", cell.lives[fact.life].Id(1));
  return anomaly;
}

Anomaly Explain(const History& history, const Cell& cell, const Flaw& flaw) {
  const Transcript transcript(history, cell, Witnesses(cell, flaw.transactions));
  Anomaly anomaly = EvidenceOf(history, cell, transcript);
  anomaly.name = flaw.name;
  anomaly.explanation = flaw.sentence;
  AddSuspects(flaw.needs, &anomaly);
  for (size_t i = 0; i < flaw.transactions.size(); ++i) {
    const size_t at = anomaly.explanation.find(Format("${}", i + 1));
    if (at != std::string::npos)
      anomaly.explanation.replace(at, 2, transcript.Name(flaw.transactions[i]));
  }
  const bool lacks = anomaly.name == "lost" || anomaly.name == "torn-commit";
  if (cell.dump && (anomaly.operations.empty() || lacks)) CiteLastRead(history, cell, &anomaly);
  return anomaly;
}

}  // namespace cleave::predicates
