// One way to ask a node something, or to make it do something: a command, or requests. A request
// that only opens a TCP connection is one too.
#pragma once

#include <map>
#include <memory>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "targets/described/requests/request_form.h"

namespace cleave {

class DescriptionReader;

/// A program with its arguments, before placeholders are filled in. Empty when the file has no such
/// command.
using Command = std::vector<std::string>;

struct NodeProbe {
  std::string field = {};  // its place in the file: "ready", "actions.compact.do"
  Command command = {};
  /// Instead of the command. They are sent in order, and each may use the values of earlier ones.
  std::shared_ptr<const std::vector<RequestForm>> forms = nullptr;
  /// Texts with the node's placeholders that it needs, and those that it sends itself, apart from
  /// shared headers. A variable of the file stands here as its value.
  std::vector<std::string> needs = {}, sends = {};

  bool empty() const { return command.empty() && !forms; }
  std::span<const RequestForm> requests() const {
    return forms ? std::span(*forms) : std::span<const RequestForm>();
  }
  bool OnlyConnects() const;
};

struct ProbeAnswer {
  enum Kind : uint8_t {
    kYes,
    // The node has answered otherwise.
    kNo,
    kNotReady,
    kNotOffered,
    kRejected,    // it finds fault with the request
    kUnexpected,  // a success that does not fit "expect"
    kUnusable,    // a success that lacks a value
    // There is no answer.
    kForbidden,  // see RequestRefused
    kLate,
    kFailed,
  };

  Kind kind = kFailed;
  std::string ending = {};  // "exited with 1", "got status 503"
  std::string output = {};  // of a command, or the body of a response
  /// By name, what the paths of the requests have found. Null if the file names no path, and so
  /// leaves it to the format of the output.
  Json values = nullptr;
  size_t steps = 0;  // the requests that have succeeded

  bool yes() const { return kind == kYes; }
  bool answered() const { return kind < kForbidden; }
  /// How it ended, and the end of what it said, without secrets.
  std::string Words() const;
};

/// Words, with a hint if "probe_timeout" was too short.
std::string ProbeFailure(const ProbeAnswer& answer);

/// What a field of the target file allows beyond the keys of every request.
struct ProbeUse {
  std::vector<std::string> takes = {};  // keys that name a value of the response
  std::set<std::string> given = {};     // placeholders of the operation
  bool bare_url = false;                // see BareUrlRequest
  bool of_client = false;               // a command is a request too
};

/// Whether a value of the file has requests, and is no plain command.
bool IsRequestForm(const Json& json);

/// Reads the probes of one file. Throws UsageError.
class ProbeReader {
 public:
  /// `variables` are those of "environment". Both must outlive this.
  ProbeReader(const JsonReader& file, const std::map<std::string, std::string>& variables)
      : file_(file), variables_(variables) {}
  ProbeReader(const DescriptionReader& file, const std::map<std::string, std::string>& variables);

  /// `key` is one of `in`. The probe is empty if it is absent.
  NodeProbe Read(const JsonReader& in, const std::string& key, std::string field,
                 const ProbeUse& use = {}) const;
  /// For a key of the file itself.
  NodeProbe Read(const std::string& key, const ProbeUse& use = {}) const {
    return Read(file_, key, key, use);
  }

 private:
  std::vector<RequestForm> ReadSteps(const JsonReader& in, const std::string& key,
                                     const ProbeUse& use) const;

  const JsonReader& file_;
  const std::map<std::string, std::string>& variables_;
  std::filesystem::path folder_;
};

}  // namespace cleave
