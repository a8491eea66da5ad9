// See string_key.h.
#include "checkers/strings/string_key.h"

#include <algorithm>
#include <tuple>

namespace cleave {
namespace {

/// Finds the writes that a get can show. The gets must come in call order.
class LiveWrites {
 public:
  explicit LiveWrites(const StringKey& key)
      : ops_(key.ops()), first_(key.pieces(), kNone), next_(ops_.size(), kNone) {
    for (auto i = static_cast<uint32_t>(ops_.size()); i-- > 0;) {
      if (ops_[i].piece != kNone) next_[i] = std::exchange(first_[ops_[i].piece], i);
    }
  }

  bool Any(uint32_t piece, const StringOp& get) { return Follow(&first_[piece], get) != kNone; }
  /// Returns kNone unless there is exactly one.
  uint32_t Only(uint32_t piece, const StringOp& get) {
    const uint32_t write = Follow(&first_[piece], get);
    return write != kNone && Follow(&next_[write], get) == kNone ? write : kNone;
  }

 private:
  uint32_t Follow(uint32_t* link, const StringOp& get) {
    while (*link != kNone && ops_[*link].ret < get.since) *link = next_[*link];
    return *link != kNone && ops_[*link].call < get.ret ? *link : kNone;
  }

  const std::vector<StringOp>& ops_;
  std::vector<uint32_t> first_, next_;
};

}  // namespace

std::vector<StringOp> StringOps(const ValueTable& values, std::string_view initial,
                                std::span<const ModelOp> ops) {
  using Kind = StringOp::Kind;
  std::vector<StringOp> all = {{Kind::kPut, initial, 0, 1, kNone}};
  all.reserve(ops.size() + 1);
  for (uint32_t i = 0; i < ops.size(); ++i) {
    const ModelOp& op = ops[i];
    const bool puts = op.function == kPut || op.function == kDelete;
    Kind kind = puts ? Kind::kPut : op.function == kAppend ? Kind::kAppend : Kind::kGet;
    const ValueId value = kind == Kind::kGet ? op.output : op.input;
    const bool has_text =
        op.function != kDelete && value != kNoValue && values.kind(value) == ValueKind::kString;
    const std::string_view text = has_text ? values.AsText(value) : std::string_view();
    if (kind == Kind::kGet && (value == kNoValue || op.crashed())) kind = Kind::kIdle;
    if (kind == Kind::kAppend && text.empty()) kind = Kind::kIdle;
    all.push_back({kind, text, op.call + 2, op.crashed() ? kNever : op.ret + 2, i});
  }
  return all;
}

StringKey::StringKey(std::vector<StringOp> ops) : ops_(std::move(ops)) {
  AddPieces(StringOp::Kind::kPut);
  puts_ = pieces();
  AddPieces(StringOp::Kind::kAppend);

  std::vector<std::pair<Position, Position>> puts;
  for (const StringOp& op : ops_) {
    if (op.kind == StringOp::Kind::kPut) puts.emplace_back(op.ret, op.call);
  }
  std::sort(puts.begin(), puts.end());
  Position since = 0;
  auto put = puts.begin();
  for (StringOp& op : ops_) {
    for (; put != puts.end() && put->first < op.call; ++put) since = std::max(since, put->second);
    op.since = since;
  }
}

void StringKey::AddPieces(StringOp::Kind kind) {
  std::vector<StringOp*> writes;
  for (StringOp& op : ops_) {
    if (op.kind == kind) writes.push_back(&op);
  }
  std::stable_sort(writes.begin(), writes.end(),
                   [](const StringOp* a, const StringOp* b) { return a->text < b->text; });
  uint32_t last = kNone;
  for (StringOp* write : writes) {
    if (last == kNone || pieces_[last].text != write->text) {
      pieces_.push_back({write->text, PrefixOf(write->text, last)});
      last = pieces() - 1;
    }
    write->piece = last;
  }
}

uint32_t StringKey::PrefixOf(std::string_view text, uint32_t piece) const {
  while (piece != kNone && !text.starts_with(pieces_[piece].text)) piece = Shorter(piece);
  return piece;
}

uint32_t StringKey::Longest(std::string_view text, size_t place) const {
  const Piece* begin = pieces_.data() + (place == 0 ? 0 : puts_);
  const Piece* end = pieces_.data() + (place == 0 ? puts_ : pieces());
  if (place > 0) text.remove_prefix(place - 1);
  // Each prefix of the text is also a prefix of the last piece that does not sort after the text.
  const Piece* after =
      std::partition_point(begin, end, [&](const Piece& piece) { return piece.text <= text; });
  return after == begin ? kNone : PrefixOf(text, static_cast<uint32_t>(after - pieces_.data() - 1));
}

ShownWrites::ShownWrites(const StringKey& key)
    : shown(key.ops().size()), previous(shown.size(), kNone), next(previous) {
  const std::vector<StringOp>& ops = key.ops();
  // Without puts the strings are long, and all of them show the initial value.
  const bool only_grows = std::ranges::count(ops, StringOp::Kind::kPut, &StringOp::kind) == 1;
  LiveWrites live(key);
  std::vector<StringKey::Part> parts;
  std::vector<std::tuple<uint32_t, size_t, uint32_t>> chains;  // write, length, get
  for (uint32_t i = 0; i < ops.size(); ++i) {
    const StringOp& get = ops[i];
    if (get.kind != StringOp::Kind::kGet) continue;
    const auto usable = [&](uint32_t piece) { return live.Any(piece, get); };
    if (!only_grows && !key.Split(get.text, usable, &parts)) {
      impossible = i;
      return;
    }
    uint32_t first = only_grows ? 0 : kNone;
    for (size_t p = 0, covered = 0; p < parts.size(); ++p) {
      const bool in_every_split =
          covered <= parts[p].from && (p + 1 == parts.size() || parts[p + 1].from > parts[p].from);
      covered = std::max(covered, parts[p].to);
      const uint32_t write = in_every_split ? live.Only(parts[p].piece, get) : kNone;
      if (write == kNone) continue;
      shown[write] = true;
      if (first == kNone) first = write;
    }
    if (first != kNone) chains.emplace_back(first, get.text.size(), i);
  }
  std::sort(chains.begin(), chains.end());
  for (size_t i = 1; i < chains.size(); ++i) {
    if (std::get<0>(chains[i - 1]) != std::get<0>(chains[i])) continue;
    const uint32_t before = std::get<2>(chains[i - 1]), after = std::get<2>(chains[i]);
    next[before] = after;
    previous[after] = before;
  }
}

}  // namespace cleave
