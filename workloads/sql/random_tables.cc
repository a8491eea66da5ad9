// See random_tables.h.
#include "workloads/sql/random_tables.h"

#include <algorithm>
#include <numeric>

namespace cleave::predicates {
namespace {

// These two keep a row's log within its column, and a cell within the checker's bounds.
constexpr int kMostPerCell = 16, kMostStatements = 6;
/// Without the feature `reuse`, no id is given to two rows. Upserts then meet at these two ids,
/// which nobody deletes or moves. Higher ids are used once.
constexpr int kFirstShared = 3, kFirstFresh = 5;
constexpr Features kOnSharedIds = kUpserts | kMerges | kIgnores | kCatches;
constexpr int kValuesOfRow = 3;
constexpr int kPatienceOfRandomTurns = 8;  // milliseconds

Features OneOfFeatures(Features among, Features favourites, Random& random) {
  std::vector<Features> each = EachFeature(among);
  for (const Features favourite : EachFeature(among & favourites)) {
    each.insert(each.end(), 2, favourite);
  }
  return each.empty() ? 0 : each[random.Below(each.size())];
}

/// What the generator believes of an id. It is wrong after an abort, which only costs conflicts.
struct GuessedRow {
  int group = kGroupsOfCell - 1;
  bool exists = false;
  int value = 0;
};

enum class Wish : uint8_t { kAny, kRead, kLook, kWrite, kInsert };

bool Grants(Wish wish, const Statement& statement) {
  const Verb verb = statement.verb;
  switch (wish) {
    case Wish::kRead: return verb <= Verb::kJoin;
    case Wish::kLook: return statement.Reads() || verb == Verb::kIgnore || verb == Verb::kCatch;
    case Wish::kWrite: return statement.Writes();
    case Wish::kInsert: return statement.Inserts();
    default: return true;
  }
}

/// Random statements rarely conflict in a cycle. So each one aims at a row, and most batches are
/// rings: a transaction looks at one row, and then writes the row at which the next one looks.
class TableDraw {
 public:
  TableDraw(const SqlTable& table, const WorkloadOptions& options, Random& random)
      : table_(table),
        random_(random),
        threads_(options.concurrency),
        per_cell_(options.ops_per_key > 0 ? std::min<int64_t>(options.ops_per_key, kMostPerCell)
                                          : kMostPerCell),
        longest_(
            std::min<int64_t>({options.max_txn_length, kMostStatements,
                               random.Between(3, std::max<int64_t>(3, options.max_txn_length))})),
        by_id_(0.25 * static_cast<double>(random.Between(1, 3))),
        numbers_(table.cells) {
    constexpr std::pair<Features, Verb> kVerbs[] = {
        {kJoins, Verb::kJoin},     {kLocks, Verb::kLock},     {kDeletes, Verb::kDelete},
        {kInserts, Verb::kInsert}, {kIgnores, Verb::kIgnore}, {kCatches, Verb::kCatch},
        {kUpserts, Verb::kUpsert}, {kMerges, Verb::kMerge},   {kAssigns, Verb::kAssign}};
    for (const auto& [feature, verb] : kVerbs) {
      if (Has(feature)) verbs_.insert(verbs_.end(), random.Between(1, 2), verb);
    }
    // Without `reuse`, the last id is always the next fresh one.
    std::vector<GuessedRow> first(1 + (Has(kReuse) ? kFirstShared : kFirstFresh));
    for (const Tuple& row : table.FirstRows(0)) first[row[kId]] = {row[kGroup], true, row[kValue]};
    rows_.assign(table.cells, first);
  }

  /// Turns reach every interleaving at any rate. Only a free race finds races within the server.
  std::vector<Transaction> All() {
    if (threads_ > 1 && random_.Chance(0.85)) {
      std::vector<int> cells(table_.cells);
      std::iota(cells.begin(), cells.end(), 0);
      while (!cells.empty()) {
        random_.Shuffle(cells);
        for (const int cell : cells) AddBatch(cell);
        std::erase_if(cells, [&](int cell) { return numbers_[cell] + 2 > per_cell_; });
      }
      return std::move(all_);
    }
    for (int cell = 0; cell < table_.cells; ++cell) {
      while (numbers_[cell] < per_cell_) {
        Enter(cell);
        Add(random_.Between(1, longest_)).pause = random_.Chance(0.3) ? 2 : 0;
      }
    }
    return std::move(all_);
  }

 private:
  bool Has(Features some) const { return (table_.features & some) != 0; }
  int Below(size_t bound) { return static_cast<int>(random_.Below(bound)); }
  bool IsShared(int id) const { return !Has(kReuse) && id >= kFirstShared && id < kFirstFresh; }

  int SomeId(const std::vector<GuessedRow>& rows, bool exists) {
    int id = Below(rows.size());
    for (int i = 0; i < 2 && rows[id].exists != exists; ++i) id = Below(rows.size());
    return id;
  }
  int FreeId() {
    std::vector<GuessedRow>& rows = rows_[cell_];
    if (Has(kReuse)) return SomeId(rows, false);
    if (rows.size() < kCellWidth) rows.emplace_back();
    return static_cast<int>(rows.size()) - 2;
  }
  int KeyOfInsert(Verb verb, int aim) {
    const bool may_meet = verb != Verb::kInsert;
    if (Has(kReuse)) return may_meet || !rows_[cell_][aim].exists ? aim : FreeId();
    if (may_meet && IsShared(aim)) return aim;
    return may_meet && random_.Chance(0.7) ? kFirstShared + Below(2) : FreeId();
  }

  Statement Draw(int aim, Wish wish) {
    const int base = cell_ * kCellWidth;
    const bool refills = !rows_[cell_][aim].exists && Has(kInserts | kOnSharedIds);
    if (wish == Wish::kWrite && refills && random_.Chance(0.7)) wish = Wish::kInsert;
    Statement made;
    do {
      made.verb = verbs_[random_.Below(verbs_.size())];
    } while (!Grants(wish, made));
    const bool assigns = made.verb == Verb::kAssign;
    made.sets = !assigns && random_.Chance(0.4) ? kGroup : kValue;
    made.to = made.sets == kGroup ? base + Below(kGroupsOfCell) : Below(kValuesOfRow);
    if (made.Inserts()) {
      const int group = random_.Chance(0.3) ? before_[aim].group : Below(kGroupsOfCell);
      made.row = {base + KeyOfInsert(made.verb, aim), base + group, Below(kValuesOfRow)};
      made.where = {kId, made.row[kId], made.row[kId]};
      return made;
    }
    const bool moves = made.verb == Verb::kUpdate && Has(kMoves) && random_.Chance(0.4);
    const bool spares = moves || (made.verb == Verb::kDelete && Has(kOnSharedIds) && !Has(kReuse));
    if (spares && IsShared(aim)) aim = Below(kFirstShared);
    Predicate& where = made.where;
    where.attribute = spares || assigns || random_.Chance(by_id_) ? kId : kGroup;
    where.low = where.high = base + (where.attribute == kId ? aim : before_[aim].group);
    if (!spares && random_.Chance(0.1) && where.low > base) --where.low;
    if (!spares && random_.Chance(0.1) && where.high + 1 < base + kCellWidth) ++where.high;
    if (!assigns && random_.Chance(0.1)) where.parity = Below(2);
    if (assigns && random_.Chance(0.8)) made.to = rows_[cell_][aim].value;
    if (assigns) where.unless = made.to;
    if (moves) made.sets = kId;
    if (moves) made.to = base + FreeId();
    return made;
  }

  void Guess(const Statement& done) {
    const int base = cell_ * kCellWidth;
    std::vector<GuessedRow>& rows = rows_[cell_];
    if (done.Inserts() && !rows[done.row[kId] - base].exists) {
      rows[done.row[kId] - base] = {done.row[kGroup] - base, true, done.row[kValue]};
      return;
    }
    for (int id = 0; id < std::ssize(rows); ++id) {
      GuessedRow& row = rows[id];
      if (!row.exists || !done.where.Matches({base + id, base + row.group, row.value})) continue;
      if (done.verb == Verb::kDelete) row.exists = false;
      if (done.Updates() && done.sets == kGroup) row.group = done.to - base;
      if (done.Updates() && done.sets == kValue) row.value = done.to;
      if (done.Updates() && done.sets == kId) return std::swap(row, rows[done.to - base]);
    }
  }

  /// In a ring, the first statement looks at ring[0], and the second writes ring[1].
  Transaction& Add(int64_t length, const std::vector<int>& ring = {}) {
    Transaction& made = all_.emplace_back();
    made.table = table_.number;
    made.cell = cell_;
    made.number = ++numbers_[cell_];
    made.features = table_.features & (kIndexes | kPlans);
    if (length == 0) return made;
    std::vector<Statement>& statements = made.statements;
    const bool reads = ring.empty() && random_.Chance(0.2);
    for (int64_t i = 0; i < length; ++i) {
      const int64_t place = length == 1 ? 1 : i;
      const bool fits = !ring.empty() && random_.Chance(0.85);
      const bool writes = place == 1 || (place == 0 && random_.Chance(0.2));
      const Wish in_ring = writes ? Wish::kWrite : Wish::kLook;
      statements.push_back(fits ? Draw(ring[std::min<int64_t>(place, 1)], in_ring)
                                : Draw(SomeId(before_, true), reads ? Wish::kRead : Wish::kAny));
      Guess(statements.back());
    }
    const int64_t lowest = Has(kFirstSavepoint) ? 0 : 1,
                  highest = Has(kSavepoints) ? length - 1 : 0;
    if (lowest <= highest && random_.Chance(0.25)) {
      const int64_t first = random_.Between(lowest, highest);
      const int64_t end = std::min(length, first + random_.Between(1, 2));
      statements.insert(statements.begin() + end, Statement{Verb::kUndo});
      statements.insert(statements.begin() + first, Statement{Verb::kSavepoint});
    }
    statements.push_back({random_.Chance(0.04) ? Verb::kRollback : Verb::kCommit});
    return made;
  }

  /// Now and then it adds DDL, or a transaction that stays open while many others come and go.
  void Enter(int cell) {
    cell_ = cell;
    before_ = rows_[cell];
    if (Has(kDdl) && random_.Chance(0.01)) {
      Add(0).statements.push_back({.verb = Verb::kAlter, .to = 4 * cell + Below(4)});
    } else if (Has(kLong) && random_.Chance(0.01)) {
      Add(longest_).pause = 20 + Below(80);
    }
  }

  /// In a nested batch, the last member begins first, and stays open while the others run.
  void AddBatch(int cell) {
    Enter(cell);
    const bool crowd = Has(kCrowds) && threads_ > 2 && random_.Chance(0.02);
    const bool nested = crowd || random_.Chance(0.4), ring = crowd || random_.Chance(0.75);
    const int members = std::min(threads_, crowd || random_.Chance(0.75) ? 2 : 3);
    const bool one_row = !crowd && random_.Chance(0.45);
    std::vector<int> aims(members, SomeId(before_, true));
    for (int i = 1; !one_row && i < members; ++i) aims[i] = SomeId(before_, true);
    std::vector<size_t> open;
    for (int i = 0; i < members; ++i) {
      const bool outer = i + 1 == members;
      if (crowd && outer) open.push_back(all_.size());
      if (crowd && outer) Add(0).statements.push_back({Verb::kCrowd});
      open.push_back(all_.size());
      const bool brief = one_row && !outer && random_.Chance(0.6);
      const int64_t length = brief ? 1 : random_.Between(std::min<int64_t>(2, longest_), longest_);
      Add(length, ring ? std::vector{aims[i], aims[(i + 1) % members]} : std::vector<int>());
    }
    for (const size_t one : open) {
      all_[one].batch = {static_cast<int>(open[0]), members + crowd, kPatienceOfRandomTurns};
    }
    size_t at = 0;
    for (int turn = 0; !open.empty(); ++turn) {
      if (nested) at = turn == 0 ? open.size() - 1 : 0;
      if (!nested && (at >= open.size() || random_.Chance(0.7))) at = random_.Below(open.size());
      Transaction& next = all_[open[at]];
      next.turns.push_back(turn);
      if (next.turns.size() == next.statements.size()) std::erase(open, size_t{open[at]});
    }
  }

  const SqlTable& table_;
  Random& random_;
  const int threads_;
  const int64_t per_cell_, longest_;
  const double by_id_;
  std::vector<Verb> verbs_ = {Verb::kSelect, Verb::kSelect, Verb::kUpdate, Verb::kUpdate};
  std::vector<int> numbers_;                   // by cell
  std::vector<std::vector<GuessedRow>> rows_;  // by cell and id
  int cell_ = 0;
  std::vector<GuessedRow> before_;  // the rows of cell_ when its batch began
  std::vector<Transaction> all_;
};

}  // namespace

Features DrawFeatures(FeatureChoice choice, Random& random) {
  constexpr Features kRarer =
      (kWithKnownBugs & ~kReuse & ~kMoves) | kDdl | kUniqueKey | kPartitions | kForeignKey;
  Features drawn = 0;
  for (const Features one : EachFeature(choice.sometimes & ~kIndexes & ~kPlans)) {
    if (random.Chance((one & kRarer) != 0 ? 0.3 : 0.55)) drawn |= one;
  }
  if (random.Chance(0.9))
    drawn |= OneOfFeatures(choice.sometimes & kIndexes, kIndex | kSpreadIndex, random);
  if (random.Chance(0.85)) drawn |= OneOfFeatures(choice.sometimes & kPlans, kIndexScan, random);
  const Features both = drawn | choice.always;
  if ((both & kReuse) != 0) drawn |= choice.sometimes & (kInserts | kDeletes);
  // A partitioned table has no other unique key, and in InnoDB no foreign key.
  if ((both & kPartitions) != 0) drawn &= ~(kUniqueKey | kForeignKey);
  if ((choice.always & kForeignKey) != 0) drawn &= ~kPartitions;
  return drawn | choice.always;
}

std::vector<Transaction> DrawTransactions(const SqlTable& table, const WorkloadOptions& options,
                                          Random& random) {
  return TableDraw(table, options, random).All();
}

}  // namespace cleave::predicates
