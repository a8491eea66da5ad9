// The model of etcd: keys with all their revisions, which can be taken back.
#pragma once

#include <map>
#include <span>

#include "checkers/etcd/etcd_ops.h"

namespace cleave {

class EtcdStore {
 public:
  struct Written {
    std::string_view key = {};
    int64_t revision = 0;
    int64_t version = 0;  // 0: the key was deleted
    int64_t lease = 0;
    EtcdValue value = {};
  };

  /// Does a request whose changes, if it has any, get `revision`. Returns how the answer of an ok
  /// operation differs from the model's, as the end of a sentence; "" if it does not.
  std::string Do(const EtcdOp& op, int64_t revision);
  /// The changes that have this revision, which must be the last one.
  std::span<const Written> ChangesOf(int64_t revision) const;
  /// Takes back all changes from this revision on.
  void Undo(int64_t revision);

 private:
  /// nullptr if the key is absent at that revision.
  const Written* Find(std::string_view key, int64_t revision) const;
  const Written* At(const std::vector<uint32_t>& changes, int64_t revision) const;
  void Write(const Written& change);
  std::string Range(const EtcdStep& step, int64_t revision, const EtcdResult& answer) const;
  std::string Revoke(const EtcdOp& op, int64_t revision);

  std::vector<Written> log_;                                // by revision
  std::map<std::string_view, std::vector<uint32_t>> keys_;  // indices into log_
};

}  // namespace cleave
