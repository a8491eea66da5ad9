// The logical state of one copy of a store, and the differences between copies. No I/O.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <unordered_map>
#include <vector>

#include "harness/base/json.h"

namespace cleave {

struct DumpedObject {
  std::string value;  // JSON text, which is parsed again only if it differs
  std::string key;    // by which operations name it
  std::string beside = "{}";  // the further fields of its line, which are compared too
};
using DumpedObjects = std::map<std::string, DumpedObject>;

struct Dump {
  struct Shard {
    std::optional<double> position;
    DumpedObjects objects;
  };

  std::map<std::string, Shard> shards = {{"", {}}};  // every node has the shard ""
  std::set<std::string> transient;                   // objects that may vanish by themselves
  std::string text;                                  // as it was printed

  DumpedObjects AllObjects() const;
};

/// The objects of earlier dumps, by their lines. Replicas print mostly the same lines, and parsing
/// is most of the time that a comparison takes.
using KnownDumpLines = std::unordered_map<std::string, DumpedObjects::value_type>;

/// Reads the format of README.md, and adds to `known`. Throws std::runtime_error with the number of
/// a wrong line.
Dump ParseDump(std::string text, KnownDumpLines* known = nullptr);

/// What no comparison looks at: objects, or paths `object.field.field` inside their values.
struct Ignored {
  std::vector<std::string> patterns = {};  // with a shell's wildcards
  std::set<std::string> paths = {};

  bool Has(const std::string& path) const;
};

struct DumpCopy {
  std::string name;  // "n1", or "n1 after the restart"
  const DumpedObjects* objects;
};

/// One place at which the copies `others` disagree with the largest group of equal copies.
struct CopyDifference {
  std::string object, key, path;
  /// The last name of the path. For a whole object, what its name has before a slash, if any.
  std::string field;
  std::vector<std::string> usual, others;
  std::optional<Json> usual_value, other_value;  // not set: absent
};

/// In the order of the objects' names. The order of an object's fields does not count. Among groups
/// of equal size, that of the first copy is the usual one. O(objects · copies), if most are equal.
std::vector<CopyDifference> CompareCopies(const std::vector<DumpCopy>& copies,
                                          const Ignored& ignored);

/// One side of a difference: "none", the value, or what only this one of two long lists has.
std::string DescribeValue(const std::optional<Json>& value, const std::optional<Json>& other);
/// "key/x.members: n3 has [1]; n1, n2 have [1,2]". Of long lists it says what only one side has.
std::string DescribeDifference(const CopyDifference& difference);

/// The scalars, as JSON text, that `value` has more often than `other`.
std::vector<std::string> ScalarsOnlyIn(const std::optional<Json>& value,
                                       const std::optional<Json>& other);

/// The only member of a value that stands for the different answers of several nodes to one read.
inline constexpr char kDisagreeingNodes[] = "answers of the nodes";

}  // namespace cleave
