// See key_follower.h.
#include "harness/cluster/disk/key_follower.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <cstring>

#include "harness/base/base64.h"
#include "harness/base/format.h"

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
  static const std::string kLead = Format("k{}", kFirstKeyWrittenOnce / kMostFollowedKeys);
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

void KeyFollower::Follow(const InodePtr& file, off_t offset, const KeyInBytes& key) {
  constexpr size_t kMostPlaces = 4;  // Each snapshot has all keys again.
  std::set<int64_t>& unsynced = unsynced_[file->number()];
  std::vector<Place>& places = places_[key.number];
  auto place = std::ranges::find(places, file->number(), &Place::inode);
  if (place == places.end() && places.size() < kMostPlaces) {
    place = places.insert(place, {file, file->number(), offset, "", file->NameOnDisk()});
    Record(KeyStep::kWritten, key.number, place->name);
  } else if (place == places.end()) {
    if (std::ranges::any_of(places, &Place::synced)) return;
    --place;
    unsynced_[place->inode].erase(key.number);
  }
  if (place->synced) return;
  // A file keeps its first name, by which the reader joins its steps.
  const std::string name = place->file.lock() == file ? place->name : file->NameOnDisk();
  *place = {file, file->number(), offset, std::string(key.bytes), name};
  unsynced.insert(key.number);
}

void KeyFollower::Wrote(const InodePtr& file, off_t offset, std::string_view bytes) {
  // A key may have begun in an earlier write, because buffers and the kernel split them anywhere.
  constexpr off_t kLongestKey = 2 * kDigitsOfKey;
  const off_t before = std::min(offset, kLongestKey);
  std::string seam(before, '\0');
  if (before > 0 && pread(file->Contents(), seam.data(), before, offset - before) == before) {
    seam += bytes.substr(0, kLongestKey);
    for (const KeyInBytes& key : FindFollowedKeys(seam)) {
      const off_t begin = offset - before + (key.bytes.data() - seam.data());
      if (begin < offset && begin + std::ssize(key.bytes) > offset) Follow(file, begin, key);
    }
  }
  for (const KeyInBytes& key : FindFollowedKeys(bytes))
    Follow(file, offset + (key.bytes.data() - bytes.data()), key);
}

void KeyFollower::Synced(const Inode& file, ByteRange range) {
  const auto keys = unsynced_.find(file.number());
  if (keys == unsynced_.end()) {
    if (!places_.empty() && ++other_syncs_ <= kMostFollowedKeys)
      Record(KeyStep::kSyncedOther, 0, file.NameOnDisk());
    return;
  }
  const ByteRange pages = range.Pages();
  std::erase_if(keys->second, [&](int64_t number) {
    Place& place = *std::ranges::find(places_[number], file.number(), &Place::inode);
    // With O_DSYNC, each part of a split write has its own sync, and the last one counts.
    const off_t last = place.offset + std::ssize(place.bytes) - 1;
    place.synced = place.file.lock().get() == &file && pages.begin <= last && last < pages.end;
    if (place.synced) Record(KeyStep::kSynced, number, place.name);
    return place.synced;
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
  for (auto& [inode, numbers] : unsynced_) {
    for (const int64_t number : std::exchange(numbers, {})) {
      const auto place = std::ranges::find(places_[number], inode, &Place::inode);
      if (!survives(*place)) Record(KeyStep::kLost, number, place->name);
      places_[number].erase(place);
    }
  }
}

}  // namespace cleave
