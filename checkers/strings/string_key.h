// The operations on one key of `kv-append`, and the ways to split a string into written values.
#pragma once

#include <span>
#include <string_view>
#include <vector>

#include "checkers/no_index.h"
#include "checkers/object/model.h"

namespace cleave {

struct StringOp {
  /// A delete is a put of "". An append of "" and a get without a result are idle.
  enum class Kind : uint8_t { kPut, kAppend, kGet, kIdle };

  Kind kind;
  std::string_view text;
  Position call, ret;
  uint32_t source;  // the index of the ModelOp; kNone for the initial value
  /// Writes of the same kind and text are the same piece.
  uint32_t piece = kNone;
  /// A get cannot show a write that returned before this position, because a put lies between them.
  Position since = 0;
};

/// The first of the result is a put of the initial value. The others move back to make room for it.
std::vector<StringOp> StringOps(const ValueTable& values, std::string_view initial,
                                std::span<const ModelOp> ops);

/// A place in a string is 0 before its put, and 1 + the number of bytes after that.
class StringKey {
 public:
  struct Part {
    uint32_t piece;
    size_t from, to;  // places
  };

  /// `ops` are in call order. Fills in their `piece` and `since`, in O(n log n).
  explicit StringKey(std::vector<StringOp> ops);

  const std::vector<StringOp>& ops() const { return ops_; }
  uint32_t pieces() const { return static_cast<uint32_t>(pieces_.size()); }

  /// The longest piece that fits the text at this place, or kNone. Shorter() leads to the others.
  uint32_t Longest(std::string_view text, size_t place) const;
  uint32_t Shorter(uint32_t piece) const { return pieces_[piece].shorter; }
  size_t After(uint32_t piece, size_t place) const {
    return std::max<size_t>(place, 1) + pieces_[piece].text.size();
  }

  /// Finds the parts of all splits of the text into pieces for which `usable` is true, ordered by
  /// `from`. If there is no split, it returns false with the parts of all attempts.
  template <class Usable>
  bool Split(std::string_view text, const Usable& usable, std::vector<Part>* parts) const {
    enum Mark : uint8_t { kUnreached, kReached, kLeadsToEnd };
    std::vector<Mark> marks(text.size() + 2, kUnreached);
    marks[0] = kReached;
    parts->clear();
    for (size_t place = 0; place <= text.size(); ++place) {
      if (marks[place] == kUnreached) continue;
      for (uint32_t piece = Longest(text, place); piece != kNone; piece = Shorter(piece)) {
        if (!usable(piece)) continue;
        parts->push_back({piece, place, After(piece, place)});
        marks[parts->back().to] = kReached;
      }
    }
    if (marks.back() == kUnreached) return false;
    marks.back() = kLeadsToEnd;
    for (auto part = parts->rbegin(); part != parts->rend(); ++part) {
      if (marks[part->to] == kLeadsToEnd) marks[part->from] = kLeadsToEnd;
    }
    std::erase_if(*parts, [&](const Part& part) { return marks[part.to] != kLeadsToEnd; });
    return true;
  }

 private:
  struct Piece {
    std::string_view text;
    uint32_t shorter;  // the longest other piece of its kind that it begins with
  };

  void AddPieces(StringOp::Kind kind);
  uint32_t PrefixOf(std::string_view text, uint32_t piece) const;

  std::vector<StringOp> ops_;
  std::vector<Piece> pieces_;  // the puts and then the appends, each sorted by text
  uint32_t puts_ = 0;
};

/// Facts that hold in every linearization, because only one write can explain a part of a string.
struct ShownWrites {
  explicit ShownWrites(const StringKey& key);

  std::vector<bool> shown;  // by operation: a get certainly shows this write
  /// Gets that show the same write form a chain, from the shortest string to the longest. No put
  /// comes between them. These are the neighbours of each get, or kNone.
  std::vector<uint32_t> previous, next;
  uint32_t impossible = kNone;  // a get whose string has no split; the rest is then incomplete
};

}  // namespace cleave
