// See register_shrink.h.
#include "checkers/register/register_shrink.h"

#include <algorithm>

#include "checkers/fewest_that.h"

namespace cleave {
namespace {

using Kind = RegisterOp::Kind;
using Ops = std::vector<RegisterOp>;

constexpr size_t kFewEnough = 400;       // longer evidence is not minimised
constexpr size_t kFewForOneValue = 100;  // longer evidence is first tried with one value alone
constexpr size_t kMostTrials = 3000;
constexpr int kMostRounds = 20;  // how often a window is widened; each round is linear

bool Observes(const RegisterOp& op) { return op.demands() && !op.changes(); }

/// The history up to position `end`. Changes that return later are open; later calls are left out.
Ops Prefix(const std::vector<RegisterOp>& ops, Position end) {
  Ops prefix;
  for (RegisterOp op : ops) {
    if (op.call > end) break;
    if (op.ret > end) {
      if (!op.changes()) continue;
      op.ret = kNever;
    }
    prefix.push_back(op);
  }
  return prefix;
}

/// Whether ops[w] is the only one of `ops` that can have made a value which another one asks for.
/// Evidence without it would be right, but the value would seem to come from nowhere.
bool OnlySource(const Ops& ops, size_t w) {
  if (ops[w].b == RegisterKey::kInitial) return false;
  for (size_t i = 0; i < ops.size(); ++i) {
    const RegisterOp& c = ops[i];
    const bool asks = c.demands() && c.kind != Kind::kDiffer && c.a == ops[w].b;
    if (i == w || !asks || c.ret < ops[w].call) continue;
    bool other = false;
    for (size_t m = 0; m < ops.size() && !other; ++m) {
      other = m != w && m != i && ops[m].changes() && ops[m].b == c.a && ops[m].call < c.ret;
    }
    if (!other) return true;
  }
  return false;
}

}  // namespace

std::vector<RegisterOp> WindowSince(const std::vector<RegisterOp>& ops, Position since) {
  for (int round = 0; round < kMostRounds; ++round) {
    int64_t overwritten = -1;  // changes that returned before this position are never seen again
    for (const RegisterOp& op : ops) {
      if (op.changes() && op.ret < since) overwritten = std::max(overwritten, int64_t{op.call});
    }
    Ops kept;
    Position earliest = since;
    for (const RegisterOp& op : ops) {
      if (Observes(op) ? op.call < since : int64_t{op.ret} < overwritten) continue;
      kept.push_back(op);
      // A remaining cas looks at the register too, except a crashed one: it need not have happened.
      if (op.kind == Kind::kCas && !op.crashed()) earliest = std::min(earliest, op.call);
    }
    if (earliest == since) return kept;
    since = earliest;
  }
  return ops;
}

std::vector<RegisterOp> AboutValue(const std::vector<RegisterOp>& ops, uint32_t value) {
  std::vector<size_t> others;  // completed writes of other values, by return
  std::vector<bool> kept(ops.size(), false);
  for (size_t i = 0; i < ops.size(); ++i) {
    const RegisterOp& op = ops[i];
    const bool makes = op.changes() && op.b == value;
    if (makes && op.kind == Kind::kCas) return ops;  // it depends on the other values
    kept[i] = makes || (op.demands() && op.kind != Kind::kDiffer && op.a == value && !op.crashed());
    if (!makes && op.kind == Kind::kWrite && !op.crashed()) others.push_back(i);
  }
  std::ranges::sort(others, {}, [&](size_t i) { return ops[i].ret; });
  size_t returned = 0, latest = 0;
  for (size_t i = 0; i < ops.size(); ++i) {
    if (!kept[i] || !ops[i].demands()) continue;
    for (; returned < others.size() && ops[others[returned]].ret < ops[i].call; ++returned) {
      latest = std::max(latest, others[returned]);
    }
    if (returned > 0) kept[latest] = true;
  }
  Ops about;
  for (size_t i = 0; i < ops.size(); ++i) {
    if (kept[i]) about.push_back(ops[i]);
  }
  return about;
}

bool Unseen(const std::vector<RegisterOp>& ops, size_t w) {
  const RegisterOp& change = ops[w];
  for (size_t i = 0; i < ops.size(); ++i) {
    const RegisterOp& c = ops[i];
    if (i == w || !c.demands()) continue;
    const bool same = c.a == change.b;
    if (c.kind == Kind::kDiffer ? same : !same) continue;
    if (c.ret < change.call) continue;
    bool overwritten = false;
    for (size_t z = 0; z < ops.size() && !overwritten; ++z) {
      overwritten = z != w && ops[z].changes() && change.ret < ops[z].call && ops[z].ret < c.call;
    }
    if (!overwritten) return false;
  }
  return true;
}

namespace {

class Shrinker {
 public:
  Shrinker(const RegisterKey& key, const FrontierBounds& bounds, RegisterEvidence evidence)
      : values_(key.values.size()), bounds_(bounds), evidence_(std::move(evidence)) {}

  /// Whether `ops` are impossible by themselves. If so, they become the evidence.
  bool Try(Ops ops) {
    ++trials_;
    FrontierResult result = CheckFrontier(ops, values_, bounds_);
    if (result.decision != FrontierResult::Decision::kViolation) return false;
    evidence_.ops = std::move(ops);
    evidence_.result = std::move(result);
    return true;
  }

  /// The window from `since`, with the latest source of each value that is asked for in the window
  /// but made only before it. A source that is a cas asks for a value itself, so the window then
  /// begins with that cas.
  Ops LegibleWindow(const Ops& prefix, Position since) const {
    for (int round = 0; round < kMostRounds; ++round) {
      const Position before = since;
      Ops window = WithSources(prefix, WindowSince(prefix, since), &since);
      if (since == before) return window;
    }
    return prefix;
  }

  Ops WithSources(const Ops& prefix, Ops window, Position* since) const {
    struct Makers {
      const RegisterOp *first = nullptr, *second = nullptr;
    };
    std::vector<Makers> makers(values_);
    for (const RegisterOp& op : window) {
      if (!op.changes()) continue;
      Makers& m = makers[op.b];
      (m.first == nullptr ? m.first : m.second) = &op;
    }
    std::vector<Position> wanted(values_, 0);  // by value: its source must be called before this
    for (const RegisterOp& c : window) {
      if (!c.demands() || c.kind == Kind::kDiffer || c.a == RegisterKey::kInitial) continue;
      const Makers& m = makers[c.a];
      const RegisterOp* source = m.first == &c ? m.second : m.first;
      if (source == nullptr || source->call > c.ret) wanted[c.a] = std::max(wanted[c.a], c.ret);
    }
    for (size_t i = prefix.size(); i-- > 0;) {
      if (!prefix[i].changes() || prefix[i].call >= wanted[prefix[i].b]) continue;
      wanted[prefix[i].b] = 0;
      if (prefix[i].kind == Kind::kCas) *since = std::min(*since, prefix[i].call);
      window.push_back(prefix[i]);
    }
    const auto call_order = [](const RegisterOp& x, const RegisterOp& y) {
      return x.call < y.call;
    };
    std::sort(window.begin(), window.end(), call_order);
    const auto same = [](const RegisterOp& x, const RegisterOp& y) { return x.call == y.call; };
    window.erase(std::unique(window.begin(), window.end(), same), window.end());
    return window;
  }

  /// Tries suffixes with 4, 16, 64, … operations that ask for a value. Keeps the first one that is
  /// impossible by itself.
  void ShortenFront(const Ops& prefix) {
    std::vector<Position> calls;
    for (const RegisterOp& op : prefix) {
      if (op.demands() && !op.crashed()) calls.push_back(op.call);
    }
    for (size_t last = 4; last < calls.size(); last *= 4) {
      Ops window = LegibleWindow(prefix, calls[calls.size() - last]);
      if (window.size() < prefix.size() && Try(std::move(window))) return;
    }
  }

  void Minimise() {
    if (evidence_.ops.size() > kFewEnough) return;
    const auto without = [&](size_t begin, size_t end) {
      if (trials_ > kMostTrials) return evidence_.ops.size();
      Ops fewer = Without(begin, end);
      if (fewer.size() < evidence_.ops.size()) Try(std::move(fewer));
      return evidence_.ops.size();
    };
    LeaveOutParts(evidence_.ops.size(), without, bounds_.budget);
  }

  RegisterEvidence Take() { return std::move(evidence_); }

 private:
  /// The evidence without [begin, end), as far as that is allowed. Observations go first, because
  /// changes become unseen without them.
  Ops Without(size_t begin, size_t end) const {
    const Position first = evidence_.ops[begin].call, last = evidence_.ops[end - 1].call;
    const auto meant = [&](const RegisterOp& op) { return op.call >= first && op.call <= last; };
    Ops ops;
    for (const RegisterOp& op : evidence_.ops) {
      if (!Observes(op) || !meant(op)) ops.push_back(op);
    }
    for (size_t i = ops.size(); i-- > 0;) {
      if (ops[i].changes() && meant(ops[i]) && !OnlySource(ops, i) && Unseen(ops, i)) {
        ops.erase(ops.begin() + static_cast<std::ptrdiff_t>(i));
      }
    }
    return ops;
  }

  const size_t values_;
  const FrontierBounds& bounds_;
  RegisterEvidence evidence_;
  size_t trials_ = 0;
};

}  // namespace

RegisterEvidence ShrinkViolation(const RegisterKey& key, const FrontierResult& violation,
                                 const FrontierBounds& bounds) {
  Ops prefix = Prefix(key.ops, key.ops[violation.failed].ret);
  RegisterEvidence evidence{prefix, violation};
  const auto failed = std::find_if(prefix.begin(), prefix.end(), [&](const RegisterOp& op) {
    return op.operation == key.ops[violation.failed].operation;
  });
  evidence.result.failed = static_cast<uint32_t>(failed - prefix.begin());
  Shrinker shrinker(key, bounds, std::move(evidence));
  if (prefix.size() > kFewForOneValue) {
    Ops about = AboutValue(prefix, key.ops[violation.failed].a);
    if (about.size() < prefix.size() && shrinker.Try(about)) prefix = std::move(about);
  }
  shrinker.ShortenFront(prefix);
  shrinker.Minimise();
  return shrinker.Take();
}

}  // namespace cleave
