// See string_check.h.
#include "checkers/strings/string_check.h"

#include <algorithm>

#include "checkers/fewest_that.h"
#include "checkers/object/object_words.h"
#include "checkers/strings/string_search.h"
#include "harness/base/format.h"

namespace cleave {
namespace {

/// These are dead ends. The search has this many before it first looks for a short proof.
constexpr uint64_t kFirstPatience = 1'000;
/// Shrinking only helps the reader, so an attempt gives up early.
constexpr uint64_t kPatienceToShrink = 20'000;

std::string_view InitialText(const Model& model, const ValueTable& values) {
  const ModelState pieces = model.Initial();
  return pieces.empty() ? std::string_view() : values.AsText(pieces[0]);
}

}  // namespace

StringCheck::StringCheck(const Model& model, const ObjectHistory& object)
    : object_(object),
      key_(StringOps(object.values(), InitialText(model, object.values()), object.ops)) {
  for (uint32_t i = 0; i < key_.ops().size(); ++i) {
    if (key_.ops()[i].kind == StringOp::Kind::kGet) gets_.push_back(i);
  }
}

SearchResult StringCheck::Decide(const SearchBounds& bounds) {
  using Decision = SearchResult::Decision;
  StringSearch search(key_);
  SearchResult result;
  result.engine = "strings";
  SearchBounds turn = bounds;
  turn.steps = std::min(bounds.steps, kFirstPatience);
  for (size_t gets = 32; result.decision == Decision::kStopped; gets *= 2, turn.steps *= 4) {
    result.decision = search.Run(turn);
    stuck_ = search.stuck().ret;
    if (result.decision == Decision::kStopped && RefuteNearby(gets, turn)) {
      result.decision = Decision::kViolation;
    }
  }
  result.most_configurations = search.configurations();
  if (result.decision == Decision::kLinearizable) {
    result.order = search.Order();
  } else if (search.stuck().source != kNone) {
    const ModelOp& stuck = object_.ops[search.stuck().source];
    result.hardest_from = stuck.call;
    result.hardest_to = stuck.ret;
    for (const ModelOp& op : object_.ops) {
      result.hardest_open += op.call < stuck.ret && op.ret >= stuck.ret;
    }
  }
  return result;
}

/// Returns at least the writes that real time allows the gets to show, without the initial value.
StringCheck::Indices StringCheck::WritesNear(const Indices& gets) const {
  const std::vector<StringOp>& ops = key_.ops();
  Position since = kNever, until = 0;
  for (const uint32_t get : gets) {
    since = std::min(since, ops[get].since);
    until = std::max(until, ops[get].ret);
  }
  Indices writes;
  for (uint32_t i = 1; i < ops.size() && ops[i].call < until; ++i) {
    if (ops[i].piece != kNone && ops[i].ret >= since) writes.push_back(i);
  }
  return writes;
}

bool StringCheck::Impossible(Indices some, const Indices& more, const SearchBounds& bounds) const {
  some.append_range(more);
  std::sort(some.begin(), some.end());
  std::vector<StringOp> ops = {key_.ops()[0]};
  for (const uint32_t i : some) ops.push_back(key_.ops()[i]);
  SearchBounds attempt = bounds;
  attempt.steps += ops.size();  // even a search without choices goes all the way back
  const StringKey part(std::move(ops));
  return StringSearch(part).Run(attempt) == SearchResult::Decision::kViolation;
}

bool StringCheck::RefuteNearby(size_t most_gets, const SearchBounds& bounds) {
  const auto distance = [&](uint32_t i) {
    const StringOp& get = key_.ops()[i];
    const Position gap = get.ret < stuck_ ? stuck_ - get.ret : std::max(get.call, stuck_) - stuck_;
    return std::pair(gap, get.ret);
  };
  std::stable_sort(gets_.begin(), gets_.end(),
                   [&](uint32_t a, uint32_t b) { return distance(a) < distance(b); });
  for (size_t count = 1; count <= most_gets && count < gets_.size(); count *= 2) {
    if (bounds.budget.Over(key_.ops().size())) break;
    Indices gets(gets_.begin(), gets_.begin() + static_cast<ptrdiff_t>(count));
    if (!Impossible(WritesNear(gets), gets, bounds)) continue;
    gets_ = std::move(gets);
    return true;
  }
  return false;
}

FastResult StringCheck::Explain(const SearchBounds& bounds) {
  const std::vector<StringOp>& ops = key_.ops();
  SearchBounds attempt = bounds;
  attempt.steps = kPatienceToShrink;
  RefuteNearby(gets_.size(), attempt);
  std::sort(gets_.begin(), gets_.end());
  gets_ =
      FewestThat([&](const Indices& gets) { return Impossible(WritesNear(gets), gets, attempt); },
                 gets_, bounds.budget);

  std::vector<bool> fits(key_.pieces());
  std::vector<StringKey::Part> parts;
  for (const uint32_t get : gets_) {
    key_.Split(
        ops[get].text, [](uint32_t) { return true; }, &parts);
    for (const StringKey::Part& part : parts) fits[part.piece] = true;
  }
  Indices sources, missed;
  for (const uint32_t i : WritesNear(gets_)) (fits[ops[i].piece] ? sources : missed).push_back(i);
  // A value that was overwritten, or written too late, must not look as if nobody wrote it.
  for (const uint32_t i : sources) fits[ops[i].piece] = false;
  const auto cite = [&](uint32_t i) {
    if (ops[i].piece == kNone || !fits[ops[i].piece]) return;
    fits[ops[i].piece] = false;
    if (i > 0) sources.push_back(i);
  };
  for (uint32_t i = gets_[0]; i-- > 0;) cite(i);
  for (uint32_t i = gets_[0]; i < ops.size(); ++i) cite(i);
  std::sort(sources.begin(), sources.end());

  Indices cited = sources;
  cited.append_range(gets_);
  missed = FewestThat([&](const Indices& writes) { return Impossible(cited, writes, attempt); },
                      missed, bounds.budget);
  cited.append_range(missed);
  for (uint32_t& i : cited) i = ops[i].source;
  return FastViolation("non-linearizable", Words(sources, missed), std::move(cited));
}

std::string StringCheck::Words(const Indices& sources, const Indices& missed) const {
  const ObjectWords words(object_);
  const auto list = [&](const Indices& indices) {
    constexpr size_t kMostListed = 16;
    const size_t skipped = indices.size() - std::min(indices.size(), kMostListed);
    std::string text = skipped > 0 ? "…" : "";
    for (const uint32_t i : std::span(indices).subspan(skipped)) {
      const StringOp& listed = key_.ops()[i];
      const ModelOp& op = object_.ops[listed.source];
      text += (text.empty() ? "" : "; ") + words.Who(listed.source) +
              (listed.kind == StringOp::Kind::kGet ? Format(" returned {}", words.Value(op.output))
                                                   : "") +
              AtEvents(op.call, op.ret);
    }
    return text + ".";
  };
  const size_t count = gets_.size() + sources.size() + missed.size();
  std::string text = count == 1
                         ? Format("A get{} returned a string that nobody wrote.", words.OfKey())
                         : Format("No order of these {} operations{} explains what they returned.",
                                  count, words.OfKey());
  text += "\n" + Capital(list(gets_));
  if (!missed.empty()) text += Format(" That misses {}", list(missed));
  if (!sources.empty()) text += Format(" These writes fit the text: {}", list(sources));
  return text;
}

}  // namespace cleave
