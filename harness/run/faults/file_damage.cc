// See file_damage.h.
#include "harness/run/faults/file_damage.h"

#include <algorithm>
#include <fstream>

#include "harness/run/nodes/durable_file.h"

namespace cleave {
namespace {

namespace fs = std::filesystem;

constexpr int kTries = 10'000;  // to find a byte other than 0
constexpr uint64_t kLongestChunk = 4096;

struct Place {
  std::string file;  // "" if there is no file with content
  uint64_t offset = 0;
};

/// The files with content, in an order that does not depend on the file system.
std::vector<std::pair<std::string, uint64_t>> FilesIn(const fs::path& folder) {
  std::vector<std::pair<std::string, uint64_t>> files;
  std::error_code gone;  // a running server may remove files meanwhile
  for (fs::recursive_directory_iterator it(folder, gone), end; !gone && it != end;
       it.increment(gone)) {
    std::error_code ignored;
    if (!fs::is_regular_file(it->symlink_status(ignored))) continue;
    const uintmax_t size = it->file_size(ignored);
    if (!ignored && size > 0) files.emplace_back(fs::relative(it->path(), folder), size);
  }
  std::sort(files.begin(), files.end());
  return files;
}

Place ChoosePlace(const fs::path& folder, const std::string& only, Random& random) {
  auto files = FilesIn(folder);
  if (!only.empty()) std::erase_if(files, [&](const auto& file) { return file.first != only; });
  uint64_t total = 0;
  for (const auto& [name, size] : files) total += size;
  Place place{only};
  for (int i = 0; i < kTries && total > 0; ++i) {
    place.offset = random.Below(total);
    auto file = files.begin();
    for (; place.offset >= file->second; ++file) place.offset -= file->second;
    place.file = file->first;
    std::ifstream in;
    in.rdbuf()->pubsetbuf(nullptr, 0);  // read one byte, not a buffer full of them
    in.open(folder / place.file, std::ios::binary);
    in.seekg(static_cast<std::streamoff>(place.offset));
    if (in.get() > 0) break;
  }
  return place;
}

void CompleteNumber(const char* name, uint64_t most, uint64_t choice, Json* parameters) {
  Json& value = (*parameters)[name];
  if (value.is_null()) value = choice;
  const bool whole = value.is_number_integer() && value >= 0;
  if (whole && value.get<uint64_t>() <= most) return;
  throw std::runtime_error("\"" + std::string(name) + "\" must be a whole number from 0" +
                           (most < INT64_MAX ? " to " + std::to_string(most) : "") + ", not " +
                           DumpJson(value));
}

}  // namespace

const std::vector<std::string>& DamageKinds() {
  static const std::vector<std::string> kKinds = {"flip", "truncate", "misplace", "old-copy"};
  return kKinds;
}

void CompleteDamage(const fs::path& folder, Random& random, Json* parameters) {
  Json& p = *parameters;
  const Json file = p.value("file", Json(""));
  const fs::path path = file.is_string() ? file.get<std::string>() : "/";
  if (path.is_absolute() || std::count(path.begin(), path.end(), "..") > 0) {
    throw std::runtime_error("\"file\" must be a file in the data directory, not " +
                             DumpJson(file));
  }
  const Place place = ChoosePlace(folder, path, random);
  if (!place.file.empty()) p["file"] = place.file;
  const std::string kind = p.at("kind");
  if (kind == "flip" || kind == "misplace")
    CompleteNumber("offset", INT64_MAX, place.offset, parameters);
  if (kind == "flip") CompleteNumber("bit", 7, random.Below(8), parameters);
  if (kind == "misplace") {
    const Place to = ChoosePlace(folder, place.file, random);
    CompleteNumber("to", INT64_MAX, to.offset, parameters);
  }
  if (kind == "truncate" || kind == "misplace") {
    CompleteNumber("bytes", INT64_MAX, 1 + random.Below(kLongestChunk), parameters);
  }
}

void DamageFile(const fs::path& file, const fs::path& old_copy, const Json& parameters) {
  const std::string kind = parameters.at("kind");
  const uint64_t size = fs::exists(file) ? fs::file_size(file) : 0;
  if (size == 0) throw std::runtime_error(file.string() + " is missing or empty");
  if (kind == "old-copy") {
    if (fs::exists(old_copy)) fs::copy_file(old_copy, file, fs::copy_options::overwrite_existing);
    return;
  }
  const auto number = [&](const char* name) { return parameters.value(name, uint64_t{0}); };
  if (kind == "truncate") {
    fs::resize_file(file, size - std::min(size, number("bytes")));
    return;
  }
  std::fstream content(file, std::ios::binary | std::ios::in | std::ios::out);
  const uint64_t from = number("offset") % size;
  const uint64_t to = kind == "misplace" ? number("to") % size : from;
  const uint64_t length = kind == "misplace" ? number("bytes") : 1;
  std::string chunk(std::min(length, size - std::max(from, to)), '\0');
  content.seekg(static_cast<std::streamoff>(from));
  content.read(chunk.data(), static_cast<std::streamsize>(chunk.size()));
  if (kind == "flip") chunk[0] ^= static_cast<char>(1 << number("bit"));
  content.seekp(static_cast<std::streamoff>(to));
  content.write(chunk.data(), static_cast<std::streamsize>(chunk.size()));
  content.close();
  if (!content) throw std::runtime_error("cannot change " + file.string());
}

Json DamageAndCompare(const fs::path& file, const fs::path& copy, const Json& parameters) {
  const fs::path before = copy.string() + ".new";
  fs::create_directories(copy.parent_path());
  fs::copy_file(file, before, fs::copy_options::overwrite_existing);
  DamageFile(file, copy, parameters);
  const bool synced = SyncWithName(file);
  fs::rename(before, copy);
  const std::optional<uint64_t> difference = FirstDifference(copy, file);
  return {{"size", fs::file_size(file)},
          {"differs-at", difference ? Json(*difference) : Json()},
          {"synced", synced}};
}

std::optional<uint64_t> FirstDifference(const fs::path& a, const fs::path& b) {
  std::ifstream first(a, std::ios::binary), second(b, std::ios::binary);
  if (!first || !second) throw std::runtime_error("cannot read " + (first ? b : a).string());
  std::string left(1 << 16, '\0'), right = left;
  for (uint64_t at = 0;; at += left.size()) {
    first.read(left.data(), static_cast<std::streamsize>(left.size()));
    second.read(right.data(), static_cast<std::streamsize>(right.size()));
    const std::string_view x(left.data(), first.gcount()), y(right.data(), second.gcount());
    if (x != y) {
      return at + (std::mismatch(x.begin(), x.end(), y.begin(), y.end()).first - x.begin());
    }
    if (x.size() < left.size()) return std::nullopt;
  }
}

}  // namespace cleave
