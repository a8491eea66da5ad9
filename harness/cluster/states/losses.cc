// See losses.h.
#include "harness/cluster/states/losses.h"

#include <algorithm>

namespace cleave {
namespace {

constexpr size_t kNearCalls = 8, kCallsWithAllSubsets = 4, kTornCalls = 2;

template <class Chosen>
Loss LossOf(const CrashPoint& point, Chosen chosen) {
  Loss loss;
  for (const size_t call : point.pending()) {
    if (chosen(call)) loss.push_back({call});
  }
  return loss;
}

/// Where a write is torn: at each sector of a small one, and at some pages and the outer sectors of
/// a large one. An append can also end within a sector. The list has both ends of the write.
std::set<off_t> TearsOf(ByteRange write, off_t size_before) {
  constexpr off_t kMostParts = 8;
  const off_t size = write.end - write.begin;
  off_t step = size < kDiskPage ? kDiskSector : kDiskPage;
  while (size / step > kMostParts) step *= 2;
  std::set<off_t> tears = {write.begin, write.end};
  const auto add = [&](off_t at, off_t unit) {
    tears.insert(std::clamp(at - at % unit, write.begin, write.end));
  };
  for (off_t at = write.begin; at < write.end + step; at += step) add(at, step);
  for (const off_t at : {write.begin + kDiskSector, write.begin + size / 2, write.end - 1}) {
    add(at, kDiskSector);
  }
  if (const off_t from = std::max(write.begin, size_before); from < write.end) {
    for (const off_t at : {from, from + 1, (from + write.end) / 2, write.end - 1}) add(at, 1);
  }
  return tears;
}

bool EachTear(const CrashPoint& point, size_t place, const LossVisitor& visit) {
  const LoggedCall& call = point.recording().calls()[place];
  const ByteRange write = {call.offset, call.offset + std::ssize(call.bytes)};
  // ext4 appends whole pages. Aligned records whose size divides a page are therefore never torn.
  const off_t size = write.end - write.begin;
  const bool tiles_pages = size > 0 && kDiskPage % size == 0 && write.begin % size == 0;
  if (point.rules() == CrashRules::kExt4 && tiles_pages && write.begin >= point.SizeBefore(place)) {
    return true;
  }
  off_t before = write.begin;
  for (const off_t tear : TearsOf(write, point.SizeBefore(place))) {
    const Loss end = {{place, {tear, write.end}}}, begin = {{place, {write.begin, tear}}};
    const Loss middle = {{place, {std::exchange(before, tear), tear}}};
    if (tear == write.end) break;
    if (!visit(end)) return false;
    if (tear > write.begin && (!visit(begin) || !visit(middle))) return false;
  }
  return true;
}

bool EachLossFrom(const CrashPoint& point, size_t first, const LossVisitor& visit) {
  return visit({{first}}) && visit(LossOf(point, [&](size_t call) { return call >= first; }));
}

}  // namespace

bool EachNearLoss(const CrashPoint& point, const LossVisitor& visit) {
  const std::vector<size_t>& pending = point.pending();
  const std::vector<LoggedCall>& calls = point.recording().calls();
  const auto lose = [&](auto chosen) { return visit(LossOf(point, chosen)); };
  const auto is_name = [&](size_t call) { return calls[call].ChangesNames(); };
  if (!visit({})) return false;
  if (pending.empty()) return true;
  if (!lose([](size_t) { return true; }) || !lose(is_name) || !lose(std::not_fn(is_name))) {
    return false;
  }
  std::set<FileId> files;
  size_t torn = 0;
  for (size_t age = 0; age < pending.size(); ++age) {
    const size_t one = pending[pending.size() - 1 - age];
    const auto of_file = [&](size_t call) {
      return !is_name(call) && calls[call].file == calls[one].file;
    };
    if (!is_name(one) && files.insert(calls[one].file).second && !lose(of_file)) return false;
    if (age >= kNearCalls) continue;
    if (!EachLossFrom(point, one, visit)) return false;
    if (!lose([&](size_t call) { return call != one && !is_name(call); })) return false;
    const bool tears = calls[one].kind == LoggedCall::kWrite && torn++ < kTornCalls;
    if (tears && !EachTear(point, one, visit)) return false;
  }
  if (pending.size() > kCallsWithAllSubsets) return true;
  for (unsigned subset = 1; subset < 1U << pending.size(); ++subset) {
    unsigned bit = 0;
    if (!lose([&](size_t) { return (subset >> bit++ & 1) != 0; })) return false;
  }
  return true;
}

bool HasFarLosses(const CrashPoint& point) { return point.pending().size() > kNearCalls; }

bool EachFarLoss(const CrashPoint& point, const LossVisitor& visit) {
  for (size_t i = 0; i + kNearCalls < point.pending().size(); ++i) {
    if (!EachLossFrom(point, point.pending()[i], visit)) return false;
  }
  return true;
}

}  // namespace cleave
