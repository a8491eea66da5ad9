// See file_hash.h.
#include "harness/project/build/file_hash.h"

#include <openssl/evp.h>
#include <sys/stat.h>

#include <array>
#include <ctime>
#include <fstream>
#include <memory>
#include <sstream>
#include <vector>

#include "harness/base/format.h"
#include "harness/base/read_file.h"
#include "targets/common/cache.h"

namespace cleave {
namespace {

constexpr size_t kSha256Bytes = 32;

std::string Sha256OfStream(std::istream& in) {
  const std::unique_ptr<EVP_MD_CTX, decltype(&EVP_MD_CTX_free)> context(EVP_MD_CTX_new(),
                                                                        EVP_MD_CTX_free);
  if (context == nullptr || EVP_DigestInit_ex(context.get(), EVP_sha256(), nullptr) != 1) return "";
  std::vector<char> block(size_t{1} << 16);
  while (in.read(block.data(), std::ssize(block)).gcount() > 0) {
    EVP_DigestUpdate(context.get(), block.data(), in.gcount());
  }
  std::array<unsigned char, kSha256Bytes> digest = {};
  if (!in.eof() || EVP_DigestFinal_ex(context.get(), digest.data(), nullptr) != 1) return "";

  constexpr std::string_view kDigits = "0123456789abcdef";
  std::string text;
  for (const unsigned char byte : digest) {
    text += kDigits[byte >> 4];
    text += kDigits[byte & 15];
  }
  return text;
}

/// Every write changes it, since no program can set a file's time of change.
std::string StampOfFile(const struct stat& status) {
  std::ostringstream stamp;
  stamp << status.st_size << " " << status.st_mtim.tv_sec << "." << status.st_mtim.tv_nsec << " "
        << status.st_ctim.tv_sec << "." << status.st_ctim.tv_nsec << " ";
  return stamp.str();
}

}  // namespace

std::string Sha256OfText(std::string_view text) {
  std::istringstream in{std::string(text)};
  return Sha256OfStream(in);
}

std::string Sha256OfFile(const std::filesystem::path& file) {
  struct stat status = {};
  if (stat(file.c_str(), &status) != 0 || !S_ISREG(status.st_mode)) return "";
  const std::filesystem::path entry =
      CachePath(Format("hashes/{}-{}", status.st_dev, status.st_ino));
  const std::string stamp = StampOfFile(status), known = ContentOfFile(entry);
  // Another run may be writing the entry, and then it is too short.
  if (known.starts_with(stamp) && known.size() == stamp.size() + 2 * kSha256Bytes) {
    return known.substr(stamp.size());
  }

  // A second write within the same tick of a coarse file system would keep the stamp.
  const bool settled = std::time(nullptr) > status.st_ctim.tv_sec + 1;
  std::ifstream in(file, std::ios::binary);
  std::string hash = Sha256OfStream(in);
  constexpr off_t kWorthAnEntry = 1 << 18;
  if (settled && !hash.empty() && !entry.empty() && status.st_size >= kWorthAnEntry) {
    std::error_code no_cache;  // Then the next run reads the file again.
    create_directories(entry.parent_path(), no_cache);
    std::ofstream(entry) << stamp + hash;
  }
  return hash;
}

}  // namespace cleave
