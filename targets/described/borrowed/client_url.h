// The "client" of a description that is no command but a URL, such as "redis://{ip}:{port}". Its
// scheme names one of Cleave's own clients, which the store then borrows with all its workloads.
#pragma once

#include <string>
#include <vector>

#include "harness/record/logins/store_url.h"
#include "harness/run/target.h"
#include "targets/described/placeholders.h"

namespace cleave {

class DescriptionReader;
struct UserDescription;

struct ClientUrl {
  enum Protocol : uint8_t { kPostgres, kMysql, kRedis, kEtcd };

  Protocol protocol = kPostgres;
  std::string text = {};  // with placeholders
  /// The store's own errors after which an operation has certainly not happened.
  std::vector<std::string> definite = {};

  /// The URL of one node, with a port. Throws std::runtime_error if a placeholder gives no port.
  StoreUrl On(const Placeholders& values) const;
  /// The built-in target whose client it is.
  TargetInfo Lender() const;
};

/// Reads "client" if it is a URL, and puts the lender's data types into `offers`.
void ReadClientUrl(const DescriptionReader& in, UserDescription* out);
/// The probe of a description without "ready".
std::string UsualProbeOf(const ClientUrl& client);
/// Adds the lender's flags for its client and its workloads, and refuses --connect.
void LendClient(const ClientUrl& client, TargetInfo* info);

}  // namespace cleave
