// See losses.h.
#include "harness/cluster/states/losses.h"

namespace cleave {
namespace {

constexpr size_t kNearCalls = 8, kCallsWithAllSubsets = 4, kTornCalls = 2;

template <class Chosen>
Loss LossOf(const CrashPoint& point, Chosen chosen, bool zeros = false) {
  Loss loss;
  for (const size_t call : point.pending()) {
    if (chosen(call)) loss.push_back({call, {}, zeros && point.Appends(call)});
  }
  return loss;
}

/// Where a write is torn: at each sector of a small one, and at some pages and the outer sectors of
/// a large one. The list has both ends of the write.
std::set<off_t> TearsOf(ByteRange write, off_t sector) {
  constexpr off_t kMostParts = 8;
  const off_t size = write.end - write.begin, page = std::max(sector, kDiskPage);
  off_t step = size < kDiskPage ? sector : page;
  while (size / step > kMostParts) step *= 2;
  std::set<off_t> tears = {write.begin, write.end};
  const auto add = [&](off_t at, off_t unit) {
    tears.insert(std::clamp(at - at % unit, write.begin, write.end));
  };
  for (off_t at = write.begin; at < write.end + step; at += step) add(at, step);
  for (const off_t at : {write.begin + sector, write.begin + size / 2, write.end - 1}) {
    add(at, sector);
  }
  for (const off_t at : {write.begin + page, write.end - 1}) add(at, page);
  return tears;
}

/// A short run has few records, and each may lie within a sector by chance. In a longer one they
/// cross sectors at any of their bytes, unless their size divides a sector.
bool MayCrossSectors(const CrashPoint& point, const LoggedCall& append) {
  constexpr size_t kFewestRecords = 3;
  const Recording::File& file = point.recording().files()[append.file];
  const off_t sector = point.recording().sector();
  const bool aligned = (sector % append.length == 0 && append.offset % append.length == 0) ||
                       (append.length % kDiskSector == 0 && append.offset % kDiskSector == 0);
  return append.offset > 0 && !aligned && (file.original || file.appends >= kFewestRecords);
}

bool EachTear(const CrashPoint& point, size_t place, const LossVisitor& visit) {
  const LoggedCall& call = point.recording().calls()[place];
  const ByteRange write = {call.offset, call.offset + call.length};
  const bool appends = point.Appends(place);
  off_t before = write.begin;
  for (const off_t tear : TearsOf(write, point.recording().sector())) {
    if (tear == write.begin || tear == write.end) continue;
    if (appends && !visit({{place, {tear, write.end}}})) return false;
    const ByteRange end = {tear, write.end}, begin = {write.begin, tear};
    for (const ByteRange& lost : {end, begin, {std::exchange(before, tear), tear}}) {
      if (!visit({{place, lost, appends}})) return false;
    }
  }
  if (!appends || point.rules() != CrashRules::kStrict || !MayCrossSectors(point, call))
    return true;
  const off_t from = std::max(write.begin, point.SizeBefore(place));
  return std::ranges::all_of(std::array{from + 1, (from + write.end) / 2, write.end - 1},
                             [&](off_t cut) { return visit({{place, {cut, write.end}}}); });
}

bool EachLossFrom(const CrashPoint& point, size_t first, const LossVisitor& visit) {
  if (point.MayKeepOldName(first) && !visit({{first, {0, 1}}})) return false;
  return visit({{first}}) && visit(LossOf(point, [&](size_t call) { return call >= first; })) &&
         (!(point.Appends(first) || point.CutsWithinPage(first)) || visit({{first, {}, true}}));
}

}  // namespace

Loss TotalLoss(const CrashPoint& point) {
  return LossOf(point, [](size_t) { return true; });
}

bool EachWholeLoss(const CrashPoint& point, const LossVisitor& visit) {
  const std::vector<LoggedCall>& calls = point.recording().calls();
  const auto is_name = [&](size_t call) { return calls[call].ChangesNames(); };
  const auto is_write = [&](size_t call) { return calls[call].kind == LoggedCall::kWrite; };
  if (!visit({})) return false;
  return point.pending().empty() ||
         (visit(TotalLoss(point)) && visit(LossOf(point, is_name)) &&
          visit(LossOf(point, std::not_fn(is_name))) && visit(LossOf(point, is_write, true)));
}

bool EachNearLoss(const CrashPoint& point, const LossVisitor& visit) {
  const std::vector<size_t>& pending = point.pending();
  const std::vector<LoggedCall>& calls = point.recording().calls();
  const auto lose = [&](auto chosen) { return visit(LossOf(point, chosen)); };
  const auto is_name = [&](size_t call) { return calls[call].ChangesNames(); };
  std::set<FileId> files;
  size_t torn = 0;
  for (size_t age = 0; age < pending.size() && files.size() <= kNearCalls; ++age) {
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
  const std::vector<LoggedCall>& calls = point.recording().calls();
  std::set<FileId> files;
  for (size_t i = 0; i + kNearCalls < point.pending().size(); ++i) {
    const size_t one = point.pending()[i];
    const auto of_file = [&](size_t call) {
      return !calls[call].ChangesNames() && calls[call].file == calls[one].file;
    };
    if (!EachLossFrom(point, one, visit)) return false;
    if (of_file(one) && files.insert(calls[one].file).second && !visit(LossOf(point, of_file))) {
      return false;
    }
  }
  return true;
}

}  // namespace cleave
