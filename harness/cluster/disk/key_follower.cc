// See key_follower.h.
#include "harness/cluster/disk/key_follower.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <cstring>

#include "harness/base/base64.h"

namespace cleave {
namespace {

constexpr size_t kDigitsOfKey = 10;

template <class Visit>
void ForEachPlaceOf(const std::string& part, std::string_view bytes, const Visit& visit) {
  while (const void* found = memmem(bytes.data(), bytes.size(), part.data(), part.size())) {
    bytes.remove_prefix(static_cast<const char*>(found) - bytes.data());
    visit(bytes);
    bytes.remove_prefix(1);
  }
}

/// Each digit is "3" and itself.
std::string DigitsInHexadecimal(std::string_view hex) {
  std::string digits;
  for (size_t i = 0; i + 1 < hex.size() && hex[i] == '3'; i += 2) digits += hex[i + 1];
  return digits;
}

}  // namespace

std::vector<KeyInBytes> FindFollowedKeys(std::string_view bytes) {
  static const std::string kLead = "k" + std::to_string(kFirstKeyWrittenOnce / kMostFollowedKeys);
  std::vector<KeyInBytes> keys;
  const auto add = [&](std::string_view digits, std::string_view place) {
    int64_t number = 0;
    std::from_chars(digits.data(), digits.data() + std::min(digits.size(), kDigitsOfKey), number);
    if (number / kMostFollowedKeys == kFirstKeyWrittenOnce / kMostFollowedKeys)
      keys.push_back({number, place});
  };
  ForEachPlaceOf(kLead, bytes, [&](std::string_view rest) {
    add(rest.substr(1), rest.substr(0, 1 + kDigitsOfKey));
  });
  static const std::string kLeadInHex = [] {
    std::string hex;
    for (const char digit : kLead.substr(1)) hex += {'3', digit};
    return hex;
  }();
  ForEachPlaceOf(kLeadInHex, bytes, [&](std::string_view rest) {
    rest = rest.substr(0, 2 * kDigitsOfKey);
    add(DigitsInHexadecimal(rest), rest);
  });
  // A key may begin at any of the three bytes of a group.
  static const std::array kLeadsInBase64 = {Base64Encode(kLead.substr(0, 3)),
                                            Base64Encode(kLead.substr(1, 3)),
                                            Base64Encode(kLead.substr(2, 3))};
  for (size_t skipped = 0; skipped < kLeadsInBase64.size(); ++skipped) {
    ForEachPlaceOf(kLeadsInBase64[skipped], bytes, [&](std::string_view rest) {
      rest = rest.substr(0, (1 + kDigitsOfKey - skipped + 2) / 3 * 4);
      const std::string key =
          kLead.substr(0, skipped) + Base64Decode(std::string(rest)).value_or(" ");
      add(std::string_view(key).substr(1), rest);
    });
  }
  return keys;
}

void KeyFollower::Record(KeyStep step, int64_t number, const std::string& file) {
  if (!record_.is_open()) record_.open(path_, std::ios::app);
  // The run may be judged while the disk is still there.
  record_ << std::chrono::system_clock::now().time_since_epoch().count() << ' '
          << static_cast<char>(step) << ' ' << number << ' ' << file << '\n'
          << std::flush;
}

void KeyFollower::Wrote(const InodePtr& file, off_t offset, std::string_view bytes) {
  constexpr size_t kMostPlaces = 4;
  for (const KeyInBytes& key : FindFollowedKeys(bytes)) {
    if (synced_[key.number - kFirstKeyWrittenOnce]) continue;
    std::vector<Place>& places = unsynced_[key.number];
    const bool first = places.empty();
    std::erase_if(places, [&](const Place& place) { return place.file.lock() == file; });
    if (places.size() == kMostPlaces) places.pop_back();
    places.push_back({file, offset + (key.bytes.data() - bytes.data()), std::string(key.bytes),
                      file->NameOnDisk()});
    if (first) Record(KeyStep::kWritten, key.number, places.back().name);
  }
}

void KeyFollower::Synced(const Inode& file, ByteRange range) {
  const ByteRange pages = range.Pages();
  const auto covered = [&](const Place& place) {
    return place.file.lock().get() == &file && pages.begin <= place.offset &&
           place.offset < pages.end;
  };
  std::erase_if(unsynced_, [&](const auto& key) {
    const auto place = std::ranges::find_if(key.second, covered);
    if (place == key.second.end()) return false;
    synced_[key.first - kFirstKeyWrittenOnce] = true;
    Record(KeyStep::kSynced, key.first, place->name);
    return true;
  });
}

void KeyFollower::LostPower() {
  // A torn write may have kept it.
  const auto survives = [](const Place& place) {
    const InodePtr file = place.file.lock();
    if (!file || file->Gone()) return false;
    std::string now(place.bytes.size(), '\0');
    return pread(file->Contents(), now.data(), now.size(), place.offset) > 0 && now == place.bytes;
  };
  for (const auto& [number, places] : std::exchange(unsynced_, {})) {
    if (std::ranges::none_of(places, survives)) Record(KeyStep::kLost, number, places.front().name);
  }
}

}  // namespace cleave
