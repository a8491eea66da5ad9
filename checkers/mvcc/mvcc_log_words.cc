// The sentences with which MvccLog explains a change. See mvcc_log.h.
#include "checkers/mvcc/mvcc_log.h"
#include "checkers/words.h"
#include "harness/base/format.h"

namespace cleave {

std::string MvccLog::Words(const MvccEntry& change) const {
  return Format("{}{} at {}",
                change.deleted() ? "the deletion of "
                                 : Format("the put of {} to ", history_.ValueText(change.value)),
                KeyText(change.key), MvccRevisionWords(change.mod));
}

std::string MvccLog::FieldWords(const MvccEntry& entry) const {
  std::vector<std::string> known;
  if (entry.version == kLaterVersion) known.emplace_back("a version above 1");
  if (entry.version > 0) known.push_back(Format("version {}", entry.version));
  if (entry.create > 0) known.push_back(Format("create revision {}", entry.create));
  if (entry.lease != kUnknownLease && !history_.report) {
    known.push_back(entry.lease == 0 ? "no lease"
                                     : Format("lease {}", history_.leases[entry.lease]));
  }
  return Listed(known, " and ");
}

std::string MvccLog::Proof(const MvccChange& change) const {
  const MvccEntry& entry = change.entry;
  const std::string key = KeyText(entry.key), revision = MvccRevisionWords(entry.mod);
  const std::string did = entry.deleted()
                              ? Format(" deleted {}", key)
                              : Format(" set {} to {}", key, history_.ValueText(entry.value));
  if (change.source == kNone) return Format("The end of a lease{} at {}.", did, revision);
  const MvccRequest* const request = history_.RequestOf(change.source);
  const bool made =
      request != nullptr && (!request->ok() || (request->writes && request->revision == entry.mod));
  return Format(
      "{}{}.", Capital(Name(change.source)),
      made ? Format("{} at {}", did, revision) : Format(" shows that {}{}", revision, did));
}

}  // namespace cleave
