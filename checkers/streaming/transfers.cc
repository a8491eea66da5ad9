// Checks that the balances of a bank follow from its transfers. A constant total does not show
// that: a store keeps it even if it ignores or forgets every transfer. A read of an account, less
// what the transfers can have moved, is a range of opening balances. The ranges of all reads must
// have a number in common.
#include <algorithm>
#include <boost/unordered/unordered_flat_map.hpp>
#include <optional>

#include "checkers/final_reads.h"
#include "checkers/moments.h"
#include "checkers/promise.h"
#include "checkers/streaming/small_checkers.h"
#include "checkers/words.h"
#include "harness/base/format.h"
#include "harness/history/convergence.h"
#include "harness/history/settled_reads.h"
#include "harness/history/verdict_words.h"

namespace cleave {
namespace {

constexpr size_t kMostTransfersCited = 8;

/// What some transfers have paid into an account, and out of it.
struct Turnover {
  int64_t in = 0, out = 0;
};

/// A bound on the opening balance, with the read that sets it.
struct OpeningBound {
  int64_t amount = 0, shown = 0;
  uint32_t read = kNone;
};

/// A number, also the place in a list of balances; or else the id of any other value.
using AccountName = std::pair<bool, int64_t>;

struct LedgerAccount {
  AccountName name;
  Turnover called = {};  // failed transfers do not count
  OpeningBound least = {}, most = {};
};

struct Payment {
  uint32_t from, to;  // places of accounts
  int64_t amount;     // not negative
};

class Ledger {
 public:
  /// The reads from operation `fresh` on must count every acknowledged transfer.
  Ledger(Findings* findings, SameNumbers* same, uint32_t fresh)
      : findings_(*findings), same_(*same), fresh_(fresh) {}

  void Run(std::span<const Moment> moments) {
    for (const Moment m : moments) {
      const uint32_t i = m.operation;
      const Operation& op = findings_.op(i);
      findings_.Step(1 + accounts_.size(), i);
      if (op.function == kTransfer && op.outcome != Outcome::kFail) {
        const auto [from, to, amount] = PaymentOf(i);
        if (from == to) continue;
        Turnover& payer = m.is_return ? acknowledged_[from] : accounts_[from].called;
        Turnover& payee = m.is_return ? acknowledged_[to] : accounts_[to].called;
        payer.out = Sum(payer.out, amount);
        payee.in = Sum(payee.in, amount);
      } else if (op.function == kRead && op.outcome == Outcome::kOk && op.output != kNoValue) {
        if (m.is_return) Read(i, at_call_[op.process]);
        if (!m.is_return && i >= fresh_) at_call_[op.process] = acknowledged_;
      }
    }
  }

 private:
  const ValueTable& values() const { return findings_.values(); }

  uint32_t PlaceOf(ValueId name) {
    name = same_(name);
    return PlaceOf(values().IsInt(name) ? AccountName(true, values().AsInt(name))
                                        : AccountName(false, name));
  }
  uint32_t PlaceOf(AccountName name) {
    const auto [place, fresh] = places_.try_emplace(name, accounts_.size());
    if (fresh) {
      accounts_.push_back({place->first});
      acknowledged_.emplace_back();
    }
    return place->second;
  }

  Payment PaymentOf(uint32_t transfer) {
    ValueId from = kNoValue, to = kNoValue, amount = kNoValue;
    const auto parts = values().Elements(findings_.op(transfer).input);
    for (size_t at = 0; at + 1 < parts.size(); at += 2) {
      if (values().kind(parts[at]) != ValueKind::kString) continue;
      const std::string_view field = values().AsText(parts[at]);
      if (field == "from") from = parts[at + 1];
      if (field == "to") to = parts[at + 1];
      if (field == "amount") amount = parts[at + 1];
    }
    const bool whole = values().IsInt(amount) && values().AsInt(amount) != INT64_MIN;
    if (from == kNoValue || to == kNoValue || !whole) {
      throw std::invalid_argument("a transfer is {from, to, amount}, with a whole amount; " +
                                  findings_.Name(transfer) + " has " +
                                  findings_.Text(findings_.op(transfer).input));
    }
    if (values().AsInt(amount) < 0) std::swap(from, to);
    return {PlaceOf(from), PlaceOf(to), std::abs(values().AsInt(amount))};
  }

  void Read(uint32_t read, const std::vector<Turnover>& sure) {
    const ValueId sheet = findings_.op(read).output;
    const bool list = values().IsList(sheet);
    if (!list && values().kind(sheet) != ValueKind::kMap) return;
    const auto parts = values().Elements(sheet);
    bool reported = false;  // one transfer changes two accounts
    for (size_t at = list ? 0 : 1; at < parts.size(); at += list ? 1 : 2) {
      if (!values().IsInt(parts[at])) continue;
      const uint32_t place = list ? PlaceOf(AccountName(true, at)) : PlaceOf(parts[at - 1]);
      Bound(read, place, values().AsInt(parts[at]), place < sure.size() ? sure[place] : Turnover{},
            &reported);
    }
  }

  void Bound(uint32_t read, uint32_t place, int64_t shown, Turnover sure, bool* reported) {
    LedgerAccount& account = accounts_[place];
    const OpeningBound least = {Sum(shown, sure.out - account.called.in), shown, read};
    const OpeningBound most = {Sum(shown, account.called.out - sure.in), shown, read};
    const bool first = account.least.read == kNone;
    const bool low = !first && most.amount < account.least.amount;
    const bool high = !first && least.amount > account.most.amount;
    if ((low || high) && !std::exchange(*reported, true)) {
      const OpeningBound& earlier = low ? account.least : account.most;
      const int64_t limit =
          Sum(earlier.amount, low ? sure.in - account.called.out : account.called.in - sure.out);
      Report(read, place, shown, limit, earlier);
    }
    // After an anomaly the account begins anew, so that later reads do not repeat it.
    const bool anew = first || low || high;
    if (anew || least.amount >= account.least.amount) account.least = least;
    if (anew || most.amount <= account.most.amount) account.most = most;
  }

  /// The last transfers of the account that can lie between the two reads.
  std::vector<uint32_t> Between(uint32_t earlier, uint32_t read, uint32_t place) {
    std::vector<uint32_t> cited;
    for (auto i = static_cast<uint32_t>(findings_.history().operations().size());
         i-- > 0 && cited.size() < kMostTransfersCited;) {
      const Operation& op = findings_.op(i);
      if (op.function != kTransfer || op.outcome == Outcome::kFail) continue;
      if (op.key != findings_.op(read).key || op.call > findings_.op(read).ret) continue;
      if (op.ret < findings_.op(std::min(earlier, read)).call) continue;
      const Payment payment = PaymentOf(i);
      if (payment.from == place || payment.to == place) cited.push_back(i);
    }
    return cited;
  }

  void Report(uint32_t read, uint32_t place, int64_t shown, int64_t limit, OpeningBound earlier) {
    if (findings_.Full()) return findings_.CountMore("wrong-balance", 1);
    std::vector<uint32_t> cited = Between(earlier.read, read, place);
    const bool cut = cited.size() == kMostTransfersCited;
    cited.insert(cited.end(), {earlier.read, read});
    const KeyId key = findings_.op(read).key;
    const auto [is_number, id] = accounts_[place].name;
    const Json name = is_number ? Json(id) : values().ToShortJson(static_cast<ValueId>(id));
    findings_.Report("wrong-balance", key, cited, [&] {
      return Explained{
          Format("A read of the bank{}{} shows {} in account {}, but the transfers leave at {} {} "
                 "there.\n"
                 "{} showed {}, and {} showed {}. The transfers between them cannot explain that, "
                 "whichever of the concurrent or unanswered ones took effect.{}",
                 findings_.Of(key), OnNode(findings_.history(), read), shown, DumpJson(name),
                 shown < limit ? "least" : "most", limit, findings_.Name(earlier.read),
                 earlier.shown, findings_.Name(read), shown,
                 cut ? " Only the last of them are listed." : ""),
          {{"account", name}, {"balance", shown}, {"limit", limit}}};
    });
  }

  Findings& findings_;
  SameNumbers& same_;
  const uint32_t fresh_;
  boost::unordered_flat_map<AccountName, uint32_t> places_;  // in the next two
  std::vector<LedgerAccount> accounts_;
  std::vector<Turnover> acknowledged_;
  /// By process: acknowledged_ when its read was called.
  boost::unordered_flat_map<int32_t, std::vector<Turnover>> at_call_;
};

/// What became of the final reads that followed the run's wait for agreement. In a history without
/// that mark, they are those that were called kLongestLag after the first answered one.
struct LateReads {
  /// The first one, if they all agree. Otherwise the replicas may still be catching up.
  uint32_t settled = kNone;
  bool in_vain = false;  // There were some, and none was answered.
};

LateReads FindLateReads(const History& history) {
  const auto ops = history.operations();
  const Position final_phase = FinalPhase(history);
  const auto marks = history.course().Marks({kSettledMark});
  uint32_t early = kNone, first = kNone;
  bool asked = false, at_rest = true;
  for (uint32_t i = 0; i < ops.size(); ++i) {
    if (ops[i].call < final_phase) continue;
    const bool ok = ops[i].outcome == Outcome::kOk;
    if (ops[i].function != kRead) {
      at_rest = at_rest && !ok;
      continue;
    }
    if (early == kNone && ok) early = i;
    const bool late = marks.empty()
                          ? early != kNone && TimeBetween(history, early, i) >= kLongestLag
                          : ops[i].call > marks.back().get().position;
    if (!late) continue;
    asked = true;
    if (!ok) continue;
    if (first == kNone) first = i;
    at_rest = at_rest && ops[i].output == ops[first].output;
  }
  return {.settled = at_rest ? first : kNone, .in_vain = asked && first == kNone};
}

}  // namespace

Shown AccountForTransfers(Findings* findings) {
  const History& history = findings->history();
  uint64_t acknowledged = 0, unknown = 0;
  for (const Operation& op : history.operations()) {
    if (op.function == kTxn) return {};  // it does not say how much it moves
    acknowledged += op.function == kTransfer && op.outcome == Outcome::kOk;
    unknown += op.function == kTransfer && op.outcome == Outcome::kInfo;
  }
  const bool strict = ForbidsStaleReads(findings->options().consistency_models);
  const LateReads late =
      strict || findings->options().prefix ? LateReads() : FindLateReads(history);
  const uint32_t fresh = strict ? 0 : late.settled;
  SameNumbers same(history.values());
  const Moments moments(history);
  for (size_t i = 0; i < moments.keys(); ++i) Ledger(findings, &same, fresh).Run(moments.Of(i));
  if (fresh == kNone) {
    const std::string doubt = "no settled final reads show whether the transfers took effect";
    return {doubt, late.in_vain ? doubt : ""};
  }
  return {Format("{} balances follow from {}{}", strict ? "the" : "the final",
                 NumberOf("acknowledged transfer", acknowledged),
                 unknown == 0 ? "" : Format(", give or take {} unanswered", unknown)),
          ""};
}

}  // namespace cleave
