// The shipped targets that stand in for the images of a Compose file.
#pragma once

#include "harness/commands/init/draft.h"
#include "harness/commands/init/stack/compose_service.h"

namespace cleave {

struct StoreOfImage {
  std::string target;              // with its options; "": the image is not known
  std::vector<std::string> setup;  // shell lines that make the user and the database of the image
  bool keeps_login = false;        // so the URLs that name this service work as they are
};

/// Notes in the draft what differs from the image.
StoreOfImage StoreOfService(const ComposeService& service, VariableMarks* marks, Draft* draft);

/// A path of the user's as a command of the target file names it.
std::string PathInDraft(const std::filesystem::path& path, const Draft& draft);

}  // namespace cleave
