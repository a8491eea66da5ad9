// See board.h.
#include "harness/cluster/points/board.h"

#include <linux/futex.h>
#include <sys/mman.h>
#include <sys/syscall.h>

#include <climits>
#include <cstring>
#include <stdexcept>

#include "harness/base/scoped_fd.h"

namespace cleave {

void BoardSlot::Put(const Json& value) {
  const std::string text = DumpJson(value);
  if (text.size() > sizeof text_) throw std::length_error("too many points for a node's board");
  const uint32_t changing = version_ | 1;  // It is odd already if the last writer died here.
  __atomic_exchange_n(&version_, changing, __ATOMIC_ACQ_REL);
  std::memcpy(text_, text.data(), text.size());
  size_ = static_cast<uint32_t>(text.size());
  __atomic_store_n(&version_, changing + 1, __ATOMIC_RELEASE);
  Wake();
}

std::optional<Json> BoardSlot::Take(uint32_t* seen) const {
  uint32_t version = __atomic_load_n(&version_, __ATOMIC_ACQUIRE);
  if (version == *seen || version % 2 == 1) return std::nullopt;
  const std::string text(text_, std::min<size_t>(size_, sizeof text_));
  // An exchange, unlike a load, keeps the copy before it.
  if (!__atomic_compare_exchange_n(const_cast<uint32_t*>(&version_), &version, version, false,
                                   __ATOMIC_ACQ_REL, __ATOMIC_ACQUIRE)) {
    return std::nullopt;
  }
  *seen = version;
  return ParseJson(text);
}

void BoardSlot::Await(uint32_t seen, std::chrono::milliseconds limit) const {
  const timespec time = {limit.count() / 1000, limit.count() % 1000 * 1'000'000};
  syscall(SYS_futex, &version_, FUTEX_WAIT, seen, &time);
}

void BoardSlot::Wake() const { syscall(SYS_futex, &version_, FUTEX_WAKE, INT_MAX); }

CallBoard* CallBoard::Map(int descriptor) {
  void* board = mmap(nullptr, sizeof(CallBoard), PROT_READ | PROT_WRITE, MAP_SHARED, descriptor, 0);
  if (board == MAP_FAILED) ThrowErrno("mapping the board of a node's calls");
  return static_cast<CallBoard*>(board);
}

}  // namespace cleave
