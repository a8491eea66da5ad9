// What both readers of an MvccHistory need: the fields of maps, numbers for keys and leases, and
// the rule for what cannot be read. An operation that cannot be read is left out. If it may have
// written, anything may have happened in its revision. All other operations are still judged.
#pragma once

#include <array>
#include <boost/unordered/unordered_flat_map.hpp>
#include <map>

#include "checkers/mvcc/mvcc_history.h"

namespace cleave {

/// A reader throws this to leave an operation out.
struct MvccUnread {
  ValueId value = kNoValue;
  std::string expected = {};  // "" if `value` is the name of an unknown field
};

class MvccBuilder {
 public:
  MvccBuilder(const History& history, bool report);

  /// Numbers the keys by their order.
  MvccHistory Finish();

 protected:
  /// The values of these fields, and then the name of another field that the map has. kNoValue
  /// stands for an absent one, and for null unless the field is "value". The names are literals.
  template <size_t N>
  std::array<ValueId, N + 1> Fields(ValueId map, const std::string_view (&names)[N]) const {
    std::array<ValueId, N + 1> found;
    found.fill(kNoValue);
    FindFields(map, names, found.data());
    return found;
  }
  /// An absent number is 0. A string of digits is a number too, as etcd's gateway writes it.
  int64_t Number(ValueId value, int64_t least = 0) const;
  bool Flag(ValueId value) const;
  std::string_view Text(ValueId value) const;
  std::span<const ValueId> List(ValueId value) const;
  /// An absent key is "".
  MvccKey Key(ValueId value);
  MvccRange Range(ValueId key, ValueId end);
  MvccRange Prefix(ValueId key);
  MvccLease Lease(ValueId value);

  template <class T>
  std::span<T> Make(size_t size) {
    if (size == 0) return {};
    T* const first = static_cast<T*>(read_.memory->allocate(size * sizeof(T), alignof(T)));
    std::uninitialized_default_construct_n(first, size);
    return {first, size};
  }
  /// The entry that was made of this map; kNone before.
  uint32_t& EntryOf(ValueId map) { return made_[map]; }
  uint32_t Add(const MvccEntry& entry);
  /// Throws if the branch puts a key and changes it once more. etcd refuses that, and a revision
  /// has room for only one change of a key.
  void CheckBranch(std::span<const MvccStep> steps, ValueId map) const;
  /// A request for the operation at_.
  MvccRequest Begin() const;
  void Add(MvccRequest request);

  /// Notes that a check of the operation at_ is lost.
  void Lose(const MvccUnread& unread);
  /// The same for a request that may have written. Its revision is 0 if that is not known.
  void LoseWrite(const MvccUnread& unread, int64_t revision);

  const History& history_;
  const ValueTable& values_;
  MvccHistory read_;
  uint32_t at_ = 0;  // the operation that is being read

 private:
  void FindFields(ValueId map, std::span<const std::string_view> names, ValueId* found) const;
  MvccKey NewKey(std::string_view text);

  BigVector<uint32_t> made_;  // by value: the key of a string, or the entry of a map
  /// The literal that the name of a field was last equal to. Its address is quick to compare.
  mutable std::array<std::pair<ValueId, const char*>, 256> literals_ = {};
  boost::unordered_flat_map<ValueId, MvccLease> lease_of_;
  std::map<std::string, MvccLease> lease_named_;
};

}  // namespace cleave
