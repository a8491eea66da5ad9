// See row_words.h.
#include "checkers/migration/row_words.h"

#include "checkers/function_named.h"
#include "checkers/words.h"
#include "harness/history/verdict_words.h"

namespace cleave {
namespace {

std::string The(Store store) { return std::string("the ") + kStoreNames[store]; }

/// `Process 3's write of version 5 was acknowledged during "load" (event 7).`
std::string Acknowledged(const MigrationHistory& history, uint32_t write) {
  const Operation& op = history.op(write);
  const std::string what =
      op.function != kWrite ? "insert"
      : op.input == kNull   ? "deletion"
                            : "write of version " + history.history.values().ToShortText(op.input);
  const std::string when = history.steps.NameOf(history.steps.PeriodOf(op.ret));
  return Capital(ProcessOf(history.history, op)) + what + " was acknowledged" +
         (when.empty() ? "" : " " + when) + AtEvent(op.ret) + ".";
}

class RowTeller {
 public:
  RowTeller(const MigrationHistory& history, const DamagedRow& row)
      : history_(history), row_(row), ticket_(row.first.starts_with("ticket")) {}

  std::string Sentence() const {
    const Wrong& wrong = row_.wrong;
    const Versions& shown = row_.shown[row_.store];
    const std::string row = Capital(row_.first), has = Has(row_.store);
    switch (wrong.damage) {
      case Damage::kStale: return row + " is stale: " + Missing() + ", and " + has + ".";
      case Damage::kResurrected: return row + " came back: " + Missing() + ", and " + has + ".";
      case Damage::kReordered:
        return row + " was written by two clients at the same moment: in the end " + Has(kSource) +
               ", and " + has + ".";
      case Damage::kInvented:
        return Capital(The(row_.store)) + " has " + Part(row_.first, Any(shown)) + ", " +
               (wrong.shown == kNone ? "which no client wrote." : "but its write had failed.");
      case Damage::kDuplicated:
        return row + " is in " + The(row_.store) + " more than once, although its id is unique.";
      case Damage::kHalfTransaction: return Half(shown);
      default: return row + " is lost: " + Missing() + ", and " + has + ".";
    }
  }

  /// Who wrote what is missing, and what both scans show.
  std::string Proof() const {
    std::string text, shows;
    if (row_.wrong.missing != kNone) text = Acknowledged(history_, row_.wrong.missing) + " ";
    for (const Store store : {kSource, kDestination}) {
      if (!row_.shown[store].Known()) continue;
      shows += (shows.empty() ? "" : ", and ") + Has(store) +
               AtEvent(history_.op(history_.scans[store]).ret);
    }
    text += "In the end " + shows + ".";
    const Versions& shown = row_.shown[row_.store];
    const bool both = !row_.second.empty() && shown.second != kNoValue && !shown.Half();
    return text + (both ? " The same holds for " + row_.second + "." : "");
  }

  /// What the scans show of the row, by store.
  Json Shows() const {
    Json shows = Json::object();
    for (const Store store : {kSource, kDestination}) {
      const Versions& shown = row_.shown[store];
      if (!shown.Known()) continue;
      shows[kStoreNames[store]] = shown.first == kTwice || shown.second == kTwice
                                      ? row_.first + " more than once"
                                  : shown.Half() ? Parts(shown)
                                                 : Part(row_.first, Any(shown));
    }
    return shows;
  }

 private:
  static ValueId Any(const Versions& shown) {
    return shown.first == kNoValue || shown.first == kNull ? shown.second : shown.first;
  }
  std::string Version(ValueId version) const {
    return "version " + history_.history.values().ToShortText(version);
  }
  /// "version 5 of order 17", "no order 17" or "ticket 7".
  std::string Part(const std::string& row, ValueId version) const {
    if (version == kNull || version == kNoValue) return "no " + row;
    return ticket_ ? row : Version(version) + " of " + row;
  }
  std::string Parts(const Versions& shown) const {
    return Part(row_.first, shown.first) + " and " + Part(row_.second, shown.second);
  }
  /// "the destination has version 5".
  std::string Has(Store store) const {
    const Versions& shown = row_.shown[store];
    const std::string name = The(store);
    if (shown.first == kTwice || shown.second == kTwice) return name + " has it more than once";
    if (shown.Half()) return name + " has " + Parts(shown);
    if (Any(shown) == kNull || Any(shown) == kNoValue) return name + " does not have it";
    return name + " has " + (ticket_ ? "it" : Version(Any(shown)));
  }

  std::string Half(const Versions& shown) const {
    if (shown.Half()) {
      return Capital(row_.first) + " and " + row_.second +
             " do not belong together: " + Has(row_.store) + ", but each transaction writes both.";
    }
    return "A transaction is in only one of the stores: " + Has(kSource) + " of " + row_.first +
           ", and " + Has(row_.store) + ".";
  }

  /// "version 5 was acknowledged 1.2 s before the clients moved".
  std::string Missing() const {
    const uint32_t write = row_.wrong.missing;
    if (write == kNone) return Has(kSource);  // nobody writes such rows
    const ValueId version = history_.op(write).input;
    return (ticket_            ? "it"
            : version == kNull ? "its deletion"
                               : Version(version)) +
           " was acknowledged " + When(write);
  }
  std::string When(uint32_t write) const {
    const Position ret = history_.op(write).ret;
    const uint32_t scan = history_.scans[row_.store];
    int64_t until = history_.history.times()[scan].call;
    std::string what = The(row_.store) + " was read";
    if (row_.store == kDestination) {
      if (history_.moved != nullptr && ret < history_.moved->position) {
        until = history_.moved->time;
        what = "the clients moved";
      } else if (history_.began != nullptr && ret < history_.began->position) {
        until = history_.began->time;
        what = "the procedure began";
      }
    }
    const int64_t from = history_.history.times()[write].ret;
    const bool known = from != kNoTime && until > from;
    return (known ? Duration(until - from) + " " : "") + "before " + what;
  }

  const MigrationHistory& history_;
  const DamagedRow& row_;
  const bool ticket_;
};

}  // namespace

Explained ExplainRow(const MigrationHistory& history, const DamagedRow& row) {
  const RowTeller teller(history, row);
  return {teller.Sentence() + "\n" + teller.Proof(),
          {{"row", row.first}, {"shows", teller.Shows()}}};
}

Explained ExplainMixture(const MigrationHistory& history, uint32_t there, uint32_t missing) {
  const auto name = [&](uint32_t write) {
    const Operation& op = history.op(write);
    const ValueTable& values = history.history.values();
    const std::string id = values.ToShortText(history.history.keys()[op.key]);
    if (op.function != kWrite) return "ticket " + id;
    if (op.input == kNull) return "the deletion of order " + id;
    return "version " + values.ToShortText(op.input) + " of order " + id;
  };
  const std::string shows = name(there) + ", but not " + name(missing);
  return {"The copy is of no single moment: it shows " + shows +
              ", which had been acknowledged before.\n" + Acknowledged(history, missing) + " " +
              Capital(ProcessOf(history.history, history.op(there))) + "write was called " +
              HowLongAfter(history.history, missing, there) + AtEvent(history.op(there).call) + ".",
          {{"shows", {{"destination", shows}}}}};
}

}  // namespace cleave
