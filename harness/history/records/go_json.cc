// See go_json.h.
#include "harness/history/records/go_json.h"

#include <algorithm>
#include <bit>
#include <charconv>
#include <cstring>

namespace cleave {
namespace {

/// The first byte that is a quote, a backslash, a control character or no ASCII. It looks at eight
/// bytes at once, which the padding of a TextSource allows.
const char* EndOfPlainGoText(const char* at) {
  constexpr uint64_t kOnes = 0x0101010101010101;
  for (;; at += 8) {
    uint64_t word;
    std::memcpy(&word, at, 8);
    const uint64_t ends = (((word ^ kOnes * '"') - kOnes) | ((word ^ kOnes * '\\') - kOnes) |
                           (word - kOnes * ' ') | word) &
                          kOnes * 0x80;
    if (ends != 0) return at + std::countr_zero(ends) / 8;
  }
}

}  // namespace

GoJsonReader::GoJsonReader(TextSource* source, size_t lines,
                           std::initializer_list<std::string_view> kept, std::string_view repeated,
                           EventCollector* collector)
    : source_(*source),
      collector_(*collector),
      values_(collector->values()),
      line_(lines + 1),
      true_(values_.Bool(true)),
      false_(values_.Bool(false)),
      zero_(values_.Int(0)),
      no_text_(values_.String("")),
      no_list_(values_.List({})),
      no_map_(values_.Map({})),
      repeated_(values_.String(repeated)) {
  for (const std::string_view name : kept) kept_.push_back(values_.String(name));
  source_.Load();
  at_ = source_.pending().data();
  end_ = at_ + source_.pending().size();
}

bool GoJsonReader::Load() {
  source_.Consume(static_cast<size_t>(at_ - source_.pending().data()));
  const bool more = source_.Load();
  at_ = source_.pending().data();
  end_ = at_ + source_.pending().size();
  return more;
}

void GoJsonReader::Malformed() {
  collector_.Abort(
      line_, at_ == end_ ? "the file is truncated: its last record never ends" : "malformed JSON");
}

char GoJsonReader::SkipSpace() {
  for (; at_ != end_ || Load(); ++at_) {
    if (*at_ != ' ' && *at_ != '\n' && *at_ != '\r' && *at_ != '\t') break;
    line_ += *at_ == '\n';
  }
  return *at_;
}

bool GoJsonReader::NextRecord() {
  if (std::exchange(first_, false)) {
    in_array_ = Peek() == '[';
    if (in_array_) ++at_;
  } else if (Peek() == ',') {
    ++at_;
  }
  if (Peek() == '{') return true;
  if (in_array_) Expect(']');
  if (SkipSpace() != 0 || at_ != end_) Malformed();
  return false;
}

std::string_view GoJsonReader::Word() {
  for (size_t size = 0;; ++size) {
    if (at_ + size == end_ && !Load()) return {at_, size};
    const char c = at_[size];
    if (c <= ' ' || c == ',' || c == '}' || c == ']') return {at_, size};
  }
}

std::optional<int64_t> GoJsonReader::Integer() {
  Peek();
  if (end_ - at_ < 24) Word();  // which loads all of it
  int64_t number = 0;
  const auto [end, error] = std::from_chars(at_, end_, number);
  if (error != std::errc() || *end == '.' || *end == 'e' || *end == 'E') return std::nullopt;
  at_ = end;
  return number;
}

ValueId GoJsonReader::Parsed(size_t size) {
  const Json json = TryParseJson(std::string_view(at_, size));
  if (json.is_discarded()) Malformed();
  at_ += size;
  return values_.FromJson(json);
}

/// Most strings are a few names of fields. The value table is only quick for short ones.
inline ValueId GoJsonReader::Interned(std::string_view text) {
  const size_t size = text.size();
  if (size < 8 || size > 24) return values_.String(text);
  const auto word = [&](size_t at) {
    uint64_t bytes;
    std::memcpy(&bytes, text.data() + at, 8);
    return bytes;
  };
  const uint64_t first = word(0), middle = word(size / 2 - 4), last = word(size - 8);
  Recent& recent = recent_[(first + 3 * last) * 0x9e3779b97f4a7c15 >> 56];
  const auto& [own_size, own_first, own_middle, own_last] = recent.text;
  if (own_size != size || own_first != first || own_middle != middle || own_last != last) {
    recent = {{size, first, middle, last}, values_.String(text)};
  }
  return recent.id;
}

ValueId GoJsonReader::String() {
  if (Peek() != '"') Malformed();
  const char* const plain = EndOfPlainGoText(at_ + 1);
  if (*plain == '"') {
    const char* const first = std::exchange(at_, plain + 1) + 1;
    return Interned({first, plain});
  }
  bool escaped = false;
  for (size_t size = 1;; ++size) {
    if (at_ + size == end_ && !Load()) {
      at_ = end_;
      Malformed();
    }
    if (at_[size] == '\n') Malformed();
    if (at_[size] == '"' && !escaped) return Parsed(size + 1);
    escaped = !escaped && at_[size] == '\\';
  }
}

ValueId GoJsonReader::Value(int depth, bool loose) {
  constexpr int kDeepest = 512;
  const char first = Peek();
  if (first == '"') return String();
  if (first != '{' && first != '[') {
    if (first <= '9') {
      if (const std::optional<int64_t> number = Integer()) return values_.Int(*number);
    }
    const std::string_view word = Word();
    if (word != "null" && word != "true" && word != "false") return Parsed(word.size());
    at_ += word.size();
    return first == 'n' ? kNull : first == 't' ? true_ : false_;
  }
  if (depth == kDeepest) collector_.Abort(line_, "a value is nested deeper than 512 levels");
  const size_t base = parts_.size();
  if (first == '[') {
    Array([&] { parts_.push_back(Value(depth + 1, loose)); });
  } else {
    Object([&](ValueId name) {
      const ValueId value = Value(depth + 1, loose && name != repeated_);
      if (IsEmpty(value) && (value == kNull || !std::ranges::contains(kept_, name))) return;
      parts_.push_back(name);
      parts_.push_back(value);
    });
  }
  if (parts_.size() == base) return first == '[' ? no_list_ : no_map_;
  const std::span<const ValueId> parts = std::span(parts_).subspan(base);
  const ValueId value = first == '[' ? values_.LooseList(parts)
                        : loose      ? values_.LooseMap(parts)
                                     : values_.Map(parts);
  parts_.resize(base);
  return value;
}

}  // namespace cleave
