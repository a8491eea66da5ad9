// See file_damage.h.
#include "harness/run/faults/file_damage.h"

#include <fcntl.h>

#include <algorithm>
#include <cstring>
#include <fstream>

#include "harness/base/scoped_fd.h"
#include "harness/run/nodes/durable_file.h"
#include "harness/run/nodes/private_files.h"

namespace cleave {
namespace {

namespace fs = std::filesystem;

constexpr int kTries = 10'000;  // to find a byte other than 0
constexpr uint64_t kLongestChunk = 4096;

struct Place {
  std::string file;  // "" if there is no file with content
  uint64_t offset = 0;
};

/// The size without the zeros at the end, with which a store has reserved space.
uint64_t UsedSize(const fs::path& file) {
  const ScopedFd in(open(file.c_str(), O_RDONLY | O_CLOEXEC | O_NOFOLLOW));
  off_t end = 0;
  for (off_t data = 0; (data = lseek(in.get(), end, SEEK_DATA)) >= 0;) {
    const off_t hole = lseek(in.get(), data, SEEK_HOLE);
    if (hole <= end) break;
    end = hole;
  }
  static const std::string kZeros(1 << 16, '\0');
  for (std::string block = kZeros; end > 0;) {
    const off_t begin = std::max<off_t>(0, end - std::ssize(block));
    const ssize_t size = pread(in.get(), block.data(), end - begin, begin);
    if (size > 0 && memcmp(block.data(), kZeros.data(), size) != 0)
      return begin + block.find_last_not_of('\0', size - 1) + 1;
    end = begin;
  }
  return 0;
}

/// In an order that does not depend on the file system. A pattern of "" fits all.
std::vector<std::string> FilesIn(const fs::path& folder, const std::string& pattern) {
  std::vector<std::string> files;
  std::error_code gone, ignored;  // a running server may remove files meanwhile
  if (fs::is_regular_file(fs::symlink_status(folder / pattern, ignored))) return {pattern};
  for (fs::recursive_directory_iterator it(folder, gone), end; !gone && it != end;
       it.increment(gone)) {
    if (!fs::is_regular_file(it->symlink_status(ignored))) continue;
    const std::string name = it->path().lexically_relative(folder);
    if (pattern.empty() || NameFitsPattern(name, pattern)) files.push_back(name);
  }
  std::sort(files.begin(), files.end());
  return files;
}

Place ChoosePlace(const fs::path& folder, const std::vector<std::string>& names, Random& random) {
  std::vector<std::pair<std::string, uint64_t>> files;
  uint64_t total = 0;
  for (const std::string& name : names) {
    if (!name.empty()) total += files.emplace_back(name, UsedSize(folder / name)).second;
  }
  Place place;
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

/// The zeros at the end of the file, whose loss would take no data.
uint64_t PaddingOf(const fs::path& file) {
  std::error_code gone;
  const uint64_t size = fs::file_size(file, gone);
  return gone ? 0 : size - std::min(size, UsedSize(file));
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

std::string ChooseFileToDamage(const fs::path& folder, const std::vector<std::string>& files,
                               Random& random) {
  return ChoosePlace(folder, files, random).file;
}

void CompleteDamage(const fs::path& folder, Random& random, Json* parameters) {
  Json& p = *parameters;
  const Json file = p.value("file", Json(""));
  const fs::path path = file.is_string() ? file.get<std::string>() : "/";
  if (path.is_absolute() || std::count(path.begin(), path.end(), "..") > 0) {
    throw std::runtime_error("\"file\" must be a file in the data directory, not " +
                             DumpJson(file));
  }
  const Place place = ChoosePlace(folder, FilesIn(folder, path), random);
  if (!place.file.empty()) p["file"] = place.file;
  const std::string kind = p.at("kind");
  if (kind == "flip" || kind == "misplace")
    CompleteNumber("offset", INT64_MAX, place.offset, parameters);
  if (kind == "flip") CompleteNumber("bit", 7, random.Below(8), parameters);
  if (kind == "misplace") {
    const Place to = ChoosePlace(folder, {place.file}, random);
    CompleteNumber("to", INT64_MAX, to.offset, parameters);
  }
  if (kind == "truncate" || kind == "misplace") {
    const uint64_t padding = kind == "truncate" ? PaddingOf(folder / place.file) : 0;
    CompleteNumber("bytes", INT64_MAX, padding + 1 + random.Below(kLongestChunk), parameters);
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
