// See large_values.h.
#include "harness/run/clients/large_values.h"

#include <algorithm>
#include <charconv>

#include "harness/base/format.h"
#include "harness/base/random.h"
#include "harness/base/text.h"
#include "harness/history/torn_value.h"
#include "harness/run/client.h"

namespace cleave {
namespace {

constexpr size_t kValueBlock = 64;

std::string ValueBlock(uint64_t key_seed, int64_t number, size_t at, size_t size) {
  constexpr const char* kDigits = "abcdefghijklmnopqrstuvwxyz234567";
  Random random(Random(key_seed + static_cast<uint64_t>(number)).Next() + at);
  const size_t length = std::min(kValueBlock, size - at);
  std::string block = Format("v{}.", number);
  while (block.size() < length) {
    uint64_t bits = random.Next();
    for (int i = 0; i < 12; ++i, bits >>= 5) block += kDigits[bits % 32];
  }
  block.resize(length);
  return block;
}

uint64_t SeedOfValueKey(const Json& key) { return Random::For(0, DumpJson(key)).Next(); }

/// The number that the block at this place names; `otherwise` if it is too short to name one.
int64_t NumberInBlock(const std::string& text, size_t at, int64_t otherwise) {
  int64_t number = otherwise;
  const char* const end = text.data() + std::min(text.size(), at + kValueBlock);
  if (text[at] != 'v') return otherwise;
  const char* const next = std::from_chars(text.data() + at + 1, end, number).ptr;
  return next != end && *next == '.' ? number : otherwise;
}

/// "bytes 0-4095 are of value 7, bytes 4096-8191 are of value 9"
std::string PartsOfTornValue(const Json& key, const std::string& text, size_t size) {
  constexpr size_t kMostParts = 4;
  const uint64_t seed = SeedOfValueKey(key);
  std::vector<std::pair<size_t, std::string>> parts;  // where each begins
  int64_t number = 0;
  for (size_t at = 0; at < std::min(text.size(), size); at += kValueBlock) {
    number = NumberInBlock(text, at, number);
    const std::string whole = ValueBlock(seed, number, at, size);
    const std::string what = whole.starts_with(text.substr(at, whole.size()))
                                 ? Format("of value {}", number)
                                 : "of no value that belongs there";
    if (parts.empty() || parts.back().second != what) parts.emplace_back(at, what);
  }
  std::string words =
      text.size() == size ? "" : Format("it has {} bytes instead of {}", text.size(), size);
  for (size_t i = 0; i < std::min(parts.size(), kMostParts); ++i) {
    const size_t end = i + 1 < parts.size() ? parts[i + 1].first : std::min(text.size(), size);
    words += Format("{} {}-{} are {}", words.empty() ? "bytes" : ", bytes", parts[i].first, end - 1,
                    parts[i].second);
  }
  return parts.size() > kMostParts ? Format("{}, and so on", words) : words;
}

void EnlargeNumbers(const Json& key, size_t size, Json* json) {
  if (json->is_number_integer()) *json = LargeValue(key, json->get<int64_t>(), size);
  if (!json->is_array()) return;
  for (Json& part : *json) EnlargeNumbers(key, size, &part);
}

void ShrinkTexts(const Json& key, size_t size, Json* json) {
  if (json->is_number()) {
    throw EnvironmentError(
        Format("--value-size writes texts, and a client has read the number {}: let it store and "
               "return values unchanged",
               DumpJson(*json)));
  }
  if (json->is_string()) {
    *json = NumberOfLargeValue(key, json->get_ref<const std::string&>(), size);
  } else if (json->is_array()) {
    for (Json& part : *json) ShrinkTexts(key, size, &part);
  }
}

}  // namespace

std::string LargeValue(const Json& key, int64_t number, size_t size) {
  const uint64_t seed = SeedOfValueKey(key);
  std::string text;
  text.reserve(size);
  while (text.size() < size) text += ValueBlock(seed, number, text.size(), size);
  return text;
}

Json NumberOfLargeValue(const Json& key, const std::string& text, size_t size) {
  if (text.size() == size) {
    const int64_t number = NumberInBlock(text, 0, 0);
    if (text == LargeValue(key, number, size)) return number;
  }
  return {{kTornValue, PartsOfTornValue(key, text, size)}};
}

Json WithLargeValues(const Invocation& op, size_t size) {
  Json value = op.value;
  if (op.f != "txn") {
    EnlargeNumbers(op.key, size, &value);
    return value;
  }
  for (Json& micro : value) EnlargeNumbers(micro.at(1), size, &micro.at(2));
  return value;
}

void RestoreNumbers(const Invocation& op, size_t size, Completion* done) {
  constexpr size_t kLongestError = 500;  // A store may quote the value.
  done->text = FirstBytes(done->text, kLongestError);
  if (done->observed) ShrinkTexts(op.key, size, &*done->observed);
  if (done->outcome != Outcome::kOk || (op.f != "read" && op.f != "txn")) {
    done->value = nullptr;
  } else if (op.f == "read") {
    ShrinkTexts(op.key, size, &done->value);
  } else {
    for (Json& micro : done->value) ShrinkTexts(micro.at(1), size, &micro.at(2));
  }
}

bool HasTornValue(const Json& result) {
  if (result.is_array()) return std::any_of(result.begin(), result.end(), HasTornValue);
  return result.contains(kTornValue);
}

}  // namespace cleave
