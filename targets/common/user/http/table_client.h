// A client that is a table of requests: one for each function of a data type.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "targets/common/user/description.h"
#include "targets/common/user/description_reader.h"
#include "targets/common/user/http/request_sender.h"

namespace cleave {

/// Whether "client" is such a table.
bool HasClientTable(const DescriptionReader& in);
/// Fills `offers`, `client` and `requests`. "environment" must have been read.
void ReadClientTable(const DescriptionReader& in, UserDescription* out);

/// Whether the requests of a data type have {prefix}. Either all have it, or none.
bool TableGetsPrefix(const UserDescription& description, const std::string& interface);

/// The clients of a run. They may outlive this object.
class TableClients {
 public:
  TableClients(std::shared_ptr<const UserDescription> description, std::string interface);

  /// The client throws EnvironmentError once a request has never shown the value that it names.
  std::unique_ptr<Client> Open(Placeholders values) const;
  /// One line for each request whose responses have lacked the value.
  std::vector<std::string> Warnings() const;

  struct State;

 private:
  std::shared_ptr<State> state_;
};

}  // namespace cleave
